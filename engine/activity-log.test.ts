import { expect, test } from 'vitest';
import { ActivityLog } from './activity-log.ts';

const web = {};
const again = {};
const api = {};
const sync = (source: object, stage: string) => ({ about: 'default/web', table: 'deployments', stage, source });

test('the log has each stage of a sync with its time, and how long it took', () => {
  const log = new ActivityLog(1000);
  log.update([], 1000);
  log.update([sync(web, 'claiming')], 1010);
  log.update([sync(web, 'claiming')], 1011);
  log.update([sync(web, 'scaling')], 1012);
  const stages = [
    { stage: 'claiming', atMs: 10 },
    { stage: 'scaling', atMs: 12 },
  ];
  expect(log.current).toEqual([{ about: 'default/web', table: 'deployments', stages }]);
  expect(log.update([], 1015)).toEqual([{ about: 'default/web', table: 'deployments', stages, endedMs: 15 }]);
  expect(log.recent).toEqual([{ about: 'default/web', table: 'deployments', stages, endedMs: 15 }]);
});

test('the next sync of a key is another one, even if it waits at the same stage in the same step', () => {
  const log = new ActivityLog(0);
  log.update([], 0);
  log.update([sync(web, 'claiming')], 1);
  log.update([sync(again, 'claiming')], 2);
  expect(log.recent.map(({ stages, endedMs }) => [stages[0]?.atMs, endedMs])).toEqual([
    [2, undefined],
    [1, 2],
  ]);
});

test('what began before the log is marked, since nobody knows for how long it has waited', () => {
  const log = new ActivityLog(0);
  log.update([sync(web, 'claiming')], 5);
  log.update([sync(web, 'claiming'), sync(api, 'scaling')], 6);
  expect(log.current.map(({ isOlder }) => isOlder)).toEqual([true, undefined]);
});
