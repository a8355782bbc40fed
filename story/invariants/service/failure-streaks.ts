/** Finds the periods in which calls kept failing: all writes, one kind of call, or one of its keys; at one server, or at all. */

import { type Attempt, isDataCall } from './call-table.ts';
import { startMsMax } from './healthy-core.ts';
import { lengthOf, longer, type Period } from './periods.ts';

/** Some calls. What it leaves open can be anything. Without a name, it is the writes of any kind. */
export interface Scope {
  readonly name?: string;
  readonly key?: string;
  readonly server?: string;
}

/** A period in which the clients have kept trying, and no call of a scope has served. */
export interface Streak extends Period {
  readonly scope: Scope;
  readonly failures: readonly Attempt[];
  /** The write that has ended a wait. It may have taken long itself. */
  readonly last?: Attempt;
}

/** A client or an inspector tries again within this time. Failures that are further apart may have two causes. */
export const retryMsMax = 10_000;
/** A streak is taken for bad luck if it is more likely than this. */
const chanceMax = 1e-6;

/** Returns the waits for a write. A read that fails counts too, since no write follows it. */
export function findWriteWaits(attempts: readonly Attempt[]): Streak[] {
  const calls = attempts.filter(({ name }) => isDataCall(name));
  const telling = calls.filter(({ problem, isWrite }) => isWrite || problem !== undefined);
  return streaksOf({}, telling, startOf(calls));
}

/**
 * Returns the streaks of all other scopes that are longer than some time. Maintenance may rightly be refused during any
 * fault, so it only has to work in the end.
 */
export function findCallStreaks(attempts: readonly Attempt[], firstFaultMs: number, leastMs: number): Streak[] {
  const byName = Map.groupBy(attempts, ({ name }) => name);
  byName.delete('maintain');
  return [...byName].flatMap(([name, all]) => {
    const byServer = Map.groupBy(all, ({ server }) => server);
    const places: [Scope, Attempt[]][] = [[{ name }, all]];
    if (byServer.size > 1) for (const [server, some] of byServer) places.push([{ name, server }, some]);
    return places.flatMap(([scope, some]) => {
      // A rare kind of call may not have been made before the first fault, although the start is long over.
      const served = attempts.find(
        ({ server, problem }) => problem === undefined && (scope.server ?? server) === server,
      );
      const startMs =
        served !== undefined && served.untilMs < firstFaultMs ? Math.min(startOf(some), firstFaultMs) : startOf(some);
      const ofKeys = [...Map.groupBy(some, ({ key }) => key)].flatMap(([key, few]) =>
        key === '' ? [] : streaksOf({ ...scope, key }, few, startMs),
      );
      return [...streaksOf(scope, some, startMs), ...ofKeys].filter((streak) => lengthOf(streak) > leastMs);
    });
  });
}

/** Returns from when on some calls have to work: once they have, or after the time for a first start. */
function startOf(attempts: readonly Attempt[]): number {
  const servedMs = attempts.find(({ problem }) => problem === undefined)?.untilMs ?? Number.POSITIVE_INFINITY;
  return Math.min(servedMs, (attempts[0]?.fromMs ?? 0) + startMsMax);
}

function streaksOf(scope: Scope, attempts: readonly Attempt[], startMs: number): Streak[] {
  const streaks: Streak[] = [];
  let servedMs = startMs;
  let open: { scope: Scope; fromMs: number; untilMs: number; failures: Attempt[]; last?: Attempt } | undefined;
  for (const attempt of attempts) {
    const { fromMs, untilMs, problem } = attempt;
    if (untilMs < startMs) continue;
    if (open === undefined || fromMs > open.untilMs + retryMsMax) {
      open = { scope, fromMs, untilMs, failures: [] };
      streaks.push(open);
    }
    open.fromMs = Math.max(servedMs, Math.min(open.fromMs, fromMs));
    // A retry may come late, so only a write, which many clients try, shows until when the failures lasted.
    if (problem !== undefined || scope.name === undefined) open.untilMs = untilMs;
    if (problem !== undefined) open.failures.push(attempt);
    else {
      if (scope.name === undefined) open.last = attempt;
      servedMs = untilMs;
      open = undefined;
    }
  }
  return streaks;
}

/** Returns the longest period in which some calls have followed each other closely. */
export function longestChainOf(attempts: readonly Attempt[]): Period | undefined {
  let chain: Period | undefined;
  let longest: Period | undefined;
  for (const { fromMs, untilMs } of attempts) {
    const isJoined = chain !== undefined && fromMs <= chain.untilMs + retryMsMax;
    chain = { fromMs: isJoined ? Math.min(fromMs, chain?.fromMs ?? fromMs) : fromMs, untilMs };
    longest = longer(longest, chain);
  }
  return longest;
}

/**
 * Returns whether chance explains some failures. Where calls fail now and then, as behind a Service with a sick pod, some
 * key is bound to have bad luck. The other calls that the same servers have served meanwhile show how often they fail.
 */
export function isBadLuck(attempts: readonly Attempt[], { scope, failures, fromMs, untilMs }: Streak): boolean {
  const isNear = (one: Attempt) =>
    !one.isUnmade && one.fromMs >= fromMs && one.untilMs <= untilMs && (scope.server ?? one.server) === one.server;
  const cells = Map.groupBy(attempts.filter(isNear), ({ name, key, server }) => `${name} ${key} ${server}`);
  const others = [...cells.values()].filter((all) => all.some(({ problem }) => problem === undefined)).flat();
  const failingShare = others.filter(({ problem }) => problem !== undefined).length / Math.max(1, others.length);
  return failingShare ** failures.filter(isNear).length > chanceMax;
}
