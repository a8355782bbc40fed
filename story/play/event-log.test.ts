/** Tests of the log of Events. */

import { expect, test } from 'vitest';
import { timelineEventOf } from '../timeline/events.ts';
import { EventLog } from './event-log.ts';

test('Events of events.k8s.io are told and counted, with their series', () => {
  // Regression: only those of core/v1 were, so a story saw nothing of the real kube-scheduler.
  const told: unknown[] = [];
  const log = new EventLog((event, atMs) => told.push(timelineEventOf(event, atMs)));
  const target = { resource: 'events.events.k8s.io', namespace: 'default' };
  const object = {
    metadata: { namespace: 'default', name: 'web.1' },
    regarding: { kind: 'Pod', name: 'web' },
    reason: 'FailedScheduling',
    note: 'no room',
    reportingController: 'default-scheduler',
    deprecatedSource: { component: '' },
  };
  const condition = { reason: 'FailedScheduling', about: 'pod/web', message: 'no room' };

  log.handleMessage({ type: 'object.create', body: { ...target, object } }, 5);
  expect(told).toMatchObject([{ who: 'kube-scheduler', subject: 'web', after: ': FailedScheduling: no room' }]);
  expect(log.countOf(condition)).toBe(1);

  log.handleMessage({ type: 'object.patch', body: { ...target, name: 'web.1', patch: { series: { count: 3 } } } }, 9);
  expect(log.countOf(condition)).toBe(3);
});

test('a leader election of controller-runtime is told under the name of its pod', () => {
  const component = 'operator-zl5sp_693669e0-c113-43e0-bdc2-c2e072cd90d6';
  const event = { reason: 'LeaderElection', involvedObject: {}, source: { component }, metadata: { name: 'lease.1' } };
  expect(timelineEventOf({ apiVersion: 'v1', kind: 'Event', ...event }, 0)?.who).toBe('operator-zl5sp');
});
