/** An expectation of readiness used to pass at once after a power cut, on statuses that nobody could take back. */

import { expect, test } from 'vitest';
import { playSmall, workload } from '../testing/small-stories.ts';

const frame = { cluster: { nodes: 1 }, manifests: [...workload('web'), ...workload('bare', { kind: 'Pod' })] };
const powerCut = { when: { ready: 'all' }, crash: { node: 'node-1' } };

test('nothing on a dead machine is ready, although its status says so', () => {
  const expectations = [
    ...['all', 'deployment/web', 'pod/bare', 'service/web', 'node/node-1'].map((ready) => ({ ready })),
    { stable: '1ms' },
    { pods: { matching: 'app=web', ready: true } },
    { pods: { matching: 'app=web', ready: false, count: 0 } },
  ];
  const { verdicts } = playSmall({ ...frame, story: [powerCut], expect: expectations });
  expect(verdicts.filter(({ holds }) => holds)).toEqual([]);
  expect(verdicts[2]?.seen).toBe('pod/bare still shows as ready, but node-1 is down');
});

test('a status can still be read as it is', () => {
  const expectations = [{ nodes: { status: 'Ready' } }, { clientsSee: { ready: 'all' } }];
  expect(playSmall({ ...frame, story: [powerCut], expect: expectations }).passed).toBe(true);
});

test('"within" waits until the machine is back, and its containers run again', () => {
  const story = [{ ...powerCut, for: '5s' }];
  const { verdicts, faults } = playSmall({ ...frame, story, expect: [{ ready: 'all', within: '1m' }] });
  expect(verdicts).toMatchObject([{ holds: true }]);
  expect(verdicts[0]?.atMs).toBeGreaterThan(Number(faults[0]?.atMs) + 5500);
});
