/** A run of hollow and full nodes can be rerun, replayed and imported from its trace. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { captureOutput } from '../../cli/shared/testing/captured-output.ts';
import { runTroupe } from '../../cli/troupe.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-hollow-traces-'));
afterAll(() => rmSync(folder, { recursive: true }));
const output = captureOutput();

const labels = { app: 'web' };
const template = { metadata: { labels }, spec: { containers: [{ name: 'web', image: 'nginx' }] } };
const web = {
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  metadata: { name: 'web' },
  spec: { replicas: 6, selector: { matchLabels: labels }, template },
};

async function troupe(...words: string[]): Promise<string> {
  output.out = '';
  await runTroupe(words);
  return output.out;
}

test.each([{ crash: { node: 'node-3' } }, { cut: { node: 'node-4' } }, { crash: { component: 'kube-apiserver' } }])(
  '%j, while the nodes share their renewals',
  async (fault) => {
    const story = join(folder, 'story.yaml');
    const trace = join(folder, 'run.troupe');
    const imported = join(folder, 'imported.yaml');
    const cluster = { nodes: [{ count: 1 }, { count: 5, hollow: true }] };
    const steps = [{ at: '1m', ...fault, for: '70s' }];
    const fields = { cluster, manifests: [web], story: steps, end: '3m', assume: ['hollow-nodes'] };
    writeFileSync(story, JSON.stringify({ name: 'mixed', ...fields }));
    expect(await troupe('run', story, '--quiet', '--record', trace, '--level', 'full')).toMatch(/^PASSED/m);
    expect(await troupe('trace', 'rerun', trace)).toMatch(/^SAME/m);
    expect(await troupe('trace', 'replay', trace)).toMatch(/^SAME/m);
    expect(await troupe('import', trace, '-o', imported)).toContain('The story agrees with the recording');
    expect(readFileSync(imported, 'utf8')).toContain('{ count: 5, hollow: true }');
  },
);
