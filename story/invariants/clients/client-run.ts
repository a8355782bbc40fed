/** Follows the clients of one container through their events: their history, the table of their calls, and the counts. */

import type { CallTarget } from '../../../protocol/client-events.ts';
import {
  type CallCompletion,
  type CallInvocation,
  type ClientSetup,
  type ClientsProgram,
  describeFailure,
  shiftCalls,
} from '../../../protocol/client-history.ts';
import { plural } from '../../../protocol/text/counts.ts';
import { listWords } from '../../../protocol/text/lists.ts';
import type { ClientEvidence, RunWarning } from '../../outcome.ts';
import { CallTable } from '../service/call-table.ts';
import { FinalCalls, type FinalContext } from '../service/final-calls.ts';
import { AttemptReader } from './attempts.ts';
import { type HistoryCall, isRead, isWatch, isWrite } from './calls.ts';
import { type ClientHistory, complete, emptyHistory, invoke } from './history.ts';
import { MemberReplacements } from './member-replacements.ts';
import { countExcused, describeUndelivered } from './queue-account.ts';
import { judgeWholeHistory, type WholeVerdict } from './whole-history.ts';

export class ClientRun {
  readonly settings: ClientsProgram;
  readonly history: ClientHistory;
  readonly table = new CallTable();
  readonly replacements = new MemberReplacements();
  private readonly reader: AttemptReader;
  /** Undefined until the story has ended. */
  private final: FinalCalls | undefined;
  private readonly counts = { succeeded: 0, failed: 0, unknown: 0 };
  /** The open call of each client, with its start in ms since the start of the run. */
  private readonly open = new Map<number, { readonly fromMs: number; readonly prepares: string | undefined }>();
  /** How many events all watches have delivered. */
  private events = 0;
  /** The kinds of calls that have never succeeded, each with what went wrong last. */
  private readonly untested: Map<string, string | undefined>;
  /** Whether an event is missing, as after the loss of a host. What follows cannot be judged. */
  hasGap = false;
  private hasEnded = false;
  /** From the clock of the clients to that of the run. */
  private offsetMs = 0;

  constructor(setup: ClientSetup, settings: ClientsProgram) {
    this.settings = settings;
    this.history = emptyHistory(setup);
    this.reader = new AttemptReader(this.history);
    this.untested = new Map(setup.calls.map((name) => [name, undefined]));
  }

  handleStart(start: CallInvocation, nowMs: number): void {
    if (!this.#isNext(start)) return;
    invoke(this.history, start);
    this.offsetMs = nowMs - start.atMs;
    this.open.set(start.client, { fromMs: nowMs, prepares: start.prepares });
    if (start.name === 'replaceMember') this.replacements.handleStart(start);
  }

  /** Returns the call that has ended, unless the history has a gap. */
  handleEnd(outcome: CallCompletion, nowMs: number, isFaultFree: boolean): HistoryCall | undefined {
    if (!this.#isNext(outcome)) return undefined;
    const call = complete(this.history, outcome);
    const { fromMs = nowMs, prepares } = this.open.get(outcome.client) ?? {};
    if (call.name === 'replaceMember') this.replacements.handleEnd(call, outcome.error);
    this.#count(call, outcome);
    const ended = { call, outcome, prepares, fromMs, untilMs: nowMs, end: outcome.order };
    for (const attempt of this.reader.read(ended, this.final)) {
      if (attempt.isWrite && attempt.problem === undefined) this.final?.handleWrite(attempt);
      this.table.add(attempt, isFaultFree);
    }
    return call;
  }

  handleContainerEnd(): void {
    this.hasEnded = true;
  }

  /** Only calls that begin from now on can show that the clients are served. */
  endStory(nowMs: number): void {
    const { setup, timesMs, queue } = this.history;
    this.final = new FinalCalls(this.table, setup, timesMs.length, nowMs);
    queue.dueBefore = timesMs.length;
  }

  /** Returns the calls that the clients are asked for now. */
  nextRequests(context: FinalContext): CallTarget[] {
    return this.hasEnded || this.hasGap ? [] : (this.final?.nextRequests(context) ?? []);
  }

  /** Returns what the calls after the story have not shown yet. */
  findUnserved(context: FinalContext): string | undefined {
    if (this.history.contradiction !== undefined) return undefined;
    if (this.final === undefined) return 'the story has not ended';
    const unserved = this.final.describeMissing(context) ?? describeUndelivered(this.history);
    if (unserved === undefined) return undefined;
    if (this.hasEnded) return 'their container has ended';
    // A replacement that fails is the likely reason.
    const unreplaced = this.#findUnreplaced();
    return unreplaced ? `${unserved}; ${unreplaced}` : unserved;
  }

  /** Returns the kinds of calls that have never succeeded, or else such a replacement, in words. */
  findUntested(): string | undefined {
    if (this.history.contradiction !== undefined) return undefined;
    if (this.untested.size === 0) return this.#findUnreplaced();
    const problem = [...this.untested.values()].find((one) => one !== undefined) ?? 'no such call has ended';
    return `${listWords([...this.untested.keys()])} never succeeded: ${problem}`;
  }

  /** The calls of a contradiction get the times of the run. */
  judgeWholeHistory(): WholeVerdict {
    const verdict = this.hasGap ? {} : judgeWholeHistory(this.history);
    const { contradiction } = verdict;
    if (contradiction === undefined) return verdict;
    return { contradiction: { ...contradiction, calls: shiftCalls(contradiction.calls, this.offsetMs) } };
  }

  /** Returns what a pass does not show. */
  findWarnings(context: FinalContext): RunWarning[] {
    const unchecked = (text: string) => ({ name: 'clients-unchecked', text }) as const;
    if (this.hasGap)
      return [unchecked("A part of the clients' history was lost with a host, so the rest was not judged.")];
    if (this.findUnserved(context) !== undefined)
      return [unchecked('The run ended before the final reads of the clients, so a lost write may not have shown.')];
    const warnings = (this.final?.findCaveats(context) ?? []).map(
      (text): RunWarning => ({ ...unchecked(text), isMinor: true }),
    );
    const excused = countExcused(this.history.queue);
    if (excused === 0) return warnings;
    const items = plural(excused, 'acknowledged item', 'acknowledged items');
    const text = `${items} never came out of the queue. Dequeues that failed may have taken them, so this is no finding.`;
    return [...warnings, { name: 'excused-items', text }];
  }

  /** Calls that are still open are not counted. */
  evidenceOf(context: FinalContext): ClientEvidence {
    const { setup, queue } = this.history;
    return {
      ...this.counts,
      excused: countExcused(queue),
      servers: new Set(setup.servers).size,
      finalServers: this.final?.countReadServers(context) ?? 0,
      ...(setup.calls.includes('watch') && { events: this.events }),
    };
  }

  /** A watch has succeeded only once it has delivered an event. */
  #count(call: HistoryCall, { error, isRefused, events = [] }: CallCompletion): void {
    const { name, server } = call;
    const hasSucceeded = isWatch(call) ? events.length > 0 : error === undefined && !isRefused;
    this.events += events.length;
    if (hasSucceeded) this.untested.delete(name);
    else if (this.untested.has(name))
      this.untested.set(
        name,
        describeFailure(name, server, error ?? (isRefused ? 'it returns false' : 'it delivers no event')),
      );
    if (isWatch(call)) return;
    this.counts[hasSucceeded ? 'succeeded' : error !== undefined && this.#changesData(call) ? 'unknown' : 'failed']++;
  }

  /** The success of a replacement may have been lost in a gap. */
  #findUnreplaced(): string | undefined {
    return this.hasGap ? undefined : this.replacements.findFailed();
  }

  #changesData(call: HistoryCall): boolean {
    return isWrite(call) || (isRead(call) && this.history.setup.kind === 'queue');
  }

  #isNext({ order }: CallInvocation | CallCompletion): boolean {
    this.hasGap ||= order !== this.history.timesMs.length;
    return !this.hasGap;
  }
}
