/** Failed requests are also explained for users' programs, for sockets as Go uses them, and in traces of hosts. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { parseStory } from '../../story/parse-story.ts';
import { images, workload } from '../../story/testing/small-stories.ts';
import { TraceReader } from '../../trace/trace-reader.ts';
import { LiveRun } from '../incident/testing/live-run.ts';
import { type FailureGroup, readFailedRequests } from './failed-requests.ts';
import { recordFailures } from './testing/recorded-failures.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-other-clients-'));
afterAll(() => rmSync(folder, { recursive: true }));

test.each([
  ['calls', `process.call({ url: 'http://web/' })`],
  ['sockets', `process.connect({ host: 'web', port: 80, timeoutMs: 1000 })`],
])('a program that uses %s', (name, request) => {
  const program = `import { defineProgram } from 'troupe/actors';
export default defineProgram({
  initialState: () => ({}),
  onStart: (process) => void process.setTimer(8000),
  onTimer(process) { ${request}; process.setTimer(500); },
  onResponse() {},
  onConnection: (process, socket) => process.close(socket),
  onClose() {},
});`;
  writeFileSync(join(folder, `${name}.ts`), program);
  const fields = {
    name,
    cluster: { nodes: 2, images: images({ client: { program: `${name}.ts` } }) },
    manifests: [
      ...workload('web', { kind: 'Pod', pod: { nodeName: 'node-1' } }),
      ...workload('client', { kind: 'Pod', pod: { nodeName: 'node-2' } }),
    ],
    story: [{ at: '20s', crash: 'node-1' }],
    end: '30s',
  };
  const { groups, prove } = recordFailures(parseStory(JSON.stringify(fields), { file: 'a.yaml', folder }));
  const group = groups[0] as FailureGroup;
  expect(group).toMatchObject({
    client: 'client',
    target: 'web',
    failure: 'timeout',
    cause: { what: 'power off node-1' },
  });
  expect(prove(group)).toEqual(['power off node-1']);
});

test('a trace of hosts that begins in the middle of a run', () => {
  const run = new LiveRun();
  const path = join(folder, 'hosts.troupe');
  run.deploy('web', 3);
  run.sendTraffic('http://web/', 5);
  run.record(path);
  run.engine.runFor(3000);
  run.fault({ kind: 'crash', whom: 'b-1' }, 20_000);
  run.finish(1000);
  const reader = new TraceReader(path);
  const [group] = readFailedRequests(reader, reader.beginMs).groups();
  reader.close();
  expect(group?.sentences).toContain('b-1 was down.');
  expect(group?.cause).toMatchObject({ kind: 'fault', what: expect.stringContaining('b-1') });
});
