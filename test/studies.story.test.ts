/** The installed `troupe lab run --vary`: combinations in worker processes, and results that a later run continues. */

import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { builtProgram } from './built.ts';

const main = join(builtProgram(), 'cli', 'main.js');
const folder = mkdtempSync(join(tmpdir(), 'troupe-studies-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

writeFileSync(
  join(folder, 'restart.yaml'),
  `name: a container restarts
cluster: {nodes: 1}
manifests:
  - {apiVersion: v1, kind: Pod, metadata: {name: a}, spec: {containers: [{name: web, image: web}]}}
story:
  - when: {ready: all}
  - crash: {pod: a, container: web}
end: 20s
`,
);

function troupe(...args: string[]) {
  return spawnSync(process.execPath, [main, ...args], { cwd: folder, encoding: 'utf8' });
}

test('combinations are played with the same seeds, compared, continued and drawn', () => {
  const vary = ['--vary', 'cluster.nodes=1,2', '--vary', 'end=20s,30s'];
  const args = ['lab', 'run', 'restart.yaml', ...vary, '--jobs', '1', '--output', 'all.jsonl', '--seeds'];
  const short = troupe(...args, '1..2');
  expect(short.status).toBe(0);
  expect(short.stdout).toMatch(/^4 +2 +30s$/m);
  expect(short.stdout).toContain('2 seeds each, compared in pairs');
  const long = troupe(...args, '1..3', '--plots', 'plots');
  expect(long.status).toBe(0);
  expect(long.stdout).toContain('3 seeds each');
  const lines = (file: string) => readFileSync(join(folder, file), 'utf8').trimEnd().split('\n');
  for (const number of [1, 2, 3, 4]) expect(lines(`all-${number}.jsonl`)).toHaveLength(1 + 3);
  expect(readdirSync(join(folder, 'plots'))).toEqual(expect.arrayContaining(['distribution.png', 'study.bib']));
  // Two finished combinations can be compared as any two labs.
  const compared = troupe('lab', 'compare', 'all-1.jsonl', 'all-2.jsonl');
  expect(compared.stdout).toMatch(/^end +20s +30s$/m);
});
