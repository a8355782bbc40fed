/** Random histories of a run, as calls of a recorder, with the records that a reader must return for them. */

import * as fc from 'fast-check';
import type { Recorder } from '../../engine/core/recorder.ts';
import type { Message } from '../../protocol/message.ts';
import type { RecordedMessage, TraceRecord } from '../../protocol/trace/records.ts';

/** A call of a recorder. */
export type RecorderCall = (recorder: Recorder) => void;

/** The beginning of the random runs. */
export const baseMs = Date.UTC(2026, 0, 1);

const addresses = ['c.master.etcd.0', 'c.master.apiserver', 'c.node.n1.kubelet', 'c.node.n1.pod.x%2Ey', 'outside', ''];
const address = fc.constantFrom(...addresses);
/** Times that are mostly whole µs, and some that are not. */
const time = fc.oneof(
  fc.nat(10_000_000).map((us) => baseMs + us / 1000),
  fc.double({ min: baseMs, max: baseMs + 1e6, noNaN: true }),
);

/** Any plain data: what messages contain, and values that JSON does not have. */
export const anything = fc.oneof(
  fc.jsonValue({ maxDepth: 3 }),
  fc.anything({
    withBigInt: true,
    withMap: true,
    withSet: true,
    withDate: true,
    maxDepth: 3,
    withNullPrototype: false,
  }),
);

const options = fc.record(
  {
    via: fc.array(address, { minLength: 1, maxLength: 4 }),
    resends: fc.constantFrom('data', 'opening'),
    connection: fc.string(),
  },
  { requiredKeys: [], noNullPrototype: true },
);

const message: fc.Arbitrary<RecordedMessage> = fc.record(
  {
    type: fc.constantFrom('object.create', 'stream.keep-alive', 'packet.forward'),
    body: anything,
    from: address,
    to: address,
    seq: fc.oneof(fc.nat(20), fc.nat(2 ** 50)),
    causeFrom: address,
    causeSeq: fc.nat(20),
    sentAt: time,
    request: fc.oneof(fc.constant(0), fc.maxSafeNat()),
    stream: fc.oneof(fc.constant(0), fc.nat(300)),
    place: fc.nat(300),
    role: fc.nat(6),
    options: fc.option(options, { nil: undefined }),
  },
  { noNullPrototype: true },
);

/** A call, and the record that it must produce, without host and common time. */
interface ExpectedRecord {
  readonly call: RecorderCall;
  readonly record: Record<string, unknown>;
}

function messageCalls(recorded: RecordedMessage, atMs: number, receiver: string): ExpectedRecord[] {
  const sent = recorded as unknown as Message;
  return [
    { call: (to) => to.sent?.(sent, atMs), record: { what: 'message.sent', atMs, message: recorded } },
    {
      call: (to) => to.delivered?.(sent, receiver, atMs, () => undefined),
      record: { what: 'message.delivered', atMs, message: recorded, receiver, isUnordered: false },
    },
    {
      call: (to) => to.dropped?.(sent, receiver, 'a fault', atMs),
      record: { what: 'message.dropped', atMs, message: recorded, receiver, why: 'a fault' },
    },
  ];
}

const messageHistory = fc
  .tuple(message, time, address, fc.subarray([0, 1, 1, 2]))
  .map(([given, atMs, receiver, which]) => {
    const calls = messageCalls(given, atMs, receiver);
    return which.map((i) => calls[i] as ExpectedRecord);
  });

const actorHistory = fc
  .tuple(address, time, anything, fc.nat(1000), fc.nat(8))
  .map(([who, atMs, data, seq, which]): ExpectedRecord[] => {
    const spawned = {
      address: who,
      kind: 'pod',
      incarnation: seq,
      machine: 'm',
      parent: '',
      isDetached: true,
      input: data,
      clocks: { boots: seq, bootedMs: atMs, setAheadMs: 0, driftPpm: 0, driftFromMs: 0, gainedMs: 0 },
    };
    const cause = which % 2 === 0 ? { causeFrom: who, causeSeq: which } : { causeFrom: '', causeSeq: 0 };
    const evidence = { type: 'server.awaited', pod: who, server: seq, isOver: false } as const;
    const ended = { address: who, kind: 'pod', parent: 'c.node.n1.kubelet', reason: 'crashed' as const, error: 'oh' };
    const all: ExpectedRecord[] = [
      {
        call: (to) => to.timerFired?.(who, { name: 'untilDue', ...cause }, seq, atMs),
        record: { what: 'timer.fired', atMs, address: who, timer: 'untilDue', seq, ...cause },
      },
      {
        call: (to) => to.stepped?.(who, { type: 'pod.bind' }, seq % 2 === 0, { a: { b: 'c' } }, atMs),
        record: {
          what: 'actor.stepped',
          atMs,
          address: who,
          event: 'pod.bind',
          isAnswered: seq % 2 === 0,
          state: { a: { b: 'c' } },
        },
      },
      { call: (to) => to.spawned?.(spawned, atMs), record: { what: 'actor.spawned', atMs, ...spawned } },
      { call: (to) => to.ended?.(ended, atMs), record: { what: 'actor.ended', atMs, ...ended } },
      {
        call: (to) => to.diskFound?.(who, { wal: [data] }, atMs),
        record: { what: 'disk.found', atMs, address: who, files: { wal: [data] } },
      },
      {
        call: (to) => to.clocksSet?.('node-1', spawned.clocks, atMs),
        record: { what: 'clocks.set', atMs, address: 'node-1', clocks: spawned.clocks },
      },
      {
        call: (to) => to.diskWritten?.(who, 'append', 'wal', [data, data], atMs),
        record: { what: 'disk.written', atMs, address: who, operation: 'append', file: 'wal', records: [data, data] },
      },
      {
        call: (to) => to.logged?.(who, 'info', 'so', undefined, atMs),
        record: { what: 'line.logged', atMs, address: who, level: 'info', message: 'so', fields: undefined },
      },
      {
        call: (to) => to.reported?.(who, evidence, atMs),
        record: { what: 'evidence.reported', atMs, address: who, evidence },
      },
    ];
    return [all[which] as ExpectedRecord];
  });

/** Generates a random history. */
export const history: fc.Arbitrary<ExpectedRecord[]> = fc
  .array(fc.oneof(messageHistory, actorHistory), { maxLength: 40 })
  .map((parts) => parts.flat());

/** Returns a record without the fields that the file adds. */
export function withoutOrigin(record: TraceRecord): Record<string, unknown> {
  const { host, clockMs, ...rest } = record;
  return rest;
}
