/** What is said about a finding whose trace has no chain from its fault to its failure. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { captureOutput } from '../cli/shared/testing/captured-output.ts';
import { runBuiltTroupe } from './built.ts';

const program = `
import { defineProgram } from 'troupe/actors';
// After a restart it answers no probe.
export default defineProgram({
  initialState: () => ({ isStuck: false }),
  onStart(p) {
    p.state.isStuck = p.readFile('/data/lock') !== undefined;
    p.writeFile('/data/lock', 'taken');
  },
  onRequest(p, request) {
    if (!p.state.isStuck) p.respond(request);
  },
});
`;
const story = `
name: a stale lock
cluster: { nodes: 1, images: [{ image: db, workload: { program: db.ts } }] }
manifests:
  - apiVersion: apps/v1
    kind: StatefulSet
    metadata: { name: db }
    spec:
      selector: { matchLabels: { app: db } }
      template:
        metadata: { labels: { app: db } }
        spec:
          volumes: [{ name: data, emptyDir: {} }]
          containers:
            - name: db
              image: db
              readinessProbe: { httpGet: { port: 80 } }
              volumeMounts: [{ name: data, mountPath: /data }]
end: 20s
expect: [{ ready: all }]
`;

const folder = mkdtempSync(join(tmpdir(), 'troupe-finding-'));
afterAll(() => rmSync(folder, { recursive: true }));
const output = captureOutput();

test('neither the search nor the repetition says that a finding with one fault has no trigger', async () => {
  const file = join(folder, 'story.yaml');
  writeFileSync(join(folder, 'db.ts'), program);
  writeFileSync(file, story);
  const options = ['--runs', '2', '--jobs', '1', '--faults', 'kill', '-o', join(folder, 'explored')];
  await runBuiltTroupe(['lab', 'explore', file, ...options]);
  const [, finding = ''] = /kill db-0\n {2}repeat: troupe run (\S+)/.exec(output.out) ?? [];
  await runBuiltTroupe(['run', finding]);
  expect(output.out.match(/because the readiness probe of db-0 failed/g)).toHaveLength(2);
  expect(output.out).not.toContain('None found');
});
