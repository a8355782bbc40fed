/**
 * Goal: the page's kubectl prints what the real one prints, letter by letter, and ends with its exit code.
 *
 * Method: both run the same lines against one live cluster. Lines that write have a namespace for each of them.
 */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { LiveCluster } from '../clients/live-cluster.ts';
import { compareKubectls } from './comparison.ts';
import { describing, draining } from './detail-lines.ts';
import { reading } from './reading-lines.ts';
import { referenceFiles } from './reference-files.ts';
import { rollingOut, running, setting } from './rollout-lines.ts';
import { applying, changing, creating } from './writing-lines.ts';

const writing = { applying, creating, changing, rollingOut, setting, running, draining };

let cluster: LiveCluster;
beforeAll(async () => {
  cluster = await LiveCluster.start({ speed: 1 });
  await cluster.run('apply -f -', referenceFiles['shop.yaml']);
  await cluster.run('wait --for=condition=Ready pods --all -n shop --timeout=60s');
});
afterAll(() => cluster.stop());

test('reads as the real kubectl', { timeout: 300_000 }, async ({ signal }) => {
  expect(await compareKubectls(cluster, 'reading', reading, referenceFiles, signal)).toEqual([]);
});

test('describes as the real kubectl', { timeout: 300_000 }, async ({ signal }) => {
  const everyKind = readFileSync(join(import.meta.dirname, 'every-kind.yaml'), 'utf8');
  await cluster.run('apply -f -', everyKind);
  await cluster.run('wait --for=condition=Available deploy --all -n kinds --timeout=60s');
  expect(await compareKubectls(cluster, 'describing', describing, referenceFiles, signal)).toEqual([]);
});

test.concurrent.for(Object.entries(writing))(
  'writes as the real kubectl: %s',
  { timeout: 300_000 },
  async ([name, scenario], { signal }) => {
    expect(await compareKubectls(cluster, name.toLowerCase(), scenario, referenceFiles, signal)).toEqual([]);
  },
);
