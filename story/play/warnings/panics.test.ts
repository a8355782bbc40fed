/** Which panics a run keeps, and which of them a fault explains. */

import { expect, test } from 'vitest';
import type { FaultInjection } from '../fault-record.ts';
import { Panics } from './panics.ts';

test('many panics in one place do not hide one in another', () => {
  const panics = new Panics();
  for (const place of [...Array(2000).fill('handler'), 'recovery'])
    panics.add('c.node.n1', { type: 'program.panicked', pod: 'db-0', text: 'panic', stack: [place], ageMs: 0 }, 0);
  expect(panics.findUnexplained([]).slice(1000)).toMatchObject([{ stack: ['recovery'] }]);
});

const full = { diskHarm: 'errors', target: 'pod db-0' };
const damage = { diskHarm: 'damage', target: 'pod db-0: /data/wal is cut off at offset 2' };
const read = (path: string, readAtMs: number) => ({ files: [{ path, readAtMs }] });

test.each<[string, object, object, boolean]>([
  ['the error of a failed call', full, { isDiskError: true }, true],
  ['that error in another pod', full, { isDiskError: true, pod: 'db-1' }, false],
  ['any other panic beside a full volume', full, { text: 'panic: no space left on device' }, false],
  [
    "a module's exception that names the error",
    full,
    { isFromModule: true, text: 'exception: No space left on device' },
    true,
  ],
  ['the same words from a process', full, { text: 'exception: No space left on device' }, false],
  ["a module's other exception", full, { isFromModule: true, text: 'exception: the journal is open' }, false],
  ['the error of the damaged file', damage, read('/data/wal', 2000), true],
  ['that of a file which was read before the damage', damage, read('/data/wal', 500), false],
  ['that of another file', damage, read('/data/w', 2000), false],
])('%s', (_, effect, fields, isExplained) => {
  const panics = new Panics();
  panics.add(
    'c.node.n1',
    { type: 'program.panicked', pod: 'db-0', text: 'panic', stack: [], ageMs: 5000, ...fields },
    5000,
  );
  const fault = { atMs: 1000, effects: [effect] } as unknown as FaultInjection;
  expect(panics.findUnexplained([fault])).toHaveLength(isExplained ? 0 : 1);
});
