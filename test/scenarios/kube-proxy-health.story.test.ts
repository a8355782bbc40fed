/**
 * Goal: kube-proxy tells whoever asks whether it runs, and whether its node has endpoints of a Service.
 *
 * Method: a pod calls the ports that load balancers check.
 */

import { expect, test } from 'vitest';
import type { KubernetesObject, Pod, Service } from '../../protocol/objects.ts';
import { nodeAddress } from '../../protocol/subjects.ts';
import { startTestCluster } from '../test-cluster.ts';

const object = (kind: string, name: string, spec: object) =>
  ({ apiVersion: 'v1', kind, metadata: { name, labels: { app: name } }, spec }) as KubernetesObject;

function start() {
  const cluster = startTestCluster({ nodes: 2 });
  const shell = { name: 'main', image: 'curlimages/curl', command: ['sleep', '9999'] };
  cluster.create(object('Pod', 'web', { nodeName: 'node-1', containers: [{ name: 'main', image: 'nginx' }] }));
  cluster.create(object('Pod', 'asker', { nodeName: 'node-2', containers: [shell] }));
  const spec = {
    type: 'LoadBalancer',
    externalTrafficPolicy: 'Local',
    selector: { app: 'web' },
    ports: [{ port: 80 }],
  };
  const port = (cluster.create(object('Service', 'web', spec)) as Service).spec.healthCheckNodePort ?? 0;
  cluster.advance(20_000);
  const call = (pod: string, to: number, path = '/healthz') => {
    const url = `http://${cluster.get<Pod>('pods', pod).status?.hostIP}:${to}${path}`;
    const { exitCode, output } = cluster.exec('asker', ['curl', '-s', '-w', ' %{http_code}', url]);
    return exitCode === 0 ? output.replace(/\s+/g, ' ') : `exit ${exitCode}`;
  };
  return { cluster, port, call };
}

test("the healthCheckNodePort counts the node's endpoints, for as long as the Service has one", () => {
  const { cluster, port, call } = start();
  expect(call('web', port)).toMatch(/"name": "web" }, "localEndpoints": 1, .* 200$/);
  expect(call('asker', port)).toMatch(/"localEndpoints": 0, .* 503$/);
  cluster.patch('services', 'web', { spec: { externalTrafficPolicy: 'Cluster' } });
  cluster.advance(5000);
  expect(call('web', port)).toBe('exit 7');
});

test("kube-proxy's own port says whether the node stays, and all its ports close with it", () => {
  const { cluster, port, call } = start();
  expect(call('web', 10_256)).toMatch(/ 200$/);
  const taints = [{ key: 'ToBeDeletedByClusterAutoscaler', effect: 'NoSchedule' }];
  cluster.patch('nodes', 'node-1', { spec: { taints } });
  cluster.advance(1000);
  expect(['/healthz', '/livez', '/'].map((path) => call('web', 10_256, path).slice(-3))).toEqual(['503', '200', '404']);
  cluster.engine.crash(nodeAddress('c', 'node-1', 'kube-proxy'));
  expect([call('web', port), call('web', 10_256)]).toEqual(['exit 7', 'exit 7']);
});
