/**
 * Goal: what goes wrong between the end of a finalizer and its clean-up is found, like between any other two writes. A
 * controller whose cache still has a deleted owner makes objects in vain: that is no fault, and costs little time.
 */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import type { KubernetesObject } from '../../../protocol/objects.ts';
import type { ControllerFunction } from './controller-function.ts';
import { testController } from './test-controller.ts';

const scratch = mkdtempSync(join(tmpdir(), 'troupe-deleted-owner-'));
afterAll(() => rmSync(scratch, { recursive: true }));
const workload = join(scratch, 'delete.yaml');
writeFileSync(
  workload,
  `story:
  - apply: { apiVersion: example.com/v1, kind: Box, metadata: { name: a }, spec: { size: 1 } }
  - when: { cel: 'configmaps.exists(c, c.metadata.name == "a-badge")' }
    delete: boxes/a
`,
);
const definitions = join(import.meta.dirname, '..', '..', '..', 'experiments', 'controller', 'boxes.yaml');
const options = { workload, crds: [definitions], patterns: ['crash'] };

const boxes = 'boxes.example.com';
const finalizers = ['example.com/badge'];

/** Gives each Box a badge, which no owner deletes. `order` says what comes first at the end of a Box. */
function badgeController(order: 'badge first' | 'finalizer first'): ControllerFunction {
  return {
    name: 'badge-controller',
    watches: [boxes],
    *reconcile({ namespace, name }, client) {
      const box = client.cached(boxes, { namespace, name });
      const badge = { namespace, name: `${name}-badge` };
      if (box === undefined) return;
      const withFinalizers = (names: readonly string[]) =>
        ({ ...box, metadata: { ...box.metadata, finalizers: names } }) as KubernetesObject;
      if (box.metadata.deletionTimestamp !== undefined) {
        if (order === 'badge first') yield* client.delete('configmaps', badge);
        yield* client.update(boxes, withFinalizers([]));
        if (order === 'finalizer first') yield* client.delete('configmaps', badge);
      } else if (box.metadata.finalizers === undefined) {
        yield* client.update(boxes, withFinalizers(finalizers));
      } else if ((yield* client.get('configmaps', badge)) === undefined) {
        yield* client.create('configmaps', { apiVersion: 'v1', kind: 'ConfigMap', metadata: badge });
      }
    },
  };
}

test('a controller that lets an object go before it has cleaned up leaves an orphan when it is killed', async () => {
  const { findings } = await testController(badgeController('finalizer first'), options);
  expect(findings.map(({ plan }) => plan)).toEqual(['crash:update boxes/a #2']);
  expect(findings[0]?.report).toContain('configmaps default/a-badge   is left behind');
});

test('a controller that cleans up first passes', async () => {
  const result = await testController(badgeController('badge first'), options);
  expect(result).toEqual({ findings: [], played: 4, notPlayed: [], reasons: {}, warnings: [] });
});

/** Gives each Box a badge, which goes with it. */
const ownedBadgeController: ControllerFunction = {
  name: 'badge-controller',
  watches: [boxes, 'configmaps'],
  *reconcile({ namespace, name }, client) {
    const box = client.cached(boxes, { namespace, name });
    const badge = { namespace, name: `${name}-badge` };
    if (box === undefined || (yield* client.get('configmaps', badge)) !== undefined) return;
    const { apiVersion = '', kind = '', metadata } = box;
    const ownerReferences = [{ apiVersion, kind, name, uid: metadata.uid ?? '', controller: true }];
    yield* client.create('configmaps', {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { ...badge, ownerReferences },
    });
  },
};

test('what is made for a deleted owner again and again is no finding', async () => {
  // The garbage collector and the controller went on for ten minutes of virtual time, in each run of each plan.
  const { findings, played } = await testController(ownedBadgeController, { ...options, patterns: ['stale'] });
  expect(findings).toEqual([]);
  expect(played).toBeGreaterThan(0);
});
