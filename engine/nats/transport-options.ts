/** What a NATS transport needs from its host, and what it counts. */

import type { WireMessage } from '../../protocol/message.ts';
import type { Transport } from '../core/transport.ts';
import type { LossReason, LossReport } from './loss-counter.ts';
import type { NatsClient } from './nats-client.ts';
import type { SendWindowLimits } from './send-window.ts';

/** The options of a NATS transport. */
export interface NatsTransportOptions {
  /** The client, created with `noEcho`, so that a host does not receive its own messages. */
  client: NatsClient;
  /** The prefix of subjects that only this host's transport uses. Its own messages go one token below it. */
  inbox: string;
  /** The subjects of this host's own addresses, such as `c.node.n1.>`; `addLocalPattern` adds more. */
  ownSubjects: Iterable<string>;
  isLocal: Transport['isLocal'];
  machineOf: Transport['machineOf'];
  /** Makes a machine one of this host, or of none any more. Returns the pattern of its addresses. */
  addMachine?: (machine: string) => string;
  removeMachine?: (machine: string) => string;
  /** Returns the `inbox` of each other host, which is told of such machines. */
  otherInboxes?: () => readonly string[];
  /**
   * Returns whether several hosts may subscribe to a subject, as to that of a group; by default every subject that is
   * no address.
   */
  isShared?: (subject: string) => boolean;
  /** The groups whose members it knows even before its first message to them. */
  usualGroups?: readonly string[];
  /** Nothing is sent or received unless it is open, which means that this host surely owns its actors. */
  fence: { isOpen(): boolean };
  /** Receives messages from other hosts; `Engine.arrive`. */
  arrive: (envelopes: readonly WireMessage[]) => void;
  /** Handles a request to a group without members on any host; `Engine.refuse`. */
  refuse: (envelope: WireMessage) => void;
  /**
   * Called when more is being sent than the server accepts, or more arrives than can be decoded, so that the engine
   * should wait; and again when it may go on.
   */
  onPressure?: (isHigh: boolean) => void;
  /**
   * Called with losses: at once for the first, later in sums. Those of a closed fence come when it opens. What the
   * connection loses or the server refuses is in the client's events.
   */
  onLoss?: (loss: LossReport) => void;
  /** Returns whether the engine cannot keep up. Received messages then wait, up to a limit. */
  isBehind?: () => boolean;
  limits?: Partial<NatsTransportLimits>;
}

/** The memory limits of a transport. */
interface NatsTransportLimits extends SendWindowLimits {
  /** Bytes of received messages that wait for the engine. */
  receiveQueueBytes: number;
  /** Bytes of large frames that are incomplete. */
  reassemblyBytes: number;
}

/** The counters of a transport since it was created. */
export interface NatsTransportStatistics {
  sent: { frames: number; envelopes: number; bytes: number };
  received: { frames: number; envelopes: number; bytes: number };
  /** Dropped envelopes by reason. */
  dropped: Partial<Record<LossReason, number>>;
  reconnects: number;
  /** The round trip time of the last ping to the server, in ms. */
  roundTripMs: number;
  /** Bytes that the server has not confirmed yet. */
  openBytes: number;
  /** Bytes that were received and wait for the engine. */
  waitingBytes: number;
}
