/** A program's own connection to the API server: its requests leave whole, and the responses come back as HTTP/1.1. */

import { afterEach, expect, test, vi } from 'vitest';
import type { SocketLink } from '../../../kernel/sockets/network-host.ts';
import { decodeBytes, encodeBytes } from '../../../protocol/byte-text.ts';
import { PodApiClient } from '../../api/api-client.ts';
import { TlsClient } from '../../clients/tls-client.ts';
import type { KernelProcess } from '../process-state.ts';
import { makeApiRelay, takeApiFrame, writeToApi } from './api-relay.ts';
import type { Frame } from './frames.ts';
import { initialStartUp } from './start-up.ts';

afterEach(() => vi.restoreAllMocks());

function connect() {
  /** What the container was asked to do. */
  const asked: string[] = [];
  const api = PodApiClient.prototype;
  vi.spyOn(api, 'request').mockImplementation((_, host, port, { method, url, body }) => {
    asked.push(`${method} ${host}:${port}${url} ${decodeBytes(body)}`.trim());
  });
  vi.spyOn(api, 'send').mockImplementation((_, bytes) => void asked.push(`send ${decodeBytes(bytes)}`));
  vi.spyOn(api, 'cancel').mockImplementation(() => void asked.push('cancel'));
  const notSimulated = (what: string) => asked.push(`not simulated: ${what}`);
  const process = {
    state: { startUp: initialStartUp() },
    random: () => 0,
    monotonic: () => 0,
    notSimulated,
  } as unknown as KernelProcess;
  const relay = makeApiRelay(process, { peerIp: '10.96.0.1', peerPort: 443 } as SocketLink, 1);
  const client = new TlsClient({ serverName: '10.96.0.1', isUnchecked: true }, 'client', 0);
  const writeRaw = (text: string) => writeToApi(process, relay, encodeBytes(text));
  const read = (): string => {
    const { text, reply } = client.unwrap(decodeBytes(Buffer.concat(relay.output.splice(0))));
    if (!reply) return text;
    writeRaw(reply);
    return read();
  };
  const write = (text: string) => {
    writeRaw(client.wrap(text));
    return read();
  };
  const answer = (...frames: Omit<Frame, 'id'>[]) => {
    for (const frame of frames) takeApiFrame(process, relay, { id: 1, ...frame });
    return read();
  };
  return { asked, relay, client, writeRaw, write, answer };
}

const get = (path: string, header = '') => `GET ${path} HTTP/1.1\r\nHost: a\r\n${header}\r\n`;
const head = (status: number) => ({ kind: 'response', head: `${status}\nContent-Length: 2` }) as const;
const body = { kind: 'data', body: '{}' } as const;
const end = { kind: 'end' } as const;
const chunked = 'HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\n{}\r\n';

test.each<[string, string, Omit<Frame, 'id'>[], string, string?]>([
  ['a body', get('/'), [head(200), body, end], `${chunked}0\r\n\r\n`],
  ['no content', get('/'), [head(204), end], 'HTTP/1.1 204 No Content\r\n\r\n'],
  ['HEAD', get('/').replace('GET', 'HEAD'), [head(200), end], 'HTTP/1.1 200 OK\r\n\r\n'],
  [
    'the last request',
    get('/', 'Connection: close\r\n'),
    [head(200), body, end],
    'HTTP/1.1 200 OK\r\nConnection: close\r\n\r\n{}',
    'end',
  ],
  ['a watch that times out', get('/'), [head(200), body, { ...end, head: 'timeout' }], chunked, 'timeout'],
  ['a watch that breaks', get('/'), [head(200), body, { ...end, head: 'lost' }], chunked, 'reset'],
])('the response for %s', (_, request, frames, response, ending) => {
  const { relay, write, answer } = connect();
  write(request);
  expect([answer(...frames), relay.ending]).toEqual([response, ending]);
});

test('requests leave whole and one at a time, and the open one ends with its connection', () => {
  const { asked, relay, client, writeRaw, write, answer } = connect();
  write('POST /a HTTP/1.1\r\nHost: a\r\nContent-Length: 2\r\n\r\n{');
  expect(asked).toEqual([]);
  write(`}${get('/b')}`);
  expect(asked.splice(0)).toEqual(['POST 10.96.0.1:443/a {}']);
  answer(head(201), end);
  writeRaw(client.close());
  expect([asked, relay.ending]).toEqual([['GET 10.96.0.1:443/b', 'cancel'], 'end']);
});

test('after an upgrade, bytes pass both ways as they are', () => {
  const { asked, relay, write, answer } = connect();
  write(get('/exec'));
  answer(head(101));
  write('typed');
  expect([asked.at(-1), answer(body, end), relay.ending]).toEqual(['send typed', '{}', 'end']);
});

test('what is no request gets 400', () => {
  const { asked, relay, write } = connect();
  expect(write('hello\r\n\r\n')).toMatch(/^HTTP\/1.1 400 /);
  expect([asked, relay.ending]).toEqual([[], 'end']);
});

test('a client of TLS 1.2 is refused, and the run names that as not simulated', () => {
  const { asked, relay, client, writeRaw } = connect();
  // The extension with the versions.
  writeRaw(client.wrap('').replace('\0\x2b\0\x03\x02\x03\x04', '\0\x2b\0\x03\x02\x03\x03'));
  expect(asked).toEqual([expect.stringMatching(/^not simulated: a connection to the API server with anything but/)]);
  expect(relay.ending).toBe('end');
});
