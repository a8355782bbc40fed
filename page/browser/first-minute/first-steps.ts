/** The steps of the first minute: what each does to the cluster, and the commands that do the same. */

import type { ClusterSnapshot } from '../../snapshot/cluster-snapshot.ts';
import { byName } from '../words.ts';

/** How long the faults last. */
const crashFor = { text: '2m', ms: 120_000 };
const quorumFor = { text: '1m', ms: 60_000 };
const labels = { app: 'shop' };
const metadata = { name: 'shop', namespace: 'default', labels };
/** The requests of the last seconds say which node is busy, in ms. */
const recentMs = 10_000;

/** The pods of the shop. */
export const shopReplicas = 6;
/** The shop, as `kubectl create deployment` and `kubectl expose` write it. */
export const shopManifests = [
  {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata,
    spec: {
      replicas: shopReplicas,
      selector: { matchLabels: labels },
      template: {
        metadata: { labels },
        spec: { containers: [{ name: 'nginx', image: 'nginx:1.27', ports: [{ containerPort: 80 }] }] },
      },
    },
  },
  {
    apiVersion: 'v1',
    kind: 'Service',
    metadata,
    spec: { selector: labels, ports: [{ port: 80, protocol: 'TCP', targetPort: 80 }] },
  },
] as const;
export const visitors = { do: 'traffic', to: 'http://shop/', ratePerSecond: 20 } as const;

export const shopCommands = [
  `kubectl create deployment shop --image nginx:1.27 --replicas ${shopReplicas} --port 80`,
  'kubectl expose deployment shop --port 80',
  'kubectl rollout status deployment/shop',
  `troupe cluster traffic ${visitors.to} --rate ${visitors.ratePerSecond}/s`,
];

/** A fault with its command. */
export interface FirstFault {
  readonly command: string;
  /** As on the control socket. */
  readonly request: object;
}

/** Returns the node that answers the most requests of the shop; before there are any, that with the most of its pods. */
export function busiestNode(cluster: BusyCluster, atMs: number): string | undefined {
  const { requests, nodes } = cluster;
  const busy = new Map<string, number>();
  for (const count of requests.get('default/shop') ?? []) {
    if (count.atMs < atMs - recentMs) continue;
    for (const [node, [answered]] of Object.entries(count.nodes)) busy.set(node, (busy.get(node) ?? 0) + answered);
  }
  const pods = (node: string) => cluster.podsOn(node).filter(({ name }) => name.startsWith('shop-')).length;
  const names = [...nodes.values()].filter(({ power }) => power === 'on').map(({ name }) => name);
  const [first] = names.sort((a, b) => (busy.get(b) ?? 0) - (busy.get(a) ?? 0) || pods(b) - pods(a) || byName(a, b));
  return first !== undefined && pods(first) > 0 ? first : undefined;
}

type BusyCluster = Pick<ClusterSnapshot, 'requests' | 'nodes' | 'podsOn'>;

/** Returns the fault that cuts a node's power. */
export function crashNode(node: string): FirstFault {
  return faultOn(node, crashFor);
}

/** Returns the faults that leave etcd without a quorum: the machines of so many members die that half or fewer are left. */
export function loseQuorum({ replicas }: Pick<ClusterSnapshot, 'replicas'>): FirstFault[] {
  const members = [...replicas.values()].filter(({ component }) => component === 'etcd');
  return members
    .sort((a, b) => a.index - b.index)
    .slice(0, Math.ceil(members.length / 2))
    .map(({ index }) => faultOn(`master-${index}`, quorumFor));
}

function faultOn(machine: string, { text, ms }: { readonly text: string; readonly ms: number }): FirstFault {
  return {
    command: `troupe fault crash ${machine} --for ${text}`,
    request: { do: 'fault', command: { fault: { kind: 'crash', whom: machine }, by: 'the page', forMs: ms } },
  };
}
