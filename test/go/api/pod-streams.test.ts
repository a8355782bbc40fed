/** Goal: a program reads logs and runs commands in pods, over both protocols of client-go. */

import { constants, inflateSync } from 'node:zlib';
import { beforeAll, expect, test } from 'vitest';
import { HeaderPacker } from '../../../gateway/spdy/headers.ts';
import { readFrames, writeFrame } from '../../../protocol/rest/connect/spdy-frames.ts';
import { ClientPod, type Received } from './client-pod.ts';

const target = '/api/v1/namespaces/default/pods/target';
const exec = `${target}/exec?stdin=1&stdout=1&stderr=1&command=sh&command=-c&command=cat%3Becho+oh+>%262%3Bexit+3`;
let pod: ClientPod;

beforeAll(() => {
  pod = new ClientPod(2);
  const command = ['sh', '-c', 'echo one; echo two; sleep 3600'];
  const spec = { nodeName: 'node-2', containers: [{ name: 'main', image: 'busybox', command }] };
  pod.world.apply({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'target' }, spec });
  pod.world.runFor('10s');
});

/** Sends bytes one by one, so that every frame and character arrives in pieces. */
function send({ id }: Received, frames: readonly Uint8Array[]): void {
  pod.do((client) => {
    for (const byte of Buffer.concat(frames)) client.send(id, Uint8Array.of(byte));
  });
}

test('a log ends, unless it is followed', () => {
  const logs = ['tailLines=1', 'limitBytes=5', 'follow=1'].map((query) => pod.request('GET', `${target}/log?${query}`));
  expect(logs.map(({ text, ending }) => [text, ending])).toEqual([
    ['two\n', 'complete'],
    ['one\nt', 'complete'],
    ['one\ntwo\n', undefined],
  ]);
  expect(pod.request('GET', `${target}/log?previous=1`).json).toMatchObject({ code: 400 });
});

test('a command over SPDY gets its input, and reports its output and exit code', async () => {
  const headers = { upgrade: 'SPDY/3.1', 'x-stream-protocol-version': 'v4.channel.k8s.io' };
  const session = pod.request('POST', exec, { headers });
  expect([session.status, session.headers['x-stream-protocol-version']]).toEqual([101, 'v4.channel.k8s.io']);
  const packer = new HeaderPacker();
  const frames: Uint8Array[] = [];
  for (const [i, streamtype] of ['error', 'stdin', 'stdout', 'stderr'].entries()) {
    const packed = await packer.pack({ streamtype });
    frames.push(writeFrame({ kind: 'syn-stream', stream: 2 * i + 1, isLast: false, headers: packed }));
  }
  send(session, [...frames, writeFrame({ kind: 'data', stream: 3, isLast: true, bytes: Buffer.from('héllo') })]);
  const sent = readFrames({ pieces: [], missing: 0 }, session.bytes);
  const replies = Buffer.concat(sent.flatMap((frame) => (frame.kind === 'syn-reply' ? frame.headers : [])));
  expect(inflateSync(replies, { finishFlush: constants.Z_SYNC_FLUSH })).toEqual(Buffer.alloc(4 * 4));
  const textOf = (id: number) =>
    sent.map((one) => (one.kind === 'data' && one.stream === id ? one.bytes : '')).join('');
  expect([textOf(5), textOf(7), session.ending]).toEqual(['héllo', 'oh\n', 'complete']);
  expect(JSON.parse(textOf(1)).details.causes).toEqual([{ reason: 'ExitCode', message: '3' }]);
});

test('a command over a WebSocket does too', () => {
  // The key and its answer are the example of RFC 6455.
  const key = { 'sec-websocket-key': 'dGhlIHNhbXBsZSBub25jZQ==' };
  const headers = { upgrade: 'websocket', 'sec-websocket-protocol': 'v5.channel.k8s.io', ...key };
  const session = pod.request('GET', exec, { headers });
  expect([session.status, session.headers['sec-websocket-accept']]).toEqual([101, 's3pPLMBiTxaQ9kYGzzhZRbK+xOo=']);
  const masked = (first: number, text: string) =>
    Buffer.from([first, 0x80 | text.length, 7, 7, 7, 7, ...Buffer.from(text, 'latin1').map((byte) => byte ^ 7)]);
  // A message in two fragments with a ping between them, and the end of the input.
  send(session, [masked(0x02, '\0hel'), masked(0x89, 'p'), masked(0x80, 'lo'), masked(0x82, '\xff\0')]);
  const text = Buffer.from(session.bytes).toString('latin1');
  expect(text.slice(0, 17)).toBe('\x8a\x01p\x82\x06\x01hello\x82\x04\x02oh\n');
  expect(text).toContain('"reason":"ExitCode","message":"3"');
  expect([text.slice(-4), session.ending]).toEqual(['\x88\x02\x03\xe8', 'complete']);
});

test('a command is refused without an upgrade, and in a pod that does not exist', () => {
  expect(pod.request('POST', exec).json.message).toBe('Upgrade request required');
  expect(pod.request('POST', exec.replace('target', 'other'), { headers: { upgrade: 'SPDY/3.1' } }).status).toBe(404);
});

test('a command fails while the API server cannot reach the node, although the pod could', () => {
  pod.world.do({ cut: { node: 'node-2', from: { component: 'kube-apiserver' } }, for: '35s' });
  const session = pod.request('POST', exec, { headers: { upgrade: 'SPDY/3.1' } });
  pod.world.runFor('31s');
  expect(session.json.message).toBe('error dialing backend: dial tcp node-2:10250: i/o timeout');
});
