/** Collects what the runner of a story has to know of a host: actors, commits, messages, logs and traffic. */

import { firstOpenSecond, openRequestTimes, type TrafficState } from '../../../actors/outside/traffic/state.ts';
import { findHollowRequest } from '../../../cluster/hollow-requests.ts';
import type { Recorder, SpawnedActor } from '../../../engine/core/recorder.ts';
import type { Engine } from '../../../engine/engine.ts';
import { deepEqual } from '../../../protocol/deep-equal.ts';
import { isEventResource } from '../../../protocol/kubernetes/kinds/events/event-v1.ts';
import type { Message } from '../../../protocol/message.ts';
import type { ProcessExited } from '../../../protocol/messages/container.ts';
import { StarPattern } from '../../../protocol/star-pattern.ts';
import { isTraceNote } from '../../../protocol/trace/decision-notes.ts';
import { isLatePacket } from '../../invariants/service/late-packets.ts';
import { FailureCauses } from '../../play/causes/failure-causes.ts';
import { lastLinesOf } from '../../play/warnings/crash-logs.ts';
import { type HostEvent, plainMessage, realNow, type StoryPlan, type TimedEvent } from '../story-protocol.ts';
import { MemberStore } from './member-stores.ts';

/** The kinds of actors whose state values a story reads all the time, besides the control plane. */
const followedKinds = new Set(['container', 'pause', 'kube-proxy']);
const writeTypes = new Set(
  ['create', 'replace', 'patch', 'delete', 'delete-collection'].map((verb) => `object.${verb}`),
);
const replyTypes = new Set(['request.succeeded', 'request.refused', 'request.expired']);
/** Other messages that invariants read. */
const checkedTypes = new Set(['leadership.acquired', 'registry.fail', 'registry.recover', 'alarm.disarm']);

/** What was reported of a generator of traffic. */
interface ReportedFlow {
  /** A number for each of its seconds that changes with its results. */
  readonly counts: number[];
  /** When it was read, and the first second that had requests in flight then. */
  readAt: number;
  openAt: number;
}

/** Observes a host from the beginning of a story to its end. */
export class HostObserver {
  readonly #engine: Engine;
  readonly #plan: StoryPlan;
  readonly #countedTypes: readonly { test(text: string): boolean }[];
  /** Whether the story has clients, whose servers may have to wait for the DNS or for TCP. */
  readonly #judgesService: boolean;
  /** The chain of a failed request can be followed only within one process. */
  readonly #causes: FailureCauses | undefined;
  readonly #stops: (() => void)[] = [];
  #events: TimedEvent[] = [];
  readonly #members = new Map<string, MemberStore>();
  /** The last reported state value of each followed actor, and the actors that have had an event since. */
  readonly #states = new Map<string, unknown>();
  readonly #touched = new Set<string>();
  /** The story's generators of traffic. */
  readonly #flows = new Map<string, ReportedFlow>();
  /** The open writes and watches of the clients on this host, by client and number. */
  readonly #writes = new Set<string>();
  readonly #watches = new Set<string>();
  readonly #resolved = new Set<string>();

  constructor(engine: Engine, plan: StoryPlan) {
    this.#engine = engine;
    this.#plan = plan;
    this.#countedTypes = plan.countedTypes.map((pattern) => new StarPattern(pattern));
    this.#judgesService = plan.checksInvariants && plan.images.some(({ workload }) => workload?.clients !== undefined);
    this.#causes = plan.isOnlyHost ? new FailureCauses(engine) : undefined;
    for (const address of engine.actors()) {
      const { kind = '', machine = '', incarnation = 0 } = engine.summarizeActor(address) ?? {};
      const process = engine.processOf(address);
      // Only the host starts the processes of the control plane and the agents of nodes.
      const parent = address.split('.').length > 4 ? address.slice(0, address.lastIndexOf('.')) : '';
      const input = engine.inputOf(address);
      const actor = { address, kind, machine, incarnation, parent, input, isDetached: false, clocks: undefined };
      this.#handleSpawned(actor, process);
      this.#causes?.spawned(actor, engine.now());
    }
    this.#stops.push(engine.record(this.#recorder()));
    if (this.#causes !== undefined) this.#stops.push(engine.record(this.#causes));
  }

  stop(): void {
    for (const stop of this.#stops) stop();
  }

  add(event: HostEvent): void {
    this.#events.push({ atMs: this.#engine.now(), realMs: realNow(), event });
  }

  /** Reports the results of a generator of traffic from now on. */
  followFlow(address: string): void {
    this.#flows.set(address, { counts: [], readAt: 0, openAt: 0 });
  }

  /** Returns the events since the last call. */
  take(): TimedEvent[] {
    for (const member of this.#members.keys()) this.#readMember(member);
    for (const address of this.#touched) this.#readState(address);
    this.#touched.clear();
    for (const [address, flow] of this.#flows) this.#readFlow(address, flow);
    const events = this.#events;
    this.#events = [];
    return events;
  }

  #recorder(): Recorder {
    const touch = (address: string) => this.#states.has(address) && this.#touched.add(address);
    return {
      spawned: (actor) => {
        const isRoot = actor.parent === '' || actor.isDetached;
        this.#handleSpawned(actor, isRoot ? actor.address : this.#engine.processOf(actor.parent));
      },
      ended: (actor) => {
        this.#members.delete(actor.address);
        this.#states.delete(actor.address);
        this.add({ is: 'ended', actor });
      },
      sent: (message) => this.#handleSent(message),
      delivered: (message, receiver) => {
        touch(receiver);
        if (this.#isNeeded(message, receiver)) this.add({ is: 'delivered', message: plainMessage(message), receiver });
      },
      dropped: (_message, address) => {
        const omission = findHollowRequest(this.#engine, address);
        if (omission) this.add({ is: 'reported', address, evidence: { type: 'omission.found', omission } });
      },
      timerFired: touch,
      logged: (address, level, text, fields) => {
        if (!isTraceNote(text)) this.add({ is: 'logged', address, level, text, fields });
      },
      reported: (address, evidence) => this.add({ is: 'reported', address, evidence }),
      faultReported: (what, _atMs, boundary) => this.add({ is: 'fault', what, boundary }),
    };
  }

  #handleSpawned(actor: SpawnedActor, process: string): void {
    const { address, kind, parent } = actor;
    if (kind === 'etcd') this.#members.set(address, new MemberStore(this.#engine, address, this.#plan.revision));
    if (followedKinds.has(kind) || (parent === '' && address.includes('.master.'))) {
      this.#states.set(address, undefined);
      this.#touched.add(address);
    }
    const input = parent === '' || kind === 'pause' ? actor.input : undefined;
    this.add({ is: 'spawned', actor: { ...actor, input }, process });
  }

  #handleSent(message: Message): void {
    const { type, from, to } = message;
    // The runner has a commit before anybody else learns of it.
    if (this.#members.has(from)) this.#readMember(from);
    else if (type === 'object.watch') {
      // Reported by the client's host, so that it comes before the changes that the watch delivers.
      this.#watches.add(`${from} ${message.stream}`);
      this.add({ is: 'delivered', message: plainMessage(message), receiver: to });
    } else if (type === 'process.exited') {
      const lines = lastLinesOf((message as ProcessExited).body.log?.lines ?? []);
      const short = { ...plainMessage(message), body: { log: { lines } } };
      this.add({ is: 'sent', message: short, receiver: to });
    } else if (writeTypes.has(type)) {
      const isEvent = isEventResource((message.body as { resource?: string } | undefined)?.resource);
      if (isEvent) this.add({ is: 'sent', message: plainMessage(message), receiver: to });
      else if (this.#plan.checksInvariants) this.#writes.add(`${from} ${message.request}`);
    }
  }

  /** Returns whether a condition, an invariant or an assumption needs a delivered message. */
  #isNeeded(message: Message, receiver: string): boolean {
    const { type, body } = message;
    if (type === 'object.watch') return false;
    if (this.#countedTypes.some((pattern) => pattern.test(type))) return true;
    if (this.#judgesService && (type === 'name.resolved' || type === 'name.refused')) return true;
    if (this.#judgesService && isLatePacket(message, this.#engine.now())) return true;
    if (type === 'name.resolved') {
      const key = `${receiver} ${JSON.stringify(body)}`;
      return !this.#resolved.has(key) && Boolean(this.#resolved.add(key));
    }
    if (!this.#plan.checksInvariants) return false;
    if (replyTypes.has(type)) return this.#writes.delete(`${receiver} ${message.request}`);
    if (type === 'object.changed') return this.#watches.has(`${receiver} ${message.stream}`);
    if (type === 'stream.broken' || type === 'stream.closed')
      return this.#watches.delete(`${receiver} ${message.stream}`);
    return writeTypes.has(type) || checkedTypes.has(type);
  }

  #readMember(member: string): void {
    const event = this.#members.get(member)?.read();
    if (event !== undefined) this.add(event);
  }

  #readState(address: string): void {
    const value = this.#engine.summarizeActor(address)?.stateValue;
    if (value === undefined || deepEqual(value, this.#states.get(address))) return;
    this.#states.set(address, value);
    this.add({ is: 'state', address, value } as HostEvent);
  }

  #readFlow(address: string, reported: ReportedFlow): void {
    if (this.#engine.processOf(address) === '') return;
    const state = this.#engine.selfOf(address).state as TrafficState;
    const { measurements, input } = state;
    const { counts, readAt, openAt } = reported;
    reported.readAt = this.#engine.now();
    reported.openAt = firstOpenSecond(state, reported.readAt);
    const first = measurements.seconds.findLastIndex(({ at }) => at < openAt) + 1;
    const seconds = measurements.seconds.slice(first).flatMap((second, i) => {
      const count = second.at + second.ok + second.failed + (second.retries ?? 0);
      if (counts[first + i] === count) return [];
      counts[first + i] = count;
      return [[first + i, second, this.#causes?.countsOf(input.name, second.at)] as const];
    });
    const allLate = measurements.late ?? [];
    const firstLate = allLate.findLastIndex(({ endedAt }) => endedAt + 1000 < readAt) + 1;
    const late = allLate.slice(firstLate).map((results, i) => [firstLate + i, results] as const);
    this.add({
      is: 'measured',
      address,
      flow: input.name,
      timeoutMs: state.timeoutMs,
      seconds,
      late,
      sentTimes: openRequestTimes(state),
    });
  }
}
