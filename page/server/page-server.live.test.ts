/** Tests of the page's server: who may use it, and what a page is told. */

import { once } from 'node:events';
import { request } from 'node:http';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { WebSocket } from 'ws';
import { ClusterSnapshot } from '../snapshot/cluster-snapshot.ts';
import type { ServerMessage } from '../snapshot/page-messages.ts';
import { largeCluster } from '../testing/large-cluster.ts';
import { PageServer } from './page-server.ts';

const run = { name: 'test', seed: 1, version: '', epochMs: 0, source: 'live', command: 'troupe up' } as const;
let server: PageServer;
let url: URL;

beforeEach(async () => {
  server = new PageServer({ run, answer: async (body) => ({ got: body }) });
  url = new URL(await server.listen(0));
});

afterEach(() => server.close());

/** Opens the WebSocket of a page with a token, from a site. */
function open(token = url.hash.slice(1), origin = url.origin): { socket: WebSocket; messages: ServerMessage[] } {
  const socket = new WebSocket(`ws://${url.host}/`, `troupe.${token}`, { origin });
  const messages: ServerMessage[] = [];
  socket.on('message', (data) => messages.push(JSON.parse(String(data)) as ServerMessage));
  return { socket, messages };
}

async function received<Is extends ServerMessage['is']>(
  { socket, messages }: ReturnType<typeof open>,
  is: Is,
): Promise<ServerMessage & { is: Is }> {
  for (;;) {
    const found = messages.find((message) => message.is === is);
    if (found !== undefined) return found as ServerMessage & { is: Is };
    await once(socket, 'message');
  }
}

test.each([
  ['a wrong token', () => open('wrong')],
  ['a page of another site', () => open(undefined, 'http://example.com')],
])('%s is refused', async (_, connect) => {
  const { socket } = connect();
  const refusal = once(socket, 'error').then(([error]) => String(error));
  expect(await Promise.race([refusal, once(socket, 'open').then(() => 'it was let in')])).toContain('403');
});

test('a request in the name of another host gets nothing', async () => {
  const status = await new Promise((resolve) => {
    const headers = { host: 'example.com' };
    request({ host: url.hostname, port: url.port, path: '/', headers }, (answer) => {
      answer.resume();
      resolve(answer.statusCode);
    }).end();
  });
  expect(status).toBe(404);
});

test('a page gets the run until now in chunks, and what follows as it comes', async () => {
  const changes = largeCluster(120);
  server.session.add(changes);
  const page = open();
  const { chunks, track } = await received(page, 'hello');
  expect(track.endMs).toBe(60_000);
  expect(chunks).toHaveLength(1);
  page.socket.send(JSON.stringify({ do: 'chunk', number: 0 }));
  const snapshot = new ClusterSnapshot();
  for (const change of (await received(page, 'chunk')).changes) snapshot.apply(change);
  expect([snapshot.nodes.size, snapshot.pods.size, snapshot.podCounts.ready]).toEqual([120, 3600, 3600]);
  server.session.add([{ atMs: 61_000, removedPods: [1] }]);
  for (const change of (await received(page, 'changes')).changes) snapshot.apply(change);
  expect(snapshot.podCounts.ready).toBe(3599);
  page.socket.close();
});

test('a request of the page is answered', async () => {
  const page = open();
  await received(page, 'hello');
  page.socket.send(JSON.stringify({ do: 'request', id: 7, request: { do: 'pause' } }));
  expect(await received(page, 'answer')).toEqual({ is: 'answer', id: 7, answer: { got: { do: 'pause' } } });
  page.socket.close();
});
