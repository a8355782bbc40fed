/** The evidence that formats up to 6 have as log lines is read as today's records. */

import { expect, test } from 'vitest';
import type { Evidence } from '../../protocol/evidence.ts';
import type { TraceRecord } from '../../protocol/trace/records.ts';
import { TraceRecorder } from '../trace-recorder.ts';
import { readRecords } from './block-reader.ts';
import { bitsOf } from './trace-index.ts';

const container = 'c.node.n1.pod.uid.container.main';
const panic = { pod: 'db-0', stack: [], ageMs: 5 };
const step = { pod: 'db-0', actor: 'order', machine: 'order', event: { type: 'pay' }, value: 'paid', status: 'done' };

function writeAndRead(address: string, message: string, fields: Record<string, unknown>): TraceRecord[] {
  const records: TraceRecord[] = [];
  const clock = { host: '', baseMs: 0, offsetMs: 0 };
  const recorder = new TraceRecorder('messages', clock, ({ bytes }) =>
    records.push(...readRecords(Buffer.from(bytes))),
  );
  recorder.logged?.(address, 'debug', message, fields, 1);
  recorder.flush();
  return records;
}

test.each<[string, Record<string, unknown>, Partial<Evidence>]>([
  ['program panicked', { ...panic, text: 'panic: oh' }, { type: 'program.panicked' }],
  ['program panicked', { ...panic, text: 'exception: oh' }, { type: 'program.panicked', isFromModule: true }],
  ['program logged', { pod: 'db-0', stream: 'stderr', text: 'oh' }, { type: 'program.logged' }],
  ['program has assertions', { assertions: [] }, { type: 'program.asserted' }],
  ['server awaited', { pod: 'db-0', server: 5432, isOver: true }, { type: 'server.awaited' }],
  ['a statechart of the program has stepped', step, { type: 'statechart.stepped' }],
  [
    'a fault has killed a container after a file call',
    { pod: 'db-0', container: 'main', call: 'rename /data/new' },
    { type: 'container.killed-after-call' },
  ],
  ['not simulated', { omission: { name: 'dns', subject: 'cache' } }, { type: 'omission.found' }],
])('the line "%s" is evidence', (message, fields, added) => {
  const evidence = { ...fields, ...added };
  expect(writeAndRead(container, message, fields)).toEqual([
    { what: 'evidence.reported', atMs: 1, clockMs: 1, host: '', address: container, evidence },
  ]);
});

test.each(['program panicked', 'not simulated'])('the line "%s" of an add-on stays a line', (message) => {
  expect(writeAndRead('c.addon.mine', message, { pod: 'db-0' })).toMatchObject([{ what: 'line.logged', message }]);
});

test('a search for evidence reads the blocks that have log lines', () => {
  expect(bitsOf(['evidence.reported']) & bitsOf(['line.logged'])).not.toBe(0);
});
