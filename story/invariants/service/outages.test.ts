/** What a story's promise makes of calls that have failed for some time. */

import { expect, test } from 'vitest';
import type { Attempt } from './call-table.ts';
import { findWriteWaits } from './failure-streaks.ts';
import type { Demand } from './healthy-core.ts';
import { isLastingOutage, judgeService, type ServiceRecord } from './outages.ts';
import { Duties, Roles } from './roles.ts';

const core = ['db-0', 'db-1'];

function attemptOf(name: string, atMs: number, problem?: string, more: Partial<Attempt> = {}): Attempt {
  const times = { fromMs: atMs, untilMs: atMs + 0.001, start: atMs, end: atMs };
  return { name, key: 'k0', server: 'db-0', isWrite: name === 'write', problem, ...times, ...more };
}

/** Returns an attempt for each second of a period. */
function everySecond(fromMs: number, untilMs: number, make: (atMs: number) => Attempt | Attempt[]): Attempt[] {
  return Array.from({ length: (untilMs - fromMs) / 1000 + 1 }, (_, i) => make(fromMs + 1000 * i)).flat();
}

function recordOf(
  unsorted: readonly Attempt[],
  demand: Demand = 'minority',
  more: Partial<ServiceRecord> = {},
): ServiceRecord {
  const attempts = unsorted.toSorted((one, other) => one.untilMs - other.untilMs);
  const phase = {
    fromMs: 0,
    untilMs: 1e6,
    healthy: core,
    core,
    starting: [],
    demand,
    caveat: undefined,
    isNewTrouble: false,
  };
  return {
    tolerates: 'minority',
    recoveryMs: 20_000,
    hasOwnBound: false,
    attempts,
    waits: findWriteWaits(attempts),
    duties: new Duties(new Roles(), () => undefined),
    phases: [phase],
    faults: [],
    size: 3,
    membersOf: new Map([...core, 'db-2'].map((name) => [name, [name]])),
    ...more,
  };
}

function verdictOf(...args: Parameters<typeof recordOf>): string {
  const { violation, warning } = judgeService(recordOf(...args));
  return violation ? `fails at ${violation.atMs}: ${violation.what}` : warning ? 'warns' : 'passes';
}

const noWrite = (ms: number) => [
  attemptOf('write', 0),
  ...everySecond(1000, 1000 + ms, (atMs) => attemptOf('write', atMs, 'no leader')),
];

test.each<[number, Demand, Partial<ServiceRecord>, string]>([
  [19_000, 'minority', {}, 'passes'],
  [21_000, 'minority', {}, 'fails at 21000: no write for 21 s from 0:01.0'],
  [21_000, 'minority', {}, 'write "tolerates: nothing" under clients; if it is this slow, "recoveryMs: 30000"'],
  [6000, 'minority', { recoveryMs: 5000 }, 'fails at 6000'],
  [60_000, 'minority', { tolerates: 'nothing' }, 'passes'],
  [60_000, 'nothing', { tolerates: 'nothing' }, 'fails'],
  [60_000, 'partial-partitions', {}, 'warns'],
  [60_000, 'slow-members', { tolerates: 'partial-partitions' }, 'warns'],
  [60_000, 'minority', { membersOf: new Map([['db-2', ['db-2']]]) }, 'passes'],
])('%d ms without a write during %s, with %o', (ms, demand, promise, verdict) => {
  expect(verdictOf(noWrite(ms), demand, promise)).toContain(verdict);
});

test('the wait for the end is given up only while an outage of a minute goes on', () => {
  const lasts = (ms: number, nowMs: number) => isLastingOutage(recordOf(noWrite(ms)), nowMs);
  expect([lasts(50_000, 52_000), lasts(70_000, 72_000), lasts(70_000, 90_000)]).toEqual([false, true, false]);
});

test('reads that succeed do not end the wait for a write', () => {
  const calls = everySecond(1000, 29_000, (atMs) => [
    attemptOf('write', atMs, 'read-only'),
    attemptOf('read', atMs + 500),
  ]);
  const waits = findWriteWaits([attemptOf('write', 0), ...calls, attemptOf('write', 30_000)]);
  expect(waits.at(-1)).toMatchObject({ fromMs: 1000, untilMs: 30_000.001 });
});

test.each([
  [79_000, 'passes'],
  [81_000, 'fails at 80000'],
])('servers that serve nothing until %d ms get a minute more for their first start', (untilMs, verdict) => {
  const calls = everySecond(0, untilMs, (atMs) => attemptOf('read', atMs, 'starting'));
  expect(verdictOf([...calls, attemptOf('write', untilMs)])).toContain(verdict);
});

const otherWrites = everySecond(0, 40_000, (atMs) => attemptOf('write', atMs, undefined, { key: 'k1' }));
const failuresAt = (servers: readonly string[]) =>
  everySecond(1000, 31_000, (atMs) => servers.map((server) => attemptOf('write', atMs, 'locked', { server })));

test('a key is out only if each healthy server has failed it, since one of them may be a follower', () => {
  expect(verdictOf([...otherWrites, ...failuresAt(['db-0', 'db-2'])])).toBe('passes');
  expect(verdictOf([...otherWrites, ...failuresAt(core)])).toContain('no write of k0 for 30 s');
});

test('a server that serves side by side with another owes each key itself, once it is ready', () => {
  const roles = new Roles();
  roles.noteShared(attemptOf('write', 0));
  const calls = [...otherWrites, attemptOf('write', 0, undefined, { server: 'db-1' }), ...failuresAt(['db-0'])];
  const record = recordOf(calls, 'minority', { duties: new Duties(new Roles(), () => roles) });
  expect(verdictOf(calls, 'minority', record)).toContain('no write of k0 at db-0 for 30 s');
  const phases = record.phases.map((phase) => ({ ...phase, starting: ['db-0'] }));
  expect(verdictOf(calls, 'minority', { ...record, phases })).toBe('passes');
  roles.noteRefused(attemptOf('write', 0));
  expect(verdictOf(calls, 'minority', record)).toBe('passes');
});

test('with a long timeout, neither a call to a sick server nor one lost call is an outage, but a write that takes that long is', () => {
  const hanging = (server: string, problem?: string) => attemptOf('write', 1000, problem, { server, untilMs: 31_000 });
  const atFollower = attemptOf('write', 900, 'not the leader', { server: 'db-1' });
  const around = (...calls: Attempt[]) => verdictOf([attemptOf('write', 0), ...calls, attemptOf('write', 31_001)]);
  expect(around(atFollower, hanging('db-2', 'timeout'))).toBe('passes');
  expect(around(...otherWrites, ...core.map((server) => hanging(server, 'timeout')))).toBe('passes');
  expect(around(hanging('db-0'))).toContain('a write took that long');
});

test('failures that are far apart, or that chance explains, are no outage', () => {
  const twice = failuresAt(core).filter(({ fromMs }) => fromMs < 3000 || fromMs > 29_000);
  expect(verdictOf([...otherWrites, ...twice])).toBe('passes');
  const flaky = everySecond(0, 40_000, (atMs) => Array(9).fill(attemptOf('write', atMs + 1, 'busy', { key: 'k1' })));
  expect(verdictOf([...otherWrites, ...flaky, ...failuresAt(core)])).toBe('passes');
});
