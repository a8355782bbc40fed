/**
 * Goal: NetworkPolicies decide which pods can connect, as the truth tables of Kubernetes's own policy tests say.
 *
 * Method: pods in two namespaces and on two nodes connect to each other, by address, by name and from outside, while
 * policies come and go.
 */

import { beforeAll, describe, expect, test } from 'vitest';
import type { NetworkPolicyPort } from '../../protocol/api-types/networking-v1.ts';
import type { NetworkPolicy, Pod } from '../../protocol/objects.ts';
import { startTestCluster, type TestCluster } from '../test-cluster.ts';
import { addressOf } from '../web.ts';

type PolicySpec = NonNullable<NetworkPolicy['spec']>;

/** The pods: `x/a` and `y/a` on node-1, `x/b` and `y/b` on node-2. Each serves on port 80 (web) and 81. */
const names = ['x/a', 'x/b', 'y/a', 'y/b'] as const;
type PodName = (typeof names)[number];

function podNamed(key: PodName): Pod {
  const [namespace = '', name = ''] = key.split('/');
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, namespace, labels: { pod: name } },
    spec: {
      nodeName: name === 'a' ? 'node-1' : 'node-2',
      containers: [
        {
          name: 'server',
          image: 'example.com/server',
          ports: [{ name: 'web', containerPort: 80 }, { containerPort: 81 }],
          readinessProbe: { httpGet: { path: '/', port: 80 }, periodSeconds: 1, failureThreshold: 1 },
        },
      ],
    },
  };
}

describe('a NetworkPolicy', () => {
  let cluster: TestCluster;
  let addresses: Map<PodName, string>;

  beforeAll(() => {
    cluster = startTestCluster({ nodes: 2 });
    for (const name of ['x', 'y']) {
      cluster.create({ apiVersion: 'v1', kind: 'Namespace', metadata: { name, labels: { team: name } } });
    }
    cluster.advance(1000);
    for (const name of names) cluster.create(podNamed(name));
    const service = {
      metadata: { name: 'b', namespace: 'x' },
      spec: { selector: { pod: 'b' }, ports: [{ port: 80 }] },
    };
    cluster.create({ apiVersion: 'v1', kind: 'Service', ...service });
    cluster.until('all pods serve', () => cluster.readyPods().length === names.length);
    addresses = new Map(names.map((name) => [name, addressOf(cluster.get<Pod>('pods', name))]));
  });

  const connects = (from: PodName, to: string, port = 80) =>
    cluster.exec(from, ['nc', '-z', '-w', '5', to, String(port)]).exitCode === 0;

  /** Returns the pairs of pods that can connect, as `x/a > y/b`. */
  const allowed = (port = 80) =>
    names.flatMap((from) =>
      names.filter((to) => to !== from && connects(from, addresses.get(to) ?? '', port)).map((to) => `${from} > ${to}`),
    );
  const allPairs = names.flatMap((from) => names.filter((to) => to !== from).map((to) => `${from} > ${to}`));
  const without = (isDenied: RegExp) => allPairs.filter((pair) => !isDenied.test(pair));

  /** Applies policies in namespace x, calls a function, and deletes them. */
  function withPolicies(specs: readonly Partial<PolicySpec>[], check: () => void): void {
    specs.forEach((spec, i) => {
      const metadata = { name: `p${i}`, namespace: 'x' };
      const policy: NetworkPolicy = {
        apiVersion: 'networking.k8s.io/v1',
        kind: 'NetworkPolicy',
        metadata,
        spec: { podSelector: {}, ...spec },
      };
      cluster.create(policy);
    });
    cluster.advance(1000);
    try {
      check();
    } finally {
      specs.forEach((_, i) => {
        cluster.delete('networkpolicies.networking.k8s.io', `x/p${i}`);
      });
      cluster.advance(1000);
    }
  }

  const a = { matchLabels: { pod: 'a' } };
  const teamY = { matchLabels: { team: 'y' } };

  test.each<[string, Partial<PolicySpec>[], RegExp]>([
    ['that allows nothing in isolates its namespace', [{ policyTypes: ['Ingress'] }], /> x/],
    ['that allows nothing out keeps its pods from connecting', [{ policyTypes: ['Egress'] }], /x.. >/],
    [
      'of egress alone does not restrict who connects to its pods',
      [{ podSelector: a, policyTypes: ['Egress'] }],
      /x.a >/,
    ],
    ['with an empty rule allows everybody', [{ ingress: [{}] }], /nobody/],
    ['selects the pods it isolates', [{ podSelector: a }], /> x.a/],
    [
      'allows pods of its own namespace by their labels',
      [{ ingress: [{ from: [{ podSelector: a }] }] }],
      /(y..|x.b) > x/,
    ],
    ['allows whole namespaces', [{ ingress: [{ from: [{ namespaceSelector: teamY }] }] }], /x.. > x/],
    [
      'allows some pods of some namespaces',
      [{ ingress: [{ from: [{ namespaceSelector: teamY, podSelector: a }] }] }],
      /(x..|y.b) > x/,
    ],
    [
      'allows pods of the own namespace or of another, if it names them apart',
      [{ ingress: [{ from: [{ namespaceSelector: teamY }, { podSelector: a }] }] }],
      /x.b > x/,
    ],
    ['allows the pods of all namespaces', [{ ingress: [{ from: [{ namespaceSelector: {} }] }] }], /nobody/],
    [
      'allows egress to pods of another namespace',
      [{ policyTypes: ['Egress'], egress: [{ to: [{ namespaceSelector: teamY }] }] }],
      /x.. > x/,
    ],
    [
      'adds to what another one allows',
      [
        {},
        { ingress: [{ from: [{ podSelector: a }] }] },
        { podSelector: a, ingress: [{ from: [{ namespaceSelector: teamY }] }] },
      ],
      /x.b > x.a|y.. > x.b/,
    ],
  ])('%s', (_name, specs, denied) => {
    withPolicies(specs, () => expect(allowed()).toEqual(without(denied)));
    expect(allowed()).toEqual(allPairs);
  });

  test('must allow a connection at both ends', () => {
    const toY = { policyTypes: ['Egress'], egress: [{ to: [{ namespaceSelector: teamY }] }] };
    withPolicies([toY, { policyTypes: ['Ingress'], ingress: [{ from: [{ podSelector: a }] }] }], () => {
      expect(allowed()).toEqual(without(/> x/));
    });
  });

  test.each<[string, NetworkPolicyPort, boolean[]]>([
    ['number', { port: 81 }, [false, true]],
    ['range', { port: 79, endPort: 80 }, [true, false]],
    ['name', { port: 'web' }, [true, false]],
    ['protocol', { protocol: 'UDP' }, [false, false]],
  ])('allows ports by their %s', (_name, port, expected) => {
    withPolicies([{ podSelector: a, ingress: [{ ports: [port] }] }], () => {
      expect([80, 81].map((one) => connects('y/b', addresses.get('x/a') ?? '', one))).toEqual(expected);
    });
  });

  test('of egress finds a named port at the server', () => {
    withPolicies([{ podSelector: a, policyTypes: ['Egress'], egress: [{ ports: [{ port: 'web' }] }] }], () => {
      const ports = [80, 81].map((port) => connects('x/a', addresses.get('y/b') ?? '', port));
      expect(ports).toEqual([true, false]);
    });
  });

  test('costs a node no messages for the pods of other nodes', () => {
    // Not every node needs to watch all pods that a policy names.
    const heard: string[] = [];
    withPolicies([{ ingress: [{ from: [{ podSelector: {} }, { namespaceSelector: {} }] }] }], () => {
      const stop = cluster.engine.record({
        delivered: ({ to, type }) => {
          if (to.startsWith('c.node.node-1.network')) heard.push(type);
        },
      });
      const guest = podNamed('x/b');
      cluster.create({ ...guest, metadata: { ...guest.metadata, name: 'guest' } });
      cluster.until('it serves', () => cluster.readyPods().length === names.length + 1);
      cluster.delete('pods', 'x/guest', { gracePeriodSeconds: 0 });
      cluster.until('it is gone', () => cluster.pods().length === names.length);
      stop();
    });
    expect(heard.filter((type) => type === 'object.changed')).toEqual([]);
  });

  test('allows blocks of addresses, except parts of them', () => {
    const cidr = (key: PodName) => `${addresses.get(key)}/32`;
    const all = { cidr: '10.244.0.0/16', except: [cidr('y/a'), cidr('x/a')] };
    withPolicies([{ ingress: [{ from: [{ ipBlock: all }] }] }], () => {
      expect(allowed()).toEqual(without(/.\/a > x/));
    });
  });

  test('concerns visitors from outside and through Services, but neither probes nor the pod itself', () => {
    const byName = () => [cluster.sendRequest('http://b.x/').ok, connects('y/a', 'b.x'), connects('x/b', 'b.x')];
    expect(byName()).toEqual([true, true, true]);
    withPolicies([{}], () => {
      expect(cluster.sendRequest('http://b.x/').failure).toBe('timeout');
      expect(byName()).toEqual([false, false, true]);
      // Probes come from the pod's own node.
      cluster.during(5000, 'all pods stay ready', () => cluster.readyPods().length === names.length);
    });
  });

  test('of egress keeps pods from DNS until it allows that', () => {
    const looksUp = () => cluster.exec('x/a', ['nslookup', 'b.x']).output;
    const system = { matchLabels: { 'kubernetes.io/metadata.name': 'kube-system' } };
    const dns = { namespaceSelector: system, podSelector: { matchLabels: { 'k8s-app': 'kube-dns' } } };
    withPolicies([{ policyTypes: ['Egress'] }], () => expect(looksUp()).toContain('no servers could be reached'));
    const egress = [{ to: [dns], ports: [{ port: 53, protocol: 'UDP' }] }];
    withPolicies([{ policyTypes: ['Egress'], egress }], () => expect(looksUp()).toContain('Name:\tb.x'));
  });
});
