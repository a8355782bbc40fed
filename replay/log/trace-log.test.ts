/** The log of a recorded run has its containers' lives and lines, its calls, faults and steps, and no value of a Secret. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { smallStory } from '../../story/testing/small-stories.ts';
import { TraceReader } from '../../trace/trace-reader.ts';
import { playImported } from '../incident/trace-import.ts';
import { readTraceLog, type TraceLogOptions } from './trace-log.ts';

const secret = 'correct-horse-battery';
const folder = mkdtempSync(join(tmpdir(), 'troupe-trace-log-'));
afterAll(() => rmSync(folder, { recursive: true }));

function pod(name: string, script: string, restartPolicy: string) {
  const container = {
    name,
    image: 'busybox',
    command: ['sh', '-c', script],
    envFrom: [{ secretRef: { name: 'key' } }],
  };
  return { apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec: { restartPolicy, containers: [container] } };
}

const story = smallStory({
  cluster: { nodes: 1 },
  manifests: [
    { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'key' }, stringData: { KEY: secret } },
    pod('job', 'echo key $KEY; sleep 1; echo bye >&2; exit 3', 'Never'),
    pod('app', 'echo up; sleep 99', 'Always'),
  ],
  story: [
    { at: '8s', exec: { pod: 'app', command: ['true', `a ${secret}`] } },
    { at: '9s', crash: { pod: 'app', container: 'app' } },
    { at: '14s', delete: { pod: 'app' } },
  ],
  end: '15s',
});
const path = join(folder, 'run.troupe');
playImported(story, { path, level: 'messages' });

function read(options?: TraceLogOptions) {
  using reader = new TraceReader(path);
  const log = readTraceLog(reader, options);
  const linesOf = (name: string) =>
    log.items.flatMap((item) =>
      'flow' in item || !item.container?.endsWith(`.${name}`)
        ? []
        : item.kind === 'line'
          ? `${item.stream}: ${item.text}`
          : item.text,
    );
  return { ...log, linesOf };
}

test('each line is there once, between the start and the end of its container', () => {
  const { linesOf, items, unrecorded, incomplete } = read();
  expect(linesOf('job')).toEqual(['starts on node-1', 'stdout: key (masked)', 'stderr: bye', 'exited with code 3']);
  expect(linesOf('app')).toEqual([
    'starts on node-1',
    'stdout: up',
    "runs true 'a (masked)'",
    'was killed',
    'starts again on node-1',
    'stdout: up',
    'gets SIGTERM',
  ]);
  expect(items.filter(({ atMs }) => atMs === 9000).map(({ kind }) => kind)).toEqual(['fault', 'container']);
  expect(items.findLast(({ kind }) => kind === 'step')).toMatchObject({ text: expect.stringMatching(/delete.*app/i) });
  expect([unrecorded, incomplete]).toEqual([[], []]);
  expect(JSON.stringify(items)).not.toContain(secret);
});

test('the values of Secrets are shown on request', () => {
  expect(read({ showsSecrets: true }).linesOf('job')).toContain(`stdout: key ${secret}`);
});
