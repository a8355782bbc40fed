/** Tests of the faults in a trace: each appears once, with its beginning and end, whoever has commanded it. */

import { expect, test } from 'vitest';
import type { TraceRecord } from '../protocol/trace/records.ts';
import { FaultSpans } from './fault-spans.ts';
import { describeStall } from './stall-watch.ts';

const at = (clockMs: number, host = '') => ({ atMs: clockMs, clockMs, host });
const input = (ms: number, verb: string, ...args: unknown[]): TraceRecord => {
  return { ...at(ms), what: 'input.entered', input: { atUs: ms * 1000, deed: { do: verb, args } } };
};
const reported = (ms: number, fault: string): TraceRecord => ({ ...at(ms), what: 'fault.told', fault });

function spansOf(...records: TraceRecord[]) {
  const spans = new FaultSpans();
  for (const record of records) spans.handleRecord(record);
  return spans.spans;
}

test('a crash takes no time', () => {
  expect(spansOf(input(5, 'crash', 'c.x'), reported(5, 'crash c.x'))).toEqual([
    { what: 'crash c.x', fromMs: 5, toMs: 5 },
  ]);
});

test('the stall of a host is no effect of its last input', () => {
  expect(spansOf(input(5, 'stallDisk', 'c.x', 1), reported(5, describeStall(3_000)))).toEqual([]);
});

test('a machine without power is one fault until it has power again', () => {
  const off = [input(5, 'powerOff', 'node-1'), reported(5, 'power off node-1')];
  expect(spansOf(...off)).toEqual([{ what: 'power off node-1', fromMs: 5, toMs: undefined }]);
  const on = [input(9, 'powerOn', 'node-1'), reported(9, 'power on node-1')];
  expect(spansOf(...off, ...on)).toEqual([{ what: 'power off node-1', fromMs: 5, toMs: 9 }]);
});

test('a pause ends after its time, or sooner by a command', () => {
  const pause = [input(5, 'pause', 'c.x', 100), reported(5, 'pause c.x for 100 ms')];
  expect(spansOf(...pause)).toEqual([{ what: 'pause c.x for 100 ms', fromMs: 5, toMs: 105 }]);
  const resume = [input(9, 'resume', 'c.x', 0), reported(9, 'resume c.x')];
  expect(spansOf(...pause, ...resume)).toEqual([{ what: 'pause c.x for 100 ms', fromMs: 5, toMs: 9 }]);
});

test('a named fault appears under its name, from its beginning to its end, and not a second time for the command that applied it', () => {
  const begin = [
    input(5, 'cut', 'a', 'b'),
    reported(5, 'cut between a and b'),
    input(5, 'tellFault', 'partition: a | b', { id: 'p', is: 'begin' }),
    reported(5, 'partition: a | b'),
  ];
  const end = [input(9, 'tellFault', 'partition: a | b', { id: 'p', is: 'end' }), reported(9, 'partition: a | b')];
  expect(spansOf(...begin, ...end)).toEqual([{ what: 'partition: a | b', fromMs: 5, toMs: 9 }]);
});

// Regression: the clock of a live cluster moved between the two, and the fault was there twice.
test('a named fault appears once, though its name comes some ms later', () => {
  const begin = [
    input(5, 'powerOff', 'node-3'),
    reported(5, 'power off node-3'),
    input(14, 'tellFault', 'crash node-3', { id: 'c', is: 'begin' }),
    reported(14, 'crash node-3'),
  ];
  expect(spansOf(...begin)).toEqual([{ what: 'crash node-3', fromMs: 14, toMs: undefined }]);
});

test('the fault of a story appears once, though each host records its part before the name', () => {
  const on = (host: string, ...records: TraceRecord[]) => records.map((record) => ({ ...record, host }));
  const id = 'cut off node b-1, fault 1';
  const fault = { kind: 'cut', a: ['machine/b-1'], b: ['*'] };
  const records = [
    ...on('a', input(100, 'fault', {}, 'drop'), reported(100, '"drop" for {}')),
    ...on('b', input(140, 'fault', {}, 'drop'), reported(140, '"drop" for {}')),
    ...on('a', input(180, 'tellFault', 'cut off node b-1', { id, is: 'begin', fault })),
    ...on('b', input(9_000, 'lift', 0), reported(9_000, 'healed after 1 messages')),
    ...on('a', input(9_050, 'tellFault', 'cut off node b-1: healed', { id, is: 'end' })),
  ];
  expect(spansOf(...records)).toEqual([{ what: 'cut off node b-1', fromMs: 180, toMs: 9_050 }]);
});

test('a skipped sleep lasts as long as it skips, and appears once for all hosts', () => {
  const skip = (ms: number, host: string) =>
    [input(ms, 'skip', 60_000), reported(ms, '1m0s were skipped')].map((record) => ({ ...record, host }));
  expect(spansOf(...skip(5, 'a'), ...skip(9, 'b'))).toEqual([{ what: '1m0s were skipped', fromMs: 5, toMs: 60_005 }]);
});

test('an action of the set-up itself is not a fault', () => {
  expect(spansOf(reported(5, 'restart c.x'))).toEqual([]);
});
