/**
 * Goal: what happens when a certificate of a cluster ends is what happens in a cluster of kubeadm. Open connections go on,
 * new ones fail, and a component without a valid certificate of its own is refused at once.
 */

import { describe, expect, test } from 'vitest';
import { type CertificateName, endedLifetime, newLifetime } from '../../cluster/certificates/certificates.ts';
import { Kubectl } from '../../cluster/kubectl/kubectl.ts';
import type { ContainerFind } from '../../protocol/messages/streaming.ts';
import { clientAddress, controlPlaneAddress, nodeAddress } from '../../protocol/subjects.ts';
import { startTestCluster, type TestCluster } from '../test-cluster.ts';

const deployment = (replicas: number) => ({
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  metadata: { name: 'web' },
  spec: {
    replicas,
    selector: { matchLabels: { app: 'web' } },
    template: { metadata: { labels: { app: 'web' } }, spec: { containers: [{ name: 'web', image: 'nginx' }] } },
  },
});

function startWithPods(nodes = 2): TestCluster {
  const cluster = startTestCluster({ nodes });
  cluster.create(deployment(2));
  cluster.until('two pods are ready', () => cluster.readyPods().length === 2);
  return cluster;
}

const expire = ({ engine }: TestCluster, name: CertificateName, machine = 'master-0') =>
  engine.setCertificate(machine, name, endedLifetime(name, engine.now()), true);
const renew = ({ engine }: TestCluster, name: CertificateName, machine = 'master-0') =>
  engine.setCertificate(machine, name, newLifetime(name, engine.now()));

/** Records what components write into their logs from now on. */
function logOf({ engine }: TestCluster): string[] {
  const lines: string[] = [];
  engine.record({ logged: (address, _level, message) => lines.push(`${address}: ${message}`) });
  return lines;
}

const scheduler = controlPlaneAddress('c', 'scheduler', 0);
const apiserver = controlPlaneAddress('c', 'apiserver', 0);
const kubelet = nodeAddress('c', 'node-1', 'kubelet');

describe('the client certificate', () => {
  test('of the scheduler: no pod is placed until it is renewed and the scheduler has restarted', () => {
    const cluster = startWithPods();
    const log = logOf(cluster);
    expire(cluster, 'scheduler.conf');
    cluster.advance(30_000);
    expect(log).toContainEqual(
      expect.stringMatching(
        /^c\.master\.apiserver\.0: Unable to authenticate the request: x509: certificate has expired or is not yet valid: current time 2026-\S+Z is after 2026-\S+Z$/,
      ),
    );
    cluster.scale('deployments.apps', 'web', 3);
    const isPlaced = () => cluster.readyPods().length === 3;
    cluster.during(60_000, 'the new pod is not placed', () => !isPlaced());
    renew(cluster, 'scheduler.conf');
    cluster.during(60_000, 'the scheduler still has the old certificate', () => !isPlaced());
    cluster.engine.restart(scheduler);
    cluster.until('the pod is placed', isPlaced);
  });

  test('of a kubelet: it exits, its node becomes NotReady, and the pods run on', () => {
    const cluster = startWithPods(1);
    const log = logOf(cluster);
    expire(cluster, 'kubelet', 'node-1');
    cluster.until('the node is not ready', () => cluster.readyNodes().length === 0);
    expect(log).toContain(
      `${kubelet}: The currently active client certificate has expired and the server is responsive, exiting.`,
    );
    expect(cluster.engine.actors('c.node.node-1.pod.*.container.web')).toHaveLength(2);
    cluster.engine.restart(kubelet);
    cluster.during(30_000, 'the kubelet exits again', () => cluster.readyNodes().length === 0);
    renew(cluster, 'kubelet', 'node-1');
    cluster.engine.restart(kubelet);
    cluster.until('the node is ready', () => cluster.readyNodes().length === 1);
  });

  test('of the administrator: kubectl is refused', () => {
    const { cluster } = startWithPods();
    const kubectl = new Kubectl(cluster);
    expect(kubectl.list('pods')).toHaveLength(2);
    const { engine } = cluster;
    engine.setCertificate('master-0', 'admin.conf', endedLifetime('admin.conf', engine.now()), true);
    engine.runFor(1);
    const message = 'error: You must be logged in to the server (Unauthorized)';
    expect(() => kubectl.list('pods')).toThrow(message);
  });

  test('of the administrator, and that of the API server, count for clients outside the cluster', () => {
    const cluster = startTestCluster({ nodes: 1 });
    const gateway = cluster.engine.addExternalActor(clientAddress('c', 'gateway'), undefined, { machine: 'outside' });
    const listAs = (name: string) => {
      cluster.advance(1);
      gateway.request(apiserver, 'object.list', { resource: 'nodes', user: { name, groups: ['system:masters'] } });
      cluster.advance(1000);
      return gateway.received.at(-1)?.body;
    };
    expire(cluster, 'admin.conf');
    expect(listAs('kubernetes-admin')).toMatchObject({ status: { code: 401 } });
    expect(listAs('other')).toMatchObject({ code: 200 });
    renew(cluster, 'admin.conf');
    expire(cluster, 'apiserver');
    expect(listAs('other')).toMatchObject({ status: { message: expect.stringContaining('certificate has expired') } });
    renew(cluster, 'apiserver');
    expect(listAs('kubernetes-admin')).toMatchObject({ code: 200 });
  });

  test('of the API server for kubelets: logs and commands in containers are refused', () => {
    const cluster = startWithPods(1);
    const [pod] = cluster.readyPods();
    const gateway = cluster.engine.addExternalActor(clientAddress('c', 'gateway'), undefined, { machine: 'outside' });
    const find = () => {
      const body = { namespace: 'default', pod: pod?.metadata.name ?? '', container: 'web', purpose: 'log' } as const;
      gateway.request<ContainerFind>(kubelet, 'container.find', body);
      cluster.advance(1000);
      return gateway.received.at(-1);
    };
    expect(find()?.type).toBe('container.found');
    expire(cluster, 'apiserver-kubelet-client');
    cluster.advance(1);
    expect(find()).toMatchObject({ type: 'container.unfound', body: { code: 401, message: 'Unauthorized' } });
    renew(cluster, 'apiserver-kubelet-client');
    expect(find()?.type).toBe('container.found');
  });
});

describe('the certificate of the API server', () => {
  test('keeps out who connects anew, and nobody else', () => {
    const cluster = startWithPods();
    const log = logOf(cluster);
    expire(cluster, 'apiserver');
    cluster.during(120_000, 'all nodes are ready', () => cluster.readyNodes().length === 2, 10_000);
    cluster.engine.restart(kubelet);
    cluster.until('a node is not ready', () => cluster.readyNodes().length === 1);
    expect(log).toContainEqual(expect.stringMatching(/kubelet: tls: failed to verify certificate: x509: /));
    renew(cluster, 'apiserver');
    cluster.until('the node is ready again', () => cluster.readyNodes().length === 2);
  });

  test('for etcd: the server works on until it restarts', () => {
    const cluster = startWithPods();
    expire(cluster, 'apiserver-etcd-client');
    cluster.advance(60_000);
    cluster.scale('deployments.apps', 'web', 3);
    cluster.until('there are three pods', () => cluster.readyPods().length === 3);
    cluster.engine.restart(apiserver);
    const isServed = () =>
      cluster.call('object.get', { resource: 'namespaces', name: 'default' }).type === 'request.succeeded';
    cluster.during(60_000, 'the API server does not start', () => !isServed(), 10_000);
    renew(cluster, 'apiserver-etcd-client');
    cluster.until('the API server serves', isServed);
  });
});

test('a clock that is years ahead ends all certificates for its machine, until it is right again', () => {
  const cluster = startWithPods();
  const kubelets = () => cluster.engine.actors('c.node.*.kubelet').length;
  cluster.engine.setClock('master-0', { offsetMs: 2 * 365 * 24 * 3_600_000 });
  cluster.until('all kubelets have ended', () => kubelets() === 0);
  // The controller manager is refused, too: nobody marks the nodes.
  cluster.during(120_000, 'the nodes are shown as ready', () => cluster.readyNodes().length === 2, 10_000);
  cluster.engine.setClock('master-0', { offsetMs: 0 });
  cluster.until('the nodes are not ready', () => cluster.readyNodes().length === 0);
  for (const node of ['node-1', 'node-2']) cluster.engine.restart(nodeAddress('c', node, 'kubelet'));
  cluster.until('the nodes are ready again', () => cluster.readyNodes().length === 2);
});

test('a clock that is hours off changes nothing, as the certificates are older than a day', () => {
  const cluster = startWithPods(1);
  cluster.engine.setClock('master-0', { offsetMs: -5 * 3_600_000 });
  cluster.engine.restart(kubelet);
  cluster.during(60_000, 'the node stays ready', () => cluster.readyNodes().length === 1, 5_000);
});

test('the end of the authority ends everything', () => {
  const cluster = startWithPods();
  expire(cluster, 'ca');
  cluster.advance(30_000);
  expect(cluster.engine.actors('c.node.*.kubelet')).toEqual([]);
});
