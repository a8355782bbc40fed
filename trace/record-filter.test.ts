/** Tests of the selection of records by time, actor, type and API object; a record must match all parts of a query. */

import { expect, test } from 'vitest';
import { findByAnyName, type ResourceKind } from '../protocol/kubernetes/resources.ts';
import type { RecordedMessage, TraceRecord } from '../protocol/trace/records.ts';
import { RecordFilter, type RecordQuery } from './record-filter.ts';

const message = {
  type: 'pod.bind',
  body: { resource: 'pods', namespace: 'default', name: 'web' },
  from: 'c.master.scheduler.0',
  to: 'c.master.apiserver',
} as RecordedMessage;
const at = (clockMs: number) => ({ atMs: clockMs + 5, clockMs, host: '' });
const delivered: TraceRecord = {
  ...at(100),
  what: 'message.delivered',
  message,
  receiver: 'c.master.apiserver.1',
  isUnordered: false,
};
const fired: TraceRecord = {
  ...at(100),
  what: 'timer.fired',
  address: 'c.node.n1.kubelet',
  timer: 't',
  seq: 1,
  causeFrom: '',
  causeSeq: 0,
};
const lost: TraceRecord = { ...at(100), what: 'records.lost', count: 3, why: 'the disk was full' };
const pod = findByAnyName('pod') as ResourceKind;

const accepts = (query: RecordQuery, record: TraceRecord) => new RecordFilter(query).accepts(record);

test('an empty query accepts all records', () => {
  for (const record of [delivered, fired, lost]) expect(accepts({}, record)).toBe(true);
});

test('times are those of the common clock, and both ends are included', () => {
  expect(accepts({ fromMs: 100, toMs: 100 }, delivered)).toBe(true);
  expect(accepts({ fromMs: 101 }, delivered)).toBe(false);
  expect(accepts({ toMs: 99 }, delivered)).toBe(false);
});

test('a subject matches the sender, the addressee or the receiver of a message, or the actor of another record', () => {
  for (const subject of ['c.master.scheduler.*', 'c.master.apiserver', 'c.*.apiserver.1', 'c.master.>']) {
    expect(accepts({ subjects: [subject] }, delivered)).toBe(true);
  }
  expect(accepts({ subjects: ['c.node.>'] }, delivered)).toBe(false);
  expect(accepts({ subjects: ['c.node.>'] }, fired)).toBe(true);
  expect(accepts({ subjects: ['c.node.>', 'c.master.>'] }, delivered)).toBe(true);
});

test('types and objects only match messages, and * stands for any text', () => {
  expect(accepts({ types: ['pod.*'] }, delivered)).toBe(true);
  expect(accepts({ types: ['pod'] }, delivered)).toBe(false);
  expect(accepts({ types: ['pod.*'] }, fired)).toBe(false);
  expect(accepts({ object: { kind: pod, name: 'web' } }, delivered)).toBe(true);
  expect(accepts({ object: { kind: pod, name: 'db' } }, delivered)).toBe(false);
});

test('a record must match all parts of a query', () => {
  const query: RecordQuery = { fromMs: 0, subjects: ['c.master.>'], types: ['pod.*'], object: { kind: pod } };
  expect(accepts(query, delivered)).toBe(true);
  expect(accepts({ ...query, types: ['object.*'] }, delivered)).toBe(false);
});

test('a gap in the trace is always included if it is within the time', () => {
  expect(accepts({ subjects: ['c.x'], types: ['x'] }, lost)).toBe(true);
  expect(accepts({ toMs: 50 }, lost)).toBe(false);
});

test('a subject matches the actors that a message passes on its way', () => {
  const options = { via: ['c.node.n1.network', 'c.node.n2.network'] };
  const passing: TraceRecord = { ...delivered, message: { ...message, options } };
  expect(accepts({ subjects: ['c.node.n2.network'] }, passing)).toBe(true);
  expect(accepts({ subjects: ['c.node.n3.network'] }, passing)).toBe(false);
});
