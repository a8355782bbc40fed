/** Tests that rollouts, drains and other changes get their own rows of traffic. */

import { expect, test } from 'vitest';
import type { RunOutcome } from '../outcome.ts';
import { images, playSmall, workload } from '../testing/small-stories.ts';
import { trafficCells } from './traffic-rows.ts';

const traffic = [{ name: 'visitors', to: 'http://web/', rate: '5/s', from: '15s' }];
const cluster = { nodes: 2, images: images({ web: { startupMs: 4000 } }) };
const drain = { drain: { most: 'app=web' } };
const rollout = {
  patch: {
    'deployment/web': {
      spec: {
        strategy: { type: 'Recreate', rollingUpdate: null },
        template: { metadata: { labels: { version: '2' } } },
      },
    },
  },
};

function play(story: object[], end: string, rest: object = {}): RunOutcome {
  return playSmall({ cluster, manifests: workload('web'), traffic, story, end, ...rest });
}

/** Returns the names of the rows, with a mark where requests have failed. */
function rowsOf({ traffic }: RunOutcome): string[] {
  return trafficCells(traffic)
    .slice(1)
    .map(([, when, , , failed]) => `${when}${failed === '0' ? '' : ' ✗'}`);
}

test.each([
  ['drain', drain],
  ['rollout', rollout],
  ['deletion', { delete: { pod: { matching: 'app=web' } } }],
  ['upgrade', { upgrade: { to: '1.36' } }],
  ['restart', { restart: { node: { most: 'app=web' } } }],
])('the requests that the %s costs are in its own row', (noun, step) => {
  const older = noun === 'upgrade' ? { cluster: { ...cluster, version: '1.35' } } : {};
  expect(rowsOf(play([{ at: '25s', ...step }], noun === 'upgrade' ? '200s' : '50s', older))).toEqual([
    `before the ${noun}`,
    `during the ${noun} ✗`,
    `after the ${noun}`,
  ]);
});

test('what is measured during a change does not depend on how long the story idles', () => {
  const rest = {
    expect: [{ traffic: { during: 'change', success: '>= 90%' } }],
    measure: [{ say: 'changing', time: 'true', during: 'change' }],
  };
  const [short, long] = ['45s', '2m'].map((end) => play([{ at: '25s', ...drain }], end, rest));
  expect(short?.verdicts[0]?.holds).toBe(false);
  expect(long?.verdicts[0]?.seen).toBe(short?.verdicts[0]?.seen);
  expect(long?.measures[0]?.value).toBeGreaterThan(4000);
  expect(long?.measures[0]?.value).toBeLessThan(10_000);
});

test('the phases of faults keep their meaning: their rows are the sums of their parts', () => {
  const story = [
    { at: '20s', ...rollout },
    { at: '40s', cut: { node: 'node-1' }, for: '2s' },
    { at: '55s', ...drain },
  ];
  const outcome = play(story, '75s', { expect: [{ traffic: { during: 'before', failed: '> 0' } }] });
  expect(outcome.passed).toBe(true);
  expect(outcome.traffic.map(({ phase }) => phase)).toEqual(['before', 'fault', 'after']);
  for (const { measured, parts = [{ measured }] } of outcome.traffic)
    for (const count of ['ok', 'failed'] as const)
      expect(parts.reduce((sum, part) => sum + part.measured[count], 0)).toBe(measured[count]);
  expect(rowsOf(outcome).filter((row) => !row.startsWith('until healed'))).toEqual([
    'before the rollout',
    'during the rollout ✗',
    'after the rollout',
    'after',
    'during the drain ✗',
    'after the drain',
  ]);
});

test('the repetitions of a step share their rows, and two steps of one kind are told apart', () => {
  const again = { at: '20s', every: '15s', times: 3, delete: { pod: { matching: 'app=web' } } };
  expect(rowsOf(play([again], '70s'))).toEqual(['before the deletion', 'during the deletion ✗', 'after the deletion']);
  const scale = (at: string, replicas: number) => ({ at, scale: { 'deployment/web': replicas } });
  expect(rowsOf(play([scale('20s', 0), scale('35s', 1)], '55s'))).toEqual([
    'before the scaling at 0:20.0',
    'during the scaling at 0:20.0 ✗',
    'after the scaling at 0:20.0 ✗',
    'during the scaling at 0:35.0 ✗',
    'after the scaling at 0:35.0',
  ]);
});

test('a workload that was never ready does not keep a change from settling', () => {
  const manifests = [...workload('web'), ...workload('stuck', { pod: { nodeSelector: { disk: 'none' } } })];
  expect(rowsOf(play([{ at: '25s', ...drain }], '50s', { manifests })).at(-1)).toBe('after the drain');
});

test('a change before the traffic begins has no rows', () => {
  expect(rowsOf(play([{ at: '5s', scale: { 'deployment/web': 2 } }], '25s'))).toEqual(['always']);
});

test('requests that fail because the traffic begins before a program listens are not blamed on what comes later', () => {
  const rest = {
    manifests: workload('web', { container: { readinessProbe: undefined } }),
    traffic: [{ ...traffic[0], from: undefined }],
  };
  expect(rowsOf(play([{ at: '25s', ...drain }], '50s', rest))).toEqual([
    'during the startup ✗',
    'before the drain',
    'during the drain ✗',
    'after the drain',
  ]);
});
