/** What diagrams and exports tell of a run, and what they keep to themselves. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { inflateRawSync } from 'node:zlib';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { captureOutput } from '../cli/shared/testing/captured-output.ts';
import type { RunDiagrams } from '../page/diagram/run-diagrams.ts';
import { diagramsOfTrace } from '../page/diagram/trace-diagrams.ts';
import { storyOfTrace } from '../page/recorded/trace-page.ts';
import type { DiagramRequest, ShownDiagram } from '../page/snapshot/diagram-requests.ts';
import { formats } from '../replay/export/export.ts';
import { TraceReader } from '../trace/trace-reader.ts';
import { runBuiltTroupe } from './built.ts';

const manifests = `
{ apiVersion: v1, kind: Secret, metadata: { name: db }, stringData: { password: plum-teapot-4711 } }
---
apiVersion: v1
kind: Pod
metadata: { name: stubborn }
spec:
  terminationGracePeriodSeconds: 6
  volumes: [{ name: db, secret: { secretName: db } }]
  containers:
    - name: app
      image: busybox
      command: [sh, -c, 'echo "it is $password"; cat /db/password > /tmp/copy; sleep 1000']
      envFrom: [{ secretRef: { name: db } }]
      volumeMounts: [{ name: db, mountPath: /db }]
      lifecycle: { preStop: { sleep: { seconds: 2 } } }
---
apiVersion: v1
kind: Pod
metadata: { name: picky }
spec: { nodeSelector: { disk: ssd }, containers: [{ name: app, image: nginx }] }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: web }
spec:
  selector: { matchLabels: { app: web } }
  template: { metadata: { labels: { app: web } }, spec: { containers: [{ name: web, image: "nginx:1" }] } }
---
apiVersion: batch/v1
kind: Job
metadata: { name: failing }
spec:
  template: { spec: { restartPolicy: Never, containers: [{ name: task, image: busybox, command: ["false"] }] } }
`;
const story = `
name: several episodes
cluster: { nodes: 1, controlPlane: { etcd: 3 } }
manifests: all.yaml
story:
  - { at: 12s, patch: { secret/db: { stringData: { password: plum-teapot-0815 } } } }
  - { at: 15s, delete: pod/stubborn }
  - { at: 16s, patch: { deployment/web: { spec: { template: { spec: { containers: [{ name: web, image: "nginx:2" }] } } } } } }
  - { at: 25s, crash: { component: etcd, replica: leader } }
end: 30s
`;
const password = new RegExp(`plum-teapot|${btoa('plum-teapot-')}`);

const folder = mkdtempSync(join(tmpdir(), 'troupe-episodes-'));
const path = join(folder, 'run.troupe');
const output = captureOutput();
let reader: TraceReader;
let diagrams: RunDiagrams;
beforeAll(async () => {
  writeFileSync(join(folder, 'all.yaml'), manifests);
  writeFileSync(join(folder, 'story.yaml'), story);
  await runBuiltTroupe([
    'run',
    join(folder, 'story.yaml'),
    '--seed',
    '1',
    '--quiet',
    '--record',
    path,
    '--level',
    'full',
  ]);
  rmSync(join(folder, 'all.yaml'));
  reader = new TraceReader(path);
  diagrams = diagramsOfTrace(reader);
});
afterAll(() => {
  reader?.close();
  rmSync(folder, { recursive: true });
});

function draw(subject: string, request: Partial<DiagramRequest> = {}): ShownDiagram {
  return Object(diagrams.answer({ do: 'diagram', subject, ...request })).diagram;
}

test.each([
  [
    'episode/15010 kubectl delete pod/stubborn',
    /^deletes pod stubborn.*watch event.*preStop hook.*SIGTERM.*terminationGracePeriodSeconds.*SIGKILL.*137.*from the API$/s,
    /web/,
  ],
  [
    'episode/16010 kubectl patch deployment/web',
    /^sets the image.*nginx:2.*creates ReplicaSet.*creates pod.*Ready.*scales ReplicaSet \S+ to 0.*deletes pod.*rolled out/s,
    /stubborn/,
  ],
  ['deployment/web', /^creates Deployment.*binds pod.*sets the image.*deletes pod/s, /stubborn/],
  ['job/failing', /exited with 1.*a back-off that doubles from 10 s.*creates pod/s, /web/],
  ['pod/picky', /cannot place pod picky: no node fits: .* node affinity\/selector \(disk=ssd\)$/, /binds/],
  ['episode/28000 etcd-0 leads', /^crashes.*pre-vote in term 2.*grants its vote in term 2.*became leader/s, /term 1/],
  ['vote', /a vote in term 1.*a vote in term 2/s, /pod/],
])('%s is told in the words of Kubernetes', (subject, told, foreign) => {
  const text = draw(subject)
    .rows.map((row) => row.text)
    .join('\n');
  expect(text).toMatch(told);
  expect(text).not.toMatch(foreign);
});

test('Mermaid says what a write has done, also without the messages of etcd', async () => {
  const file = join(folder, 'rollout.mmd');
  await runBuiltTroupe([
    'trace',
    'export',
    path,
    '--start',
    '15s',
    '--until',
    '20s',
    '--type',
    'object.patch',
    '-o',
    file,
  ]);
  expect(readFileSync(file, 'utf8')).toMatch(/scales ReplicaSet \S+ to 0 \[object.patch\]/);
});

test('a trace has its story without the files', () => {
  expect(storyOfTrace(reader.header!)?.story.name).toBe('several episodes');
});

test.each(['secret/db', 'pod/stubborn'])('no message of %s shows the password, unless that is asked for', (subject) => {
  const keys = draw(subject, { detail: 'all' }).rows.flatMap((row) => ('key' in row ? row.key : []));
  const shown = (showsSecrets: boolean) =>
    keys
      .map((row) => JSON.stringify(diagrams.answer({ do: 'diagram', subject, row, showsSecrets })))
      .filter((text) => password.test(text));
  expect(shown(false)).toEqual([]);
  expect(shown(true)).not.toEqual([]);
});

/** Returns the places at which an export has the password, also in its compressed parts. */
async function leaksOf(format: string, ...options: string[]): Promise<string[]> {
  const file = join(folder, 'exported');
  expect(await runBuiltTroupe(['trace', 'export', path, '--format', format, '-o', file, ...options]), output.err).toBe(
    0,
  );
  const text = readFileSync(file, 'utf8');
  const packed = [...text.matchAll(/<script[^>]* data-[^>]*>([\w+/=]+)</g)].map(([, data]) =>
    inflateRawSync(Buffer.from(data!, 'base64')),
  );
  const all = [text, ...packed].join('\n');
  return [...all.matchAll(new RegExp(password, 'g'))].map(({ index }) => all.slice(index - 150, index + 20));
}

test.each(['html', ...Object.keys(formats)])('the export as %s has no password', async (format) => {
  expect(await leaksOf(format, ...(format === 'mermaid' ? ['--object', 'secret/db'] : []))).toEqual([]);
});

test.each(['html', 'jsonl'])(
  '%s masks the copy in a container without the Secret, and shows it on request',
  async (format) => {
    expect(await leaksOf(format, '--type', 'container.create')).toEqual([]);
    expect(await leaksOf(format, '--type', 'container.create', '--show-secrets')).not.toEqual([]);
  },
);
