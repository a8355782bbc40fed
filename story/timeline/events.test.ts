import { expect, test } from 'vitest';
import type { KubernetesEvent } from '../../protocol/objects.ts';
import { timelineEventOf } from './events.ts';
import { TimelineGrouping } from './timeline-grouping.ts';

type EventSource = Partial<KubernetesEvent> & { about: string };

/** Returns the timeline lines for Events of one second. */
function told(...events: EventSource[]): string[] {
  const lines: string[] = [];
  const folder = new TimelineGrouping(({ text }) => lines.push(text));
  for (const { about, ...rest } of events) {
    const [kind, name = ''] = about.split('/') as [string, string];
    const event = { metadata: { name }, involvedObject: { kind, name }, type: 'Normal', ...rest } as KubernetesEvent;
    const moment = timelineEventOf(event, 0);
    if (moment !== undefined) folder.addEvent(moment);
  }
  folder.flush();
  return lines;
}

test('the scaling of ReplicaSets is reported with the new size only', () => {
  const scaling = (about: string, message: string): EventSource => ({ about, reason: 'ScalingReplicaSet', message });
  expect(
    told(
      scaling('Deployment/web', 'Scaled up replica set web-76d788dbc8 from 0 to 3'),
      scaling('Deployment/db', 'Scaled up replica set db-857bf9b7cf from 0 to 1'),
      scaling('Deployment/web', 'Scaled up replica set web-5989f7c6 from 0 to 1'),
      scaling('Deployment/web', 'Scaled down replica set web-76d788dbc8 from 3 to 2'),
    ),
  ).toEqual([
    'scaled up rs/db-857bf9b7cf to 1, rs/web-76d788dbc8 to 3, -5989f7c6 to 1',
    'scaled down rs/web-76d788dbc8 to 2',
  ]);
});

test('an image that cannot be pulled is reported once with its reason, and a reboot without its id', () => {
  const failed = (message: string): EventSource => ({ about: 'Pod/web', type: 'Warning', reason: 'Failed', message });
  expect(
    told(
      failed('Failed to pull image "web:2": not found'),
      failed('Error: ErrImagePull'),
      failed('Error: ImagePullBackOff'),
      failed('Error: context deadline exceeded'),
      {
        about: 'Node/node-1',
        type: 'Warning',
        reason: 'Rebooted',
        message: 'Node node-1 has been rebooted, boot id: 4e3c2768-c26f-6d3a-a297-38548ef62a92',
      },
    ),
  ).toEqual([
    'web: Failed: Failed to pull image "web:2": not found',
    'web: Failed: Error: context deadline exceeded',
    'node-1 has been rebooted',
  ]);
});

test('a completed Job is reported once, and not again by its CronJob', () => {
  expect(
    told(
      {
        about: 'CronJob/report',
        reason: 'SawCompletedJob',
        message: 'Saw completed job: report-1, condition: Complete',
      },
      { about: 'Job/report-1', reason: 'Completed', message: 'Job completed' },
    ),
  ).toEqual(['job/report-1 has completed']);
});

test('equal probe failures of several pods become one line without their addresses', () => {
  const failed = (name: string, message: string): EventSource => ({
    about: `Pod/${name}`,
    type: 'Warning',
    reason: 'Unhealthy',
    message,
  });
  const refused = (ip: string) =>
    `Readiness probe failed: Get "http://${ip}:80/healthz": dial tcp ${ip}:80: connect: connection refused`;
  expect(
    told(
      failed('web-a', refused('10.244.0.2')),
      failed('web-b', refused('10.244.1.2')),
      failed('web-a', 'Liveness probe failed: HTTP probe failed with statuscode: 500'),
      failed('web-b', 'Liveness probe failed: dial tcp 10.244.1.2:80: connect: connection refused'),
      failed('web-b', 'Liveness probe failed: cat: /tmp/healthy: No such file or directory'),
    ),
  ).toEqual([
    'web-a, -b: readiness probe failed: connect: connection refused',
    'web-a: liveness probe failed: HTTP probe failed with statuscode: 500',
    'web-b: liveness probe failed: connect: connection refused',
    'web-b: liveness probe failed: cat: /tmp/healthy: No such file or directory',
  ]);
});
