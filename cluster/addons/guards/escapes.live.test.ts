import { createHash, generateKeyPairSync, randomBytes, randomUUID } from 'node:crypto';
import fs from 'node:fs';
import { gzipSync } from 'node:zlib';
import { expect, test, vi } from 'vitest';
import { runUserCode } from './user-code.ts';

const { setTimeout: keptTimeout } = globalThis;

test.each<[string, () => unknown]>([
  ['setTimeout or setInterval', () => keptTimeout(() => {}, 1)],
  ['setImmediate', () => setImmediate(() => {})],
  ['process.nextTick', () => process.nextTick(() => {})],
  ['queueMicrotask', () => queueMicrotask(() => {})],
  ['a promise or an async function', async () => {}],
  ['I/O (FSREQCALLBACK)', () => fs.stat('.', () => {})],
  ['existsSync', () => fs.existsSync('.')],
])('%s is refused, even if the code catches errors', (name, run) => {
  const catching = () => {
    try {
      run();
    } catch {}
  };
  expect(() => runUserCode([], catching)).toThrow(name);
  expect(() => runUserCode([], catching)).toThrow(/as a Node\.js program/);
});

test.each([
  ['randomBytes', () => randomBytes(4)],
  ['randomUUID', () => randomUUID()],
  ['generateKeyPairSync', () => generateKeyPairSync('ed25519')],
  ['getRandomValues', () => crypto.getRandomValues(new Uint8Array(4))],
])('%s is refused, also if Node has random bytes in stock', (_, draw) => {
  draw();
  expect(() => runUserCode([], draw as () => unknown)).toThrow('other values in each run');
});

test.each<[string, () => unknown]>([
  ['Temporal.Now.instant', () => Reflect.get(globalThis, 'Temporal').Now.instant()],
  ['Temporal.Now.plainDateISO', () => Reflect.get(globalThis, 'Temporal').Now.plainDateISO()],
  ['performance.now', () => Function('return performance')().now()],
  ['process.hrtime.bigint', () => process.hrtime.bigint()],
  ['process.uptime', () => process.uptime()],
  ['format() of Intl.DateTimeFormat without a date', () => new Intl.DateTimeFormat().format()],
  ['formatToParts() of Intl.DateTimeFormat without a date', () => new Intl.DateTimeFormat().formatToParts()],
])('%s is refused, also in a package', (name, read) => {
  expect(() => runUserCode([], read)).toThrow(`${name} reads the real clock`);
  expect(read).not.toThrow();
});

test('a refused timer never fires', async () => {
  const fire = vi.fn();
  expect(() => runUserCode([], () => setTimeout(fire, 1))).toThrow();
  await new Promise((resolve) => setTimeout(resolve, 2));
  expect(fire).not.toHaveBeenCalled();
});

test('what only computes is allowed', () => {
  const compute = () => [structuredClone(1), gzipSync('a').length, createHash('sha1').update('a').digest().length];
  expect(runUserCode([], compute)).toEqual([1, 21, 20]);
  expect(runUserCode([], () => new Intl.DateTimeFormat('en', { timeZone: 'UTC' }).format(0))).toBe('1/1/1970');
});
