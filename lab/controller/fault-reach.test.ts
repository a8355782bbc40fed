/** Goal: a fault that has not reached the controller is no passed plan, and says why. */

import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import type { KubernetesObject } from '../../protocol/objects.ts';
import { FaultReach } from './fault-reach.ts';
import type { ControllerFunction } from './virtual/controller-function.ts';
import { testController } from './virtual/test-controller.ts';

const present = 'it read the object directly from the API server and got the current version';

describe('an old object', () => {
  const missedAfter = (...events: readonly ('old' | 'present' | 'write')[]) => {
    const reach = new FaultReach('default/a', 'old');
    reach.observe('old', (key) => key === 'default/b');
    for (const event of events) reach.observe(event, (key) => key === 'default/a');
    return reach.missed;
  };

  test.each([
    ['is read from a cache', ['old'], undefined],
    ['is never read', [], 'it never read the old object'],
    ['is read, but the present one is asked for before anything is done', ['old', 'present', 'write'], present],
    ['is written, and read again after a conflict', ['old', 'write', 'present'], undefined],
  ] as const)('%s', (_, events, missed) => {
    expect(missedAfter(...events)).toBe(missed);
  });
});

const folder = join(import.meta.dirname, '..', '..', 'experiments', 'controller');
const boxes = 'boxes.example.com';

/** Copies the size of each Box into a ConfigMap. It reads the Box from its cache, or from the API server. */
function sizeController(reads: 'cached' | 'present'): ControllerFunction {
  return {
    name: 'size-controller',
    watches: [boxes],
    *reconcile(name, client) {
      const box = reads === 'cached' ? client.cached(boxes, name) : yield* client.get(boxes, name);
      const metadata = { namespace: name.namespace, name: `${name.name}-server` };
      if (box === undefined) return;
      const data = { size: String((box as KubernetesObject & { spec: { size: number } }).spec.size) };
      const map = yield* client.get('configmaps', metadata);
      if (map === undefined)
        yield* client.create('configmaps', { apiVersion: 'v1', kind: 'ConfigMap', metadata, data });
      else yield* client.patch('configmaps', metadata, { data });
    },
  };
}

test.each([
  ['cached', []],
  ['present', [present]],
] as const)('a controller that reads %s objects', async (reads, reasons) => {
  const options = { workload: join(folder, 'resize.yaml'), crds: [join(folder, 'boxes.yaml')] };
  const result = await testController(sizeController(reads), { ...options, patterns: ['stale'] });
  expect(result.findings).toEqual([]);
  expect(result.played > 0).toBe(reads === 'cached');
  expect([...new Set(Object.values(result.reasons))]).toEqual(reasons);
});
