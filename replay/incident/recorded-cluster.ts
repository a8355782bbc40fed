/** Describes the cluster of a trace as a story does: its nodes with their names, its control plane and its settings. */

import { localModuleOf } from '../../cluster/addons/load-addons.ts';
import { type ClusterSpec, defaultCapacity, type NodeGroup, singleControlPlane } from '../../cluster/cluster-spec.ts';
import { controlPlaneComponents } from '../../faults/fault-target.ts';
import { deepEqual } from '../../protocol/deep-equal.ts';
import type { CloudNodeGroup } from '../../protocol/messages/cloud.ts';
import { groupLabel, type NodeConfig } from '../../protocol/node-config.ts';
import type { KubernetesObject, Node } from '../../protocol/objects.ts';
import { InputError } from '../../protocol/text/input-error.ts';
import { listNames } from '../../protocol/text/lists.ts';
import type { AddonModule } from '../../runtimes/modules/addon-module.ts';
import type { StoryCluster, StoryNodeGroup } from '../../story/format/story.ts';
import { formatMs } from '../../story/value-formats.ts';
import type { Incident } from './incident.ts';
import type { Writer } from './object-log.ts';

/** The cluster of a trace. */
export interface RecordedCluster {
  readonly cluster: StoryCluster;
  /** The nodes that join later, with the time in ms since the beginning of the trace. */
  readonly joins: readonly { readonly atMs: number; readonly group: NodeGroup }[];
  /** How the cluster of the story differs. */
  readonly differences: readonly string[];
}

interface Machine {
  readonly config: NodeConfig;
  readonly joinedMs: number;
}

/** Nodes that register within this time, in ms, belong to the start of the cluster. */
const startMs = 15_000;
const zoneLabel = 'topology.kubernetes.io/zone';
const absentTaint = { key: 'troupe/absent', effect: 'NoExecute' };

/** Returns the cluster of a trace. @throws InputError where one of its add-ons is not here */
export function recordedClusterOf(incident: Incident): RecordedCluster {
  const { cluster } = incident.header;
  const absent: string[] = [];
  const runs = [...familiesOf(machinesOf(incident))].flatMap(([prefix, family]) => runsOf(prefix, family, absent));
  const groups = runs.filter(({ atMs }) => atMs < startMs).map(({ group }) => group);
  const [only, ...others] = groups;
  const isPlain = only !== undefined && others.length === 0 && Object.keys(only).length === 1;
  const hasCloudNodes = incident.changes.some(({ atMs, object }) => atMs < 0 && object && isOfCloud(object));
  return {
    cluster: { nodes: isPlain ? only.count : groups.length === 0 ? 0 : groups, ...frameOf(cluster) },
    joins: runs.filter(({ atMs }) => atMs >= startMs),
    differences: [
      ...(absent.length > 0
        ? [`${listNames(absent)}: not in the trace; tainted nodes keep the numbers of the others`]
        : []),
      ...(hasCloudNodes ? ['the machines of node groups are ordered anew, and may differ in number and names'] : []),
      ...(cluster.certificates ? ['the certificates do not expire, unless a fault says so'] : []),
    ],
  };
}

function frameOf(spec: ClusterSpec): StoryCluster {
  const { name, version, masterZones, controlPlane, settings, images, nodeGroups = [] } = spec;
  const addons = addonsOf(spec);
  checkImages(images, addons);
  const replicas = Object.entries(controlPlaneComponents)
    .filter(([, token]) => controlPlane[token] !== singleControlPlane[token])
    .map(([component, token]) => [component, controlPlane[token]]);
  return {
    ...(name !== 'c' && { name }),
    ...(version !== undefined && { version }),
    ...(masterZones !== undefined && { zones: masterZones }),
    ...(replicas.length > 0 && { controlPlane: Object.fromEntries(replicas) }),
    ...(nodeGroups.length > 0 && { nodeGroups: nodeGroups.map(cloudGroupOf) }),
    ...(Object.keys(settings).length > 0 && { settings: settings as NonNullable<StoryCluster['settings']> }),
    ...(images.length > 0 && { images }),
    ...(addons.length > 0 && { addons }),
  };
}

/** A real image without its module would be pulled and run with the story, although the user has not allowed it. */
function checkImages(images: ClusterSpec['images'], addons: readonly AddonModule[]): void {
  for (const { image, workload: { linux, program } = {} } of images) {
    const module = addons.find(({ programs }) => program !== undefined && programs?.includes(program));
    if (image !== undefined && (linux === undefined || module?.linux !== undefined)) continue;
    const what = `has the image ${image} without its digests`;
    throw new InputError([{ file: 'the trace', what, fix: 'record the run again' }]);
  }
}

/** Returns the modules of a recorded cluster, at their paths on this machine. @throws InputError where one is not here */
export function addonsOf({ addons = [] }: ClusterSpec): AddonModule[] {
  return addons.map(localModuleOf);
}

function cloudGroupOf(group: CloudNodeGroup): StoryNodeGroup {
  const { name, minSize, maxSize, node, zones, bootMs, price, interruptions, available, repairMs } = group;
  return {
    name,
    min: minSize,
    max: maxSize,
    ...machineFieldsOf(node),
    boot: formatMs(bootMs),
    ...(zones !== undefined && { zones }),
    ...(price !== undefined && { price }),
    ...(available !== undefined && { available }),
    ...(repairMs !== undefined && { repair: formatMs(repairMs) }),
    ...(interruptions && { interruptions: `${interruptions.perHour}/h`, notice: formatMs(interruptions.noticeMs) }),
  };
}

/** Returns what a group says about its machines, without what is the default. */
function machineFieldsOf({ capacity, gpus, labels, taints }: CloudNodeGroup['node']) {
  const own = Object.entries(capacity).filter(([resource, amount]) => defaultCapacity[resource] !== amount);
  return {
    ...(own.length > 0 && { capacity: Object.fromEntries(own) }),
    ...(gpus !== undefined && { gpus: `${gpus.count} × ${gpus.type}` }),
    ...(Object.keys(labels).length > 0 && { labels: { ...labels } }),
    ...(taints.length > 0 && { taints }),
  };
}

/** Returns whether a node is a machine of a node group, which the cloud makes. */
export function isOfCloud({ kind, metadata }: KubernetesObject): boolean {
  return kind === 'Node' && metadata.labels?.[groupLabel] !== undefined;
}

/** Returns whether a client has created a node as an object, as Karpenter does for KWOK. */
export function isMadeByApi({ metadata: { name, annotations = {} } }: KubernetesObject, writer?: Writer): boolean {
  return (
    writer === 'client' || 'kwok.x-k8s.io/node' in annotations || 'troupe/machine' in annotations || !/\d$/.test(name)
  );
}

/** Returns the machines outside node groups. A node whose kubelet is not in the trace is taken from its object. */
function machinesOf({ changes, nodeConfigs }: Incident): Machine[] {
  const machines = new Map<string, Machine | undefined>();
  for (const { atMs, object, writer } of changes) {
    if (object?.kind !== 'Node' || machines.has(object.metadata.name)) continue;
    const { name, labels = {} } = object.metadata;
    const capacity = { ...defaultCapacity, ...(object as Node).status?.capacity };
    const zone = labels[zoneLabel];
    const address = (object as Node).status?.addresses?.[0]?.address ?? '';
    const config = nodeConfigs.get(name) ?? { name, address, labels: {}, taints: [], capacity, ...(zone && { zone }) };
    machines.set(name, isOfCloud(object) || isMadeByApi(object, writer) ? undefined : { config, joinedMs: atMs });
  }
  for (const [name, config] of nodeConfigs)
    if (!machines.has(name) && !(groupLabel in config.labels)) machines.set(name, { config, joinedMs: 0 });
  return [...machines.values()].filter((machine) => machine !== undefined);
}

/** Sorts machines by the prefix of their names, and by the number after it. */
function familiesOf(machines: readonly Machine[]): Map<string, Map<number, Machine>> {
  const byStem = new Map<string, Machine[]>();
  for (const machine of machines) {
    const stem = /^(.*\D|)[1-9]\d{0,6}$/.exec(machine.config.name)?.[1];
    if (stem !== undefined) byStem.getOrInsert(stem, []).push(machine);
  }
  const families = [...byStem].map(([stem, members]) => {
    const numbered = (prefix: string) =>
      new Map(members.map((one) => [Number(one.config.name.slice(prefix.length)), one]));
    // A prefix can end in a digit: `rack21` and `rack22` are the first two of `rack2`.
    const longer = `${stem}${Math.min(...numbered(stem).keys())}`.slice(0, -1);
    const isLonger = members.every((_, i) => members.some(({ config }) => config.name === `${longer}${i + 1}`));
    const prefix = longer !== stem && isLonger ? longer : stem;
    return [prefix, numbered(prefix)] as const;
  });
  // In the order of their addresses, as in the cluster: traffic enters by the first node.
  const orderOf = ([prefix, family]: (typeof families)[number]) => `${family.get(1)?.config.address ?? ''} ${prefix}`;
  return new Map(families.sort((a, b) => orderOf(a).localeCompare(orderOf(b), 'en', { numeric: true })));
}

/** Splits a family into groups of equal nodes. A story numbers them without gaps, so none joins after a higher one. */
function runsOf(prefix: string, family: ReadonlyMap<number, Machine>, absent: string[]) {
  const runs: { atMs: number; fields: object; zones: (string | undefined)[] }[] = [];
  let atMs = Number.POSITIVE_INFINITY;
  for (let number = Math.max(...family.keys()); number > 0; number--) {
    const { config, joinedMs = atMs } = family.get(number) ?? {};
    if (config === undefined) absent.unshift(`${prefix}${number}`);
    atMs = Math.min(atMs, joinedMs < startMs ? 0 : joinedMs);
    const fields = config ? { ...machineFieldsOf(config), staticPods: config.staticPods } : { taints: [absentTaint] };
    const [next] = runs;
    const isAlike = next && deepEqual(next.fields, fields) && !next.zones[0] === !config?.zone;
    if (isAlike && next.atMs - atMs < 5_000) {
      next.zones.unshift(config?.zone);
      next.atMs = atMs;
    } else runs.unshift({ atMs, fields, zones: [config?.zone] });
  }
  return runs.map(({ atMs, fields, zones }) => {
    const period = zones.findIndex((_, i) => zones.every((zone, j) => zone === zones[j % (i + 1)])) + 1;
    const group = {
      count: zones.length,
      prefix: prefix === 'node-' ? undefined : prefix,
      zones: zones[0] && zones.slice(0, period),
      ...fields,
    };
    return {
      atMs,
      group: Object.fromEntries(
        Object.entries(group).filter(([, value]) => value !== undefined),
      ) as unknown as NodeGroup,
    };
  });
}
