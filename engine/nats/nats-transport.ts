/**
 * The NATS transport: it sends an engine's envelopes to the actors of other hosts, and receives theirs.
 *
 * The NATS subject of an envelope is its `to`, unless it shares a frame with those to other nodes of the same host.
 * Delivery is at most once: losses are counted and reported, and a sender that waits for a reply retries.
 */

import type { Msg } from 'nats';
import { Codec } from '../../protocol/codec.ts';
import type { WireMessage } from '../../protocol/message.ts';
import { isAddress } from '../../protocol/subjects.ts';
import { PUBLISHED } from '../core/envelope.ts';
import type { Transport } from '../core/transport.ts';
import { every } from '../event-loop/clock.ts';
import { FlushBatch } from './flush-batch.ts';
import { FragmentReassembly } from './fragment-reassembly.ts';
import { BROADCAST, BROADCAST_FRAGMENT, FRAGMENT, FrameError, LOCATE, readFragment, readFrameHeader } from './frame.ts';
import { GroupMembers } from './group-members.ts';
import { bundleToken, HostRoutes, subjectOf } from './host-routes.ts';
import { isTransportInbox } from './inboxes.ts';
import { lingerMsOf } from './lingering.ts';
import { LossCounter, type LossReason } from './loss-counter.ts';
import { MovedNodes, movedToken } from './moved-nodes.ts';
import type { NatsClient, NatsEvent } from './nats-client.ts';
import { ReceiveQueue } from './receive-queue.ts';
import { expectsAnswer, SendQueue } from './send-queue.ts';
import { defaultLimits, SendWindow } from './send-window.ts';
import { NatsSubscriptions } from './subscriptions.ts';
import type { NatsTransportOptions, NatsTransportStatistics } from './transport-options.ts';

/** How many envelopes are collected before they are sent without waiting for the end of the turn. */
const batchEnvelopesMax = 16_384;
/** From so many frames in one turn on, it pays to learn which hosts they go to. */
const framesWorthBundling = 8;
/** For how many ms after a packet a host counts as one with packets. */
const packetsLastMs = 1_000;
/** The last token of the subject for notes between the hosts themselves. */
export const noteToken = 'notes';
/** The reasons for losses while there is no connection. The client's word of the next one has their sum. */
const disconnectedReasons: readonly LossReason[] = ['disconnected', 'connection lost'];
/** The reasons that the events of the client tell. */
const reportedByClient: readonly LossReason[] = [...disconnectedReasons, 'not permitted'];
/** ms between two checks for timeouts and due reports. */
const maintenanceMs = 1_000;

/** The transport of a host over NATS. */
export class NatsTransport implements Transport {
  readonly isLocal: Transport['isLocal'];
  readonly machineOf: Transport['machineOf'];
  /** Gets what `sendNote` of another host has sent. */
  onNote: (text: string) => void = () => {};
  /** Whether envelopes may wait for more, as long as `lingerMsOf` says. */
  lingers = false;
  readonly #options: NatsTransportOptions;
  readonly #client: NatsClient;
  readonly #isShared: (subject: string) => boolean;
  readonly #codec = new Codec();
  readonly #losses: LossCounter;
  readonly #batch: FlushBatch;
  readonly #routes: HostRoutes;
  readonly #groups: GroupMembers;
  readonly #movedNodes = new MovedNodes((address) => this.#announceMove(address));
  readonly #window: SendWindow;
  readonly #sendQueue: SendQueue;
  readonly #reassembly: FragmentReassembly;
  readonly #receiveQueue: ReceiveQueue;
  readonly #subscriptions: NatsSubscriptions;
  readonly #inbox: string;
  readonly #replyPrefix: string;
  /** The subject for bundles, and for fragments of large requests to this host's groups. */
  readonly #bundleSubject: string;
  readonly #stopMaintaining: () => void;
  readonly #removeListener: () => void;
  readonly #received = { frames: 0, envelopes: 0, bytes: 0 };
  #packetAt = Number.NEGATIVE_INFINITY;
  /** The timers of the waiting envelopes, by how long they may wait. */
  readonly #lingerTimers = new Map<number, () => void>();
  #isFlushing = false;
  #isClosed = false;
  #hasLeftGroups = false;

  constructor(options: NatsTransportOptions) {
    const { client, inbox, onPressure = () => {}, onLoss = () => {}, isBehind = () => false, limits } = options;
    const isShared = options.isShared ?? ((subject: string) => !isAddress(subject));
    const pressure = { sending: false, receiving: false };
    const press = (side: keyof typeof pressure) => (isHigh: boolean) => {
      pressure[side] = isHigh;
      onPressure(pressure.sending || pressure.receiving);
    };
    this.#options = options;
    this.#client = client;
    this.#isShared = isShared;
    this.isLocal = options.isLocal;
    this.machineOf = options.machineOf;
    this.#losses = new LossCounter(
      onLoss,
      (reason) => reportedByClient.includes(reason) || (reason === 'fenced off' && !options.fence.isOpen()),
      () => client.clock.now(),
    );
    client.takeLosses = () => this.#losses.take(disconnectedReasons);
    this.#batch = new FlushBatch(isShared);
    this.#window = new SendWindow(
      {
        clock: client.clock,
        ping: () => client.nats.flush(),
        onPressure: press('sending'),
        onTaken: (mark) => this.#sendQueue.confirmSent(mark),
      },
      { ...defaultLimits, ...limits },
    );
    this.#sendQueue = new SendQueue({
      nats: client.nats,
      clock: client.clock,
      window: this.#window,
      losses: this.#losses,
      inbox,
      maxPayload: () => client.maxPayload,
      chooseMember: (group) => this.#groups.choose(group),
      forgetMember: (subject) => this.#groups.forget(subject),
      refuse: (envelope) => callEngine(() => options.refuse(envelope)),
      resend: (envelopes) => {
        for (const envelope of envelopes) this.send(envelope);
      },
    });
    this.#reassembly = new FragmentReassembly(limits?.reassemblyBytes ?? 1 << 30);
    this.#receiveQueue = new ReceiveQueue(
      {
        decode: (content) => this.#decode(content),
        arrive: (envelopes) => this.#arrive(envelopes),
        isBehind,
        onFlood: press('receiving'),
      },
      this.#losses,
      limits?.receiveQueueBytes ?? 512 << 20,
    );
    this.#subscriptions = new NatsSubscriptions(client.nats, isShared, (message, isFirst) =>
      this.#receive(message, isFirst),
    );
    this.#inbox = inbox;
    this.#replyPrefix = `${inbox}.`;
    this.#bundleSubject = `${inbox}.${bundleToken}`;
    this.#routes = new HostRoutes(inbox);
    this.#groups = new GroupMembers(inbox, options.usualGroups ?? [], (group, reply) =>
      this.#sendQueue.locate(group, reply),
    );
    for (const pattern of [...options.ownSubjects, `${inbox}.*`]) this.addLocalPattern(pattern);
    this.#groups.nextRound();
    this.#removeListener = client.onEvent((event) => this.#handleEvent(event));
    this.#stopMaintaining = every(client.clock, maintenanceMs, () => this.#maintain());
  }

  get statistics(): NatsTransportStatistics {
    return {
      sent: { ...this.#sendQueue.sent },
      received: { ...this.#received },
      dropped: this.#losses.counts,
      reconnects: this.#client.reconnects,
      roundTripMs: this.#window.roundTripMs,
      openBytes: this.#window.unconfirmedBytes,
      waitingBytes: this.#receiveQueue.bytes + this.#reassembly.bytes,
    };
  }

  /** How many bytes were sent, and whether packets of applications were among the last. */
  get activity(): { bytes: number; hasPackets: boolean } {
    return { bytes: this.#sendQueue.sent.bytes, hasPackets: this.#client.clock.now() - this.#packetAt < packetsLastMs };
  }

  /** Sends a text to another host, behind all envelopes so far. Its loss is not counted. */
  sendNote(subject: string, text: string): void {
    this.flush();
    if (this.#lossReason() === undefined) this.#client.nats.publish(subject, text);
  }

  /** Forgets which nodes the transport with this inbox has. */
  forgetHost(inbox: string): void {
    this.flush();
    this.#routes.forget(inbox);
  }

  /** Subscribes to a subject or pattern of this host's own addresses. */
  addLocalPattern(pattern: string): void {
    this.#subscriptions.add(pattern, 'own');
  }

  /** Unsubscribes from a subject or pattern that is no longer this host's own. */
  removeLocalPattern(pattern: string): void {
    this.#subscriptions.remove(pattern, 'own');
  }

  addMachine(machine: string): void {
    const pattern = this.#options.addMachine?.(machine);
    if (pattern === undefined) return;
    this.addLocalPattern(pattern);
    this.#movedNodes.add(machine, pattern);
  }

  removeMachine(machine: string): void {
    const pattern = this.#options.removeMachine?.(machine);
    if (pattern === undefined) return;
    this.removeLocalPattern(pattern);
    this.#movedNodes.remove(machine, pattern, this.#client.clock.now());
  }

  #announceMove(address: string): void {
    for (const inbox of this.#options.otherInboxes?.() ?? []) this.sendNote(`${inbox}.${movedToken}`, address);
  }

  subscribe(subject: string, isQueue: boolean): void {
    this.#subscriptions.add(subject, isQueue ? 'queue' : 'plain');
  }

  unsubscribe(subject: string): void {
    this.#subscriptions.remove(subject, 'queue');
    this.#subscriptions.remove(subject, 'plain');
  }

  send(envelope: WireMessage): void {
    if (this.#sendQueue.isBlocked(envelope)) return;
    if (envelope.type === 'packet.forward') this.#packetAt = this.#client.clock.now();
    this.#batch.add(
      envelope,
      envelope.role === PUBLISHED ? undefined : (this.#routes.find(envelope.to) ?? subjectOf(envelope)),
    );
    if (this.#batch.count >= batchEnvelopesMax) this.flush();
    else if (!this.#isFlushing) this.#flushWithin(this.lingers ? lingerMsOf(envelope) : 0);
  }

  #flushWithin(ms: number): void {
    const flush = () => this.flush();
    this.#isFlushing = ms === 0;
    if (this.#isFlushing) queueMicrotask(flush);
    else if (!this.#lingerTimers.has(ms)) this.#lingerTimers.set(ms, this.#client.clock.wait(ms, flush));
  }

  /** Sends the collected envelopes at once instead of at the end of the turn. */
  flush(): void {
    this.#isFlushing = false;
    for (const cancel of this.#lingerTimers.values()) cancel();
    this.#lingerTimers.clear();
    const frames = this.#batch.take();
    if (frames.length === 0) return;
    const reason = this.#lossReason();
    if (reason !== undefined) {
      const count = frames.reduce((sum, { envelopes }) => sum + envelopes.length, 0);
      this.#losses.add(reason, count, `to ${frames[0]?.subject}`);
      return;
    }
    for (const frame of frames) this.#sendQueue.send(frame);
    if (frames.length < framesWorthBundling) return;
    for (const { subject, isShared } of frames) {
      const reply = isShared ? undefined : this.#routes.ask(subject, this.#client.clock.now());
      if (reply !== undefined) this.#sendQueue.locate(subject, reply);
    }
  }

  /** Leaves the groups of this host's actors before it ends. Requests to them that still arrive go to other members. */
  async leaveGroups(): Promise<void> {
    this.#hasLeftGroups = true;
    await this.#subscriptions.leaveGroups();
  }

  /** Sends what is waiting and unsubscribes from everything. The connection stays open for its owner. */
  close(): void {
    if (this.#isClosed) return;
    this.flush();
    this.#isClosed = true;
    this.#stopMaintaining();
    this.#removeListener();
    if (!this.#client.nats.isClosed()) this.#subscriptions.close();
    this.#window.close();
    this.#receiveQueue.close();
    this.#losses.reportDue();
  }

  #lossReason(): LossReason | undefined {
    if (this.#isClosed || !this.#client.isConnected) return 'disconnected';
    return this.#options.fence.isOpen() ? undefined : 'fenced off';
  }

  #receive(message: Msg, isFirst: (isToAll: boolean) => boolean): void {
    const { subject, data } = message;
    if (subject === this.#replyPrefix + noteToken) {
      if (this.#options.fence.isOpen()) callEngine(() => this.onNote(message.string()));
      return;
    }
    if (subject === this.#replyPrefix + movedToken) {
      // What waits for the old route must not be overtaken on the new one.
      this.flush();
      this.#routes.forgetNode(message.string());
      return;
    }
    this.#received.frames++;
    this.#received.bytes += data.length;
    if (!this.#options.fence.isOpen()) {
      this.#losses.add('fenced off', 1, `a frame to ${subject}`);
      return;
    }
    if (subject.startsWith(this.#replyPrefix) && subject !== this.#bundleSubject) {
      if (isFirst(false)) this.#receiveReply(message, Number(subject.slice(this.#replyPrefix.length)));
      return;
    }
    try {
      this.#receiveFrame(message, isFirst);
    } catch (error) {
      if (!(error instanceof FrameError)) throw error;
      this.#losses.add('damaged', 1, `a frame to ${subject}: ${error.message}`);
    }
  }

  #receiveFrame(message: Msg, isFirst: (isToAll: boolean) => boolean): void {
    const { kind, content } = readFrameHeader(message.data);
    if (!isFirst(kind === BROADCAST || kind === BROADCAST_FRAGMENT)) return;
    if (kind === LOCATE) {
      if (isTransportInbox(message.reply, this.#inbox)) message.respond(new TextEncoder().encode(this.#bundleSubject));
    } else if (kind === FRAGMENT || kind === BROADCAST_FRAGMENT) {
      const { frame, lost } = this.#reassembly.add(readFragment(content), this.#client.clock.now());
      this.#losses.add('incomplete', lost, `a large frame to ${message.subject}`);
      if (frame !== undefined) this.#receiveQueue.add(frame);
    } else this.#receiveQueue.add(content);
  }

  #receiveReply({ headers, data }: Msg, number: number): void {
    const subject = new TextDecoder().decode(data);
    if (this.#groups.handleAnswer(number, subject)) return;
    if (headers?.code === 503) this.#sendQueue.handleNoResponders(number);
    else {
      this.#sendQueue.handleLocateReply(number, subject);
      // What waits for the old route must not be overtaken on the new one.
      this.flush();
      this.#routes.handleAnswer(number, subject);
    }
  }

  #decode(content: Uint8Array): WireMessage[] | undefined {
    try {
      return this.#codec.decodeFrame(content);
    } catch (error) {
      this.#losses.add('damaged', 1, error instanceof Error ? error.message : String(error));
      return undefined;
    }
  }

  #arrive(envelopes: readonly WireMessage[]): void {
    this.#received.envelopes += envelopes.length;
    this.#movedNodes.checkArrivals(envelopes, this.#client.clock.now());
    const own = this.#hasLeftGroups ? this.#passOnGroupRequests(envelopes) : envelopes;
    callEngine(() => this.#options.arrive(own));
  }

  /** Sends the requests to groups on to their remaining members, and returns the other envelopes. */
  #passOnGroupRequests(envelopes: readonly WireMessage[]): WireMessage[] {
    const isForGroup = (envelope: WireMessage) => expectsAnswer(envelope) && this.#isShared(envelope.to);
    for (const envelope of envelopes.filter(isForGroup)) this.send(envelope);
    return envelopes.filter((envelope) => !isForGroup(envelope));
  }

  #handleEvent({ what, denied, text }: NatsEvent): void {
    if (what === 'disconnected') {
      this.#losses.add('connection lost', this.#window.reset(), 'sent, but not confirmed by the server');
      this.#sendQueue.reset();
    } else if (denied?.operation === 'publish') this.#losses.add('not permitted', denied.count, text);
  }

  #maintain(): void {
    const now = this.#client.clock.now();
    // A host that may not answer must not receive requests: the group's other members do.
    this.#subscriptions.setGroupMember(this.#options.fence.isOpen() && !this.#hasLeftGroups);
    this.#sendQueue.sweep(now);
    this.#routes.sweep(now);
    if (this.#lossReason() === undefined) this.#groups.nextRound();
    this.#losses.add('incomplete', this.#reassembly.sweep(now), 'a large frame with missing fragments');
    this.#losses.reportDue();
  }
}

/**
 * Calls the engine and ignores its errors. A failed run reports its failure itself, and must not stop the reading from
 * NATS.
 */
function callEngine(call: () => void): void {
  try {
    call();
  } catch {
    // The promise of `Engine.start` was rejected with the same error.
  }
}
