/** Writes what happens in a cluster: the lines that its actors log, and the Events that its components record. */

import { type ActorFailure, describeFailure } from '../../engine/core/actor-failure.ts';
import type { Recorder } from '../../engine/core/recorder.ts';
import type { Engine } from '../../engine/engine.ts';
import type { LogLevel } from '../../protocol/actor.ts';
import type { Evidence } from '../../protocol/evidence.ts';
import { createdEvent } from '../../protocol/kubernetes/kinds/events/event-v1.ts';
import type { Message } from '../../protocol/message.ts';
import type { ObjectCreate } from '../../protocol/messages/api.ts';
import type { KubernetesEvent } from '../../protocol/objects.ts';
import { lineOfEvidence } from '../../protocol/words/evidence-words.ts';
import { describeFields, nameActor } from './actor-names.ts';
import type { Log } from './log.ts';

/** By how much the clock of the run may differ from the real one before a line has both, in ms. */
const differenceMin = 1_000;
/** How many names of Events are remembered. An Event that is sent again is no new one. */
const eventsMax = 1_000;

/** The levels of Events that are no warnings and matter to all. Kubernetes calls them `Normal`. */
const levelsByReason = new Map<string, LogLevel>([
  ['NodeNotReady', 'warn'],
  ['NodeReady', 'info'],
  ['LeaderElection', 'info'],
]);

/** A recorder that writes to a log. */
export class RunLog implements Recorder {
  readonly #engine: Engine;
  readonly #log: Log;
  readonly #events = new Set<string>();

  constructor(engine: Engine, log: Log) {
    this.#engine = engine;
    this.#log = log;
  }

  logged(
    address: string,
    level: LogLevel,
    message: string,
    fields: Record<string, unknown> | undefined,
    atMs: number,
  ): void {
    if (!this.#log.isOn(level)) return;
    const { name, ...actor } = nameActor(address);
    const failure = level === 'error' ? this.#failureWith(message) : undefined;
    const text = failure === undefined ? `${message}${describeFields(fields ?? {})}` : `failed: ${failure.error}`;
    this.#log.write(level, `${name}: ${text}`, {
      ...fields,
      ...actor,
      ...(failure !== undefined && { state: failure.state, stack: (failure.error as Partial<Error>).stack }),
      actor: address,
      ...this.#timesOf(atMs),
    });
  }

  reported(address: string, evidence: Evidence, atMs: number): void {
    const { level, message, fields } = lineOfEvidence(evidence);
    this.logged(address, level, message, fields, atMs);
  }

  sent(message: Message, atMs: number): void {
    if (message.type !== 'object.create') return;
    try {
      const event = createdEvent((message as ObjectCreate).body);
      if (event !== undefined) this.#handleEvent(message.from, event, atMs);
    } catch {
      // A client has sent an invalid Event, which the API server will refuse.
    }
  }

  /** Writes something else that happened in the run at this moment. */
  write(message: string): void {
    this.#log.write('info', message, this.#timesOf(this.#engine.now()));
  }

  #handleEvent(actor: string, event: KubernetesEvent, atMs: number): void {
    const { reason = '', type, involvedObject, metadata } = event;
    const level = levelsByReason.get(reason) ?? (type === 'Warning' ? 'warn' : 'debug');
    if (!this.#log.isOn(level) || this.#isKnown(metadata.name)) return;
    const { kind, namespace, name } = involvedObject;
    const object = `${kind} ${namespace === undefined ? '' : `${namespace}/`}${name}`;
    const { component = event.reportingComponent ?? '', host = '' } = event.source ?? {};
    const by = host === '' ? component : `${component} of ${host}`;
    this.#log.write(level, `${by}: ${object}: ${reason}: ${event.message}`, {
      reason,
      object,
      component,
      ...(host !== '' && { machine: host }),
      actor,
      ...this.#timesOf(atMs),
    });
  }

  #isKnown(event: string): boolean {
    if (this.#events.has(event)) return true;
    if (this.#events.size >= eventsMax) this.#events.clear();
    this.#events.add(event);
    return false;
  }

  /** Returns the moment in the run, as `troupe trace walk --at` takes it, and the run's clock where it is another. */
  #timesOf(atMs: number): { readonly at: string; readonly clock?: string } {
    const at = `${((atMs - this.#engine.epochMs) / 1000).toFixed(3)}s`;
    return Math.abs(atMs - Date.now()) > differenceMin ? { at, clock: new Date(atMs).toISOString() } : { at };
  }

  /** Returns the failure that a line describes in full. A log must not have the messages in it: they may have secrets. */
  #failureWith(message: string): ActorFailure | undefined {
    const failure = this.#engine.failures.at(-1);
    return failure !== undefined && describeFailure(failure) === message ? failure : undefined;
  }
}
