/** Follows the clients of one container through their log: their history, their servers, and the counts of their calls. */

import {
  type CallCompletion,
  type CallInvocation,
  type ClientSetup,
  describeFailure,
} from '../../../protocol/client-history.ts';
import { plural } from '../../../protocol/text/counts.ts';
import { listWords } from '../../../protocol/text/lists.ts';
import type { ClientEvidence, RunWarning } from '../../outcome.ts';
import { type HistoryCall, isRead, isWatch, isWrite, type Watch } from './calls.ts';
import { advanceFollower, describeLag, type Follower } from './followers.ts';
import { type ClientHistory, complete, emptyHistory, invoke } from './history.ts';
import { MemberReplacements } from './member-replacements.ts';
import { beginFinalCalls, findSilent, findUnserved, initialMembers, type Members, noteCall } from './members.ts';
import { countExcused } from './queue-account.ts';

export class ClientRun {
  readonly history: ClientHistory;
  readonly replacements = new MemberReplacements();
  private readonly members: Members;
  private readonly counts = { succeeded: 0, failed: 0, unknown: 0 };
  /** By client. */
  private readonly followers = new Map<number, Follower>();
  /** How many events all watches have delivered. */
  private events = 0;
  /** The kinds of calls that have never succeeded, each with what went wrong last. */
  private readonly untested: Map<string, string | undefined>;
  /** Whether an event is missing, as after the loss of a host. What follows cannot be judged. */
  private hasGap = false;

  constructor(setup: ClientSetup) {
    this.history = emptyHistory(setup);
    this.members = initialMembers(setup.servers);
    this.untested = new Map(setup.calls.map((name) => [name, undefined]));
  }

  handleStart(start: CallInvocation): void {
    if (!this.#isNext(start)) return;
    invoke(this.history, start);
    if (start.name === 'replaceMember') this.replacements.handleStart(start);
  }

  handleEnd(end: CallCompletion, isFaultFree: boolean): void {
    if (!this.#isNext(end)) return;
    const { error, isRefused } = end;
    const call = complete(this.history, end);
    if (isWatch(call)) {
      this.#handleWatch(call, end);
      return;
    }
    if (call.name === 'replaceMember') this.replacements.handleEnd(call, error);
    if (error === undefined && !isRefused) {
      this.counts.succeeded++;
      this.untested.delete(call.name);
    } else {
      this.counts[error !== undefined && this.#changesData(call) ? 'unknown' : 'failed']++;
      const problem = describeFailure(call.name, call.server, error ?? 'it returns false');
      if (this.untested.has(call.name)) this.untested.set(call.name, problem);
    }
    if (!isRefused) noteCall(this.members, this.history, call, error, isFaultFree);
  }

  handleContainerEnd(): void {
    this.members.problem = 'their container has ended';
  }

  endStory(): void {
    beginFinalCalls(this.members, this.history);
  }

  /** Returns what the calls after the story have not shown yet. `isGone` tells whether a server was removed. */
  findUnserved(isGone: (server: string) => boolean): string | undefined {
    if (this.history.contradiction !== undefined) return undefined;
    const followers = [...this.followers.values()].filter(({ call }) => !isGone(call.server));
    const lags = followers.flatMap((one) => describeLag(one, this.members.endedAt) ?? []);
    const unserved = findUnserved(this.members, this.history, isGone) ?? lags[0];
    // A replacement that fails is the likely reason.
    const unreplaced = this.#findUnreplaced();
    return unserved && unreplaced ? `${unserved}; ${unreplaced}` : unserved;
  }

  /** Returns the kinds of calls that have never succeeded, or else such a replacement, in words. */
  findUntested(): string | undefined {
    if (this.history.contradiction !== undefined) return undefined;
    if (this.untested.size === 0) return this.#findUnreplaced();
    const problem = [...this.untested.values()].find((one) => one !== undefined) ?? 'no such call has ended';
    return `${listWords([...this.untested.keys()])} never succeeded: ${problem}`;
  }

  /** Returns the losses of volumes for which the adapter was not called. They may also explain a failure. */
  findUncalledReplacements(): RunWarning[] {
    return this.hasGap ? [] : this.replacements.findWarnings();
  }

  /** Returns what a pass does not show. */
  findWarnings(isGone: (server: string) => boolean): RunWarning[] {
    const unchecked = (text: string) => [{ name: 'clients-unchecked', text } as const];
    if (this.hasGap)
      return unchecked("A part of the clients' history was lost with a host, so the rest was not judged.");
    if (this.findUnserved(isGone) !== undefined)
      return unchecked('The run ended before the final reads of the clients, so a lost write may not have shown.');
    const silent = findSilent(this.members).filter(({ server }) => !isGone(server));
    const warnings = silent.flatMap(({ server, problem }) =>
      unchecked(`${server} did not serve at the end, and was not seen to serve without faults: ${problem}`),
    );
    if (this.evidence.excused === 0) return warnings;
    const items = plural(this.evidence.excused, 'acknowledged item', 'acknowledged items');
    const text = `${items} never came out of the queue. Dequeues that failed may have taken them, so this is no finding.`;
    return [...warnings, { name: 'excused-items', text }];
  }

  /** Calls that are still open are not counted. */
  get evidence(): ClientEvidence {
    const { all } = this.members;
    const finalServers = all.filter(({ read }) => read.isFinal).length;
    const watched = this.history.setup.calls.includes('watch') && { events: this.events };
    return { ...this.counts, excused: countExcused(this.history.queue), servers: all.length, finalServers, ...watched };
  }

  /** A watch has succeeded only once it has delivered an event. */
  #handleWatch(call: Watch, end: CallCompletion): void {
    const { name, server, client } = call;
    const { events = [], error = 'it delivers no event' } = end;
    this.events += events.length;
    if (this.events > 0) this.untested.delete(name);
    else this.untested.set(name, describeFailure(name, server, error));
    this.followers.set(client, advanceFollower(this.history, this.followers.get(client), call, end));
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
