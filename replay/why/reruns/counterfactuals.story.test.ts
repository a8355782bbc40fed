/** A proof leaves out exactly what it names, and tells needed, sufficient and partial causes apart. */

import { expect, test } from 'vitest';
import { smallStory, workload } from '../../../story/testing/small-stories.ts';
import type { FailureGroup } from '../failed-requests.ts';
import { recordFailures } from '../testing/recorded-failures.ts';

const pod = { matching: 'app=web' };
const traffic = [{ name: 'users', to: 'http://web/', rate: '10/s', client: 'python-requests', timeout: '1s' }];
const harmless = { label: { 'node/node-1': { other: 'change' } } };

/** Proves the largest group of a story whose steps begin at one instant. */
function prove([first, ...rest]: readonly object[], replicas = 1, kind: 'StatefulSet' | 'Deployment' = 'StatefulSet') {
  const manifests = [...workload('web', { kind, replicas }), ...workload('idle', { kind: 'Pod' })];
  const story = [{ at: '14s', ...first }, ...rest];
  const { answerFor, groups } = recordFailures(
    smallStory({ cluster: { nodes: 1 }, manifests, traffic, story, end: '24s' }),
  );
  const group = groups[0] as FailureGroup;
  const { proof = [], reruns = [] } = answerFor(group, 'target');
  const roles = proof.filter(({ role }) => role !== 'none').map(({ role, event }) => `${role}: ${event.what}`);
  return { group, proof, roles: roles.sort(), text: reruns.map(({ text }) => text).join('\n') };
}

test('two faults of one instant each suffice', () => {
  const { roles, text } = prove([{ slow: { pod, by: '2s' } }, { hang: { pod } }]);
  expect(roles).toEqual(['sufficient: hang container app of web-0', expect.stringMatching(/^sufficient: slow /)]);
  expect(text).toMatch(/, 0 requests fail instead of \d\d\.(\nSufficient cause: .* It still fails without .*){2}$/);
});

test('a harmless fault on the same pod is not blamed, by the trace or by the proof', () => {
  const { roles, group } = prove([{ slow: { pod, by: '1ms' } }, { hang: { pod } }]);
  expect(roles).toEqual(['needed: hang container app of web-0']);
  expect(group.cause?.what).toBe('hang container app of web-0');
});

test('of two changes at one instant, only one is needed', () => {
  expect(prove([harmless, { delete: 'service/web' }]).roles).toEqual(['needed: delete services/web']);
});

test('a fault and a change each suffice, and a third step does nothing', () => {
  expect(prove([{ hang: { pod } }, harmless, { delete: 'service/web' }]).roles).toEqual([
    'sufficient: delete services/web',
    'sufficient: hang container app of web-0',
  ]);
});

test('each target of a step that causes half of the failures is a partial cause, and no proven one', () => {
  const { roles, proof } = prove([{ hang: { pod: { matching: 'app', pick: 'all' } } }], 2);
  expect(roles).toEqual(['partial: hang container app of web-0', 'partial: hang container app of web-1']);
  expect(proof.map(({ isCause }) => isCause)).toEqual([false, false, false]);
});

test('a fault stays in the rerun when an earlier one with its name is left out', () => {
  const { roles, proof } = prove([
    { hang: { pod }, for: '1s' },
    { at: '17s', hang: { pod } },
  ]);
  expect(roles).toHaveLength(1);
  expect(proof.find(({ isCause }) => isCause)?.event.atMs).toBe(17_000);
});

test('a rollout is not proven by a rerun in which a later fault misses its pod', () => {
  const patch = { 'deployment/web': { spec: { template: { metadata: { labels: { v: '2' } } } } } };
  const { roles } = prove([{ patch }, { at: '20s', hang: { pod: { matching: 'v=2' } } }], 1, 'Deployment');
  expect(roles).toEqual([expect.stringMatching(/^needed: hang /), 'unproven: patch deployments/web']);
});
