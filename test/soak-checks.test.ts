/** The checks of the soak find what a cluster must never do: a soak that finds nothing has then looked. */

import { expect, test } from 'vitest';
import type { ApiObject } from '../bench/soak/api-client.ts';
import { Ledger, type Write, type WriteOutcome } from '../bench/soak/ledger.ts';
import { planFaults } from '../bench/soak/plan.ts';
import { checkRecording, summarizeTrace } from '../bench/soak/recording-check.ts';
import type { TraceRecord } from '../protocol/trace/records.ts';
import { lossReasons } from '../trace/hosts/loss-reasons.ts';

const now = { begunMs: 100, endedMs: 200 };

/** Notes a write that has ended before the list. */
function write(ledger: Ledger, verb: Write['verb'], name: string, outcome: WriteOutcome, value = 0): Write {
  return Object.assign(ledger.begin(verb, name, value, 10), { outcome, endedMs: 20 });
}

function listed(name: string, { id }: Write): ApiObject {
  return { metadata: { name, uid: name, resourceVersion: '1' }, data: { write: String(id) } };
}

test('an acknowledged object that is missing is lost, unless somebody may have deleted it', () => {
  const ledger = new Ledger();
  write(ledger, 'create', 'a', 'acknowledged');
  write(ledger, 'create', 'b', 'acknowledged');
  write(ledger, 'delete', 'b', 'unknown');
  write(ledger, 'create', 'c', 'unknown');
  expect(ledger.check([], now)).toEqual(['a is lost: its creation was acknowledged (write 1)']);
});

test('a write that ends while the list is read may be in it or not', () => {
  const ledger = new Ledger();
  write(ledger, 'create', 'a', 'acknowledged').endedMs = 150;
  expect(ledger.check([], now)).toEqual([]);
});

test('a deleted object must not return, and a refused one must not appear', () => {
  const ledger = new Ledger();
  const a = write(ledger, 'create', 'a', 'acknowledged');
  const b = write(ledger, 'create', 'b', 'refused');
  write(ledger, 'delete', 'a', 'acknowledged');
  expect(ledger.check([listed('a', a), listed('b', b)], now)).toEqual([
    'a is there again: its deletion was acknowledged (write 3)',
    'b has write 2, which was refused',
  ]);
});

test('a counter must not go back', () => {
  const ledger = new Ledger();
  const first = write(ledger, 'update', 'counter', 'acknowledged', 1);
  write(ledger, 'update', 'counter', 'acknowledged', 2);
  write(ledger, 'update', 'counter', 'unknown', 3);
  expect(ledger.check([listed('counter', first)], now)).toEqual(['counter went back to 1: 2 was acknowledged']);
});

test('a plan depends on its seed alone, and no machine has two faults at a time', () => {
  const machines = { control: ['a', 'b', 'c'], workers: ['d', 'e'], spared: 'b' };
  const plan = planFaults('7', 12, machines);
  expect(planFaults('7', 12, machines)).toEqual(plan);
  expect(planFaults('8', 12, machines)).not.toEqual(plan);
  for (const [i, { machine, at, seconds }] of plan.entries())
    for (const next of plan.slice(i + 1)) if (next.machine === machine) expect(next.at).toBeGreaterThan(at + seconds);
  expect(plan.filter(({ machine, kind }) => machine === 'b' && ['kill', 'power'].includes(kind))).toEqual([]);
});

test('a recording may lack the marked end of a dead host, but nothing that NATS holds or that a host gave up', () => {
  const traceOf = (...records: object[]) =>
    summarizeTrace(records.map((record) => ({ host: 'a', ...record }) as TraceRecord));
  const begun = { what: 'host.begun' };
  const sent = { what: 'message.sent' };
  const gap = (count: number, why: string) => ({ what: 'records.lost', count, why });
  const held = traceOf(begun, sent, begun, sent);
  const problemsOf = (...records: object[]) => checkRecording(traceOf(...records), held).problems;
  expect(problemsOf(begun, sent, gap(-1, lossReasons.gone), begun, sent)).toEqual([]);
  expect(problemsOf(begun, sent, begun, sent)).toEqual([expect.stringMatching(/missing without a mark/)]);
  expect(problemsOf(begun, gap(1, lossReasons.discarded), begun, sent)).toEqual([
    '1 records of a are in NATS, and not in the trace',
  ]);
  expect(problemsOf(begun, sent, gap(7, lossReasons.dropped), begun, sent)).toEqual([
    `7 records of a are lost: ${lossReasons.dropped}`,
  ]);
  // One replica of the stream may lack a block that another one has.
  const many = Array.from({ length: 100 }, () => sent);
  const whole = traceOf(begun, ...many, sent);
  expect(checkRecording(traceOf(begun, ...many, gap(1, lossReasons.discarded)), whole).problems).toEqual([]);
  expect(checkRecording(traceOf(begun, ...many), whole).problems).toHaveLength(1);
});
