/**
 * Judges service after the faults, by the rule of `outages.ts`. The run asks the clients for the calls that are still
 * missing: first for reads of all that the story has left, then for each write, and then for reads again.
 */

import type { CallTarget } from '../../../protocol/client-events.ts';
import { type ClientSetup, dataKinds, keysOf } from '../../../protocol/client-history.ts';
import { listWords } from '../../../protocol/text/lists.ts';
import { formatLength } from '../../../protocol/text/text-output.ts';
import { type Attempt, type CallTable, isDataCall, replayName } from './call-table.ts';
import { describeScope } from './outage-words.ts';
import { isOwedBy } from './outages.ts';
import type { Duties } from './roles.ts';

/** What the final calls depend on. Times are in ms since the start. */
export interface FinalContext {
  readonly duties: Duties;
  readonly nowMs: number;
  readonly recoveryMs: number;
  /** When a fault has last begun or ended. */
  readonly lastFaultMs: number;
  /** Returns when the pod of a server has last started; undefined if the story has removed it. */
  startOf(server: string): number | undefined;
  /** A server whose files a fault has damaged is right to stay down. */
  isDamaged(server: string): boolean;
}

/** A call that has not served since the end of the story. */
interface Missing extends CallTarget {
  /** Its last failure or lag since then. */
  readonly last: Attempt | undefined;
  /** Whether no other server has served it either. */
  readonly isEverywhere: boolean;
}

/** Half of the time that a run waits for the end. Neither stale reads nor a long `recoveryMs` may use up more. */
const patienceMs = 300_000;

/** Returns each kind of call for each key at each server. */
export function allTargets({ kind, calls, servers }: ClientSetup): CallTarget[] {
  const names = calls.includes('watch') ? [...calls, replayName] : calls;
  return names.flatMap((name) => {
    const keys = isDataCall(name) ? keysOf(kind) : [''];
    return [...new Set(servers)].flatMap((server) => keys.map((key) => ({ name, key, server })));
  });
}

/** Returns those of some calls that the clients are asked for in one round. Watchers need no asking, and maintenance takes turns. */
export function requestsAmong(targets: readonly CallTarget[], round: number): CallTarget[] {
  const maintenance = targets.filter(({ name }) => name === 'maintain');
  const turn = maintenance[round % maintenance.length];
  return targets
    .filter((one) => one === turn || isDataCall(one.name))
    .map(({ name, key, server }) => ({ name, key, server }));
}

export class FinalCalls {
  /** The place in the history at which the story has ended. */
  readonly endedAt: number;
  private readonly endedMs: number;
  private readonly table: CallTable;
  private readonly setup: ClientSetup;
  /** By key: the place after the last write that a server had to take. An acknowledgement alone does not show that it keeps it. */
  private readonly writtenAt = new Map<string, number>();
  /** The writes that were asked for, and have not been acknowledged since. */
  private readonly awaited = new Set<string>();
  private hasRead = false;
  private rounds = 0;

  constructor(table: CallTable, setup: ClientSetup, endedAt: number, endedMs: number) {
    this.table = table;
    this.setup = setup;
    this.endedAt = endedAt;
    this.endedMs = endedMs;
  }

  /** Returns the place from which on a read of a key is final. */
  dueFrom(key: string): number {
    return this.writtenAt.get(key) ?? this.endedAt;
  }

  /** Handles an acknowledged write, before the table has it. */
  handleWrite(write: Attempt): void {
    const isFirst = (this.table.cellOf(write).served?.start ?? -1) < this.endedAt;
    const isAwaited = this.awaited.delete(describeScope(write));
    if (write.start >= this.endedAt && (isFirst || isAwaited)) this.writtenAt.set(write.key, write.end + 1);
  }

  /** Returns the calls to ask for now. A write would hide the loss of older data, and maintenance that of older events. */
  nextRequests(context: FinalContext): CallTarget[] {
    const missing = this.#findMissing(context);
    const reads = missing.filter(({ name }) => this.#isRead(name));
    const isRead = (one: Missing) =>
      one.name === 'watch' || (this.table.cellOf(one).current?.start ?? -1) >= this.endedAt;
    const isReadElsewhere = (one: Missing) =>
      this.#isExcused(one, context) && this.setup.servers.some((server) => isRead({ ...one, server }));
    this.hasRead ||=
      reads.every((one) => isRead(one) || isReadElsewhere(one)) || context.nowMs > this.endedMs + patienceMs;
    const requests = requestsAmong(this.hasRead ? missing : reads, this.rounds++);
    for (const one of requests) if (!this.#isRead(one.name)) this.awaited.add(describeScope(one));
    return requests;
  }

  /** Says what the final calls have not shown yet; undefined once the clients are served. */
  describeMissing(context: FinalContext): string | undefined {
    const missing = this.#findMissing(context).filter((one) => !this.#isLeftOut(one, context));
    const failing = missing.filter(({ last }) => last !== undefined);
    const first = failing.find(({ isEverywhere }) => isEverywhere) ?? failing[0] ?? missing[0];
    if (first === undefined) return undefined;
    const { name, server, last, isEverywhere } = first;
    const problem = last?.problem ?? last?.lag ?? 'no call has ended';
    const written = this.table.attempts.findLast(({ isWrite, problem }) => isWrite && problem === undefined);
    const lastProblem = this.table.attempts.findLast((one) => one.problem && isDataCall(one.name))?.problem ?? problem;
    if (written === undefined) return `none of their writes has succeeded: ${lastProblem}`;
    if (written.start < this.endedAt)
      return `they have not been served for ${formatLength(context.nowMs - written.untilMs)}: ${lastProblem}`;
    const alike = missing.filter((one) => one.name === name && one.isEverywhere === isEverywhere);
    const servers = [...new Set(failing.filter((one) => alike.includes(one)).map((one) => one.server))];
    const call = this.#describeCalls(alike.filter((one) => one.server === server));
    if (last === undefined) return `no ${call}${server && ` at ${server}`} has ended after the story`;
    if (isEverywhere) return `no ${call} succeeds at the end: ${problem}`;
    return `${listWords(servers)} served without faults, but no ${call} succeeds there at the end: ${problem}`;
  }

  /** Returns what a pass does not show: the calls that a server has never served, although others do side by side. */
  findCaveats(context: FinalContext): string[] {
    const { duties } = context;
    const isServedByOthers = ({ name }: CallTarget) =>
      this.setup.servers.some((server) => duties.isShared({ name, server }));
    const unserved = this.#findUnserved(context);
    const refused = unserved.filter((one) => one.last !== undefined && isServedByOthers(one));
    const caveats = [...Map.groupBy(refused, ({ server }) => server)].map(([server, all]) => {
      const { name, last } = all[0] as Missing;
      const call = this.#describeCalls(unserved.filter((one) => one.server === server && one.name === name));
      const why = context.isDamaged(server) ? 'Its files were damaged' : 'It was not seen to serve that without faults';
      return `${server} serves no ${call}, unlike the others. ${why}, so that is no finding: ${last?.problem ?? last?.lag}`;
    });
    const isAnyLeftOut = this.#findMissing(context).length > 0;
    return isAnyLeftOut
      ? [...caveats, 'Reads were stale for so long that not every key was written at every server.']
      : caveats;
  }

  /** Returns how many servers have answered all final reads. */
  countReadServers(context: FinalContext): number {
    const { kind, servers } = this.setup;
    const isRead = (server: string) =>
      keysOf(kind).every((key) => this.#isServed({ name: dataKinds[kind].read, key, server }, context.startOf(server)));
    return [...new Set(servers)].filter(isRead).length;
  }

  #findUnserved(context: FinalContext): Missing[] {
    const { startOf } = context;
    const left = this.setup.servers.filter((server) => startOf(server) !== undefined);
    // If the story has removed all servers, nobody can show that the data is there.
    const targets = allTargets({ ...this.setup, servers: left.length > 0 ? left : this.setup.servers });
    const isServed = (target: CallTarget) => this.#isServed(target, startOf(target.server));
    return targets.flatMap((target) => {
      if (isServed(target)) return [];
      const { failed, served } = this.table.cellOf(target);
      const last = (failed?.end ?? -1) > (served?.end ?? -1) ? failed : served?.lag ? served : undefined;
      const isEverywhere = !this.setup.servers.some((server) => isServed({ ...target, server }));
      return { ...target, last: last && last.start >= this.endedAt ? last : undefined, isEverywhere };
    });
  }

  #findMissing(context: FinalContext): Missing[] {
    return this.#findUnserved(context).filter((one) => one.isEverywhere || !this.#isExcused(one, context));
  }

  /** A server that has restarted has to show it all again. */
  #isServed(target: CallTarget, startMs: number | undefined): boolean {
    const { current } = this.table.cellOf(target);
    const dueFrom = target.name === dataKinds[this.setup.kind].read ? this.dueFrom(target.key) : this.endedAt;
    return current !== undefined && startMs !== undefined && current.start >= dueFrom && current.untilMs >= startMs;
  }

  /** A server need not serve what it does not owe. But its refusal counts only once it has had the time to recover. */
  #isExcused(target: Missing, { duties, startOf, isDamaged, lastFaultMs, recoveryMs }: FinalContext): boolean {
    const { failed } = this.table.rowOf(target) ?? {};
    const settledMs = Math.max(startOf(target.server) ?? 0, lastFaultMs) + Math.min(recoveryMs, patienceMs);
    if (failed === undefined || failed.start < this.endedAt || failed.fromMs < settledMs) return false;
    if (target.last?.lag !== undefined) return false;
    return isDamaged(target.server) || !isOwedBy(duties, { ...failed, key: target.key });
  }

  #isLeftOut({ name, server, last }: Missing, { nowMs }: FinalContext): boolean {
    if (this.setup.staleForMs === 0 || nowMs < this.endedMs + patienceMs || this.#isRead(name)) return false;
    const cells = [...(this.table.rowOf({ name, server })?.cells.values() ?? [])];
    return last === undefined && cells.some(({ served }) => (served?.start ?? -1) >= this.endedAt);
  }

  #isRead(name: string): boolean {
    return name === dataKinds[this.setup.kind].read || name === 'watch' || name === replayName;
  }

  /** Describes calls of one kind at one server, with their keys unless those are all. */
  #describeCalls(calls: readonly CallTarget[]): string {
    const keys = calls.length < keysOf(this.setup.kind).length ? calls.map(({ key }) => key) : [];
    return describeScope({ name: calls[0]?.name ?? '', key: listWords(keys, 3) });
  }
}
