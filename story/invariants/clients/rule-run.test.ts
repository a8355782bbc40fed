/** A rule has passed only if its actions were done, were answered again after the story, and were checked. */

import { expect, test } from 'vitest';
import type { CallOutcome } from '../../../protocol/client-history.ts';
import { RuleRun } from './rule-run.ts';

function start(...actions: string[]) {
  const run = new RuleRun(actions);
  const event = { order: 0, atMs: 0, client: 2 };
  const call = (name: string, value: number, outcome: CallOutcome = {}, fromMs = value, tookMs = 1) => {
    run.handleStart(
      { ...event, server: '', key: '', name: actions.includes(name) ? `action:${name}` : name, value },
      fromMs,
    );
    run.handleEnd({ ...event, ...outcome }, fromMs + tookMs);
  };
  return { run, call };
}

const lost = { error: 'timeout' };
const refused = { error: 'sold out', isRefused: true };

test('each action must be answered once more after the story, and then the check must end', () => {
  const { run, call } = start('buy', 'pay');
  expect([run.findUnserved(), run.nextRequests()]).toEqual(['the story has not ended', []]);
  run.endStory(100);
  call('buy', 99);
  expect(run.findUnserved()).toBe('buy has not ended');
  expect(run.nextRequests()).toEqual([{ name: 'check', key: '', server: '' }]);
  call('buy', 100, refused);
  call('buy', 101, lost);
  call('pay', 102, lost);
  expect([run.findUnserved(), run.nextRequests()]).toEqual(['pay fails: timeout', []]);
  expect([run.isOverdue(180_100), run.isOverdue(180_101)]).toEqual([false, true]);
  call('pay', 103);
  call('check', 0, lost);
  expect([run.findUnserved(), run.isOverdue(1e9)]).toEqual(['the check has not ended', false]);
  call('check', 0);
  expect([run.findUnserved(), run.findWarnings(), run.broken]).toEqual([undefined, [], undefined]);
  const counts = { succeeded: 2, failed: 1, unknown: 2, excused: 0, servers: 0, finalServers: 0 };
  expect(run.evidence).toEqual({ ...counts, actions: { checks: 1 } });
});

test('actions that throw are counted for a run without faults, and refusals are not', () => {
  const { run, call } = start('buy');
  call('buy', 1);
  call('buy', 2, refused);
  expect(run.findErrors()).toEqual([]);
  call('buy', 3, lost);
  call('buy', 4, { error: '500' });
  const text = '2 of 4 actions threw or timed out without any fault. The first was buy 3, unknown: timeout';
  expect(run.findErrors()).toEqual([{ name: 'outage', text }]);
});

test('a set-up that fails, and a container that ends, leave the rule unchecked', () => {
  const { run, call } = start('buy');
  call('setup', 0, lost);
  expect(run.findUnserved()).toBe('setup fails: timeout');
  call('setup', 0);
  run.endStory(1);
  run.handleContainerEnd();
  expect([run.findUnserved(), run.nextRequests()]).toEqual(['their container has ended', []]);
  expect(run.findWarnings()).toEqual([
    { name: 'clients-unchecked', text: 'The run ended before the check of its rule.' },
  ]);
  expect(run.evidence.actions).toEqual({ checks: 0 });
});

test('a rule without actions waits for nothing, and has a minor warning', () => {
  const { run } = start();
  run.endStory(1);
  expect([run.findUnserved(), run.nextRequests()]).toEqual([undefined, []]);
  expect(run.findWarnings()).toMatchObject([{ name: 'clients-unchecked', isMinor: true }]);
});

test('an action that was never done has tested nothing', () => {
  const { run, call } = start('buy', 'pay');
  call('pay', 1, lost);
  call('pay', 2, refused);
  call('buy', 3);
  call('check', 0);
  const text = 'No pay was ever done, so the rule was not tested: the last one has failed: sold out.';
  expect(run.findWarnings()).toEqual([{ name: 'never-done', text }]);
});

test('a broken rule shows the actions that its message names, and the slow and unknown ones', () => {
  const { run, call } = start('buy');
  call('buy', 3, lost);
  call('buy', 1, {}, 1, 501);
  call('buy', 2, {}, 2, 500);
  call('buy', 4);
  call('buy', 5, refused);
  run.endStory(6);
  call('buy', 6, lost);
  call('check', 0, { error: 'rule.mjs:2: order 4 is missing', isBroken: true });
  call('check', 0, { error: 'a later one', isBroken: true });
  expect(run.broken?.what).toBe('rule.mjs:2: order 4 is missing');
  expect(run.broken?.calls.map(({ what }) => what)).toEqual(['buy 1', 'buy 3', 'buy 4', 'buy 6']);
  expect(run.broken?.calls[0]).toEqual({
    client: 2,
    server: '',
    what: 'buy 1',
    outcome: 'done',
    startMs: 1,
    endMs: 502,
  });
  expect(run.evidence.actions).toEqual({ checks: 1, ids: [1, 2, 3, 4, 5], suspects: [1, 3, 4] });
});

test('of many suspects six are shown, with the named one among them', () => {
  const { run, call } = start('buy');
  for (let id = 1; id < 9; id++) call('buy', id, lost);
  call('buy', 9);
  call('buy', 10, { error: 'a: 9', isBroken: true });
  expect(run.broken?.calls.map(({ startMs }) => startMs)).toEqual([1, 2, 3, 4, 5, 9]);
  expect(run.findUnserved()).toBeUndefined();
});
