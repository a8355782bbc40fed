/** Steps that the cluster refuses in part. */

import { expect, test } from 'vitest';
import { runWithTimeline, workload } from '../testing/small-stories.ts';

const [invalid] = workload('bad', { replicas: -1 });
const [, service] = workload('web', { service: { selector: { app: 'other' } } });

test.each([
  ['before', [service, invalid]],
  ['after', [invalid, service]],
])('an object %s a refused one is applied', (_, apply) => {
  const { passed, timeline } = runWithTimeline({
    manifests: workload('web'),
    story: [{ when: { ready: 'all' } }, { apply, refused: 'replicas' }],
    expect: [{ endpoints: { web: 0 }, within: '10s' }],
  });
  expect(passed).toBe(true);
  expect(timeline).toContain('applied despite the refusal: service/web');
});

test('later steps can use a namespace that came with a refused object', () => {
  const namespace = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop' } };
  const settings = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'a', namespace: 'shop' } };
  const story = [{ apply: [invalid, namespace], refused: 'replicas' }, { apply: settings }];
  expect(runWithTimeline({ story }).passed).toBe(true);
});

test('a deletion goes on after a refusal', () => {
  const story = [{ when: { ready: 'all' } }, { delete: ['namespace/default', 'deployment/web'], refused: 'forbidden' }];
  const expected = [{ pods: { count: 0 }, within: '1m' }];
  expect(runWithTimeline({ manifests: workload('web'), story, expect: expected }).passed).toBe(true);
});

test('the story stops if no object is refused', () => {
  const { stop } = runWithTimeline({ story: [{ apply: workload('web'), refused: 'replicas' }] });
  expect(stop?.what).toBe('expected the cluster to refuse this with "replicas", but it did not');
});
