/** The kinds of the actors that a machine invokes or spawns. Each machine or `fromTransition` among them is one. */

import { type AnyActorLogic, type AnyStateMachine, type AnyStateNode, createMachine } from 'xstate';
import type { ActorDefinition } from '../../../protocol/actor.ts';
import { actionsIn, allStates } from '../machine-parts.ts';

/** The definitions of all descendants of one actor, by their logic. */
export type ChildKinds = ReadonlyMap<AnyActorLogic, ChildDefinition>;

/** The definition of a child. If its logic is no machine, `machine` only gives it a state to show. */
export interface ChildDefinition extends ActorDefinition {
  readonly logic: AnyActorLogic;
  /** The last part of its kind, by which the machine names it. */
  readonly name: string;
  readonly kinds: ChildKinds;
}

const alwaysActive = createMachine({ initial: 'active', states: { active: {} } });

export function isMachine(logic: AnyActorLogic): logic is AnyStateMachine {
  return 'root' in logic;
}

/** Returns whether all that a logic knows is in its snapshot. A promise, a callback and an observable have a `start`. */
export function isPlainLogic(logic: AnyActorLogic): boolean {
  return isMachine(logic) || (logic.start === undefined && typeof logic.config === 'function');
}

/** Lists the logics that a machine names or has inline, each with its name. */
export function logicsIn(machine: AnyStateMachine): (readonly [name: string, logic: AnyActorLogic])[] {
  const invoked = allStates(machine.root).flatMap(({ config }: AnyStateNode) => config.invoke ?? []);
  const inline = [...invoked, ...actionsIn(machine)].flatMap((one) => {
    const { src, id } = one as { src?: unknown; id?: unknown };
    if (typeof src !== 'object' || src === null) return [];
    const logic = src as AnyActorLogic;
    const ownId = isMachine(logic) ? logic.config.id : undefined;
    return [[ownId ?? (typeof id === 'string' ? id : 'child'), logic] as const];
  });
  return [...Object.entries(machine.implementations.actors as Record<string, AnyActorLogic>), ...inline];
}

/** Returns a name as one token of an address or a kind. */
export function tokenOfName(name: string): string {
  return name.replace(/[^\w-]/g, '-') || 'child';
}

const known = new WeakMap<AnyStateMachine, Map<string, ChildKinds>>();

/** Returns the kinds of an actor's descendants: its own kind, a dot, and the name of each. */
export function childKindsOf(definition: ActorDefinition): ChildKinds {
  if ('kinds' in definition) return (definition as ChildDefinition).kinds;
  const byKind = known.getOrInsertComputed(definition.machine, () => new Map<string, ChildKinds>());
  return byKind.getOrInsertComputed(definition.kind, () => findKinds(definition));
}

function findKinds({ kind, machine }: ActorDefinition): ChildKinds {
  const kinds = new Map<AnyActorLogic, ChildDefinition>();
  const names = new Set<string>();
  const found = logicsIn(machine);
  // The list grows while it is read.
  for (const [written, logic] of found) {
    if (kinds.has(logic) || !isPlainLogic(logic)) continue;
    const token = tokenOfName(written);
    const name = names.has(token) ? `${token}-${kinds.size + 1}` : token;
    names.add(name);
    if (isMachine(logic)) found.push(...logicsIn(logic));
    kinds.set(logic, {
      kind: `${kind}.${name}`,
      machine: isMachine(logic) ? logic : alwaysActive,
      implementations: {},
      initialState: () => ({}),
      logic,
      name,
      kinds,
    });
  }
  return kinds;
}

/** Returns the definitions that an engine needs beside this one. */
export function childDefinitionsOf(definition: ActorDefinition): ActorDefinition[] {
  return [...childKindsOf(definition).values()];
}
