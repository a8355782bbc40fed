/** Failed requests are explained from their trace, and a rerun without the cause confirms it. */

import { describe, expect, test } from 'vitest';
import { images, smallStory, workload } from '../../story/testing/small-stories.ts';
import { mermaidLines } from '../export/sequence-diagram.ts';
import type { FailureGroup } from './failed-requests.ts';
import { recordFailures } from './testing/recorded-failures.ts';

const users = {
  name: 'users',
  to: 'http://web/',
  rate: '2/s',
  node: 'node-2',
  client: 'python-requests',
  timeout: '1s',
};
const onNode = (nodeName: string) => ({ pod: { nodeName } });

function play(manifests: readonly object[], story: readonly object[], end: string, more: object = {}) {
  const recorded = recordFailures(
    smallStory({ cluster: { nodes: 2 }, manifests, traffic: [users], story, end, ...more }),
  );
  return { ...recorded, group: recorded.groups[0] as FailureGroup };
}

describe('a dead node', () => {
  const label = { at: '15s', label: { 'node/node-2': { other: 'change' } } };
  const steps = [label, { at: '20s', crash: 'node-1' }];
  const { outcome, failed, group, prove } = play(workload('web', { kind: 'Pod', ...onNode('node-1') }), steps, '90s');

  test('every request that the story counts as failed is listed', () => {
    const ended = outcome.traffic.reduce((sum, { measured }) => sum + measured.failed, 0);
    expect(failed.count).toBe(ended);
    expect(ended).toBeGreaterThan(50);
  });

  test('names the pod, the fault, and the setting that kept the pod in the endpoints', () => {
    expect(group.headline).toMatch(/^\d+ requests from users to web timed out between 0:2\d\.\d and 1:\d\d\.\d\.$/);
    expect(group.sentences).toEqual([
      'The first went to web on node-1.',
      'node-1 was down.',
      'A fault at 0:20.0: power off node-1.',
      expect.stringMatching(
        /^web stayed in the endpoints until 1:.*: node-1 last renewed its lease at 0:1.*, and the controller waits 50s \(node-monitor-grace-period\)\.$/,
      ),
    ]);
    expect(group.cause).toEqual({ kind: 'fault', what: 'power off node-1', atMs: 20_000 });
  });

  test('a rerun confirms the fault, and clears the change before it', () => {
    expect(failed.events).toHaveLength(2);
    expect(prove(group)).toEqual(['power off node-1']);
  });

  test('the way of a request ends with its lost packet, and its diagram has the wait', () => {
    const { way = [], diagram } = failed.request(group.requests[1] as number) ?? {};
    expect(way.map(({ from, to, isLost }) => [from, to, isLost])).toEqual([
      ['users', 'network of node-2', false],
      ['network of node-2', 'network of node-1', true],
      ['users', '', false],
    ]);
    const text = mermaidLines(diagram ?? { lanes: [], steps: [] }).join('');
    expect(text).toMatch(/p0 as users\n.*p1 as web\n/);
    expect(text).toMatch(/p0-xp1: .* GET \/ \(lost: its machine is off\)/);
    expect(text).toContain('waits 50s (node-monitor-grace-period)');
    expect(text).not.toContain('network');
  });
});

test('a rollout without a readiness probe is the cause, by way of the pod that it has created', () => {
  const web = workload('web', { container: { readinessProbe: undefined } });
  const patch = { 'deployment/web': { spec: { template: { metadata: { labels: { v: '2' } } } } } };
  const cluster = { nodes: 2, images: images({ web: { startupMs: 6000 } }) };
  const { groups, prove } = play(web, [{ at: '20s', patch }], '35s', { cluster });
  const group = groups.find(({ fromMs }) => fromMs > 20_000) as FailureGroup;
  expect(group.sentences.join(' ')).toMatch(
    /refused the connection\. New pods got requests before they listened: web-\S+ opened its port only at 0:2\d\.\d, and has no readiness probe/,
  );
  expect([group.cause?.what, ...prove(group)]).toEqual(['patch deployments/web', 'patch deployments/web']);
  // The same failures during the set-up have no cause, and get none.
  expect(groups.filter(({ toMs }) => toMs < 20_000).map(({ cause }) => cause)).toEqual([undefined]);
});

test('a status code is followed through the calls of a program, to a Service that was deleted', () => {
  const cluster = {
    nodes: 2,
    images: images({ web: { dependencies: [{ target: 'db:80', client: 'python-requests' }] } }),
  };
  const { groups, failed, prove } = play(
    [...workload('web'), ...workload('db')],
    [{ at: '20s', delete: 'service/db' }],
    '30s',
    { cluster },
  );
  const group = groups.find(({ status, fromMs }) => status === 502 && fromMs > 20_000) as FailureGroup;
  expect(group.sentences[1]).toMatch(/^web answered 502: its call to db /);
  expect(group.sentences).toContain('service/db was deleted at 0:20.0.');
  expect([group.cause?.what, ...prove(group)]).toEqual(['delete services/db', 'delete services/db']);
  // The call of web fails before web answers.
  const { way = [] } = failed.request(group.requests[0] as number) ?? {};
  const answeredAt = way.findIndex(({ what }) => what === 'HTTP 502');
  expect(way[answeredAt - 1]).toMatchObject({ depth: 1, to: '' });
});

test('each try of a request is in its way, and many of them are left out of its diagram', () => {
  const traffic = [{ ...users, rate: '1/s', client: { like: 'python-requests', retries: 14, backoff: '0s' } }];
  const { failed } = play(workload('web'), [{ at: '20s', scale: { 'deployment/web': 0 } }], '60s', { traffic });
  const request = failed.request(failed.count);
  expect(request?.headline).toContain('in the last of 15 tries');
  expect(request?.way.filter(({ to }) => to === '')).toHaveLength(15);
  expect(request?.diagram.steps.filter((step) => 'kind' in step).length).toBeLessThanOrEqual(25);
});
