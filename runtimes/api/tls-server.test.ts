/** The server's side of TLS 1.3: handshakes, what it refuses, and the bytes after that. */

import { createHash } from 'node:crypto';
import { expect, test } from 'vitest';
import { authorityCertificate } from '../../kernel/files/authority.ts';
import { decodeBytes, encodeBytes } from '../../protocol/byte-text.ts';
import { FieldReader, numberOf, prefixed } from '../clients/byte-fields.ts';
import { TlsClient } from '../clients/tls-client.ts';
import { extension, publicKeyOf, sharedSecretOf } from '../clients/tls-handshake.ts';
import { keysOf, nextKeys, openRecord, recordsOf, type Suite, secretOf, suites } from '../clients/tls-records.ts';
import { makeTlsServer, seal, unseal } from './tls-server.ts';

/** Lets a client send a text, in pieces of some size. */
function connect(serverName: string, text = 'ping', pieceBytes = 1e6) {
  const server = makeTlsServer('10.96.0.1', 'server');
  const client = new TlsClient({ serverName, authorities: authorityCertificate }, 'client', 1e12);
  const send = (written = '') => {
    const bytes = encodeBytes(written);
    const all = Array.from({ length: Math.ceil(bytes.length / pieceBytes) }, (_, i) =>
      unseal(server, bytes.subarray(i * pieceBytes, (i + 1) * pieceBytes)),
    );
    const join = (part: 'data' | 'reply') => decodeBytes(Buffer.concat(all.flatMap((one) => one[part])));
    return { data: join('data'), reply: join('reply'), hasEnded: all.some(({ hasEnded }) => hasEnded) };
  };
  const { reply, answer } = client.unwrap(send(client.wrap(text)).reply);
  return { server, client, send, answer, arrived: send(reply).data };
}

test.each([
  ['10.96.0.1', undefined],
  ['kubernetes.default.svc', undefined],
  ['kubernetes.default.svc.other.domain', undefined],
  ['10.96.0.2', 'not 10.96.0.2'],
  ['example.com', 'not example.com'],
])('a client that trusts the authority and calls %s', (name, error) => {
  const { answer, arrived } = connect(name);
  expect(answer).toEqual(error && expect.objectContaining({ message: expect.stringContaining(error) }));
  expect(arrived).toBe(error ? '' : 'ping');
});

test.each([
  [4, 1],
  [40_000, 1000],
])('%i bytes pass both ways in pieces of %i, until the client closes', (size, pieceBytes) => {
  const text = 'x'.repeat(size);
  const { server, client, send, arrived } = connect('kubernetes', text, pieceBytes);
  expect(arrived).toBe(text);
  expect(client.unwrap(decodeBytes(seal(server, encodeBytes(text)))).text).toBe(text);
  expect(send(client.close()).hasEnded).toBe(true);
});

test.each([0, 1])('data passes after a KeyUpdate whose request_update is %i', (isRequested) => {
  const { server, client, send } = connect('kubernetes');
  const { state } = client;
  const { reply } = send(decodeBytes(recordsOf(state.writing, 22, Buffer.of(24, 0, 0, 1, isRequested))));
  state.writing = nextKeys(state.writing!);
  expect(reply !== '').toBe(isRequested === 1);
  expect(send(client.wrap('more')).data).toBe('more');
  expect(client.unwrap(reply + decodeBytes(seal(server, encodeBytes('pong')))).text).toBe('pong');
});

test('a damaged record ends the connection, and so does plain HTTP', () => {
  const { server, client } = connect('kubernetes');
  const record = Buffer.from(encodeBytes(client.wrap('more')));
  record.writeUInt8(record.readUInt8(6) ^ 1, 6);
  expect(unseal(server, record)).toMatchObject({ data: [], hasEnded: true });
  const { reply, hasEnded } = unseal(makeTlsServer('10.96.0.1', ''), Buffer.from('GET / HTTP/1.1\r\n'));
  expect([`${reply[0]}`.slice(0, 12), hasEnded]).toEqual(['HTTP/1.0 400', true]);
});

const key = Buffer.alloc(32, 7);
const x448 = 30;
const usual = { version: 0x0304, suite: 0x1301, groups: [29], share: 29, protocol: 'http/1.1' };

function helloOf(changes: Partial<typeof usual>): Buffer {
  const { version, suite, groups, share, protocol } = { ...usual, ...changes };
  const extensions = [
    extension(43, prefixed(1, numberOf(2, version))),
    extension(10, prefixed(2, ...groups.map((group) => numberOf(2, group)))),
    extension(51, prefixed(2, extension(share, publicKeyOf(share, key)))),
    extension(16, prefixed(2, prefixed(1, Buffer.from(protocol)))),
  ];
  const start = [numberOf(2, 0x0303), key, prefixed(1), prefixed(2, numberOf(2, suite)), Buffer.of(1, 0)];
  return Buffer.concat([Buffer.of(1), prefixed(3, ...start, prefixed(2, ...extensions))]);
}

test.each<[Partial<typeof usual>, number]>([
  [{ version: 0x0303 }, 70],
  [{ suite: 0x1303 }, 40],
  [{ groups: [x448], share: x448 }, 40],
  [{ protocol: 'h2' }, 40],
])('a hello with %j gets the alert %i, and is named as not simulated', (changes, alert) => {
  expect(unseal(makeTlsServer('10.96.0.1', ''), recordsOf(undefined, 22, helloOf(changes)))).toEqual({
    data: [],
    reply: [Buffer.of(21, 3, 3, 0, 2, 2, alert)],
    hasEnded: true,
    omission: expect.stringMatching(/^a connection to the API server with anything but/),
  });
});

test.each([
  [23, 0x1301],
  [29, 0x1302],
])(
  'a client with a key of an unknown group is asked for one of the group %i, and then shares the keys',
  (group, id) => {
    const server = makeTlsServer('10.96.0.1', '');
    const suite = suites.get(id) as Suite;
    const send = (hello: Buffer) =>
      unseal(server, recordsOf(undefined, 22, hello)).reply.map((one) => Buffer.from(one));
    const first = helloOf({ suite: id, groups: [x448, group], share: x448 });
    const retry = send(first)[0]!.subarray(5);
    expect(retry.toString('hex', 6, 14)).toBe('cf21ad74e59a6111');
    expect(retry.readUInt16BE(retry.length - 2)).toBe(group);

    const second = helloOf({ suite: id, groups: [x448, group], share: group });
    const [record, encrypted] = send(second);
    const serverHello = record!.subarray(5);
    // Its key is the last extension, after the fixed fields, the version, and its own type, length and group.
    const theirs = new FieldReader(serverHello.subarray(44 + 6 + 6)).part(2).rest;
    // RFC 8446 §4.4.1
    const hashed = Buffer.concat([Buffer.of(254), prefixed(3, createHash(suite.hash).update(first).digest())]);
    const secret = secretOf(suite, secretOf(suite), sharedSecretOf(group, key, theirs));
    const keys = keysOf(suite, secret, 's hs traffic', [hashed, retry, second, serverHello]);
    expect(decodeBytes(openRecord(keys, encrypted!).content)).toContain('http/1.1');
  },
);
