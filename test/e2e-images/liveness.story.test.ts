/** The kubelet's probes and hooks, against agnhost's servers that become unhealthy. */

import { beforeAll, expect, test } from 'vitest';
import { startTestCluster } from '../test-cluster.ts';
import { startPod, statusOf } from './image-cluster.ts';

const cluster = startTestCluster({ nodes: 1 });
const probe = (handler: object) => ({
  livenessProbe: { ...handler, initialDelaySeconds: 2, periodSeconds: 5, failureThreshold: 1 },
});
const http = (path: string) => ({ args: ['liveness'], ...probe({ httpGet: { port: 8080, path } }) });
const grpc = (args: string[], service?: string) => ({
  args: ['grpc-health-checking', ...args],
  ...probe({ grpc: { port: 5000, service } }),
});
const redirects = (times: number): string =>
  times === 0 ? '/started' : `/redirect?loc=${encodeURIComponent(redirects(times - 1))}`;
const missing = { httpGet: { host: '10.244.0.2', port: 8080, path: '/missing' } };

const cases: [name: string, container: object, isKilled: boolean, event: string | undefined][] = [
  ['healthz', http('/healthz'), true, 'Liveness probe failed: HTTP probe failed with statuscode: 500'],
  ['local-redirect', http('/redirect?loc=/healthz'), true, 'statuscode: 500'],
  ['nine-redirects', http(redirects(9)), false, undefined],
  ['ten-redirects', http(redirects(10)), true, 'stopped after 10 redirects'],
  [
    'other-host',
    http('/redirect?loc=http://example.com/'),
    false,
    'Liveness probe warning: Probe terminated redirects',
  ],
  ['serving', grpc(['--service=a'], 'a'), false, undefined],
  ['not-serving', grpc(['--delay-unhealthy-sec', '5']), true, 'service unhealthy (responded with "NOT_SERVING")'],
  ['unknown-service', grpc([], 'a'), true, 'code = NotFound desc = unknown service'],
  ['exec-probe', probe({ exec: { command: ['/agnhost', 'nope'] } }), true, 'unknown command "nope"'],
  ['hook-with-404', { lifecycle: { postStart: missing } }, false, undefined],
];

beforeAll(() => {
  missing.httpGet.host = startPod(cluster, 'server', { args: ['liveness'] }).status?.podIP ?? '';
  for (const [name, container] of cases) startPod(cluster, name, container);
  cluster.advance(20_000);
});

test.each(cases)('%s', (name, _, isKilled, event) => {
  expect(statusOf(cluster, name)?.state?.terminated !== undefined).toBe(isKilled);
  const events = cluster.events(name).filter((text) => /probe (failed|warning)|Hook/.test(text));
  expect(events.slice(0, 1)).toEqual(event === undefined ? [] : [expect.stringContaining(event)]);
});
