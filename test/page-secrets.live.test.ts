/** Goal: nothing that a served page is told, and nothing in the page of a lab, has the value of a Secret, unless that is asked for. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { inflateRawSync } from 'node:zlib';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { WebSocket } from 'ws';
import { hasNatsServer, NatsServer } from '../engine/nats/testing/server.ts';
import type { PageMessage } from '../page/snapshot/page-messages.ts';
import { builtProgram } from './built.ts';

const manifests = `
{ apiVersion: v1, kind: Secret, metadata: { name: db }, stringData: { user: postgres, password: plum-teapot-4711 } }
---
apiVersion: v1
kind: Pod
metadata: { name: postgres-0 }
spec:
  containers:
    - name: app
      image: busybox
      command: [sh, -c, 'echo "logged=$password"; sleep 1000']
      envFrom: [{ secretRef: { name: db } }]
      readinessProbe: { exec: { command: [sh, -c, 'echo "refused $password"; exit 1'] }, periodSeconds: 1 }
`;
const story =
  '{ name: leaky, cluster: { nodes: 1 }, story: [{ apply: all.yaml }], end: 20s, expect: [{ ready: all }] }';
const password = new RegExp(`.{0,80}(plum-teapot|${btoa('plum-teapot-')})`, 'g');
const podLog = '"log":["logged=';
const polling = { timeout: 60_000, interval: 200 };

const folder = mkdtempSync(join(tmpdir(), 'troupe-page-secrets-'));
writeFileSync(join(folder, 'all.yaml'), manifests);
writeFileSync(join(folder, 'story.yaml'), story);
afterAll(() => rmSync(folder, { recursive: true }));

/** Opens the page of a command, and selects the pod. Returns all that the page is told until it has these parts. */
async function toldBy(command: string, ...awaited: string[]): Promise<string> {
  const child = spawn(process.execPath, [join(builtProgram(), 'cli/main.js'), ...command.split(' '), '--page'], {
    cwd: folder,
    env: { ...process.env, XDG_STATE_HOME: folder },
  });
  const ended = once(child, 'exit');
  onTestFinished(async () => {
    child.kill('SIGINT');
    await ended;
  });
  let printed = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (bytes) => (printed += bytes));
  const address = /http:\/\/(\S+?)\/#([\w-]+)/;
  await expect.poll(() => printed, polling).toMatch(address);
  const [, host, token] = address.exec(printed) ?? [];
  const socket = new WebSocket(`ws://${host}/`, `troupe.${token}`, { origin: `http://${host}` });
  let told = '';
  socket.on('message', (data) => (told += `${data}\n`));
  await once(socket, 'open');
  const questions: PageMessage[] = [
    { do: 'chunk', number: 0 },
    { do: 'actor', address: 'pod/1', atMs: 19_000 },
    { do: 'request', id: 1, request: { do: 'applied' } },
  ];
  const findMissing = () => {
    for (const question of questions) socket.send(JSON.stringify(question));
    return ['failed: refused ', ...awaited].filter((part) => !told.includes(part));
  };
  await expect.poll(findMissing, polling).toEqual([]);
  socket.terminate();
  return told;
}

test.each([
  ['run story.yaml', '"is":"verdict"'],
  ['up --nodes 1 --port 0 --kubeconfig kubeconfig --apply all.yaml', 'kind: Secret'],
])('the page of %s masks the password, and keeps the name of the pod', async (command, awaited) => {
  const told = await toldBy(command, podLog, awaited, 'postgres-0: readiness probe failed: refused ');
  expect(told.match(password)).toBeNull();
  expect(told).toContain('postgres-0: readiness probe failed: refused (masked)');
});

test.skipIf(!hasNatsServer)('the page of a cluster on NATS masks a Secret that is older than the page', async () => {
  const nats = await NatsServer.start({ jetstream: true });
  onTestFinished(() => nats.dispose());
  // The hosts record only while a page is open, so no record has the write of the Secret.
  const told = await toldBy(
    `up --nats ${nats.url} --name a --nodes 1 --port 0 --kubeconfig kubeconfig --apply all.yaml`,
  );
  expect(told.match(password)).toBeNull();
  expect(told).toContain('failed: refused (masked)');
});

test('the reports of a lab mask the password in their findings and in their runs', async () => {
  const command = 'lab run story.yaml --seeds 1..1 --no-shrink --report lab.html --report lab.json';
  const main = join(builtProgram(), 'cli/main.js');
  await once(spawn(process.execPath, [main, ...command.split(' ')], { cwd: folder, stdio: 'ignore' }), 'exit');
  const html = readFileSync(join(folder, 'lab.html'), 'utf8');
  const unpack = (name: string) =>
    [...html.matchAll(new RegExp(`<script type="text/plain" data-${name}[^>]*>([^<]*)`, 'g'))]
      .map(([, data = '']) => inflateRawSync(Buffer.from(data, 'base64')))
      .join('\n');
  expect(readFileSync(join(folder, 'lab.json'), 'utf8').match(password)).toBeNull();
  expect(html).not.toContain('plum-teapot');
  expect(unpack('').match(password)).toBeNull();
  expect(unpack('report')).toContain('refused (masked)');
  expect(unpack('run')).toContain('refused (masked)');
});

test('--page-show-secrets shows it', async () => {
  expect(await toldBy('run story.yaml --page-show-secrets', podLog)).toContain('logged=plum-teapot-4711');
});
