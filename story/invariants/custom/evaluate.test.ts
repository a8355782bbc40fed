/** Expressions over a cluster: their results with explanations, and the errors of invalid ones. */

import { expect, test } from 'vitest';
import type { KubernetesObject } from '../../../protocol/objects.ts';
import { StoredObjects } from '../cluster/stored-objects.ts';
import type { Activation } from './activation.ts';
import { celEnvironmentOf } from './environment.ts';
import { evaluateBoolean, evaluateNumber } from './evaluate.ts';
import { compile } from './expression.ts';

const widgets = {
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: 'widgets.example.com' },
  spec: {
    group: 'example.com',
    names: { plural: 'widgets', kind: 'Widget' },
    versions: [
      {
        name: 'v1',
        storage: true,
        schema: {
          openAPIV3Schema: {
            type: 'object',
            properties: { spec: { type: 'object', properties: { 'max-size': { type: 'integer' } } } },
          },
        },
      },
    ],
  },
};
const vocabulary = celEnvironmentOf(['shop-users'], [widgets as unknown as KubernetesObject]);

const objects = new StoredObjects();
const write = (key: string, value: object) =>
  objects.applyChange({ key: `/registry/${key}`, value, modRevision: 2, createRevision: 2, version: 1, lease: 0 });
const pod = (name: string, namespace: string, labels: object, phase: string) =>
  write(`pods/${namespace}/${name}`, { metadata: { name, namespace, ...labels }, status: { phase } });
pod('db-0', 'default', { labels: { app: 'db' } }, 'Running');
pod('db-1', 'default', { labels: { app: 'db' } }, 'Running');
pod('web', 'shop', {}, 'Pending');
write('example.com/widgets/default/w', { metadata: { name: 'w', namespace: 'default' }, spec: { 'max-size': 7 } });

const surroundings: Activation = {
  objects,
  now: () => Date.UTC(2026, 0, 1),
  cost: () => 0,
  flow: () => ({ requests: 10, failed: 1, latencyMs: (share) => share * 100 }),
};

/** Evaluates an expression as a condition. */
function look(text: string): [boolean, string] {
  const expression = compile(text, vocabulary, 'truth');
  if ('what' in expression) throw new Error(expression.what);
  const { holds, seen } = evaluateBoolean(expression, surroundings);
  return [holds, seen];
}

test.each<[string, boolean, string]>([
  [
    "pods.filter(p, p.metadata.labels.app == 'db' && p.status.phase == 'Running').size() <= 1",
    false,
    '2 <= 1 is false (db-0, -1)',
  ],
  ["pods.all(p, p.status.phase == 'Running')", false, 'shop/web: p.status.phase ("Pending") == "Running" is false'],
  [
    "pods.all(p, p.metadata.name != 'web' || !has(p.status.phase))",
    false,
    'shop/web: p.metadata.name ("web") != "web" is false and p.status.phase is set',
  ],
  ["pods.all(p, p.metadata.labels.app != 'db')", false, 'not true for db-0, -1'],
  ["!pods.exists(p, p.metadata.namespace == 'shop')", false, 'shop/web: p.metadata.namespace ("shop") == "shop"'],
  ['pods.exists(p, has(p.metadata.deletionTimestamp))', false, 'true for none of 3'],
  ['pods.all(p, p.status.containerStatuses.all(c, c.restartCount == 0))', true, 'true for all 3'],
  [
    'traffic.shop__dash__users.success >= 0.99 && pods.size() > 1',
    false,
    'traffic.shop__dash__users.success (0.9) >= 0.99 is false',
  ],
  ["traffic.shop__dash__users.p90 < duration('50ms')", false, 'traffic.shop__dash__users.p90 (90ms) < 50ms is false'],
  ["widgets.all(w, w.spec.max__dash__size < 5) || now < timestamp('2025-01-01T00:00:00Z')", false, expect.any(String)],
  ['pods[5].status.phase == "Running"', false, 'it cannot be evaluated: index out of bounds: 5'],
])('%s', (text, holds, seen) => {
  expect(look(text)).toEqual([holds, seen]);
});

test('an expression that takes too long is aborted', () => {
  const many = `[${'1, '.repeat(99)}1]`;
  const text = `${many}.all(a, ${many}.all(b, ${many}.all(c, ${many}.all(d, a + b + c + d > 0))))`;
  expect(look(text)).toEqual([false, 'it takes too long to evaluate: it reads too much for each object']);
});

test('a later write changes the result, while cached values of other objects are reused', () => {
  const text = "pods.filter(p, p.status.phase == 'Pending').size() == 1";
  expect(look(text)[0]).toBe(true);
  pod('late', 'default', {}, 'Pending');
  expect(look(text)).toEqual([false, '2 == 1 is false (late, shop/web)']);
  pod('late', 'default', {}, 'Running');
  expect(look(text)[0]).toBe(true);
});

test.each([
  ['pods.size()', { value: 4, unit: 'number' }],
  ["duration('2s')", { value: 2000, unit: 'duration' }],
  ['pods[9].metadata.generation', undefined],
])('%s is measured', (text, amount) => {
  const expression = compile(text, vocabulary, 'number');
  expect('what' in expression ? expression : evaluateNumber(expression, surroundings)).toEqual(amount);
});

test.each([
  ["pods.all(p, p.metadata.lables.app == 'db')", 22, 'there is no "lables"', 'did you mean "labels"?'],
  ['pod.size() > 1', 0, 'there is no "pod"', 'did you mean "pods"?'],
  ['pods.fliter(p, true).size() > 1', 11, 'there is no "fliter"', 'did you mean "filter"?'],
  ['widgets.all(w, w.spec.size > 1)', 21, 'there is no "size"', 'available: max-size, max__dash__size'],
  ['pods.size()', 0, 'returns int, not true or false', 'compare it with something'],
  ['pods.size() > ', 14, "Syntax error: mismatched input '<EOF>'", 'see docs/reference/invariants.md for examples'],
])('%s is refused', (text, at, what, fix) => {
  expect(compile(text, vocabulary, 'truth')).toEqual({ at, what, fix });
});
