import { readFileSync } from 'node:fs';
import { gzipSync } from 'node:zlib';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { compress, decompress } from './block-sorting.ts';

test('any bytes come back as they were, also none and those that repeat', () => {
  const repeated = fc.tuple(fc.uint8Array({ maxLength: 4 }), fc.nat(300)).map(([unit, times]) => {
    return Uint8Array.from({ length: unit.length * times }, (_, i) => unit[i % unit.length] ?? 0);
  });
  const comesBack = (bytes: Uint8Array) => void expect(decompress(compress(bytes))).toEqual(bytes);
  fc.assert(fc.property(fc.oneof(fc.uint8Array({ size: 'large' }), repeated), comesBack), { seed: 1, numRuns: 200 });
});

test('a long text gets smaller than with gzip', () => {
  const text = readFileSync(new URL('../../docs/reference/subjects.md', import.meta.url));
  expect(compress(text).length).toBeLessThan(gzipSync(text, { level: 9 }).length);
});

test("a server's error page and a file that is cut off are refused", () => {
  const page = new TextEncoder().encode('<html>404 Not Found</html>');
  expect(() => decompress(page)).toThrow('no packed file');
  expect(() => decompress(compress(page).slice(0, -3))).toThrow('damaged');
});
