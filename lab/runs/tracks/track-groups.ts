/** The position of an actor in a drawing: the group of its node or component, and a readable name. */

import { unescapeToken } from '../../../protocol/subjects.ts';
import type { PodNames } from './pod-names.ts';

/** Describes an actor's position in a drawing. */
export interface TrackGroup {
  /** `node-1`, `kube-apiserver 0`, `clients`... */
  readonly group: string;
  /** The actor's name within its group: `kubelet.informer.pods`. */
  readonly name: string;
  /** Whether the actor is the component that the group is named after. */
  readonly isHead: boolean;
  /** Sorts the groups: the control plane first, then nodes, then everything outside the cluster. */
  readonly rank: number;
}

/** The programs of control plane components, by their names in addresses, in the order in which they are shown. */
const componentPrograms: Readonly<Record<string, string>> = {
  etcd: 'etcd',
  apiserver: 'kube-apiserver',
  'controller-manager': 'kube-controller-manager',
  scheduler: 'kube-scheduler',
  dns: 'dns',
  'metrics-server': 'metrics-server',
  'cluster-autoscaler': 'cluster-autoscaler',
};
const nodeRank = 10;
const clientRank = 11;
const otherRank = 12;
/** The number of characters of a uid that are shown for a pod without a known name. */
const uidLengthShown = 8;

/** Returns the program name of a control plane component. */
export function programOf(master: string): string {
  return componentPrograms[master] ?? master;
}

/** Returns the position of an address. */
export function trackGroupOf(address: string, pods: PodNames): TrackGroup {
  const [, layer = '', first = '', ...rest] = address.split('.').map(unescapeToken);
  if (layer === 'master') {
    const [replica, ...below] = rest;
    const program = programOf(first);
    const group = replica === undefined ? `${program} (any)` : `${program} ${replica}`;
    const isHead = below.length === 0;
    return {
      group,
      name: isHead ? program : below.join('.'),
      isHead,
      rank: Object.keys(componentPrograms).indexOf(first),
    };
  }
  if (layer === 'node') return { group: first, name: nameOnNode(rest, pods), isHead: false, rank: nodeRank };
  if (layer === 'client')
    return { group: 'clients', name: [first, ...rest].join('.'), isHead: false, rank: clientRank };
  const name = [first, ...rest].join('.') || layer || address || 'outside';
  return { group: layer || address || 'outside', name, isHead: first === '', rank: otherRank };
}

function nameOnNode([component = '', uid, ...below]: string[], pods: PodNames): string {
  if (component !== 'pod' || uid === undefined) return [component, uid, ...below].filter(Boolean).join('.');
  return ['pod', pods.get(uid)?.name ?? uid.slice(0, uidLengthShown), ...below].join(' ');
}

/** Compares positions in the order in which they are shown. Numbers in names are compared by value. */
export function compareTrackGroups(a: TrackGroup, b: TrackGroup): number {
  const byGroup = a.rank - b.rank || byName.compare(a.group, b.group);
  return byGroup || Number(b.isHead) - Number(a.isHead) || byName.compare(a.name, b.name);
}

const byName = new Intl.Collator('en', { numeric: true });
