/** The bytes of the kubelet's gRPC probe, and what it makes of a server's frames. */

import { expect, test } from 'vitest';
import type { RequestPayload } from '../../actors/programs/built-in-program.ts';
import { decodeBytes, encodeBytes } from '../../protocol/byte-text.ts';
import { GrpcProbe } from './grpc-probe.ts';

const probeOf = (service?: string) =>
  new GrpcProbe({ path: '/check', host: 'pod', content: JSON.stringify({ service }) } as RequestPayload);
const textOf = (hex: string) => decodeBytes(Buffer.from(hex.replaceAll(' ', ''), 'hex'));

/** With `:status: 200`, and `grpc-status: 0`. */
const headers = '000001 01 04 00000001 88';
const trailers = `00000f 01 05 00000001 000b${Buffer.from('grpc-status').toString('hex')}0130`;

test.each([
  [undefined, '000007 00 01 00000001 00 00000002 0a00'],
  ['db', '000009 00 01 00000001 00 00000004 0a02 6462'],
  ['a'.repeat(200), `0000d0 00 01 00000001 00 000000cb 0ac801 ${'61'.repeat(200)}`],
])('the call begins with the preface, and ends with the name of the service: %#', (service, last) => {
  const written = Buffer.from(encodeBytes(probeOf(service).wrap()));
  expect(written.toString('latin1', 0, 33)).toBe('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\x04\0\0\0\0\0');
  expect(written.toString('hex')).toMatch(new RegExp(`${last.replaceAll(' ', '')}$`));
});

test.each([
  ['000007 00 00 00000001 00 00000002 0801', 'SERVING'],
  ['000007 00 00 00000001 00 00000002 0802', 'NOT_SERVING'],
  ['000005 00 00 00000001 00 00000000', 'UNKNOWN'],
])('a response that arrives byte by byte counts with its last one: %s is %s', (data, status) => {
  const probe = probeOf();
  const answers = [...encodeBytes(textOf(headers + data + trailers))].map(
    (byte) => probe.unwrap(decodeBytes(Uint8Array.of(byte))).answer,
  );
  expect(answers.pop()).toMatchObject({
    status: 200,
    headers: { 'grpc-status': '0' },
    content: `{"status":"${status}"}`,
  });
  expect(answers.filter(Boolean)).toEqual([]);
});

test.each([
  ['settings', '000000 04 00 00000000', '000000 04 01 00000000'],
  ['a ping', '000008 06 00 00000000 0102030405060708', '000008 06 01 00000000 0102030405060708'],
  ['acknowledgements', '000000 04 01 00000000 000008 06 01 00000000 0102030405060708', ''],
])('its reply to %s', (_, frames, reply) => {
  expect(probeOf().unwrap(textOf(frames))).toEqual({ text: '', reply: textOf(reply) });
});

test.each([
  ['HTTP/1.1 400 Bad Request\r\n\r\n', 'frame too large'],
  [textOf('000004 03 00 00000001 00000007'), 'RST_STREAM'],
])('%j fails it', (written, message) => {
  expect(probeOf().unwrap(written).answer).toMatchObject({ kind: 'reset', message: expect.stringContaining(message) });
});
