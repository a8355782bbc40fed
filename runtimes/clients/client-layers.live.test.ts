/** The TLS client and the gRPC probe, against the servers of Node.js, which has OpenSSL and nghttp2. */

import { createServer as createHttp2Server } from 'node:http2';
import { Duplex } from 'node:stream';
import { createServer, type TlsOptions } from 'node:tls';
import { describe, expect, test } from 'vitest';
import type { ClientLayer, LayerInput } from '../../actors/programs/built-in-program.ts';
import { decodeBytes, encodeBytes } from '../../protocol/byte-text.ts';
import type { TlsExpectation } from '../../protocol/messages/egress.ts';
import { GrpcProbe } from './grpc-probe.ts';
import { testKeys, validMs } from './testing/test-keys.ts';
import { TlsClient } from './tls-client.ts';

/** Sends a text through a layer, and resolves with its answer or with as much text in return. The server's bytes come in small pieces. */
function exchange(server: { emit(event: string, socket: Duplex): unknown }, layer: ClientLayer, sent: string) {
  return new Promise<LayerInput>((resolve) => {
    let text = '';
    const socket = new Duplex({
      read() {},
      write(bytes: Buffer, _encoding, done) {
        for (let at = 0; at < bytes.length; at += 100) {
          const input = layer.unwrap(decodeBytes(bytes.subarray(at, at + 100)));
          text += input.text;
          if (input.reply) setImmediate(() => socket.push(encodeBytes(input.reply as string)));
          if (input.answer !== undefined || (sent !== '' && text.length === sent.length)) resolve({ ...input, text });
        }
        done();
      },
    });
    server.emit('connection', socket);
    socket.push(encodeBytes(layer.wrap(sent)));
  });
}

describe('the TLS client', () => {
  const long = 'echo '.repeat(10_000);
  const trusting = { serverName: 'hook.test', authorities: testKeys.ecdsa.cert };
  const call = (options: TlsOptions, expected: TlsExpectation, nowMs = validMs) => {
    const server = createServer({ ...testKeys.ecdsa, ...options }, (socket) => socket.pipe(socket));
    return exchange(server, new TlsClient(expected, 'seed', nowMs), long);
  };

  test.each<[string, TlsOptions]>([
    ['ECDSA', testKeys.ecdsa],
    ['RSA', testKeys.rsa],
    ['Ed25519', testKeys.ed25519],
    ['only P-256', { ecdhCurve: 'prime256v1' }],
    ['only AES-128', { ciphers: 'TLS_AES_128_GCM_SHA256' }],
    ['only AES-256', { ciphers: 'TLS_AES_256_GCM_SHA384' }],
    ['an optional certificate of clients', { requestCert: true, rejectUnauthorized: false }],
  ])('talks to a server with %s', async (_, options) => {
    const { text, answer } = await call(options, {
      ...trusting,
      authorities: `${options.cert ?? trusting.authorities}`,
    });
    expect([answer, text === long]).toEqual([undefined, true]);
  });

  test.each<[string, TlsOptions, TlsExpectation, number?]>([
    ['certificate signed by unknown authority', testKeys.rsa, trusting],
    ['certificate is valid for hook.test, not other.test', {}, { ...trusting, serverName: 'other.test' }],
    ['certificate has expired or is not yet valid', {}, trusting, 0],
  ])('fails with "%s"', async (message, options, expected, nowMs) => {
    const { answer, omission } = await call(options, expected, nowMs);
    expect([answer, omission]).toMatchObject([{ message: expect.stringContaining(message) }, undefined]);
  });

  test('takes any certificate if it does not check', async () => {
    expect((await call(testKeys.rsa, { serverName: '10.0.0.1', isUnchecked: true }, 0)).text).toBe(long);
  });

  test('says so if a server needs what it lacks', async () => {
    expect((await call({ maxVersion: 'TLSv1.2' }, trusting)).omission).toContain('over TLS 1.3');
  });

  test('knows a server without TLS', () => {
    const { answer } = new TlsClient(trusting, 'seed', validMs).unwrap('HTTP/1.1 400 Bad Request\r\n');
    expect(answer).toMatchObject({ message: 'http: server gave HTTP response to HTTPS client' });
  });
});

test.each([
  ['', { content: '{"status":"SERVING"}', headers: { 'grpc-status': '0' } }],
  ['sick', { content: '{"status":"NOT_SERVING"}' }],
  ['other', { headers: { 'grpc-status': '5', 'grpc-message': 'unknown service' } }],
])('the gRPC probe asks for the service "%s"', async (service, expected) => {
  const server = createHttp2Server((request, response) =>
    request.on('data', (message: Buffer) => {
      const status = { '': 1, sick: 2 }[message.toString('utf8', 7)];
      response.addTrailers(status ? { 'grpc-status': '0' } : { 'grpc-status': '5', 'grpc-message': 'unknown service' });
      response.end(status ? Buffer.of(0, 0, 0, 0, 2, 8, status) : '');
    }),
  );
  const content = JSON.stringify({ service });
  const probe = new GrpcProbe({ kind: 'request', method: 'POST', path: '/check', host: 'pod:80', bytes: 0, content });
  expect((await exchange(server, probe, '')).answer).toMatchObject({ status: 200, ...expected });
});
