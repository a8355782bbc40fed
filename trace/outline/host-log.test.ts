/** Tests how the deaths of hosts and their lost links are read from records. */

import { expect, test } from 'vitest';
import type { TraceRecord } from '../../protocol/trace/records.ts';
import { lossReasons } from '../hosts/loss-reasons.ts';
import { describeStall } from '../stall-watch.ts';
import { HostLog } from './host-log.ts';

const addresses = { a: 'c.master.apiserver.0', b: 'c.node.b-1.kubelet', c: 'c.node.c-1.kubelet' };
type Host = keyof typeof addresses;

interface Minute {
  /** Whether a host runs in a second. */
  readonly runs?: (host: Host, second: number) => boolean;
  /** The seconds that a message takes; Infinity for one that is lost. */
  readonly delay?: (hosts: readonly Host[], second: number) => number;
  readonly more?: readonly (readonly [second: number, host: Host, record: object])[];
  readonly isDelayed?: boolean;
}

/** Returns the outages of a minute in which `b` and `c` exchange a message with `a` every second. */
function outagesOf({ runs = () => true, delay = () => 0, more = [], isDelayed = false }: Minute) {
  const records = [...more];
  let seq = 0;
  for (let second = 0; second <= 60; second++) {
    for (const host of ['a', 'b', 'c'] as const) {
      if (!runs(host, second)) continue;
      const about = { epochMs: second * 1000, actors: [[addresses[host], '']] };
      if (second === 0 || !runs(host, second - 1)) records.push([second, host, { what: 'host.begun', about }]);
      for (const other of host === 'a' ? (['b', 'c'] as const) : (['a'] as const)) {
        const message = { from: addresses[host], to: addresses[other], seq: seq++ };
        const arrives = second + 0.01 + delay([host, other], second);
        records.push([second, host, { what: 'message.sent', message }]);
        if (arrives < 60 && runs(other, second)) records.push([arrives, other, { what: 'message.delivered', message }]);
      }
    }
  }
  const log = new HostLog();
  for (const [second, host, record] of records.sort(([x], [y]) => x - y))
    log.handleRecord({ ...record, host, atMs: second * 1000 } as TraceRecord, second * 1000);
  const inSeconds = (ms: number | undefined) => ms && Math.round(ms / 1000);
  return log
    .outages(0, 60_000, () => isDelayed)
    .flatMap(({ absences }) => absences)
    .map(({ host, how, fromMs, toMs }) => [host, how, inSeconds(fromMs), inSeconds(toMs)]);
}

const during =
  (from: number, to: number, whom: Host, delay = Number.POSITIVE_INFINITY) =>
  (hosts: readonly Host[], second: number) =>
    hosts.includes(whom) && from <= second && second < to ? delay : 0;

test('a quiet minute has no outage, nor has one with slow messages', () => {
  expect(outagesOf({})).toEqual([]);
  expect(outagesOf({ delay: during(10, 30, 'b', 1) })).toEqual([]);
});

test('a host that says that it stood still has stalled, and the late messages are no lost link', () => {
  const delay = (hosts: readonly Host[], second: number) => during(10, 20, 'c', 20 - second)(hosts, second);
  const more = [[10, 'c', { what: 'fault.told', fault: describeStall(10_000) }]] as const;
  expect(outagesOf({ delay, more })).toEqual([['c', 'stalled', 10, 20]]);
});

test('a stall is where it began, also if its host has caught up before it says so', () => {
  const more = [[20, 'c', { what: 'fault.told', fault: describeStall(10_000, 10_000) }]] as const;
  expect(outagesOf({ more })).toEqual([['c', 'stalled', 10, 20]]);
});

test('a gap after which the same process goes on is no death', () => {
  const about = { epochMs: 0, actors: [] };
  const more = [
    [20.5, 'b', { what: 'records.lost', why: lossReasons.gone }],
    [20.9, 'b', { what: 'host.begun', about }],
  ] as const;
  expect(outagesOf({ more }).map(([host, how]) => [host, how])).toEqual([['b', 'unreachable']]);
});

test('a host that starts again had died, and the messages to it are no lost link', () => {
  expect(outagesOf({ runs: (host, second) => host !== 'b' || second <= 20 || second >= 40 })).toEqual([
    ['b', 'died', 20, 40],
  ]);
});

test.each([
  [undefined, [['b', 'silent', 20, undefined]]],
  [{ what: 'records.lost', why: lossReasons.killed }, [['b', 'died', 20, undefined]]],
  [{ what: 'host.ended', why: 'the host ended' }, [['b', 'stopped', 20, undefined]]],
  [{ what: 'host.ended', why: 'the recording was stopped' }, []],
])('records that end with %j mean %j', (last, outages) => {
  const more = last === undefined ? [] : [[20.1, 'b', last] as const];
  expect(outagesOf({ runs: (host, second) => host !== 'b' || second <= 20, more })).toEqual(outages);
});

test.each(['a', 'b'] as const)('lost messages are blamed on the host that all of them have in common: %s', (host) => {
  expect(outagesOf({ delay: during(10, 30, host) })).toEqual([[host, 'no contact', 10, 30]]);
});

test.each([
  [22, [['b', 'no contact', 10, 30]]],
  [
    25,
    [
      ['b', 'no contact', 10, 20],
      ['b', 'no contact', 25, 30],
    ],
  ],
])('a link that is back from second 20 to %i', (second, outages) => {
  const delay: Minute['delay'] = (...when) => during(10, 20, 'b')(...when) + during(second, 30, 'b')(...when);
  expect(outagesOf({ delay })).toEqual(outages);
});

test('messages that TCP delivers when the link is back show a cut too, unless a fault delays them', () => {
  const delay = (hosts: readonly Host[], second: number) => during(10, 30, 'c', 30 - second)(hosts, second);
  expect(outagesOf({ delay })).toEqual([['c', 'no contact', 10, 30]]);
  expect(outagesOf({ delay, isDelayed: true })).toEqual([]);
});

test('lost messages point to no host while the first records of another are missing', () => {
  const delay = during(10, 30, 'b');
  const message = { from: 'c.master.apiserver.1', to: addresses.b, seq: -1 };
  expect(outagesOf({ delay })).toHaveLength(1);
  expect(outagesOf({ delay, more: [[5, 'd' as Host, { what: 'message.sent', message }]] })).toEqual([]);
});
