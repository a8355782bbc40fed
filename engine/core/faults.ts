/** Faults of messages and links: each is a function that decides what happens to a message. */

import type { Message, WireMessage } from '../../protocol/message.ts';
import { MessageMeter } from '../../protocol/message-size.ts';
import type { PacketForward } from '../../protocol/messages/network.ts';
import { type Envelope, REQUEST, STREAM_OPEN } from './envelope.ts';
import { type MatchedRun, type MessageHead, type MessageMatch, MessageMatcher } from './message-matcher.ts';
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

/** Decides on each message between two processes. */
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
  /** Set at the beginning of a fault that aims at an API server or etcd. */
  readonly isOnApiPath?: true;
}

/** What the faults need of the run that they are in. */
interface FaultyRun extends MatchedRun {
  /** Reports to the recorder what a fault does. */
  reportFault(description: string): void;
}

/**
 * The order in which a message meets faults, whenever they were added. One that is lost does not use up the count or
 * the bandwidth of a later stage. A function comes first, since it may decide anything.
 */
const stages = ['function', 'drop', 'corrupt', 'hold', 'answer', 'throttle', 'delay'] as const;

type FaultStage = (typeof stages)[number];

function stageOf(verdict: MessageVerdict): FaultStage {
  if (typeof verdict === 'string') return verdict === 'pass' ? 'function' : verdict;
  return 'answer' in verdict ? 'answer' : 'bytesPerSecond' in verdict ? 'throttle' : 'delay';
}

class InstalledFault implements FaultHandle {
  touched = 0;
  readonly fault: MessageFault;
  readonly stage: FaultStage;
  /** The deliveries of the messages that it holds, in order. */
  readonly held: (() => void)[] = [];
  shared: SharedCount | undefined;
  /** With a shared count: returns how to affect a message that matches, once it has its turn. */
  select: ((message: Message, path: MessagePath) => (() => MessageVerdict) | undefined) | undefined;
  /** Returns whether it could affect such a message; undefined for a function, which could affect any. */
  mayAffect: ((message: MessageHead, path: MessagePath) => boolean) | undefined;
  isOnArrival = false;
  group: number | undefined;
  /** What its function counts in. It is here so that it is saved with the run. */
  state: unknown;
  private readonly table: FaultTable;

  constructor(table: FaultTable, fault: MessageFault, stage: FaultStage) {
    this.table = table;
    this.stage = stage;
    this.fault = fault;
  }

  heal(): number {
    this.table.remove(this);
    return this.touched;
  }
}

/** What the faults together do to a message that arrives. */
export interface MessageDelay {
  /** The sum of their delays. */
  readonly delayMs: number;
  /** How long it waits for the narrowest bandwidth. */
  readonly queuedMs: number;
  /** Whether later messages may overtake it; undefined if no fault delays it. */
  readonly isOvertaken?: boolean;
  readonly duplicatesAfterMs: readonly number[];
  /** The groups of these faults. */
  readonly groups: readonly number[];
}

const noDelay: MessageDelay = { delayMs: 0, queuedMs: 0, duplicatesAfterMs: [], groups: [] };

/** A decision that has to wait for a shared count, or for the end of a hold. */
export interface PendingDecision {
  readonly whenDecided: (resume: (judgement: Judgement) => void) => void;
}

/** What the faults have decided on a message; undefined when all let it pass. */
export type Judgement = 'drop' | 'corrupt' | FakeAnswer | MessageDelay | PendingDecision | undefined;

/** A message that waits at a fault, with the faults that it has met, including that one. */
interface WaitingDecision {
  readonly message: Message;
  readonly path: MessagePath;
  readonly met: readonly InstalledFault[];
  readonly delay: MessageDelay | undefined;
}

interface Cut {
  readonly a: string;
  readonly b: string;
  readonly installed: InstalledFault;
}

/** All active faults, in the order in which a message meets them. */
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
    return this.#add(fault, 'function');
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
    const installed = this.#add((message, path) => select(message, path)?.() ?? 'pass', stageOf(decision));
    installed.state = [matcher, limiter];
    installed.mayAffect = (message, path) => matcher.mayMatch(message, path);
    installed.group = match.group;
    installed.isOnArrival = match.isOnArrival === true;
    if (match.isCountShared) {
      installed.shared = new SharedCount(match);
      installed.select = select;
    }
    return installed;
  }

  /** Cuts the link between two machines, or between one and all others (`*`); with `isOneWay` only from a to b. */
  cut(a: string, b: string, isOneWay: boolean): FaultHandle {
    const direction = makePathMatcher(this.run, { a: [a], b: [b], isOneWay });
    const installed = this.#add(({ from }, path) => (direction(from, path) === undefined ? 'pass' : 'drop'), 'drop');
    installed.mayAffect = ({ from }, path) => direction(from, path) !== undefined;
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
    // What one of them holds must not meet the others.
    for (const fault of this.installed.splice(0)) fault.heal();
  }

  /** Returns what the faults decide on a message. One that has waited meets those that it has not met before. */
  decide(message: Message, path: MessagePath, before?: WaitingDecision): Judgement {
    const faults = before ? this.installed.filter((one) => !before.met.includes(one)) : this.installed;
    let delay = before?.delay;
    for (const installed of faults) {
      if (installed.group !== undefined && delay?.groups.includes(installed.group)) continue;
      const verdict = installed.shared ? awaitTurn(installed, message, path) : installed.fault(message, path);
      if (verdict === 'pass') continue;
      if (verdict === 'hold' || typeof verdict === 'function') {
        const met = [...(before?.met ?? []), ...faults.slice(0, faults.indexOf(installed) + 1)];
        const goOn = (decided: MessageVerdict) => this.#continue(installed, decided, { message, path, met, delay });
        return verdict === 'hold' ? goOn(verdict) : { whenDecided: (resume) => verdict((one) => resume(goOn(one))) };
      }
      installed.touched++;
      if (typeof verdict === 'string' || 'answer' in verdict) return verdict;
      delay = addDelay(installed, verdict, delay);
    }
    return delay;
  }

  /** Returns whether any fault could affect such a message. */
  mayAffect(message: MessageHead, path: MessagePath): boolean {
    return this.installed.some((one) => one.mayAffect?.(message, path) ?? true);
  }

  /** Returns whether a message from another host is dropped here. */
  dropsArrival(message: Message, path: MessagePath): boolean {
    const dropping = this.installed.find((one) => one.isOnArrival && one.fault(message, path) !== 'pass');
    if (dropping !== undefined) dropping.touched++;
    return dropping !== undefined;
  }

  /** Applies the verdict of the fault at which a message waits, and then the other faults. */
  #continue(installed: InstalledFault, verdict: MessageVerdict, waiting: WaitingDecision): Judgement {
    const decideRest = (delay = waiting.delay) => this.decide(waiting.message, waiting.path, { ...waiting, delay });
    if (verdict === 'pass') return decideRest();
    installed.touched++;
    if (verdict === 'hold') return { whenDecided: (resume) => installed.held.push(() => resume(decideRest())) };
    if (typeof verdict === 'string' || 'answer' in verdict) return verdict;
    return decideRest(addDelay(installed, verdict, waiting.delay));
  }

  remove(fault: InstalledFault): void {
    this.installed = this.installed.filter((other) => other !== fault);
    this.cuts = this.cuts.filter(({ installed }) => installed !== fault);
    this.isActive = this.installed.length > 0;
    for (const deliver of fault.held.splice(0)) deliver();
    fault.shared?.close();
    this.run.reportFault(`healed after ${fault.touched} messages`);
  }

  #add(fault: MessageFault, stage: FaultStage): InstalledFault {
    const installed = new InstalledFault(this, fault, stage);
    this.installed = [...this.installed, installed].sort((a, b) => stages.indexOf(a.stage) - stages.indexOf(b.stage));
    this.isActive = true;
    return installed;
  }
}

/** Returns a function that waits for the verdict of a fault with a shared count, unless the message passes at once. */
function awaitTurn({ select, shared }: InstalledFault, message: Message, path: MessagePath) {
  const affect = select?.(message, path);
  const link = `${message.from} ${path.receiver}`;
  const isMatch = affect !== undefined;
  if (!shared?.mustWait(link, isMatch)) return 'pass';
  return (decided: (verdict: MessageVerdict) => void) =>
    shared.wait({ link, isMatch, resume: (isAffected) => decided(isAffected && affect ? affect() : 'pass') });
}

function addDelay(
  { stage, group }: InstalledFault,
  verdict: Exclude<MessageVerdict, string | FakeAnswer>,
  sum = noDelay,
): MessageDelay {
  if ('bytesPerSecond' in verdict) throw new Error('a bandwidth is of all that matches: use match');
  const { delayMs, queuedMs, duplicatesAfterMs } = sum;
  const groups = group === undefined ? sum.groups : [...sum.groups, group];
  if ('duplicateAfterMs' in verdict)
    return { ...sum, groups, duplicatesAfterMs: [...duplicatesAfterMs, verdict.duplicateAfterMs] };
  const isOvertaken = sum.isOvertaken === true || verdict.isOvertaken === true;
  return stage === 'throttle'
    ? { delayMs, queuedMs: Math.max(queuedMs, verdict.delayMs), isOvertaken, duplicatesAfterMs, groups }
    : { delayMs: delayMs + verdict.delayMs, queuedMs, isOvertaken, duplicatesAfterMs, groups };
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
