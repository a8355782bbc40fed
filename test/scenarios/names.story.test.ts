/**
 * Goal: programs look names up as the resolver in their pod does.
 *
 * Method: Pods with different DNS settings look names up, also while a link loses packets.
 */

import { describe, expect, test } from 'vitest';
import type { Pod } from '../../protocol/objects.ts';
import { startTestCluster, type TestCluster } from '../test-cluster.ts';
import { toolsPod, webService } from '../web.ts';

/** Starts pods in a cluster with the Service `web`, and waits until they run. */
function startPods(cluster: TestCluster, pods: Readonly<Record<string, Partial<Pod['spec']>>>): void {
  cluster.create(webService());
  cluster.create(webService({ clusterIP: 'None', selector: { app: 'nobody' } }, { name: 'nobody' }));
  for (const [name, spec] of Object.entries(pods)) cluster.create(toolsPod({ name }, spec));
  cluster.until('the pods run', () =>
    Object.keys(pods).every((name) => cluster.get<Pod>('pods', name).status?.phase === 'Running'),
  );
}

/** The nodes have a search domain of their own. */
const corp = { kubelet: { 'resolv-conf': 'search corp.example\nnameserver 172.18.0.1\n' } };

describe('a pod', () => {
  const cluster = startTestCluster({ nodes: 1, settings: corp });
  const ownServer = { nameservers: ['1.1.1.1'], options: [{ name: 'ndots', value: '2' }] };
  startPods(cluster, {
    plain: {},
    host: { hostNetwork: true },
    'host-with-dns': { hostNetwork: true, dnsPolicy: 'ClusterFirstWithHostNet' },
    own: { dnsPolicy: 'None', dnsConfig: ownServer },
    aliased: { hostAliases: [{ ip: '10.1.2.3', hostnames: ['db.corp', 'db'] }] },
  });
  const run = (pod: string, command: string) => cluster.exec(pod, command.split(' '));

  test('of the host network finds no Service, unless its policy is ClusterFirstWithHostNet', () => {
    expect(run('plain', 'getent hosts web').output).toMatch(/^10\.\S+ +web\.default\.svc\.cluster\.local\n$/);
    expect(run('host', 'nslookup web')).toMatchObject({ exitCode: 1 });
    expect(run('host', 'nslookup web').output).toContain("can't find web: NXDOMAIN");
    expect(run('host', 'nslookup example.com').exitCode).toBe(0);
    expect(run('plain', 'nslookup nobody').output).toContain("** server can't find nobody: NXDOMAIN");
    expect(run('plain', 'nslookup -type=aaaa web').output).toContain("*** Can't find web: No answer");
    expect(run('host-with-dns', 'nslookup web').exitCode).toBe(0);
  });

  test('has the files that its look-ups follow', () => {
    expect(run('plain', 'cat /etc/resolv.conf').output).toBe(
      'search default.svc.cluster.local svc.cluster.local cluster.local corp.example\nnameserver 10.96.0.10\noptions ndots:5\n',
    );
    expect(run('host', 'cat /etc/resolv.conf').output).toBe('search corp.example\nnameserver 172.18.0.1\n');
    expect(run('own', 'cat /etc/resolv.conf').output).toBe('nameserver 1.1.1.1\noptions ndots:2\n');
    expect(run('own', 'nslookup web.default.svc.cluster.local').exitCode).toBe(1);
    expect(run('aliased', 'cat /etc/hosts').output).toContain('10.1.2.3\tdb.corp\tdb\n');
    expect(run('aliased', 'getent hosts db').output).toMatch(/^10\.1\.2\.3 /);
    // `nslookup` asks the DNS server alone.
    expect(run('aliased', 'nslookup db').exitCode).toBe(1);
  });
});

test('each lost packet of a look-up costs 5 s, and a final dot saves most of them', () => {
  const cluster = startTestCluster({ nodes: 1, settings: corp });
  startPods(cluster, { client: {} });
  const between = { a: ['node-1'], b: ['*'] };
  const slowShare = (name: string, count: number) => {
    let slow = 0;
    for (let i = 0; i < count; i++) {
      const startedAt = cluster.engine.now();
      cluster.exec('client', ['getent', 'hosts', name]);
      if (cluster.engine.now() - startedAt >= 5000) slow += 1;
    }
    return slow / count;
  };
  cluster.engine.addMessageFault({ type: 'name.*', between, probability: 0.01 }, 'drop');

  // Five names, each with two queries and two answers.
  expect(slowShare('api.example.com', 300)).toBeCloseTo(1 - 0.99 ** 20, 1);
  expect(slowShare('api.example.com.', 150)).toBeLessThan(0.06);
});
