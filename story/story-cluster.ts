/** Creates the cluster specification of a story. */

import { defaultClusterDomain } from '../actors/network/resolver/pod-dns.ts';
import {
  type ClusterSpec,
  type ControlPlane,
  defaultClusterName,
  type NodeGroup,
  nodeOfGroup,
  nodesOf,
  singleControlPlane,
} from '../cluster/cluster-spec.ts';
import type { Settings } from '../cluster/components.ts';
import { coreDnsManifests } from '../cluster/manifests/core-dns.ts';
import type { Manifest } from '../cluster/manifests/manifests.ts';
import { type ControlPlaneComponentName, controlPlaneComponents } from '../faults/fault-target.ts';
import { hollowLabel } from '../protocol/hollow-nodes.ts';
import type { CloudNodeGroup } from '../protocol/messages/cloud.ts';
import type { NodeConfig } from '../protocol/node-config.ts';
import { readVersion } from '../protocol/versions.ts';
import { whyNoFastForward } from './fast-forward.ts';
import type { Story, StoryCluster } from './format/story.ts';
import { allActions } from './story-actions.ts';
import { parseMs, parseRate } from './value-formats.ts';

/** From this number of nodes on, the pods need a larger network than Kubernetes's default with its 256 subnets. */
const largeClusterNodes = 250;
/** It has room for 32,768 subnets of size /24. */
const largePodNetwork = '10.128.0.0/9';

/** Returns the groups of nodes that a story begins with. */
export function nodeGroupsOf(cluster: StoryCluster | undefined): NodeGroup[] {
  const { nodes = 3, zones } = cluster ?? {};
  const groups = typeof nodes === 'number' ? [{ count: nodes }] : nodes;
  return groups.map((group) => ({ ...(zones !== undefined && { zones }), ...normalizeGroup(group) }));
}

/** Returns how many nodes a story can have, with those that join. */
export function nodeCountOf(story: Story): number {
  const joining = allActions(story).flatMap(([, { join = [] }]) => join);
  const ordered = (story.cluster?.nodeGroups ?? []).map(({ max }) => ({ count: max }));
  return [...nodeGroupsOf(story.cluster), ...ordered, ...joining].reduce((sum, { count }) => sum + count, 0);
}

/** Converts capacities to text, since YAML reads `cpu: 4` as a number, and `hollow` to its label. */
export function normalizeGroup({ hollow, ...written }: NodeGroup): NodeGroup {
  const group = hollow ? { ...written, labels: { ...written.labels, [hollowLabel]: 'true' } } : written;
  if (group.capacity === undefined) return group;
  const amounts = Object.entries(group.capacity).map(([name, amount]) => [name, String(amount)]);
  return { ...group, capacity: Object.fromEntries(amounts) };
}

/** Returns the nodes of a joining group. Their names and addresses continue those of the earlier groups. */
export function joiningNodes(before: readonly NodeGroup[], group: NodeGroup): NodeConfig[] {
  return nodesOf([...before, group]).slice(nodesOf(before).length);
}

/** Returns settings with a pod network for any number of nodes, unless they define one. */
export function withLargePodNetwork(settings: Settings): Settings {
  const manager = { 'cluster-cidr': largePodNetwork, ...settings['kube-controller-manager'] };
  return { ...settings, 'kube-controller-manager': manager };
}

/** Returns the node groups of the cloud. */
function cloudGroupsOf({ nodeGroups = [], zones }: StoryCluster): CloudNodeGroup[] {
  return nodeGroups.map(({ name, min = 0, max, price, boot = '45s', interruptions, notice = '2m', ...rest }) => {
    const { available, repair, ...group } = rest;
    const { labels, taints, capacity, gpus } = nodeOfGroup(normalizeGroup({ ...group, count: 1 }), name, 0, 0);
    const ownZones = group.zones ?? zones;
    return {
      name,
      minSize: min,
      maxSize: max,
      node: { labels, taints, capacity, ...(gpus !== undefined && { gpus }) },
      bootMs: parseMs(boot),
      ...(ownZones !== undefined && { zones: ownZones }),
      ...(price !== undefined && { price }),
      ...(available !== undefined && { available }),
      ...(repair !== undefined && { repairMs: parseMs(repair) }),
      ...(interruptions !== undefined && {
        interruptions: { perHour: parseRate(interruptions) * 3600, noticeMs: parseMs(notice) },
      }),
    };
  });
}

function settingsOf({ settings = {}, dns }: StoryCluster = {}): Settings {
  return dns === 'pods' ? { ...settings, dns: { ...settings.dns, 'in-pods': true } } : settings;
}

/** Returns how many replicas the components of the control plane have. */
export function controlPlaneOf(cluster: StoryCluster | undefined): ControlPlane {
  const controlPlane = { ...singleControlPlane };
  for (const [name, count] of Object.entries(cluster?.controlPlane ?? {}))
    controlPlane[controlPlaneComponents[name as ControlPlaneComponentName]] = count;
  return controlPlane;
}

/** Returns the DNS servers that a cluster has as pods. */
export function dnsManifestsOf(cluster: StoryCluster | undefined): readonly Manifest[] {
  if (cluster?.dns !== 'pods') return [];
  const domain = cluster.settings?.dns?.['cluster-domain'];
  return coreDnsManifests(typeof domain === 'string' ? domain : defaultClusterDomain);
}

/** Returns the cluster specification of a valid story. */
export function clusterSpecOf(story: Story): ClusterSpec {
  const { cluster } = story;
  const settings = settingsOf(cluster);
  const version = readVersion(cluster?.version);
  return {
    name: cluster?.name ?? defaultClusterName,
    nodes: nodesOf(nodeGroupsOf(cluster)),
    controlPlane: controlPlaneOf(cluster),
    settings: nodeCountOf(story) < largeClusterNodes ? settings : withLargePodNetwork(settings),
    images: cluster?.images ?? [],
    ...(version !== undefined && { version }),
    ...(cluster?.addons?.[0] !== undefined && { addons: cluster.addons }),
    ...(cluster?.fastForward && whyNoFastForward(story) === undefined && { fastForward: true }),
    ...(cluster?.zones !== undefined && { masterZones: cluster.zones }),
    ...(cluster?.nodeGroups !== undefined && { nodeGroups: cloudGroupsOf(cluster) }),
    ...(cluster?.certificates !== undefined && {
      certificates: Object.fromEntries(Object.entries(cluster.certificates).map(([name, end]) => [name, parseMs(end)])),
    }),
  };
}
