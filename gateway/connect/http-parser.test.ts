import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { urlSegment } from '../../protocol/testing/any-character.ts';
import { RequestReader, type TunnelledRequest, writeResponse } from './http-parser.ts';

const request = fc.record({
  method: fc.constantFrom('GET', 'POST', 'PUT', 'DELETE'),
  path: fc.array(urlSegment, { maxLength: 5 }).map((segments) => `/${segments.join('/')}`),
  headers: fc.dictionary(fc.stringMatching(/^x-[a-z]{1,8}$/), fc.stringMatching(/^[!-~]{0,20}$/), { maxKeys: 3 }),
  body: fc.uint8Array({ maxLength: 200 }).map((bytes) => Buffer.from(bytes)),
  isChunked: fc.boolean(),
});

function write({ method, path, headers, body, isChunked }: Omit<TunnelledRequest, 'isLast'> & { isChunked: boolean }) {
  const lines = Object.entries(headers).map(([name, value]) => `${name}: ${value}\r\n`);
  const length = isChunked ? 'Transfer-Encoding: chunked' : `Content-Length: ${body.length}`;
  const head = Buffer.from(`${method} ${path} HTTP/1.1\r\n${lines.join('')}${length}\r\n\r\n`, 'latin1');
  if (!isChunked) return Buffer.concat([head, body]);
  const chunk = body.length === 0 ? [] : [Buffer.from(`${body.length.toString(16)}\r\n`), body, Buffer.from('\r\n')];
  return Buffer.concat([head, ...chunk, Buffer.from('0\r\n\r\n')]);
}

describe('HTTP over a forwarded port', () => {
  test('is parsed correctly, however the bytes are split', async () => {
    await fc.assert(
      fc.property(fc.array(request, { maxLength: 4 }), fc.integer({ min: 1, max: 60 }), (requests, size) => {
        const all = Buffer.concat(requests.map(write));
        const reader = new RequestReader();
        const read: TunnelledRequest[] = [];
        for (let at = 0; at < all.length; at += size) read.push(...reader.push(all.subarray(at, at + size)));
        expect(read.map(({ method, path, body }) => [method, path, body.toString('latin1')])).toEqual(
          requests.map(({ method, path, body }) => [method, path, body.toString('latin1')]),
        );
        for (const [i, { headers }] of read.entries()) expect(headers).toMatchObject(requests[i]?.headers ?? {});
      }),
    );
  });

  test('is refused as soon as the bytes cannot be HTTP', async () => {
    const isRefused = (text: string) => {
      const reader = new RequestReader();
      reader.push(Buffer.from(text));
      return reader.isRefused;
    };
    expect(isRefused('*1\r\n$4\r\nPING\r\n')).toBe(true);
    expect(isRefused('get / HTTP/1.1\r\n\r\n')).toBe(true);
    expect(isRefused('GET / HTTP/1.1\r\ncontent-length: -1\r\n\r\n')).toBe(true);
    expect(isRefused('POST / HTTP/1.1\r\ncontent-length: 0x5\r\n\r\n')).toBe(true);
    expect(isRefused(`GET /${'a'.repeat(90_000)}`)).toBe(true);
    expect(isRefused('')).toBe(false);
    await fc.assert(fc.property(fc.uint8Array({ maxLength: 300 }), (noise) => void new RequestReader().push(noise)));
  });

  test('is read in a time that grows with its length, however small its pieces are', () => {
    // Regression: each piece read the whole body again, so this took a minute.
    const reader = new RequestReader();
    reader.push(Buffer.from('POST / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n'));
    for (let i = 0; i < 10_000; i++) reader.push(Buffer.from('2\r\nab\r\n'));
    expect(reader.push(Buffer.from('0\r\n\r\n'))[0]?.body.length).toBe(20_000);
  });

  test('may have trailers, and chunks with extensions', () => {
    const text = 'POST /a HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n2;x=y\r\nhi\r\n0\r\nX-Sum: 1\r\n\r\n';
    const read = new RequestReader().push(Buffer.from(`${text}GET /b HTTP/1.1\r\n\r\n`));
    expect(read.map(({ path, body }) => [path, body.toString()])).toEqual([
      ['/a', 'hi'],
      ['/b', ''],
    ]);
  });

  test('is refused after the last request that is HTTP, and so is all that follows', () => {
    // Regression: the request before the bytes that are not HTTP got no response.
    const reader = new RequestReader();
    const get = 'GET /a HTTP/1.1\r\n\r\n';
    const chunked = 'POST /b HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n1\r\ntoo long\r\n';
    expect(reader.push(Buffer.from(get + chunked)).map(({ path }) => path)).toEqual(['/a']);
    expect(reader.isRefused).toBe(true);
    expect(reader.push(Buffer.from(get))).toEqual([]);
  });

  test('marks the last request and its response', () => {
    const [first] = new RequestReader().push(Buffer.from('GET / HTTP/1.1\r\nConnection: close\r\n\r\n'));
    expect(first?.isLast).toBe(true);
    expect(new RequestReader().push(Buffer.from('GET / HTTP/1.0\r\n\r\n'))[0]?.isLast).toBe(true);
    expect(writeResponse(200, { 'content-type': 'text/plain' }, 'hé', { isLast: true }).toString()).toBe(
      'HTTP/1.1 200 OK\r\nContent-Type: text/plain\r\nContent-Length: 3\r\nConnection: close\r\n\r\nhé',
    );
    expect(writeResponse(200, {}, 'body', { isHead: true }).toString()).not.toContain('body');
  });
});
