/** Which output of a Go program is a panic, and which of its calls are shown. */

import { expect, test } from 'vitest';
import { findPanic } from './tracebacks.ts';

const call = (name: string, place: string) => `${name}(0x1)\n\t${place} +0x2\n`;
const own =
  call('example.com/db/wal.(*Log).Seal', 'example.com/db/wal/log.go:48') +
  call('main.main', 'example.com/db/main.go:9');
const stack = ['wal.(*Log).Seal (log.go:48)', 'main.main (main.go:9)'];

test('a panic that ends the program has the stack of its own goroutine, without the runtime', () => {
  const output = `starting\npanic: sealed\n\ngoroutine 7 [running]:\n${call('runtime.mapassign', 'runtime/map.go:1')}${own}\ngoroutine 1 [select]:\n${call('main.wait', 'main.go:3')}`;
  expect(findPanic(output, true)).toEqual({ text: 'panic: sealed', stack, words: 'sealed' });
  expect(findPanic(output, false)).toBeUndefined();
});

test('a panic that net/http has recovered from is shown from where it began', () => {
  const recovery = call('net/http.(*conn).serve.func1', 'net/http/server.go:1') + call('panic', 'runtime/panic.go:1');
  const output = `2026/01/01 http: panic serving 10.0.0.1:4000: index: 3\ngoroutine 9 [running]:\n${recovery}${own}`;
  expect(findPanic(output, false)).toEqual({ text: 'panic in an HTTP handler: index: 3', stack, words: 'index: 3' });
});

test("a program's own line about a fatal error is no panic", () => {
  expect(findPanic('fatal error: no such flag\n', true)).toBeUndefined();
});

test.each([
  ['its message', 'disk is full\n', 'write /data/log:\n\tno space left', 'write /data/log:\n\tno space left'],
  [
    'what a logger has printed with it',
    'a\n{"msg":"not saved","error":"EIO"}\n',
    'not saved',
    'not saved\n{"msg":"not saved","error":"EIO"}',
  ],
  [
    'nothing for a nil pointer',
    'no space left\n',
    'runtime error: invalid memory address or nil pointer dereference',
    '',
  ],
])('the words of a panic are %s', (_, before, message, words) => {
  expect(findPanic(`${before}panic: ${message}\n\ngoroutine 7 [running]:\n${own}`, true)?.words).toBe(words);
});
