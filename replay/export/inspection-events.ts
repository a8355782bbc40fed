/** Turns the records of a run into XState's inspection events, in the form that `@statelyai/inspect` sends them. */

import type { StatelyInspectionEvent, StatelySnapshotEvent } from '@statelyai/inspect';
import type { AnyEventObject } from 'xstate';
import { CONTROL } from '../../engine/core/envelope.ts';
import { externalActorKind } from '../../engine/external-actor.ts';
import type { ActorDefinition } from '../../protocol/actor.ts';
import type { ActorEnded, TraceRecord } from '../../protocol/trace/records.ts';
import { RecentMap } from './recent-map.ts';

/** The version of `@statelyai/inspect` whose events these are. */
export const inspectVersion = '0.7.3';

/** An actor from its spawn to its end. */
interface Session {
  /** Its address, and after a restart also its incarnation: `c.master.scheduler.0 (2)`. */
  readonly id: string;
  /** Undefined for an actor that is not selected. */
  readonly kind?: string;
  readonly parent?: string;
  isAnnounced?: boolean;
  value?: unknown;
}

/** The events of one run. An actor is announced before the first event that names it. */
export class InspectionEvents {
  readonly #definitionOf: (kind: string) => ActorDefinition | undefined;
  readonly #send: (event: StatelyInspectionEvent) => void;
  readonly #living = new Map<string, Session>();
  /** Actors that have ended, since their messages may still arrive, and those without a chart. */
  readonly #others = new RecentMap<string, Session>();
  /** The charts as JSON, by kind; empty for a kind that is not known. */
  readonly #charts = new Map<string, string>();
  #count = 0;
  #clockMs = 0;

  constructor(
    definitionOf: (kind: string) => ActorDefinition | undefined,
    send: (event: StatelyInspectionEvent) => void,
  ) {
    this.#definitionOf = definitionOf;
    this.#send = send;
  }

  /** Sends the events of the next record. */
  add(record: TraceRecord): void {
    this.#clockMs = record.clockMs;
    switch (record.what) {
      case 'host.begun':
        for (const [address, kind] of record.about.actors) this.#living.set(address, { id: address, kind });
        break;
      case 'actor.spawned': {
        const { address, kind, parent, incarnation } = record;
        this.#living.set(address, { id: incarnation > 1 ? `${address} (${incarnation})` : address, kind, parent });
        break;
      }
      case 'message.delivered': {
        const { type, body, from, role } = record.message;
        if (role !== CONTROL) this.#sendEvent(from, record.receiver, { type, body });
        break;
      }
      case 'timer.fired':
        this.#sendEvent(record.address, record.address, { type: record.timer });
        break;
      case 'actor.stepped': {
        const { address, event, state } = record;
        const session = this.#sessionAt(address);
        session.value = state;
        if (event === 'xstate.init') this.#sendEvent(session.parent ?? '', address, { type: event });
        this.#sendSnapshot(session, event, { status: 'active' });
        break;
      }
      case 'actor.ended': {
        const session = this.#sessionAt(record.address);
        this.#sendSnapshot(session, 'xstate.stop', statusOf(record));
        this.#living.delete(record.address);
        this.#others.set(record.address, session);
      }
    }
  }

  #sessionAt(address: string): Session {
    const session = this.#living.get(address) ?? this.#others.get(address) ?? { id: address };
    if (!this.#living.has(address)) this.#others.set(address, session);
    return session;
  }

  #sendEvent(from: string, to: string, event: AnyEventObject): void {
    const sourceId = from === '' ? undefined : this.#announce(this.#sessionAt(from));
    this.#send({ type: '@xstate.event', ...this.#head(this.#announce(this.#sessionAt(to))), sourceId, event });
  }

  #sendSnapshot(session: Session, type: string, status: { status: string; error?: string }): void {
    const snapshot = { ...status, value: session.value } as unknown as StatelySnapshotEvent['snapshot'];
    this.#send({ type: '@xstate.snapshot', ...this.#head(this.#announce(session)), event: { type }, snapshot });
  }

  /** Sends `@xstate.actor` unless it was sent before. Returns the id of the session. */
  #announce(session: Session): string {
    const { id, kind = externalActorKind, parent = '', value } = session;
    if (session.isAnnounced) return id;
    session.isAnnounced = true;
    const parentSession = this.#living.get(parent);
    const parentId = parentSession && this.#announce(parentSession);
    const chart =
      kind === externalActorKind ? undefined : this.#charts.getOrInsertComputed(kind, () => this.#chartOf(kind));
    const definition = chart || JSON.stringify({ id });
    const snapshot = { status: 'active', value } as const;
    this.#send({ type: '@xstate.actor', ...this.#head(id), name: id, parentId, definition, snapshot });
    return id;
  }

  /** Returns the chart of a kind as JSON. As in `@statelyai/inspect`, a function is written as its name. */
  #chartOf(kind: string): string {
    const replace = (_key: string, value: unknown) => (typeof value === 'function' ? { type: value.name } : value);
    const config = this.#definitionOf(kind)?.machine.config;
    return config === undefined ? '' : JSON.stringify({ ...config, context: undefined }, replace);
  }

  #head(sessionId: string) {
    const createdAt = String(Math.floor(this.#clockMs));
    // The package gives this root to all actors that XState itself does not run.
    return { sessionId, createdAt, id: String(++this.#count), rootId: 'anonymous', _version: inspectVersion };
  }
}

function statusOf({ reason, error }: ActorEnded): { status: string; error?: string } {
  return reason === 'crashed' ? { status: 'error', error: error ?? 'crashed' } : { status: reason };
}
