/**
 * Follows the XState actors of a program from inside its process. It needs nothing but Node.js: whoever loads it hands it
 * XState's class `Actor`, and carries its reports away.
 */

import type { AnyActor, AnyMachineSnapshot, AnyStateMachine, AnyStateNode } from 'xstate';
import type { ProgramChart, StatechartStep } from '../../../protocol/program-statecharts.ts';
import { classify, classNameOf } from './object-parts.ts';
import type { ValueChanges } from './value-changes.ts';
import { ValueCopier } from './value-copier.ts';

export interface ActorReports {
  /** The changes of a Map with the contexts of the running actors, by their names. They come before their step. */
  contexts(changes: ValueChanges): void;
  step(step: StatechartStep): void;
}

/** The private methods of `Actor` through which every step, and every error, goes. */
export interface ActorPrototype {
  update(this: AnyActor, snapshot: AnyMachineSnapshot, event: unknown): void;
  _error(this: AnyActor, error: unknown): void;
}

export class ActorWatcher {
  readonly #reports: ActorReports;
  readonly #copier = new ValueCopier();
  readonly #wrapped = new WeakSet<object>();
  readonly #names = new WeakMap<object, string>();
  readonly #rootCounts = new Map<string, number>();
  readonly #running = new Map<string, AnyActor>();
  readonly #contexts = new Map<string, unknown>();
  /** The last outline of each actor's context, as JSON. */
  readonly #outlines = new WeakMap<object, string>();
  /** The IDs of the machines whose charts have been reported. */
  readonly #charted = new Set<string>();

  constructor(reports: ActorReports) {
    this.#reports = reports;
  }

  watch(prototype: ActorPrototype): void {
    if (this.#wrapped.has(prototype)) return;
    this.#wrapped.add(prototype);
    const { update, _error } = prototype;
    const report = this.#report.bind(this);
    // XState's inspection reports a step only after those that it causes, so two actors could seem to hold one lock.
    prototype.update = function (snapshot, event) {
      report(this, snapshot, event);
      update.call(this, snapshot, event);
    };
    // An exception in a guard or an action ends an actor without an update.
    prototype._error = function (error) {
      report(this, Reflect.get(this, '_snapshot'), { type: 'xstate.error', error });
      _error.call(this, error);
    };
  }

  /** Reports what the program has changed in contexts since the last step. To be called before the process waits. */
  reportChanges(): void {
    const changes = this.#contexts.size > 0 ? this.#copier.compare(this.#contexts) : undefined;
    if (changes !== undefined) this.#reports.contexts(changes);
  }

  #report(actor: AnyActor, snapshot: AnyMachineSnapshot, event: unknown): void {
    if (snapshot.machine === undefined) return;
    const name = this.#nameOf(actor);
    // It has ended, or it is being stopped and another has its ID already.
    if (this.#outlines.has(actor) && this.#running.get(name) !== actor) return;
    const { value, context, status, machine } = snapshot;
    this.#running.set(name, actor);
    this.#contexts.set(name, context);
    this.reportChanges();
    const outline = outlineOf(context);
    const text = JSON.stringify(outline) ?? '';
    this.#reports.step({
      actor: name,
      machine: machine.id,
      event: outlineOf(event) as StatechartStep['event'],
      value,
      ...(this.#outlines.get(actor) !== text && { context: outline }),
      status,
      ...(!this.#charted.has(machine.id) && { chart: chartOf(machine) }),
    });
    this.#charted.add(machine.id);
    this.#outlines.set(actor, text);
    if (status === 'active') return;
    this.#running.delete(name);
    this.#contexts.delete(name);
  }

  #nameOf(actor: AnyActor): string {
    const known = this.#names.get(actor);
    if (known !== undefined) return known;
    // An ID that XState makes up counts all actors so far.
    const isMadeUp = /^x:\d+$/.test(actor.id);
    const own = isMadeUp ? actor.logic.id : actor.id;
    const path = actor._parent ? `${this.#nameOf(actor._parent as AnyActor)}/${own}` : own;
    const count = (this.#rootCounts.get(path) ?? 0) + 1;
    // A child with an ID takes the place of the last one that had it.
    if (isMadeUp || !actor._parent) this.#rootCounts.set(path, count);
    this.#names.set(actor, count === 1 ? path : `${path}#${count}`);
    return this.#nameOf(actor);
  }
}

/** What an outline may have. */
const depthMax = 8;
const valuesMax = 2000;
const textLengthMax = 2000;

/** Returns a short form of an event or a context, for people who read a trace. No claim sees it. */
function outlineOf(root: unknown): unknown {
  let room = valuesMax;
  const take = <Item>(items: Iterable<Item>, copyItem: (item: Item) => unknown, more: unknown): unknown[] => {
    const kept: unknown[] = [];
    for (const item of items) {
      if (--room < 0) return [...kept, more];
      kept.push(copyItem(item));
    }
    return kept;
  };
  const copy = (value: unknown, depth: number): unknown => {
    if (typeof value === 'string') return value.length > textLengthMax ? `${value.slice(0, textLengthMax)}…` : value;
    if (typeof value === 'bigint') return `${value}`;
    if (typeof value !== 'object' || value === null) return typeof value === 'function' ? undefined : value;
    if (depth > depthMax) return '…';
    const [kind, label] = classify(value);
    if (label === 'is a Proxy') return '[Proxy]';
    if (kind === 'date') return (value as Date).getTime();
    if (value instanceof Error) return `${value.name}: ${value.message}`;
    if (kind === 'array' || kind === 'set' || kind === 'map')
      return take(value as Iterable<unknown>, (item) => copy(item, depth + 1), '…');
    if (classNameOf(value) !== 'Object') return `[${classNameOf(value)}]`;
    const copyField = (name: string) => [name, copy(Object.getOwnPropertyDescriptor(value, name)?.value, depth + 1)];
    return Object.fromEntries(take(Object.keys(value), copyField, ['…', '…']) as [string, unknown][]);
  };
  return copy(root, 0);
}

function chartOf({ root }: AnyStateMachine): ProgramChart {
  const nodesBelow = (node: AnyStateNode): AnyStateNode[] =>
    Object.values(node.states).flatMap((child) => [child, ...nodesBelow(child)]);
  const pathOf = (node: AnyStateNode): string => node.path.join('.');
  const nodes = nodesBelow(root);
  return {
    states: nodes.map(pathOf),
    initial: nodes.filter(({ key, parent }) => parent?.config.initial === key).map(pathOf),
    transitions: nodes.flatMap((node) =>
      [...node.transitions.values(), node.always ?? []].flat().map(({ eventType, target = [] }) => ({
        from: pathOf(node),
        event: eventType || 'always',
        to: target.map(pathOf),
      })),
    ),
  };
}
