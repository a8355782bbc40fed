/** Finds the periods in which calls kept failing: all writes, one kind of call, or one of its keys; at one server, or at all. */

import { groupBy } from '../../../protocol/multimap.ts';
import { type Attempt, isDataCall } from './call-table.ts';
import { lengthOf, type Period } from './periods.ts';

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
}

/** A client or an inspector tries again within this time. Failures that are further apart may have two causes. */
export const retryMsMax = 10_000;
/** Calls that have never served get this long for the first start of their servers. */
const firstStartMs = 60_000;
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
export function findCallStreaks(attempts: readonly Attempt[], leastMs: number): Streak[] {
  const byName = groupBy(attempts, ({ name }) => name);
  byName.delete('maintain');
  return [...byName].flatMap(([name, all]) => {
    const byServer = groupBy(all, ({ server }) => server);
    const places: [Scope, Attempt[]][] = [[{ name }, all]];
    if (byServer.size > 1) for (const [server, some] of byServer) places.push([{ name, server }, some]);
    return places.flatMap(([scope, some]) => {
      const startMs = startOf(some);
      const ofKeys = [...groupBy(some, ({ key }) => key)].flatMap(([key, few]) =>
        key === '' ? [] : streaksOf({ ...scope, key }, few, startMs),
      );
      return [...streaksOf(scope, some, startMs), ...ofKeys].filter((streak) => lengthOf(streak) > leastMs);
    });
  });
}

/** Returns from when on some calls have to work. */
function startOf(attempts: readonly Attempt[]): number {
  const servedMs = attempts.find(({ problem }) => problem === undefined)?.untilMs ?? Number.POSITIVE_INFINITY;
  return Math.min(servedMs, (attempts[0]?.fromMs ?? 0) + firstStartMs);
}

function streaksOf(scope: Scope, attempts: readonly Attempt[], startMs: number): Streak[] {
  const streaks: Streak[] = [];
  let servedMs = startMs;
  let open: { scope: Scope; fromMs: number; untilMs: number; failures: Attempt[] } | undefined;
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
      servedMs = untilMs;
      open = undefined;
    }
  }
  return streaks;
}

/**
 * Returns whether chance explains some failures. Where calls fail now and then, as behind a Service with a sick pod, some
 * key is bound to have bad luck. The other calls that the same servers have served meanwhile show how often they fail.
 */
export function isBadLuck(attempts: readonly Attempt[], { scope, failures, fromMs, untilMs }: Streak): boolean {
  const isNear = (one: Attempt) =>
    !one.isUnmade && one.fromMs >= fromMs && one.untilMs <= untilMs && (scope.server ?? one.server) === one.server;
  const cells = groupBy(attempts.filter(isNear), ({ name, key, server }) => `${name} ${key} ${server}`);
  const others = [...cells.values()].filter((all) => all.some(({ problem }) => problem === undefined)).flat();
  const failingShare = others.filter(({ problem }) => problem !== undefined).length / Math.max(1, others.length);
  return failingShare ** failures.filter(isNear).length > chanceMax;
}
