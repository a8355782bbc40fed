/**
 * Goal: Istio's proxy starts and stops as the real one does, and keeps a Job from completing.
 *
 * Method: pods have the proxy among their containers, as `istioctl kube-inject` writes it.
 */

import { expect, test } from 'vitest';
import type { Container, KubernetesObject, Pod } from '../../protocol/objects.ts';
import { startTestCluster } from '../test-cluster.ts';

const image = 'docker.io/istio/proxyv2';
const proxy: Container = { name: 'istio-proxy', image, args: ['proxy', 'sidecar'], ports: [{ containerPort: 15_090 }] };
const app: Container = { name: 'app', image: 'registry.example/app' };
const pod = (spec: object) => ({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'web' }, spec }) as Pod;

const quit = 'sleep 10; curl -sf -X POST http://localhost:15020/quitquitquit';

test.each([
  ['never completes beside the proxy', { containers: [app, proxy] }, 'Running'],
  [
    'completes if it tells the proxy to quit',
    { containers: [{ ...app, command: ['sh', '-c', quit] }, proxy] },
    'Succeeded',
  ],
  [
    'completes beside a native sidecar',
    { containers: [app], initContainers: [{ ...proxy, restartPolicy: 'Always' }] },
    'Succeeded',
  ],
])('a Job %s', (_, spec, phase) => {
  const cluster = startTestCluster({ nodes: 1 });
  const template = { spec: { restartPolicy: 'Never', ...spec } };
  cluster.create({
    apiVersion: 'batch/v1',
    kind: 'Job',
    metadata: { name: 'task' },
    spec: { template },
  } as KubernetesObject);
  cluster.advance(60_000);
  const [{ status }] = cluster.pods() as [Pod];
  expect(status?.containerStatuses?.find(({ name }) => name === 'app')?.state?.terminated?.exitCode).toBe(0);
  expect(status?.phase).toBe(phase);
});

function startHeld(startupMs: number) {
  const cluster = startTestCluster({ nodes: 1, images: [{ image, workload: { startupMs } }] });
  const lifecycle = { postStart: { exec: { command: ['pilot-agent', 'wait'] } } };
  cluster.create(pod({ containers: [{ ...proxy, lifecycle }, app] }));
  return cluster;
}

test('`pilot-agent wait` holds the application until the proxy is ready', () => {
  const cluster = startHeld(20_000);
  const ms = cluster.until('the pod is ready', () => cluster.readyPods().length === 1);
  expect(ms).toBeGreaterThan(20_000);
  expect(ms).toBeLessThan(30_000);
});

test('and gives up after a minute', () => {
  const cluster = startHeld(100_000);
  const hasFailed = () => cluster.events('web').join().includes('FailedPostStartHook');
  expect(cluster.until('the hook fails', hasFailed, { withinMs: 80_000 })).toBeGreaterThan(60_000);
});

const drain = ['pilot-agent', 'request', '--debug-port=15020', 'POST', 'drain'];

test.each([
  ['5 s by default', {}, 5000],
  [
    'its terminationDrainDuration',
    { env: [{ name: 'PROXY_CONFIG', value: '{"terminationDrainDuration":"20s"}' }] },
    20_000,
  ],
  ['no time after a hook has drained it', { lifecycle: { preStop: { exec: { command: drain } } } }, 0],
])('after SIGTERM the proxy goes on for %s', (_, settings, drainMs) => {
  const cluster = startTestCluster({ nodes: 1 });
  cluster.create(pod({ containers: [app, { ...proxy, ...settings }] }));
  cluster.advance(15_000);
  cluster.delete('pods', 'web');
  const ms = cluster.until('the pod is gone', () => cluster.pods().length === 0);
  expect(ms).toBeGreaterThanOrEqual(drainMs);
  expect(ms).toBeLessThan(drainMs + 3000);
});
