/** Follows the actors of users' statecharts: those of add-ons, and those inside Node.js programs. */

import { matchesState, type StateValue } from 'xstate';
import type { Engine } from '../../../engine/engine.ts';
import { getOrCreate } from '../../../protocol/memoize.ts';
import type { ObservedActor } from '../../../protocol/observed-actor.ts';
import { type StatechartStep, statechartStepped } from '../../../protocol/program-statecharts.ts';
import { closestWord } from '../../../protocol/spelling.ts';

/** An actor inside a program, after its last step. */
interface InnerActor extends Pick<StatechartStep, 'machine' | 'value' | 'context'> {
  readonly address: string;
}

function observed(address: string, value: unknown, context: unknown): ObservedActor {
  const matches = (state: StateValue) => matchesState(state, value as StateValue);
  return { address, value: value as StateValue, context, matches };
}

/** Its fields are a part of the run's state, so that a checkpoint has them. */
export class ObservedActors {
  private readonly engine: Engine;
  /** The kinds of the add-ons' actors, and that of each running one by its address. */
  private readonly kinds: ReadonlySet<string>;
  private readonly running = new Map<string, string>();
  /** The actors inside programs, by the address of their container and their own name. */
  private readonly inner = new Map<string, Map<string, InnerActor>>();
  /** The machines of which an actor has run. */
  private readonly seen = new Set<string>();

  constructor(engine: Engine, kinds: readonly string[]) {
    this.engine = engine;
    this.kinds = new Set(kinds);
  }

  /** Begins to follow them. `onStep` is called after each step of one, and at its end. */
  follow(onStep: (machine: string) => void): void {
    const { engine, kinds, running, inner, seen } = this;
    const add = (address: string, kind = '') => {
      if (!kinds.has(kind)) return;
      running.set(address, kind);
      seen.add(kind);
    };
    const endProcess = (address: string) => {
      const machines = new Set([...(inner.get(address)?.values() ?? [])].map(({ machine }) => machine));
      inner.delete(address);
      for (const machine of machines) onStep(machine);
    };
    if (kinds.size > 0) for (const address of engine.actors()) add(address, engine.summarizeActor(address)?.kind);
    engine.record({
      spawned: ({ address, kind }) => add(address, kind),
      stepped: (address, _event, _isAnswered, state) => {
        const kind = running.get(address);
        if (kind !== undefined) onStep(kind);
        else if (inner.has(address) && !matchesState('alive', state as StateValue)) endProcess(address);
      },
      ended: ({ address, kind }) => {
        if (running.delete(address)) onStep(kind);
        else if (inner.has(address)) endProcess(address);
      },
      logged: (address, _level, message, fields) => {
        if (message !== statechartStepped) return;
        const step = fields as unknown as StatechartStep & { readonly pod: string };
        const actors = getOrCreate(inner, address, () => new Map<string, InnerActor>());
        const { pod, actor, machine, value, status, context = actors.get(actor)?.context } = step;
        seen.add(machine);
        actors.set(actor, { address: `${pod}/${actor}`, machine, value, context });
        onStep(machine);
        if (status === 'active') return;
        actors.delete(actor);
        onStep(machine);
      },
    });
  }

  /** Returns the actors of a machine, in the order of their addresses. */
  of(machine: string): ObservedActor[] {
    const found: ObservedActor[] = [];
    for (const [address, kind] of this.running) {
      const snapshot = kind === machine ? this.engine.snapshotOf(address) : undefined;
      if (snapshot !== undefined) found.push(observed(address, snapshot.value, snapshot.context));
    }
    for (const actors of this.inner.values())
      for (const one of actors.values())
        if (one.machine === machine) found.push(observed(one.address, one.value, one.context));
    return found.sort((a, b) => (a.address < b.address ? -1 : 1));
  }

  /** Returns why a claim about a machine has had nothing to check; undefined if it has. */
  whyUnseen(machine: string): string | undefined {
    if (this.seen.has(machine)) return undefined;
    const unseen = `no actor of "${machine}" was ever seen`;
    const suggestion = closestWord(machine, this.seen);
    if (suggestion !== undefined) return `${unseen}: did you mean "${suggestion}"?`;
    const where = 'only in virtual time, and in a Node.js program only with XState 5 from node_modules';
    return `${unseen}; actors are seen ${where}`;
  }
}
