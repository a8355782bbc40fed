/** A controller's test that has seen nothing says so. `test/empty-verdicts.test.ts` has its exit codes. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import type { ControllerFunction } from './controller-function.ts';
import { testController } from './test-controller.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-empty-verdicts-'));
afterAll(() => rmSync(folder, { recursive: true }));

const settings = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'settings' } };
const isEmpty = (name: string) => `configmaps.all(c, c.metadata.name != '${name}' || !has(c.data))`;
const content = {
  story: [{ apply: settings }],
  always: [{ cel: isEmpty('cpoy'), say: 'always misspelled' }, { cel: isEmpty('copy') }],
  expect: [{ cel: 'jobs.all(j, j.status.failed == 0)', say: 'no Job fails' }, { cel: isEmpty('copy') }],
};
const workload = join(folder, 'workload.yaml');
writeFileSync(workload, JSON.stringify(content));

const copier = (source: string): ControllerFunction => ({
  name: 'copier',
  watches: ['configmaps'],
  *reconcile({ namespace, name }, client) {
    const metadata = { namespace, name: 'copy' };
    if (name === source && (yield* client.get('configmaps', metadata)) === undefined)
      yield* client.create('configmaps', { ...settings, metadata });
  },
});

test('a controller that never acts is refused', async () => {
  await expect(testController(copier('setings'), { workload })).rejects.toThrow('the controller wrote nothing');
});

test('so are claims that check nothing', async () => {
  await expect(testController(copier('settings'), { workload })).rejects.toThrow(
    /without any fault, "always misspelled" checked nothing.*assume: \[no-subject\].*"no Job fails"/s,
  );
});

test('if the workload accepts them, they get a warning, and so does a test without a played plan', async () => {
  const accepting = join(folder, 'accepting.yaml');
  writeFileSync(accepting, JSON.stringify({ ...content, assume: ['no-subject'] }));
  const { warnings } = await testController(copier('settings'), { workload: accepting, patterns: ['lease'] });
  expect(warnings).toEqual([
    '"always misspelled" checked nothing: none of the configmaps ever had the name, namespace or labels that it selects',
    '"no Job fails" checked nothing: there never were any jobs',
    'no plan was played, so this test says nothing about faults',
  ]);
});
