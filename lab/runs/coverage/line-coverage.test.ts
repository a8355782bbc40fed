/** A search adds to the lcov file of the same code, and names the longest stretches that have never run. */

import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { temporaryTree } from '../../../cluster/testing/temporary-tree.ts';
import { LineCoverage } from './line-coverage.ts';

const nameWithoutCode = `troupe_${createHash('sha256').digest('hex').slice(0, 16)}`;
const record = (name: string, path: string, rows: string) =>
  `TN:${name}\nSF:${path}\n${rows.replaceAll(' ', '\n')}\nend_of_record\n`;

async function writeOver(earlier: string) {
  const file = temporaryTree({ 'lcov.info': earlier })('lcov.info');
  const coverage = new LineCoverage([]);
  expect(await coverage.write(file)).toBeUndefined();
  coverage.add([
    { program: 'a', scripts: undefined },
    { program: 'unknown', scripts: [] },
  ]);
  return { ...(await coverage.write(file)), text: readFileSync(file, 'utf8') };
}

test('the lines of an earlier search are kept, in order, and each counts once', async () => {
  const earlier =
    record(nameWithoutCode, 'b.js', 'DA:10,0 DA:2,0 DA:1,7 DA:4,0 DA:11,1 DA:12,0') +
    record(nameWithoutCode, 'a.js', 'DA:3,0');
  expect(await writeOver(earlier)).toMatchObject({
    all: 7,
    run: 2,
    neverRun: ['b.js:2-10', 'a.js:3', 'b.js:12'],
    unknown: [],
    lostThreads: 1,
    text:
      record(nameWithoutCode, 'a.js', 'DA:3,0 LF:1 LH:0') +
      record(nameWithoutCode, 'b.js', 'DA:1,1 DA:2,0 DA:4,0 DA:10,0 DA:11,1 DA:12,0 LF:6 LH:2'),
  });
});

test('the lines of other code are dropped', async () => {
  expect(await writeOver(record('troupe_0123456789abcdef', 'a.js', 'DA:1,1'))).toMatchObject({ all: 0, text: '' });
});
