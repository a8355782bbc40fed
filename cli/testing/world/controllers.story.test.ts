/** Goal: a reconcile function is tested in virtual time with the same plans as a real process, and each run repeats. */

import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { ControllerFunction } from '../../../lab/controller/virtual/controller-function.ts';
import { testController } from '../../../lab/controller/virtual/test-controller.ts';
import { cluster } from './cluster.ts';

type Bug = 'crash' | 'stale' | 'lag' | 'hidden' | 'none';

const folder = join(import.meta.dirname, '..', '..', '..', 'experiments', 'controller');
const options = { workload: join(folder, 'resize.yaml'), crds: [join(folder, 'boxes.yaml')] };

const { boxController }: { boxController: (bug: Bug) => ControllerFunction } = await import(
  join(folder, 'box-function.mjs')
);

test('a controller without a bug passes all plans', async () => {
  const { findings, played, notPlayed } = await testController(boxController('none'), options);
  expect(findings).toEqual([]);
  // It asks the API server for these, so it never sees old ones.
  expect(notPlayed.filter((plan) => !/^(?:stale:|lag:\w+ )configmaps\b/.test(plan))).toEqual([]);
  expect(played).toBeGreaterThan(25);
});

test.each([
  ['crash', 'crash:delete configmaps/a-server #2', 'data.size   expected 2, got 3'],
  ['stale', 'stale:boxes.example.com default/a #2', 'configmaps default/a-server   was created'],
  ['lag', 'lag:delete configmaps/a-server', 'configmaps default/a-server   was created'],
  ['hidden', 'hidden:boxes.example.com default/a #2', 'data.size   expected 3, got 2'],
] as const)('a planted bug: %s', async (bug, plan, report) => {
  const { findings } = await testController(boxController(bug), { ...options, plan });
  expect(findings[0]?.report).toContain(report);
});

test('a plan gives the same messages alone as after all others', async () => {
  const all = await testController(boxController('crash'), { ...options, patterns: ['crash'] });
  const plan = 'crash:delete configmaps/a-server #2';
  const alone = await testController(boxController('crash'), { ...options, plan });
  expect(alone.findings).toHaveLength(1);
  expect(all.findings).toEqual(alone.findings);
});

test('a controller runs in a cluster of a test', () => {
  const greeter: ControllerFunction = {
    name: 'greeter',
    watches: ['namespaces', 'configmaps'],
    *reconcile({ name }, client) {
      const greeting = { namespace: name, name: 'greeting' };
      if (client.cached('configmaps', greeting) !== undefined) return;
      yield* client.create('configmaps', { apiVersion: 'v1', kind: 'ConfigMap', metadata: greeting });
    },
  };
  const world = cluster({ nodes: 1, controllers: [greeter] });
  world.apply({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop' } });
  world.until({ cel: 'configmaps.exists(c, c.metadata.namespace == "shop" && c.metadata.name == "greeting")' });
});
