/** The reader of HTTP/1, held against the parser of Node.js on generated responses in generated pieces. */

import { request } from 'node:http';
import { Duplex } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { type HttpReader, makeReader, readBytes } from './http-reader.ts';

const responses = fc
  .record({
    status: fc.constantFrom(200, 204, 304, 404, 503),
    framing: fc.constantFrom('length', 'chunks', 'end'),
    parts: fc.array(fc.uint8Array({ minLength: 1, maxLength: 40 }), { maxLength: 4 }),
    missing: fc.constantFrom(0, 0, 0, 1, 7),
  })
  .map(({ status, framing, parts, missing }) => {
    const pieces = status === 204 || status === 304 ? [] : parts.map((part) => Buffer.from(part).toString('latin1'));
    const body = pieces.join('');
    const chunks = `${pieces.map((piece) => `${piece.length.toString(16)}\r\n${piece}\r\n`).join('')}0\r\n\r\n`;
    const rest =
      framing === 'length'
        ? `Content-Length: ${body.length}\r\n\r\n${body}`
        : framing === 'chunks' && body !== ''
          ? `Transfer-Encoding: chunked\r\n\r\n${chunks}`
          : `\r\n${body}`;
    const text = `HTTP/1.1 ${status} Any\r\nX-Tag: a\r\nx-tag: b\r\n${rest}`;
    return Buffer.from(text.slice(0, text.length - missing), 'latin1');
  });

/** Returns what Node's client makes of the bytes of a connection that then ends. */
function readByNode(bytes: Buffer): Promise<object | undefined> {
  const socket = new Duplex({ read() {}, write: (_bytes, _encoding, done) => done() });
  return new Promise((resolve) => {
    const call = request({ createConnection: () => socket }, (response) => {
      const { statusCode: status, headers } = response;
      buffer(response).then(
        (body) => resolve({ status, tag: headers['x-tag'], body }),
        () => resolve(undefined),
      );
    });
    call.on('error', () => resolve(undefined)).end();
    socket.push(bytes);
    socket.push(null);
  });
}

test('it reads what Node.js reads, however the bytes are cut, and its state is plain data', async () => {
  const property = fc.asyncProperty(responses, fc.integer({ min: 1, max: 60 }), async (bytes, size) => {
    let reader: HttpReader = makeReader('response');
    for (let at = 0; at < bytes.length; at += size) {
      readBytes(reader, bytes.subarray(at, at + size));
      reader = structuredClone(reader);
    }
    readBytes(reader, new Uint8Array(), true);
    const [read] = reader.messages;
    const result = read && { status: read.status, tag: read.headers['x-tag'], body: Buffer.concat(read.body) };
    expect(result).toEqual(await readByNode(bytes));
  });
  await fc.assert(property, { seed: 1, numRuns: 300 });
});
