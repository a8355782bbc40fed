/** Faults of messages and links: each is a function that decides what happens to a message. */

import type { Message, WireMessage } from '../../protocol/message.ts';
import { MessageMeter } from '../../protocol/message-size.ts';
import type { PacketForward } from '../../protocol/messages/network.ts';
import { type Envelope, REQUEST, STREAM_OPEN } from './envelope.ts';
import { type MatchedRun, type MessageMatch, MessageMatcher } from './message-matcher.ts';
import { type MessagePath, makePathMatcher } from './message-path.ts';
import { SharedCount } from './shared-count.ts';

/** What happens to a message. A delayed message stays in the order of its link unless `isOvertaken`. */
export type MessageVerdict =
  | 'pass'
  | 'drop'
  /** It arrives with a wrong checksum and is therefore lost. */
  | 'corrupt'
  | 'hold'
  | { readonly delayMs: number; readonly isOvertaken?: boolean }
  | { readonly duplicateAfterMs: number }
  /** Applies to all matching messages together; see `BandwidthLimiter`. */
  | { readonly bytesPerSecond: number }
  /**
   * A request gets this reply, and its receiver never sees it. A stream gets the message `last`, if any, and is
   * refused. Other messages pass.
   */
  | FakeAnswer;

/** The answer that a fault gives in place of a request's receiver. */
export interface FakeAnswer {
  readonly answer: FakeMessage;
  readonly last?: FakeMessage;
}

/** A message that a fault sends in another actor's name. */
export interface FakeMessage {
  readonly type: string;
  readonly body: unknown;
}

/** Decides on each message between two processes. The first decision other than `pass` counts. */
export type MessageFault = (message: Message, path: MessagePath) => MessageVerdict;

/** An active fault. */
export interface FaultHandle {
  /** How many messages it has affected. */
  readonly touched: number;
  /** Heals the fault and delivers the messages it holds, in order. Returns how many it has affected. */
  heal(): number;
  /** Its count, if several hosts share it. */
  readonly shared?: SharedCount | undefined;
}

/**
 * The beginning or the end of a lasting fault. Both have its id, so that readers of a trace see how long it was active.
 * A fault that is over at once has only `once`.
 */
export interface FaultBoundary {
  readonly id: string;
  readonly is: 'begin' | 'end' | 'once';
  /** The fault as it was commanded in a live cluster: a `FaultSpec`. */
  readonly fault?: unknown;
}

/** What the faults need of the run that they are in. */
interface FaultyRun extends MatchedRun {
  /** Reports to the recorder what a fault does. */
  reportFault(description: string): void;
}

class InstalledFault implements FaultHandle {
  touched = 0;
  readonly fault: MessageFault;
  /** The deliveries of the messages that it holds, in order. */
  readonly held: (() => void)[] = [];
  shared: SharedCount | undefined;
  /** With a shared count: returns how to affect a message that matches, once it has its turn. */
  select: ((message: Message, path: MessagePath) => (() => MessageVerdict) | undefined) | undefined;
  isOnArrival = false;
  /** What its function counts in. It is here so that it is saved with the run. */
  state: unknown;
  private readonly table: FaultTable;

  constructor(table: FaultTable, fault: MessageFault) {
    this.table = table;
    this.fault = fault;
  }

  heal(): number {
    this.table.remove(this);
    return this.touched;
  }
}

/** What a fault has decided on one message. */
export interface FaultDecision {
  readonly verdict: Exclude<MessageVerdict, 'pass'>;
  /** The deliveries that wait until the fault is healed, in order. */
  readonly held: (() => void)[];
}

/** A decision that has to wait for a shared count. */
export interface PendingDecision {
  readonly whenDecided: (resume: (judgement: Judgement) => void) => void;
}

/** What the faults have decided on a message; undefined when all let it pass. */
export type Judgement = FaultDecision | PendingDecision | undefined;

interface Cut {
  readonly a: string;
  readonly b: string;
  readonly installed: InstalledFault;
}

/** All active faults, in the order in which they were added. */
export class FaultTable {
  isActive = false;
  /** Whether there ever was a fault that hits only the connections that were open when it began. */
  hitsOldConnections = false;
  private readonly run: FaultyRun;
  private installed: InstalledFault[] = [];
  private cuts: Cut[] = [];
  private faultCount = 0;

  constructor(run: FaultyRun) {
    this.run = run;
  }

  /** Adds a fault. */
  install(fault: MessageFault): FaultHandle {
    return this.#add(fault);
  }

  /** Adds a fault that decides the same for all messages that match. */
  match(match: MessageMatch, decision: MessageVerdict): FaultHandle {
    const matcher = new MessageMatcher(this.run, match, ++this.faultCount);
    if (match.openedBeforeMs !== undefined) this.hitsOldConnections = true;
    const isOfRequests = typeof decision === 'object' && 'answer' in decision;
    const limiter =
      typeof decision === 'object' && 'bytesPerSecond' in decision
        ? new BandwidthLimiter(decision.bytesPerSecond, match.between?.isOfPackets)
        : undefined;
    const select: InstalledFault['select'] = (message, path) => {
      if (isOfRequests && !isRequest(message as Envelope)) return undefined;
      const direction = matcher.matchDirection(message, path);
      return (
        direction &&
        (() => (limiter ? { delayMs: limiter.delayMessage(message, direction, this.run.nowMs) } : decision))
      );
    };
    const installed = this.#add((message, path) => select(message, path)?.() ?? 'pass');
    installed.state = [matcher, limiter];
    installed.isOnArrival = match.isOnArrival === true;
    if (match.isCountShared) [installed.shared, installed.select] = [new SharedCount(match), select];
    return installed;
  }

  /** Cuts the link between two machines, or between one and all others (`*`); with `isOneWay` only from a to b. */
  cut(a: string, b: string, isOneWay: boolean): FaultHandle {
    const direction = makePathMatcher(this.run, { a: [a], b: [b], isOneWay });
    const installed = this.#add(({ from }, path) => (direction(from, path) === undefined ? 'pass' : 'drop'));
    this.cuts.push({ a, b, installed });
    return installed;
  }

  /**
   * Heals the cuts between two machines, in either order; `*` stands for any. Returns how many messages they dropped.
   */
  healCuts(a: string, b: string): number {
    const isSelected = (cut: Cut): boolean =>
      (matchesName(a, cut.a) && matchesName(b, cut.b)) || (matchesName(a, cut.b) && matchesName(b, cut.a));
    const healed = this.cuts.filter(isSelected);
    return healed.reduce((sum, { installed }) => sum + installed.heal(), 0);
  }

  /** Heals every fault. */
  clear(): void {
    for (const fault of [...this.installed]) fault.heal();
  }

  /** Returns what the first fault that affects a message decides on it; undefined when all let it pass. */
  decide(message: Message, path: MessagePath, faults = this.installed): Judgement {
    for (const installed of faults) {
      const { shared } = installed;
      const judgement = shared
        ? this.#awaitTurn(installed, shared, message, path)
        : decisionOf(installed, installed.fault(message, path));
      if (judgement !== undefined) return judgement;
    }
    return undefined;
  }

  /** Returns whether a message from another host is dropped here. */
  dropsArrival(message: Message, path: MessagePath): boolean {
    return this.installed.some((one) => one.isOnArrival && decisionOf(one, one.fault(message, path)) !== undefined);
  }

  #awaitTurn(installed: InstalledFault, shared: SharedCount, message: Message, path: MessagePath): Judgement {
    const affect = installed.select?.(message, path);
    const [link, isMatch] = [`${message.from} ${path.receiver}`, affect !== undefined];
    if (!shared.mustWait(link, isMatch)) return undefined;
    const earlier = this.installed.slice(0, this.installed.indexOf(installed) + 1);
    const decideNow = (isAffected: boolean) =>
      isAffected && affect
        ? decisionOf(installed, affect())
        : this.decide(
            message,
            path,
            this.installed.filter((one) => !earlier.includes(one)),
          );
    return { whenDecided: (resume) => shared.wait({ link, isMatch, resume: (is) => resume(decideNow(is)) }) };
  }

  remove(fault: InstalledFault): void {
    this.installed = this.installed.filter((other) => other !== fault);
    this.cuts = this.cuts.filter(({ installed }) => installed !== fault);
    this.isActive = this.installed.length > 0;
    for (const deliver of fault.held.splice(0)) deliver();
    fault.shared?.close();
    this.run.reportFault(`healed after ${fault.touched} messages`);
  }

  #add(fault: MessageFault): InstalledFault {
    const installed = new InstalledFault(this, fault);
    this.installed.push(installed);
    this.isActive = true;
    return installed;
  }
}

function decisionOf(installed: InstalledFault, verdict: MessageVerdict): FaultDecision | undefined {
  if (verdict === 'pass') return undefined;
  installed.touched++;
  return { verdict, held: installed.held };
}

function isRequest({ role }: Envelope): boolean {
  return role === REQUEST || role === STREAM_OPEN;
}

function matchesName(pattern: string, name: string): boolean {
  return pattern === '*' || pattern === name;
}

/** Limits the bandwidth of a link, separately in each direction: messages wait while it is busy. */
class BandwidthLimiter {
  private readonly bytesPerSecond: number;
  private readonly isOfPackets: boolean;
  private readonly meter = new MessageMeter();
  /** ms since the Unix epoch until which each direction is busy. */
  private readonly busyUntilMs = { there: 0, back: 0 };

  /** @param isOfPackets all messages carry packets, and only those have a size */
  constructor(bytesPerSecond: number, isOfPackets = false) {
    this.bytesPerSecond = bytesPerSecond;
    this.isOfPackets = isOfPackets;
  }

  /** Queues a message in one direction. Returns the number of ms until its last byte has been transmitted. */
  delayMessage(message: Message, direction: 'there' | 'back', nowMs: number): number {
    const bytes = this.isOfPackets ? packetBytes(message as PacketForward) : this.meter.sizeOf(message as WireMessage);
    const beginsMs = Math.max(nowMs, this.busyUntilMs[direction]);
    this.busyUntilMs[direction] = beginsMs + (bytes / this.bytesPerSecond) * 1000;
    return this.busyUntilMs[direction] - nowMs;
  }
}

/** Returns the size of a packet: its content, and the headers of TCP and IP. */
function packetBytes({ body: { payload } }: PacketForward): number {
  return headerBytes + ('bytes' in payload ? payload.bytes : 0);
}

const headerBytes = 40;
