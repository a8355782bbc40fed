/** Tests of the control socket of a running cluster: one line for each request and each answer. */

import { mkdtempSync, rmSync } from 'node:fs';
import { createConnection, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, expect, test, vi } from 'vitest';
import { type LiveStatus, requestControl, requestStatus, serveControl } from './control.ts';
import { requestItems } from './control-stream.ts';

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

/** Returns the items of an answer, with bytes that follow each other as one text. */
async function itemsOf(answer: () => AsyncIterable<object>, timeoutMs = 10_000): Promise<unknown[]> {
  server = await serveControl(path, { status: () => status, answer });
  const items: unknown[] = [];
  for await (const item of requestItems(path, { do: 'x' }, timeoutMs)) {
    if (!(item instanceof Buffer)) items.push(item);
    else items.push((typeof items.at(-1) === 'string' ? items.pop() : '') + item.toString('latin1'));
  }
  return items;
}

test('a long answer has objects, and bytes that may look like its own lines', async () => {
  const text = 'null\n12\n{}\n\xff'.repeat(50_000);
  const items = await itemsOf(async function* () {
    yield* [{ first: 1 }, Buffer.from(text, 'latin1'), Buffer.alloc(0), Buffer.from('!'), { last: 2 }];
  });
  expect(items).toEqual([{ first: 1 }, `${text}!`, { last: 2 }]);
});

test('a long answer that fails or falls silent does not look whole', async () => {
  const items = await itemsOf(async function* () {
    yield Buffer.from('a');
    throw new Error('it has failed');
  }, 1000);
  expect(items).toEqual(['a', { error: 'it has failed' }, undefined]);
});

test('a long answer is made no faster than it is read, and given up when its client leaves', async () => {
  let made = 0;
  let isGivenUp = false;
  async function* answer() {
    try {
      for (; made < 1000; made++) yield Buffer.alloc(1 << 20);
    } finally {
      isGivenUp = true;
    }
  }
  server = await serveControl(path, { status: () => status, answer });
  for await (const _ of requestItems(path, { do: 'x' }, 10_000)) break;
  await vi.waitFor(() => expect(isGivenUp).toBe(true));
  expect(made).toBeLessThan(5);
});
