/** `defineActor` and `testActor` for users: an ordinary machine needs only a kind, and tests know its events and states. */

import type { AnyStateMachine, ContextFrom, EventFromLogic, InputFrom, StateSchemaFrom } from 'xstate';
import { type ActorTestKit, type ActorTestOptions, testActor as testUnguarded } from '../../engine/actor-test-kit.ts';
import { childDefinitionsOf } from '../../engine/statechart/xstate/child-definitions.ts';
import { type ActorDefinition, defineActor as defineWhole, type ImplementationsOf } from '../../protocol/actor.ts';
import type { WithChart } from '../../protocol/setup.ts';
import { guardActor } from './guards/guard-actor.ts';

/** The names of a machine's events and states. The field exists only in the type. */
interface WithNames<Event extends string, State extends string> {
  readonly '~names'?: { readonly event: Event; readonly state: State };
}

/** The paths of all states of a chart: `leading`, `leading.renewing`. */
type PathsIn<Chart> = Chart extends { states: infer States }
  ? { [Key in keyof States & string]: Key | `${Key}.${PathsIn<States[Key]>}` }[keyof States & string]
  : never;
type ChartOf<Machine extends AnyStateMachine> =
  Machine extends WithChart<unknown, infer Config> ? Config : StateSchemaFrom<Machine>;
type OrAnyText<Names> = [Names] extends [never] ? string : Names & string;
type StatesOf<Machine extends AnyStateMachine> = 0 extends 1 & ChartOf<Machine>
  ? string
  : OrAnyText<PathsIn<ChartOf<Machine>>>;

/** A machine that declares no names needs no implementations. */
type Implemented<Parts> =
  Record<never, never> extends Parts ? { readonly implementations?: Parts } : { readonly implementations: Parts };

/**
 * Defines an actor. An ordinary XState machine needs only a `kind`. One that declares names also needs their
 * `implementations`, and usually an `initialState`, whose parameter then gives the type of the input.
 *
 * @throws Error if a name has no implementation, or an implementation no name; the message lists them.
 */
export function defineActor<Machine extends AnyStateMachine, Memory = object, Input = InputFrom<Machine>>(
  definition: Omit<ActorDefinition<Memory, Input>, 'machine' | 'implementations' | 'initialState'> & {
    readonly machine: Machine;
    readonly initialState?: (input: Input) => Memory;
  } & NoInfer<Implemented<ImplementationsOf<Machine, Memory>>>,
): ActorDefinition<Memory, Input, ContextFrom<Machine>> &
  WithNames<OrAnyText<EventFromLogic<Machine>['type']>, StatesOf<Machine>> {
  return defineWhole({ initialState: () => ({}), implementations: {}, ...definition } as never) as never;
}

/** Starts one actor for a test, with its children. As in a cluster, it fails if it breaks a rule for actors. */
export function testActor<Memory, Input, Context, Event extends string = string, State extends string = string>(
  definition: ActorDefinition<Memory, Input, Context> & WithNames<Event, State>,
  options: ActorTestOptions<NoInfer<Input>>,
): ActorTestKit<Memory, Context, Event, State> {
  const { definitions = [] } = options;
  const children = [definition, ...definitions].flatMap(childDefinitionsOf).map((child) => guardActor(child, []));
  return testUnguarded(guardActor(definition, []), { ...options, definitions: [...definitions, ...children] });
}
