/** Follows the actors of users' statecharts: those of add-ons, and those inside Node.js programs. */

import { matchesState, type StateValue } from 'xstate';
import type { AppContainerState } from '../../actors/node/container/app/state.ts';
import type { Engine } from '../../engine/engine.ts';
import { describeState } from '../../engine/statechart/state-name.ts';
import type { ActorDefinition } from '../../protocol/actor.ts';
import type { StatechartStepped } from '../../protocol/evidence.ts';
import type { Message } from '../../protocol/message.ts';
import { addToSet } from '../../protocol/multimap.ts';
import type { ActorCourse, ObservedActor, ObservedStep } from '../../protocol/observed-actor.ts';
import { closestWord } from '../../protocol/spelling.ts';
import type { ContainerContexts } from '../../runtimes/preload/container-contexts.ts';

/** A running actor. Each step replaces it. */
interface Followed extends Omit<ActorCourse, 'value' | 'context'> {
  /** The names by which a claim can ask for it. */
  readonly names: readonly string[];
  /** Only for one inside a program, with the outline of its context. The engine has that of any other. */
  readonly snapshot?: { readonly value: StateValue; readonly context: unknown };
}

function afterStep(actor: Followed, event: Omit<ObservedStep, 'entered'>, value: StateValue): Followed {
  const active = describeState(value as never)
    .split(' ')
    .filter(Boolean);
  const stillEntered = actor.changes
    .map((step) => ({ ...step, entered: step.entered.filter((state) => active.includes(state)) }))
    .filter(({ entered }) => entered.length > 0);
  const last = {
    ...event,
    entered: active.filter((state) => !stillEntered.some(({ entered }) => entered.includes(state))),
  };
  return { ...actor, changes: last.entered.length > 0 ? [...stillEntered, last] : stillEntered, last };
}

/** Returns the paths of all states below one, such as `on.heating`. */
function pathsBelow({ states = {} }: { readonly states?: object | undefined }): string[] {
  return Object.entries(states).flatMap(([key, state]) => [key, ...pathsBelow(state).map((path) => `${key}.${path}`)]);
}

/** Returns the paths that a state value names. */
function pathsIn(value: StateValue | undefined): string[] {
  if (typeof value !== 'object') return value === undefined ? [] : [value.replaceAll('\\.', '.')];
  return Object.entries(value).flatMap(([key, inner]) => [key, ...pathsIn(inner).map((path) => `${key}.${path}`)]);
}

/** A misspelled state never matches, so a claim about it would hold. */
function findUnknownState(machine: string, paths: readonly string[], known: readonly string[]): string | undefined {
  const unknown = paths.find((path) => !known.includes(path));
  return unknown && `"${machine}" has no state "${unknown}"; its states are ${known.join(', ')}`;
}

function describePath(keys: readonly unknown[]): string {
  const describeKey = (key: unknown) => (typeof key === 'string' ? JSON.stringify(key) : String(key));
  const steps = keys.map((key) => (/^[a-z_$][\w$]*$/i.test(String(key)) ? `.${key}` : `[${describeKey(key)}]`));
  return `context${steps.join('')}`;
}

/** Its fields are a part of the run's state, so that a checkpoint has them. */
export class ObservedActors {
  private readonly engine: Engine;
  /** The names of the add-ons' actors, by their kinds. */
  private readonly names: ReadonlyMap<string, readonly string[]>;
  /** The paths of the states of the add-ons' actors, by their names. */
  private readonly paths = new Map<string, readonly string[]>();
  /** The same for machines inside programs. A later version of a program may bring more. */
  private readonly innerPaths = new Map<string, Set<string>>();
  /** The paths that claims have named, by the machines that they have asked for. */
  private readonly asked = new Map<string, Set<string>>();
  /** The running actors, by the address of their actor in the engine and by their own name in it. */
  private readonly running = new Map<string, Map<string, Followed>>();
  /** The copies of the contexts inside programs, by the addresses of their containers. */
  private readonly mirrors = new Map<string, { readonly pod: string; readonly mirror: ContainerContexts }>();
  /** The names of which an actor has run. */
  private readonly seen = new Set<string>();

  constructor(engine: Engine, definitions: readonly ActorDefinition[]) {
    this.engine = engine;
    this.names = new Map(definitions.map((one) => [one.kind, ObservedActors.namesOf(one)]));
    for (const one of definitions)
      for (const name of ObservedActors.namesOf(one))
        this.paths.set(name, [...(this.paths.get(name) ?? []), ...pathsBelow(one.machine.config)]);
  }

  /** Returns the kind of an actor, and the ID of its machine. */
  static namesOf({ kind, machine }: ActorDefinition): string[] {
    return [...new Set([kind, machine.config.id ?? kind])];
  }

  /** Begins to follow them. `onStep` is called after each step of one, and at its end. */
  follow(onStep: (machine: string) => void): void {
    const { engine, running } = this;
    const end = (address: string) => {
      const names = this.#namesAt(address);
      running.delete(address);
      this.mirrors.delete(address);
      for (const name of names) onStep(name);
    };
    if (this.names.size > 0)
      for (const address of engine.actors()) this.#add(address, engine.summarizeActor(address)?.kind);
    engine.record({
      spawned: ({ address, kind }) => this.#add(address, kind),
      stepped: (address, event, isAnswered, value, atMs) => {
        const actors = running.get(address);
        const actor = actors?.get('');
        if (actor === undefined) {
          if (actors !== undefined && !matchesState('alive', value as StateValue)) end(address);
          else for (const name of this.#takeEdited(address)) onStep(name);
          return;
        }
        const { type, body, from, seq, sentAt } = event as Partial<Message> & { type: string };
        const message = seq ? { from: from as string, seq, sentAtMs: sentAt as number } : undefined;
        if (isAnswered) actors?.set('', afterStep(actor, { atMs, type, body, message }, value));
        for (const name of actor.names) onStep(name);
      },
      ended: ({ address }) => running.has(address) && end(address),
      reported: (address, evidence, atMs) => {
        if (evidence.type === 'statechart.stepped') this.#handleInnerStep(address, evidence, atMs, onStep);
      },
    });
  }

  #namesAt(address: string): Set<string> {
    return new Set([...(this.running.get(address)?.values() ?? [])].flatMap((one) => one.names));
  }

  /** Returns the machines of a container whose contexts may have changed in place. Any of them may share an object. */
  #takeEdited(container: string): Iterable<string> {
    return this.mirrors.get(container)?.mirror.takeIsEdited() ? this.#namesAt(container) : [];
  }

  #add(address: string, kind = ''): void {
    const names = this.names.get(kind);
    if (names === undefined) return;
    const actor = { address, actor: address, names, changes: [] };
    // A cluster has started its actors just before they are followed.
    const { value } = this.engine.snapshotOf(address) ?? {};
    const start = { atMs: this.engine.now(), type: 'xstate.init', body: undefined };
    this.running.set(address, new Map([['', value === undefined ? actor : afterStep(actor, start, value)]]));
    for (const name of names) this.seen.add(name);
  }

  #handleInnerStep(container: string, step: StatechartStepped, atMs: number, onStep: (machine: string) => void): void {
    const actors = this.running.getOrInsertComputed(container, () => new Map<string, Followed>());
    const { pod, actor: name, machine, status } = step;
    const known = actors.get(name) ?? { address: `${pod}/${name}`, actor: container, names: [machine], changes: [] };
    const value = step.value as StateValue;
    const { type, ...body } = step.event;
    const snapshot = { value, context: step.context === undefined ? known.snapshot?.context : step.context };
    this.seen.add(machine);
    for (const path of step.chart?.states ?? []) addToSet(this.innerPaths, machine, path);
    if (!this.mirrors.has(container)) this.mirrors.set(container, { pod, mirror: this.#mirrorAt(container) });
    // The step by which an actor reaches its final state is seen. One that stops or fails is gone at once.
    if (status === 'stopped' || status === 'error') actors.delete(name);
    else actors.set(name, { ...afterStep(known, { atMs, type, body }, value), snapshot });
    for (const one of new Set([machine, ...this.#takeEdited(container)])) onStep(one);
    if (status !== 'done') return;
    actors.delete(name);
    onStep(machine);
  }

  #mirrorAt(container: string): ContainerContexts {
    const { programs = {} } = this.engine.selfOf(container).state as AppContainerState;
    const [mirror] = Object.values(programs).flatMap(
      (state) => (state as { contexts?: ContainerContexts })?.contexts ?? [],
    );
    return mirror as ContainerContexts;
  }

  /** Whether `takeUncopiedRead` has something to return. */
  get hasUncopiedRead(): boolean {
    return [...this.mirrors.values()].some(({ mirror }) => mirror.hasUncopiedRead);
  }

  /** Returns what has been read since the last call, although it could not be copied from its program, and why not. */
  takeUncopiedRead(): string | undefined {
    let found: string | undefined;
    for (const { pod, mirror } of this.mirrors.values()) {
      const read = mirror.takeUncopiedRead();
      if (read === undefined) continue;
      const [actor, ...keys] = read.path;
      const place = actor === undefined ? `a context in ${pod}` : `${describePath(keys)} of ${pod}/${actor}`;
      found ??= `${place}, which ${read.why}`;
    }
    return found;
  }

  /** Returns the actors of a machine, in the order of their addresses. */
  of(machine: string): ObservedActor[] {
    const asked = this.asked.getOrInsertComputed(machine, () => new Set<string>());
    const known = this.paths.get(machine);
    return this.coursesOf(machine).map(({ address, actor, value, context }) => {
      const matches = (state: StateValue) => {
        const paths = pathsIn(state);
        for (const path of paths) asked.add(path);
        const mistake = known && findUnknownState(machine, paths, known);
        if (mistake !== undefined) throw new Error(mistake);
        return matchesState(state, value);
      };
      const inner = this.mirrors.get(actor);
      if (inner === undefined) return { address, value, context, matches };
      return {
        address,
        value,
        get context() {
          return inner.mirror.contextOf(address.slice(inner.pod.length + 1));
        },
        matches,
      };
    });
  }

  /** Does the same, with the steps that have led each to its state, and only an outline of a context inside a program. */
  coursesOf(machine: string): ActorCourse[] {
    const found: ActorCourse[] = [];
    for (const actors of this.running.values()) {
      for (const { names, snapshot, address, actor, changes, last } of actors.values()) {
        const now = names.includes(machine) ? (snapshot ?? this.engine.snapshotOf(address)) : undefined;
        if (now !== undefined) found.push({ address, actor, changes, last, value: now.value, context: now.context });
      }
    }
    return found.sort((a, b) => (a.address < b.address ? -1 : 1));
  }

  /** Returns what a claim has misspelled. The machines inside programs are known only at the end of a run. */
  findMisspelling(): string | undefined {
    for (const [machine, paths] of this.asked) {
      if (this.paths.has(machine)) continue;
      const known = this.innerPaths.get(machine);
      const mistake = known ? findUnknownState(machine, [...paths], [...known]) : this.#findMeantMachine(machine);
      if (mistake !== undefined) return mistake;
    }
    return undefined;
  }

  /** A claim may be about a machine that does not run in every story, but hardly beside one of nearly its name. */
  #findMeantMachine(machine: string): string | undefined {
    const names = [...this.paths.keys(), ...this.innerPaths.keys()];
    const meant = this.seen.has(machine) ? undefined : closestWord(machine, names);
    return meant && `no actor of "${machine}" was ever seen: did you mean "${meant}"?`;
  }

  /** Returns why a claim about a machine has had nothing to check; undefined if it has. */
  whyUnseen(machine: string): string | undefined {
    if (this.seen.has(machine)) return undefined;
    const where = 'only in virtual time, and in a Node.js program only with XState 5 from node_modules';
    return `no actor of "${machine}" was ever seen; a story sees actors ${where}`;
  }
}
