/** The reader of HTTP/1 at its edges. */

import { expect, test } from 'vitest';
import { makeReader, readBytes } from './http-reader.ts';

test('a large body does not count against the limit for heads', () => {
  const reader = makeReader('response');
  readBytes(reader, Buffer.from(`HTTP/1.1 200 OK\r\nContent-Length: 300000\r\n\r\n${'a'.repeat(300_000)}`));
  expect([reader.isInvalid, reader.messages.length]).toEqual([false, 1]);
});

test('it keeps the bytes after an upgrade', () => {
  const reader = makeReader('response');
  readBytes(reader, Buffer.from('HTTP/1.1 101 Switching\r\nConnection: Upgrade\r\nUpgrade: echo\r\n\r\nhello'));
  expect([reader.messages[0]?.status, Buffer.from(reader.rest ?? []).toString()]).toEqual([101, 'hello']);
});
