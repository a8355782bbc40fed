/** The nodes of a dump as the groups of a story, with their names, zones, taints and room. */

import { type NodeGroup, newMachineLike } from '../../cluster/cluster-spec.ts';
import { templateOf } from '../../cluster/manifests/pod-templates.ts';
import { amountsOf } from '../../protocol/kubernetes/kinds/core/pod/pod-resources.ts';
import { zoneLabel } from '../../protocol/kubernetes/kinds/storage/csi-drivers.ts';
import { labelValue, qualifiedName } from '../../protocol/kubernetes/names.ts';
import { hostnameLabel, troubleTaint } from '../../protocol/node-config.ts';
import type { KubernetesObject, Node, Pod } from '../../protocol/objects.ts';
import { byName } from '../../protocol/text/lists.ts';
import { isBefore, minorOf, versions } from '../../protocol/versions.ts';
import { nodeBootMs } from '../../story/actions/rotate.ts';
import type { StoryCluster, StoryNodeGroup } from '../../story/format/story.ts';
import { hasEnded, staticPodRequests } from '../../story/import/dump.ts';
import { poolLabels, prefixOfPool } from '../../story/import/node-pools.ts';
import { requiredLabelsOf } from '../../story/import/nodes.ts';
import { wasReady } from '../../story/import/recorded-nodes.ts';
import { formatMs } from '../../story/value-formats.ts';
import type { ClusterDump } from './cluster-dump.ts';
import { providerOf, upgradePoolOf } from './node-providers.ts';
import { growthOf } from './pool-growth.ts';

const oldRole = 'node-role.kubernetes.io/master';
const role = 'node-role.kubernetes.io/control-plane';
const mebibyte = 2 ** 20;

/** Returns the nodes by name. One that only pods name has room for all, and the labels that its pods select. */
export function nodesIn(dump: ClusterDump): Map<string, Node> {
  const nodes = new Map(dump.all<Node>('Node').map((node) => [node.metadata.name, node]));
  const pods = dump.all<Pod>('Pod').filter((pod) => !hasEnded(pod) && !pod.metadata.deletionTimestamp);
  for (const [name, own] of Map.groupBy(pods, ({ spec }) => spec?.nodeName)) {
    if (!name || nodes.has(name)) continue;
    const labels = Object.assign({}, ...own.map(({ spec }) => requiredLabelsOf({ template: { spec } })));
    const devices = own
      .flatMap(({ spec }) => spec.containers ?? [])
      .flatMap(({ resources }) => Object.keys(resources?.limits ?? {}));
    const capacity = {
      ...Object.fromEntries(devices.map((one) => [one, '1Ti'])),
      cpu: '256',
      memory: '4Ti',
      pods: '250',
    };
    nodes.set(name, { apiVersion: 'v1', kind: 'Node', metadata: { name, labels }, status: { capacity } } as Node);
  }
  return new Map([...nodes].sort(([a], [b]) => byName(a, b)));
}

/** Returns the zone of a node, also by the label from before 1.17. */
export function zoneOfNode(node: KubernetesObject | undefined): string | undefined {
  const { labels = {} } = node?.metadata ?? {};
  return labels[zoneLabel] ?? labels['failure-domain.beta.kubernetes.io/zone'];
}

/** Returns the nodes by the names of their pools, those of the control plane first. The name is empty without a pool. */
export function poolsOf(nodes: Iterable<Node>): Map<string, Node[]> {
  const sorted = [...nodes].sort((a, b) => Number(isControlPlane(b)) - Number(isControlPlane(a)));
  return Map.groupBy(sorted, upgradePoolOf);
}

/** Returns whether a node has the role of the control plane. */
export function isControlPlane({ metadata: { labels = {} } }: Node): boolean {
  return role in labels || oldRole in labels;
}

/** Returns the version of the newest kubelet, and the closest one that Troupe has. */
export function versionOf(dump: ClusterDump): { real: string; simulated: string } | undefined {
  const minors = dump.all<Node>('Node').flatMap(({ status }) => minorOf(status?.nodeInfo?.kubeletVersion ?? '') || []);
  if (minors.length === 0) return undefined;
  const minor = Math.max(...minors);
  return { real: `1.${minor}`, simulated: String(versions.find((one) => minorOf(one) >= minor) ?? versions.at(-1)) };
}

/** Returns the cluster of a story. The nodes keep the labels that `objects` mention, and those of their pools. */
export function clusterOf(
  dump: ClusterDump,
  nodes: ReadonlyMap<string, Node>,
  objects: readonly KubernetesObject[],
): StoryCluster & { nodes: NodeGroup[] } {
  const words = selectedWords(objects);
  const taken = staticPodRequests(dump.recording);
  const version = versionOf(dump)?.simulated;
  const pools = poolsOf(nodes.values());
  const growth = growthOf(dump, pools);
  const groups: NodeGroup[] = [];
  const nodeGroups: StoryNodeGroup[] = [];
  for (const [pool, members] of pools) {
    const machineOf = (node: Node) => ({
      capacity: capacityOf(node, taken.get(node.metadata.name)),
      labels: labelsOf(node, members, words),
      taints: taintsOf(node, version),
    });
    const alike = [
      ...Map.groupBy(members, (node) => JSON.stringify([machineOf(node), zoneOfNode(node) === undefined])).values(),
    ];
    const prefix = prefixOfPool(pool);
    const own = alike.map((some): NodeGroup => {
      const { capacity, labels, taints } = machineOf(some[0] as Node);
      const zones = some.flatMap((node) => zoneOfNode(node) ?? []);
      return {
        count: some.length,
        names: some.map(({ metadata }) => metadata.name),
        ...(pool !== '' && { prefix }),
        capacity,
        ...(Object.keys(labels).length > 0 && { labels }),
        ...(taints.length > 0 && { taints }),
        ...(zones.length > 0 && { zones }),
      };
    });
    groups.push(...own);
    // The autoscaler needs a group for each zone. Each gets the pool's largest machine there.
    const cpuOf = (node: Node) => amountsOf(capacityOf(node)).cpu ?? 0;
    const zones = [
      ...Map.groupBy(
        members.toSorted((a, b) => cpuOf(b) - cpuOf(a)),
        zoneOfNode,
      ),
    ];
    for (const [i, [zone, [node]]] of zones.entries()) {
      const max = Math.ceil(((growth.get(pool) ?? 0) - i) / zones.length);
      const name = `${prefix}added${nodeGroups.length + 1}`;
      const machine = newMachineLike(machineOf(node as Node), node?.metadata.name);
      if (max > 0)
        nodeGroups.push({ name, max, ...machine, boot: formatMs(nodeBootMs), ...(zone && { zones: [zone] }) });
    }
  }
  return { ...(version && { version }), nodes: groups, ...(nodeGroups.length > 0 && { nodeGroups }) };
}

/** Returns the keys and values in all that selects nodes. */
function selectedWords(objects: readonly KubernetesObject[]): Set<string> {
  const words = new Set<string>();
  for (const object of objects) {
    const { nodeSelector, affinity, topologySpreadConstraints } = templateOf(object)?.spec ?? {};
    const ofVolume = object.kind === 'PersistentVolume' && object;
    for (const word of JSON.stringify([nodeSelector, affinity, topologySpreadConstraints, ofVolume]).split('"'))
      words.add(word);
  }
  return words;
}

function labelsOf(node: Node, pool: readonly Node[], words: ReadonlySet<string>): Record<string, string> {
  const { name, labels = {} } = node.metadata;
  const isKept = ([key, value]: [string, string]) => {
    if (key === hostnameLabel) return value !== name && (words.has(value) || name.length > 63);
    if (key === zoneLabel || labelValue(value).length + qualifiedName(key).length > 0) return false;
    if (/^(beta\.)?kubernetes\.io\/(os|arch)$/.test(key)) return value !== 'linux' && value !== 'amd64';
    const isNamed = words.has(key) || poolLabels.includes(key) || key.startsWith('node-role.');
    return isNamed || (pool.length > 1 && pool.every(({ metadata }) => metadata.labels?.[key] === value));
  };
  return Object.fromEntries(Object.entries(labels).filter(isKept));
}

function taintsOf(node: Node, version: string | undefined): NonNullable<NodeGroup['taints']> {
  const { taints = [] } = node.spec ?? {};
  // In 1.24, a story's node gets the old taint of the control plane with the new one.
  const isImplied = (key: string) =>
    key === oldRole && isBefore(version, '1.25') && taints.some((one) => one.key === role);
  const isPassing = (key: string) =>
    /^(node\.kubernetes\.io\/|node\.cloudprovider\.|karpenter\.sh\/disrupt|ToBeDeletedBy|DeletionCandidateOf)/.test(
      key,
    );
  const isTroubled =
    !wasReady(node) ||
    taints.some(
      ({ key, effect }) =>
        isPassing(key) && effect !== 'PreferNoSchedule' && !/unschedulable|memory-pressure/.test(key),
    );
  return [
    ...taints.filter(({ key }) => !isPassing(key) && !isImplied(key)).map(({ timeAdded, ...taint }) => taint),
    ...(isTroubled ? [{ key: troubleTaint, effect: 'NoSchedule' as const }] : []),
  ];
}

/** Returns the capacity that leaves pods what they could use. A kubelet here keeps 100Mi, and a tenth of its disk. */
function capacityOf(node: Node, taken: Readonly<Record<string, number>> = {}): Record<string, string> {
  const { capacity, allocatable } = node.status ?? {};
  const onePod = providerOf(node) === 'Fargate' && { pods: '1' };
  const amounts = Object.entries(amountsOf({ ...capacity, ...allocatable, ...onePod }));
  return Object.fromEntries(
    amounts
      .filter(([, amount]) => amount > 0)
      .map(([name, amount]) => {
        const left = Math.max(0, amount - (taken[name] ?? 0));
        if (name === 'memory') return [name, `${Math.floor(left / mebibyte) + 100}Mi`];
        if (name === 'ephemeral-storage') return [name, `${Math.ceil(left / 0.9 / mebibyte)}Mi`];
        return [name, name !== 'cpu' ? String(left) : left % 1000 === 0 ? String(left / 1000) : `${left}m`];
      }),
  );
}
