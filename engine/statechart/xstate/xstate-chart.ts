/** The chart that XState itself steps: that of an ordinary machine, and the reference for the compiled tables. */

import type { AnyEventObject, AnyMachineSnapshot, AnyStateMachine, AnyStateNode } from 'xstate';
import type { ActorDefinition } from '../../../protocol/actor.ts';
import type { Chart, ChartFactory, ChartInstance, StateValue, TransitionCount } from '../chart.ts';
import { assertSupported } from '../supported-features.ts';
import { type AddressRef, isRecord, revive, toPlain, usingRefs } from './actor-refs.ts';
import { isMachine } from './child-definitions.ts';
import { type PreparedLogic, prepareLogic } from './prepared-logic.ts';
import { Relatives } from './relatives.ts';
import { type ChildInput, noTies, type Ties } from './ties.ts';
import { XStateStep } from './xstate-step.ts';

/** An actor's `chartState`. Only `refs` changes, and it is a cache. */
interface Held {
  readonly snapshot: AnyMachineSnapshot;
  readonly ties: Ties;
  readonly refs: Map<string, AddressRef>;
}

/** What a saved actor has beside its state value and its context. States are named by their IDs. */
interface SavedSnapshot {
  readonly ties: Ties;
  readonly children: Readonly<Record<string, AddressRef>>;
  readonly history: Readonly<Record<string, readonly string[]>>;
  /** The active states in the order of their entry, with the value in that order. XState takes transitions in it. */
  readonly active: readonly string[];
  readonly value: StateValue;
}

let running: XStateStep;
const logics = new WeakMap<ActorDefinition, PreparedLogic>();

/** Makes a chart that XState itself steps. */
export const xstateChart: ChartFactory = (definition) => {
  const prepare = () => {
    assertSupported(definition);
    return prepareLogic(definition, () => running);
  };
  return new XStateChart(definition, logics.getOrInsertComputed(definition, prepare));
};

class XStateChart implements Chart {
  readonly definition: ActorDefinition;
  readonly #prepared: PreparedLogic;
  readonly #counts = new Map<string, TransitionCount>();

  constructor(definition: ActorDefinition, prepared: PreparedLogic) {
    this.definition = definition;
    this.#prepared = prepared;
  }

  get transitionCounts(): readonly TransitionCount[] {
    return [...this.#counts.values()];
  }

  start(instance: ChartInstance, given: unknown): void {
    const isChild = 'kinds' in this.definition;
    const { input, absent = [], ...birth } = (isChild ? given : { input: given }) as ChildInput;
    const held = { ties: isChild ? { ...noTies, birth } : noTies, refs: new Map() };
    this.#count('', []);
    this.#runStep(instance, held, (step, relatives) => step.start(revive(input, relatives), absent));
  }

  step(instance: ChartInstance, event: AnyEventObject): boolean {
    if (instance.done) return false;
    return this.#runStep(instance, instance.chartState as Held, (step) => {
      const isOwn = step.handle(event);
      return !isOwn || step.taken.length > 0 || !isMachine(this.#prepared.logic);
    });
  }

  value(instance: ChartInstance): StateValue {
    return ((instance.chartState as Held).snapshot.value as StateValue | undefined) ?? 'active';
  }

  save(instance: ChartInstance): SavedSnapshot {
    const { snapshot, ties } = instance.chartState as Held;
    const { children = {}, historyValue = {}, _nodes: active = [] } = snapshot;
    const idsOf = (states: readonly AnyStateNode[]) => states.map(({ id }) => id);
    return {
      ties,
      children: toPlain(children) as SavedSnapshot['children'],
      history: Object.fromEntries(Object.entries(historyValue).map(([id, states]) => [id, idsOf(states)])),
      active: idsOf(active),
      value: this.value(instance),
    };
  }

  restore(instance: ChartInstance, value: StateValue, given?: unknown): void {
    const saved = given as SavedSnapshot | undefined;
    const refs = new Map<string, AddressRef>();
    const ties = saved?.ties ?? noTies;
    const children = revive(
      saved?.children ?? {},
      new Relatives(instance, this.#prepared, { ties, refs, children: {} }),
    );
    const relatives = new Relatives(instance, this.#prepared, { ties, refs, children });
    const context = revive(instance.context, relatives);
    const { logic } = this.#prepared;
    const states = isMachine(logic) ? statesOf(logic, value, saved) : { status: 'active' };
    this.#hold(instance, { ...states, context, children } as never, relatives.ties, refs);
  }

  #runStep<Result>(
    instance: ChartInstance,
    { snapshot, ties, refs }: Omit<Held, 'snapshot'> & Partial<Held>,
    run: (step: XStateStep, relatives: Relatives) => Result,
  ): Result {
    const relatives = new Relatives(instance, this.#prepared, { ties, refs, children: snapshot?.children ?? {} });
    const step = new XStateStep(instance, this.#prepared, relatives);
    step.snapshot = snapshot;
    const outer = running;
    running = step;
    try {
      const result = usingRefs(step, () => run(step, relatives));
      for (const transitions of step.taken) this.#count('any', transitions);
      this.#hold(instance, step.snapshot as AnyMachineSnapshot, relatives.ties, refs);
      return result;
    } finally {
      running = outer;
    }
  }

  #hold(instance: ChartInstance, snapshot: AnyMachineSnapshot, ties: Ties, refs: Held['refs']): void {
    const { context, status } = snapshot;
    const hasErrors = ties.hasErrors || (isRecord(context) && Object.values(context).some(isError));
    instance.chartState = { snapshot, ties, refs } satisfies Held;
    instance.context = hasErrors ? toPlain(context) : context;
    instance.done = status !== 'active';
  }

  #count(from: string, taken: readonly unknown[]): void {
    const transitions = taken.flatMap((transition) => this.#prepared.numbers.get(transition) ?? []);
    this.#counts.getOrInsertComputed(`${from} ${transitions}`, () => ({ from, transitions, count: 0 })).count += 1;
  }
}

const isError = (value: unknown) => value instanceof Error;

/** Returns the snapshot of a state value, with what was saved of the states that the machine still has. */
function statesOf(machine: AnyStateMachine, value: StateValue, saved: SavedSnapshot | undefined): object {
  const { idMap } = machine as unknown as { idMap: ReadonlyMap<string, AnyStateNode> };
  const nodesOf = (ids: readonly string[]) => ids.flatMap((id) => idMap.get(id) ?? []);
  const history = Object.entries(saved?.history ?? {}).map(([id, states]) => [id, nodesOf(states)]);
  const snapshot = machine.resolveState({ value, context: {}, historyValue: Object.fromEntries(history) } as never);
  const active = nodesOf(saved?.active ?? []);
  const isSame = active.length === snapshot._nodes.length && active.every((node) => snapshot._nodes.includes(node));
  return isSame ? { ...snapshot, _nodes: active, value: saved?.value } : snapshot;
}
