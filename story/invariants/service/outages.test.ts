/** How long clients have waited for a write, and what a story's promise makes of that. */

import { expect, test } from 'vitest';
import type { Demand } from './healthy-core.ts';
import { judgeService, type ServiceRecord } from './outages.ts';
import { WriteGaps } from './write-gaps.ts';

function verdictOf(waitMs: number, demand: Demand, promise: Partial<ServiceRecord>, killMs?: number) {
  const core = ['db-0', 'db-1'];
  const phase = { fromMs: 0, untilMs: 1e6, healthy: core, core, demand, doubt: undefined, isNewTrouble: false };
  const waits = [{ fromMs: 1000, untilMs: 1000 + waitMs, problem: 'no leader' }];
  const { violation, warning } = judgeService(
    { waits, phases: [phase], faults: [], size: 3, ...promise },
    () => killMs,
  );
  return violation ? `fails at ${violation.atMs}` : warning ? 'warns' : 'passes';
}

test.each<[number, Demand, Partial<ServiceRecord>, number | undefined, string]>([
  [20_000, 'minority', { tolerates: 'minority' }, undefined, 'passes'],
  [20_001, 'minority', { tolerates: 'minority' }, 1000, 'fails at 21000'],
  [30_000, 'minority', { tolerates: 'minority' }, 6000, 'warns'],
  [30_001, 'minority', { tolerates: 'minority' }, 6000, 'fails at 31000'],
  [5001, 'minority', { tolerates: 'minority', recoveryMs: 5000 }, 6000, 'fails at 6000'],
  [60_000, 'minority', {}, undefined, 'warns'],
  [60_000, 'minority', { tolerates: 'nothing' }, undefined, 'passes'],
  [60_000, 'partial-partitions', { tolerates: 'minority' }, undefined, 'warns'],
  [60_000, 'slow-members', { tolerates: 'partial-partitions' }, undefined, 'warns'],
])('%d ms without a write during %s, with %o and a kill that costs %s ms', (ms, demand, promise, killMs, verdict) => {
  expect(verdictOf(ms, demand, promise, killMs)).toBe(verdict);
});

test('reads that succeed do not end the wait for a write', () => {
  const gaps = new WriteGaps();
  const call = (name: string, atMs: number, error?: string) => {
    const event = { order: 0, atMs, client: 1 };
    gaps.handleStart({ ...event, server: 'db-0', name, key: 'k', ...(name === 'write' && { value: atMs }) }, atMs);
    gaps.handleEnd({ ...event, ...(error && { error }) }, atMs + 1);
  };
  call('write', 0);
  for (let atMs = 1000; atMs < 30_000; atMs += 1000) {
    call('write', atMs, 'read-only');
    call('read', atMs + 500);
  }
  call('write', 30_000);
  expect(gaps.findWaits()).toEqual([{ fromMs: 1000, untilMs: 30_001, problem: 'write at db-0 fails: read-only' }]);
  expect(gaps.findLongest(30_001)).toEqual({ fromMs: 1, untilMs: 30_001 });
});
