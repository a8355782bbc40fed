/** Tests of the control socket of a running cluster: one line for each request and each answer. */

import { mkdtempSync, rmSync } from 'node:fs';
import { createConnection, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, expect, test } from 'vitest';
import { type LiveStatus, requestControl, requestStatus, serveControl } from './control.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-control-'));
const path = join(folder, 'control.sock');
afterAll(() => rmSync(folder, { recursive: true, force: true }));

let server: Server | undefined;
afterEach(() => void server?.close());

const status: LiveStatus = {
  nodes: 3,
  readyNodes: 2,
  isReady: false,
  speed: 1,
  virtualNow: 5,
  seed: 7,
  version: '1.2.3',
};

/** Writes a text without changes, and returns the answer once it has this many lines. */
function exchange(text: string, lines: number): Promise<string[]> {
  return new Promise((resolve) => {
    let received = '';
    const socket = createConnection(path, () => socket.write(text));
    socket.on('data', (part) => {
      received += String(part);
      if (received.split('\n').length > lines) socket.end();
    });
    socket.on('close', () => resolve(received.trimEnd().split('\n')));
  });
}

test('the socket answers with the status, and passes other requests on', async () => {
  server = await serveControl(path, { status: () => status, answer: (request) => ({ asked: request }) });
  expect(await requestStatus(path)).toEqual(status);
  expect(await requestControl(path, { do: 'faults' })).toEqual({ asked: { do: 'faults' } });
});

test('several requests on one connection are answered in order, however they are split', async () => {
  server = await serveControl(path, { status: () => status, answer: (request) => request });
  expect(await exchange('{"do":"a"}\n{"do":"b"}\n', 2)).toEqual(['{"do":"a"}', '{"do":"b"}']);
  expect(await exchange('no json\n{"do":"c"}\n', 2)).toEqual(['{"error":"invalid JSON"}', '{"do":"c"}']);
});

test('a request that fails is answered with the error, and the next one is answered too', async () => {
  const answer = () => {
    throw new Error('it has failed');
  };
  server = await serveControl(path, { status: () => status, answer });
  expect(await requestControl(path, { do: 'x' })).toEqual({ error: 'it has failed' });
  expect(await requestStatus(path)).toEqual(status);
});

test('the answer is undefined where no process listens, or none answers in time', async () => {
  expect(await requestStatus(join(folder, 'nobody.sock'))).toBeUndefined();
  server = await serveControl(path, { status: () => status, answer: () => undefined });
  expect(await requestControl(path, { do: 'x' }, 50)).toBeUndefined();
});
