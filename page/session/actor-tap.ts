/** Follows one actor for the page: its transitions and its messages. */

import type { AppContainerState } from '../../actors/node/container/app/state.ts';
import type { ActivitySource } from '../../engine/activity-log.ts';
import type { Engine } from '../../engine/engine.ts';
import { deepEqual } from '../../protocol/deep-equal.ts';
import type { Message } from '../../protocol/message.ts';
import type { ActorEvent, ServerMessage, ShownContainer } from '../snapshot/page-messages.ts';
import { recentEvents } from '../snapshot/recent-events.ts';
import { groupMembers, groupOf } from '../snapshot/selected-address.ts';
import { lostEventOf, subjectOf } from '../watch/message-subject.ts';
import { isContainer, runningContainer, unknownContainer } from '../watch/shown-containers.ts';

/** The transitions, and the messages, that are told at once; of more, only their number. */
const eachMax = 50;
/** The events that are kept until somebody takes them. */
const keptMax = 1000;

/** What is needed of a run: an engine has it. */
export interface TappedRun extends Pick<Engine, 'epochMs' | 'now' | 'record' | 'actors'> {
  /** Absent where the actors run on other hosts. */
  selfOf?: Engine['selfOf'];
  inspectActor(address: string): { readonly stateValue?: unknown; readonly isAlive?: boolean } | undefined;
}

/** Follows an actor from its creation to `stop`. */
export class ActorTap {
  readonly #address: string;
  readonly #epochMs: number;
  readonly #stop: () => void;
  #events: ActorEvent[] = [];
  #more = 0;
  /** The actors of the same node, pod or replica. */
  readonly #members: Set<string>;
  #hasNewMembers = true;
  /** The last state; a step that leads to the same one is no transition. */
  #state: unknown;
  readonly #activities: ActivitySource;
  readonly #engine: TappedRun;
  /** The containers as they were seen last, also those that have ended since, and when that was, in ms. */
  readonly #containers = new Map<string, ShownContainer>();
  #readMs = Number.NEGATIVE_INFINITY;

  constructor(engine: TappedRun, address: string, activities: ActivitySource) {
    this.#activities = activities;
    this.#engine = engine;
    this.#address = address;
    this.#epochMs = engine.epochMs;
    const group = groupOf(address);
    this.#members = new Set(groupMembers(address, [...engine.actors(group), ...engine.actors(`${group}.>`)]));
    const state = engine.inspectActor(address)?.stateValue;
    this.#state = state;
    if (state !== undefined) this.#add({ atMs: engine.now() - this.#epochMs, is: 'transition', event: 'now', state });
    this.#stop = engine.record({
      spawned: ({ address }) => this.addMember(address),
      stepped: (stepped, { type }, _isAnswered, newState, atMs) => {
        if (stepped !== address || newState === this.#state) return;
        this.#state = newState;
        this.#add({ atMs: atMs - this.#epochMs, is: 'transition', event: type, state: newState });
      },
      sent: (message, atMs) => {
        if (message.from === address) this.#addMessage('sent', message, message.to, atMs);
      },
      dropped: (message, receiver, why, atMs) => {
        const event = lostEventOf(message, receiver, why, address, atMs - this.#epochMs);
        if (event !== undefined) this.#add(event);
      },
      delivered: (message, receiver, atMs) => {
        if (receiver === address) this.#addMessage('received', message, message.from, atMs);
        else if (message.options?.via?.includes(address)) this.#addMessage('passed', message, receiver, atMs);
      },
    });
  }

  /** Returns what has happened since the last call; undefined for nothing. */
  take(): ServerMessage | undefined {
    const activities = this.#activities.take();
    const containers = this.#readContainers();
    if (this.#events.length === 0 && !this.#hasNewMembers && (activities ?? containers) === undefined) return undefined;
    const events = recentEvents(this.#events, eachMax);
    const members = this.#hasNewMembers ? { members: [...this.#members].sort() } : {};
    const more = this.#more + this.#events.length - events.length;
    this.#events = [];
    this.#more = 0;
    this.#hasNewMembers = false;
    const report = {
      is: 'actor',
      address: this.#address,
      events,
      more,
      ...members,
      ...(containers && { containers }),
    } as const;
    return activities === undefined ? report : { ...report, activities };
  }

  /** Adds an actor, if it belongs to the same node, pod or replica. */
  addMember(address: string): void {
    if (this.#members.has(address) || groupOf(address) !== groupOf(this.#address)) return;
    this.#members.add(address);
    this.#hasNewMembers = true;
  }

  stop(): void {
    this.#activities.stop();
    this.#stop();
  }

  /** Returns the containers of the pod if they have changed. They are read once in a second of the run. */
  #readContainers(): ShownContainer[] | undefined {
    const engine = this.#engine;
    if (engine.now() - this.#readMs < 1000) return undefined;
    this.#readMs = engine.now();
    const before = [...this.#containers.values()];
    for (const address of [...this.#members].filter(isContainer)) {
      if (engine.selfOf === undefined)
        this.#containers.set(
          address,
          unknownContainer(address, 'It runs on another host; kubectl logs shows its log.'),
        );
      const self = engine.inspectActor(address)?.isAlive ? engine.selfOf?.(address) : undefined;
      if (self === undefined) continue;
      const state = self.state as AppContainerState;
      this.#containers.set(address, runningContainer(state, self.monotonic() - state.startedMs));
    }
    const now = [...this.#containers.values()];
    return deepEqual(before, now) ? undefined : now;
  }

  #addMessage(is: 'sent' | 'received' | 'passed', message: Message, peer: string, atMs: number): void {
    const about = subjectOf(message.body);
    this.#add({ atMs: atMs - this.#epochMs, is, event: message.type, peer, ...(about !== '' && { about }) });
  }

  #add(event: ActorEvent): void {
    this.#events.push(event);
    if (this.#events.length < keptMax) return;
    this.#events = recentEvents(this.#events, eachMax);
    this.#more += keptMax - this.#events.length;
  }
}
