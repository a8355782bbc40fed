/** Tests of what the page says of a cluster that ran before it was opened, and that is quiet now. */

import { expect, test } from 'vitest';
import type { KeyValue } from '../../protocol/messages/etcd.ts';
import type { KubernetesEvent } from '../../protocol/objects.ts';
import { toRfc3339 } from '../../protocol/time.ts';
import type { TrackLine } from '../snapshot/cluster-change.ts';
import { RunSentences } from './run-sentences.ts';

const epochMs = Date.UTC(2026, 0, 1);

function waitingEvent(pod: string, atMs: number): KubernetesEvent {
  const time = toRfc3339(epochMs + atMs);
  return {
    apiVersion: 'v1',
    kind: 'Event',
    metadata: { name: `${pod}.1`, namespace: 'default', creationTimestamp: time },
    involvedObject: { kind: 'Pod', name: pod, namespace: 'default' },
    type: 'Warning',
    reason: 'FailedScheduling',
    message: '0/1 nodes are available: 1 Insufficient cpu.',
    source: { component: 'default-scheduler' },
    firstTimestamp: time,
    lastTimestamp: time,
    count: 1,
  } as KubernetesEvent;
}

function stored(event: KubernetesEvent): KeyValue {
  const key = `/registry/events/default/${event.metadata.name}`;
  return { key, value: event, createRevision: 1, modRevision: 1, version: 1, lease: 0 };
}

// Regression: a page that was opened later said "Nothing yet", though the Events told why each pod waits.
test('the Events from before the page was opened are told in the order of their times', () => {
  const lines: TrackLine[] = [];
  const sentences = new RunSentences(epochMs, (line) => lines.push(line));
  sentences.tellPast([stored(waitingEvent('late', 60_000)), stored(waitingEvent('early', 5_000))]);
  expect(lines.map(({ atMs, text }) => [atMs, text.split(':')[0]])).toEqual([
    [5_000, 'early'],
    [60_000, 'late'],
  ]);
  expect(lines[0]?.text).toContain('Insufficient cpu');
});

// Regression: the last sentence of a quiet cluster was held back until something else happened.
test('a sentence is told a second later, though nothing follows', () => {
  const lines: TrackLine[] = [];
  const sentences = new RunSentences(epochMs, (line) => lines.push(line));
  const body = { resource: 'events', object: waitingEvent('web', 5_000) };
  sentences.sent({ type: 'object.create', body } as never, epochMs + 5_000);
  sentences.passTime(epochMs + 5_500);
  expect(lines).toEqual([]);
  sentences.passTime(epochMs + 6_000);
  expect(lines).toHaveLength(1);
});

// Regression: each fault of a live cluster was told twice, as `power off node-3` and as `crash node-3`.
test('records tell a fault once too', () => {
  const lines: string[] = [];
  const sentences = new RunSentences(0, ({ text }) => lines.push(text));
  const at = { atMs: 5, clockMs: 5, host: '' };
  const tell = (deed: object, fault: string) => {
    sentences.handleFaultRecord({ ...at, what: 'input.entered', input: { deed } });
    sentences.handleFaultRecord({ ...at, what: 'fault.told', fault });
  };
  tell({ do: 'pause', args: ['c.master.dns.0', 1000] }, 'pause c.master.dns.0 for 1000 ms');
  tell({ do: 'tellFault', args: ['pause dns-0', { id: 'pause dns-0', is: 'begin' }] }, 'pause dns-0');
  sentences.flush();
  expect(lines).toEqual(['pause dns-0']);
});

test('a fault is told once, by the name that its command has', () => {
  const lines: TrackLine[] = [];
  const sentences = new RunSentences(epochMs, (line) => lines.push(line));
  sentences.faultReported('power off node-3', epochMs + 5_000);
  sentences.faultReported('crash node-3', epochMs + 5_009, { id: 'a', is: 'begin' });
  sentences.faultReported('crash c.master.etcd.0', epochMs + 6_000);
  sentences.flush();
  expect(lines.map(({ text }) => text)).toEqual(['crash node-3', 'crash etcd 0 on master-0']);
});
