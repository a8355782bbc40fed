/** Compares a live cluster with the one that a story describes: what it lacks, and what else may change the verdict. */

import { describeProgram } from '../../../actors/outside/registry/actor.ts';
import { findEntry } from '../../../actors/outside/registry/catalogue.ts';
import { type ClusterSpec, type ControlPlane, nodesOf } from '../../../cluster/cluster-spec.ts';
import { componentsOf, parseSettings } from '../../../cluster/components.ts';
import { controlPlaneComponents } from '../../../faults/fault-target.ts';
import { deepEqual } from '../../../protocol/deep-equal.ts';
import type { NodeConfig } from '../../../protocol/node-config.ts';
import type { KubernetesObject, Node } from '../../../protocol/objects.ts';
import { controlPlaneGroup } from '../../../protocol/subjects.ts';
import { plural } from '../../../protocol/text/counts.ts';
import { listNames } from '../../../protocol/text/lists.ts';
import { newestVersion } from '../../../protocol/versions.ts';
import { addsNodes } from '../../actions/rotate.ts';
import { fastForwardIsVirtual } from '../../fast-forward.ts';
import { fieldOf } from '../../field-path.ts';
import type { Story } from '../../format/story.ts';
import type { LiveRun } from '../../outcome.ts';
import { allActions } from '../../story-actions.ts';
import { clusterSpecOf, nodeGroupsOf } from '../../story-cluster.ts';
import { allConditions } from '../../story-conditions.ts';
import type { HostDescription } from '../story-protocol.ts';
import type { FoundCluster } from './live-site.ts';

/** A field of a story that a cluster does not meet. Some need more than another cluster, and have their own fix. */
export interface Misfit {
  readonly field: string;
  readonly what: string;
  readonly fix?: string;
}

type Caveat = LiveRun['caveats'][number];

const inVirtualTime = 'remove it, or run the story in virtual time';

/** Puts the descriptions of all hosts together. */
export function clusterOf(hosts: readonly HostDescription[]): FoundCluster {
  const [{ spec }] = hosts as [HostDescription];
  const position = ({ address }: NodeConfig) => address.split('.').reduce((sum, part) => sum * 256 + Number(part), 0);
  const groups = spec.nodeGroups?.map(({ name }) => `${name}-`) ?? [];
  const isOfCloud = (host: HostDescription, { name }: NodeConfig) =>
    groups.some((prefix) => name.startsWith(prefix)) && !host.spec.nodes.some((node) => node.name === name);
  const nodes = hosts.flatMap((host) => host.nodes.filter((node) => !isOfCloud(host, node)));
  const [etcd = { revision: 0, versions: [] }] = hosts
    .flatMap((host) => host.etcd ?? [])
    .sort((a, b) => b.revision - a.revision);
  return { hosts, spec: { ...spec, nodes: nodes.sort((a, b) => position(a) - position(b)) }, etcd };
}

/** Returns what keeps a story from playing on a cluster. */
export function findMisfits(story: Story, found: FoundCluster): Misfit[] {
  const wanted = clusterSpecOf(story);
  const { spec, hosts } = found;
  const misfits = [...nodeMisfits(story, wanted, spec), ...controlPlaneMisfits(wanted, found)];
  const refuse = (field: string, what: string, fix?: string) => misfits.push({ field, what, ...(fix && { fix }) });
  // The date of recorded changes says when they happened. Any other story depends on its date, unless it accepts another.
  const needsDate = !story.assume?.includes('date') && allActions(story).every(([, { play }]) => play === undefined);
  if (story.date !== undefined && needsDate)
    refuse('date', 'a story cannot set the clock of a live cluster', inVirtualTime);
  if (story.cluster?.servers !== undefined)
    refuse('cluster.servers', 'a live cluster calls real servers, not functions of a story', inVirtualTime);
  if (allConditions(story).some(({ log }) => log !== undefined && log.addon === undefined))
    refuse('log', 'the hosts of a live cluster do not send the logs of containers to a story', inVirtualTime);
  if (story.cluster?.fastForward) refuse('cluster.fastForward', fastForwardIsVirtual, inVirtualTime);
  if (hosts.some(({ speed }) => speed === 'max'))
    refuse('story', 'no runner can follow a cluster at speed max', 'set a number: troupe cluster speed 10');
  const version = wanted.version ?? newestVersion;
  const other = hosts.flatMap(({ versions }) => versions).find((one) => one !== version);
  if (other !== undefined) refuse('cluster.version', `is ${version}, and the cluster runs ${other}`);
  if (hasOther(wanted.nodeGroups, spec.nodeGroups)) refuse('cluster.nodeGroups', 'the cluster has other node groups');
  if (hasOther(wanted.masterZones, spec.masterZones)) refuse('cluster.zones', 'the cluster has other zones');
  if (hasOther(wanted.certificates, spec.certificates))
    refuse('cluster.certificates', 'the certificates of the cluster end at other times');
  if (hosts.length > 1) misfits.push(...certificateMisfits(story, found));
  const missing = wanted.addons?.filter(({ hash }) => !spec.addons?.some((one) => one.hash === hash)) ?? [];
  for (const { file } of missing) refuse('cluster.addons', `the cluster does not run this version of ${file}`);
  if (missing.length > 0) return misfits;
  for (const { path, is, was, isWritten } of settingDifferences(wanted, spec))
    if (isWritten) refuse(`cluster.settings.${path}`, `is ${is}, and ${was} in the cluster`);
  const images = new Map(hosts.flatMap((host) => host.images).map((one) => [JSON.stringify(one), one]));
  for (const { image, workload } of images.values()) {
    const entry = findEntry(wanted.images, image);
    if (entry === undefined || (entry.failure === undefined && deepEqual(describeProgram(entry.workload), workload)))
      continue;
    refuse('cluster.images', `pods of the cluster run ${image} with another description`, 'delete these pods first');
  }
  return misfits;
}

/** Returns how a cluster that fits still differs from the one that the story would get in virtual time. */
export function findDifferences(story: Story, { spec, hosts, etcd }: FoundCluster): Caveat[] {
  const wanted = clusterSpecOf(story);
  const isWanted = (name: string) => wanted.nodes.some((node) => node.name === name);
  const nodes = hosts.flatMap((host) => host.nodes.map(({ name }) => name)).filter((name) => !isWanted(name));
  const objectsOf = <T>(folder: string) =>
    etcd.versions.filter(({ key }) => key.startsWith(`/registry/${folder}/`)).map(({ value }) => value as T);
  const namesOf = (objects: readonly KubernetesObject[]) => listNames(objects.map(({ metadata }) => metadata.name));
  const pods = objectsOf<KubernetesObject>('pods').filter(
    ({ metadata: { annotations, labels } }) =>
      !annotations?.['kubernetes.io/config.mirror'] && labels?.['k8s-app'] !== 'kube-dns',
  );
  const cordoned = objectsOf<Node>('minions').filter((node) => node.spec?.unschedulable === true);
  const claims = objectsOf<KubernetesObject>('persistentvolumeclaims');
  const faults = [...new Set(hosts.flatMap((host) => host.faults))];
  const extras = [
    ...(nodes.length > 0 && wanted.nodeGroups === undefined ? [`more nodes (${listNames(nodes)})`] : []),
    ...(wanted.nodeGroups !== undefined && spec.nodes.length > wanted.nodes.length ? ['more nodes'] : []),
    ...components
      .filter(([, part]) => spec.controlPlane[part] !== wanted.controlPlane[part])
      .map(([name, part]) => `${spec.controlPlane[part]} replicas of ${name}`),
    ...(wanted.nodeGroups === undefined && spec.nodeGroups !== undefined ? ['node groups'] : []),
    ...((spec.addons?.length ?? 0) > (wanted.addons?.length ?? 0) ? ['more add-ons'] : []),
    ...(spec.images.some((one) => findEntry(wanted.images, one.image) === undefined) ? ['its own images'] : []),
    ...settingDifferences(wanted, spec).map(({ path, was }) => `${path}=${was}`),
    ...(pods.length > 0 ? [`${plural(pods.length, 'pod', 'pods')} (${namesOf(pods)})`] : []),
    ...(cordoned.length > 0 ? [`cordoned nodes (${namesOf(cordoned)})`] : []),
    ...(claims.length > 0 ? [`volume claims (${namesOf(claims)})`] : []),
    ...faults.map((words) => `the fault "${words}"`),
  ];
  const caveats: Caveat[] = [];
  if (extras.length > 0)
    caveats.push({ name: 'cluster', text: `the cluster had what the story does not describe: ${extras.join(', ')}` });
  if (story.date !== undefined)
    caveats.push({
      name: 'date',
      text: "the cluster has its own clock, not the story's date, so schedules such as those of CronJobs were shifted",
    });
  if (wanted.certificates !== undefined)
    caveats.push({
      name: 'certificates',
      text: 'certificates were reissued for the story; if one had expired before, its effects may have lasted',
    });
  return caveats;
}

const components = Object.entries(controlPlaneComponents) as [string, keyof ControlPlane][];

function hasOther(wanted: unknown, present: unknown): boolean {
  // The hosts' settings have been JSON.
  return (
    wanted !== undefined && !deepEqual(JSON.parse(JSON.stringify(wanted)), JSON.parse(JSON.stringify(present ?? 0)))
  );
}

/** A story's nodes are the cluster's nodes of the same names. */
function nodeMisfits(story: Story, wanted: ClusterSpec, spec: ClusterSpec): Misfit[] {
  const present = new Map(spec.nodes.map((node) => [node.name, node]));
  const namesByProblem = new Map<string, string[]>();
  for (const node of wanted.nodes) {
    const other = present.get(node.name);
    const differing = other && differingFields(node, other);
    if (differing?.length === 0) continue;
    const problem =
      differing === undefined ? 'the cluster has no' : `the cluster has other ${differing.join(' and ')} for`;
    namesByProblem.set(problem, [...(namesByProblem.get(problem) ?? []), node.name]);
  }
  const misfits = [...namesByProblem].map(([what, names]) => ({
    field: 'cluster.nodes',
    what: `${what} ${listNames(names)}`,
  }));
  const actions = allActions(story).map(([, action]) => action);
  const joining = nodesOf([...nodeGroupsOf(story.cluster), ...actions.flatMap(({ join = [] }) => join)]);
  const isReplacing = actions.some(
    ({ upgrade, rotate }) => (typeof upgrade === 'object' && upgrade.replace === true) || rotate?.some(addsNodes),
  );
  const extra = spec.nodes.filter(({ name }) => !wanted.nodes.some((node) => node.name === name));
  if ((joining.length > wanted.nodes.length || isReplacing) && extra.length > 0) {
    const what = `the story adds nodes, whose names or addresses ${listNames(extra.map(({ name }) => name))} may have`;
    misfits.push({ field: 'cluster.nodes', what });
  }
  return misfits;
}

/** A node may have more labels than the story gives it, and any zone where the story names none. */
function differingFields(wanted: NodeConfig, present: NodeConfig): string[] {
  const differs = {
    labels: Object.entries(wanted.labels).some(([key, value]) => present.labels[key] !== value),
    zones: hasOther(wanted.zone, present.zone),
    capacities: hasOther(wanted.capacity, present.capacity),
    taints: hasOther(wanted.taints, present.taints),
    GPUs: hasOther(wanted.gpus, present.gpus),
    'static pods': hasOther(wanted.staticPods, present.staticPods),
  };
  return Object.entries(differs).flatMap(([name, isOther]) => (isOther ? [name] : []));
}

function controlPlaneMisfits(wanted: ClusterSpec, { spec, hosts }: FoundCluster): Misfit[] {
  const replaced: unknown[] = componentsOf(wanted.addons).addons.map(({ replaces }) => replaces);
  return components.flatMap(([name, part]) => {
    const prefix = `${controlPlaneGroup(spec.name, part)}.`;
    const running = hosts.flatMap(({ replicas }) => replicas).filter((address) => address.startsWith(prefix)).length;
    // One server of DNS answers as well as two, unless the story counts on them.
    const needed = part === 'dns' ? 1 : wanted.controlPlane[part];
    if (running >= needed || replaced.includes(name)) return [];
    return { field: 'cluster.controlPlane', what: `needs ${needed} of ${name}, and the cluster runs ${running}` };
  });
}

/** A certificate changes only on the host of its owner, and is checked on the hosts of the control plane. */
function certificateMisfits(story: Story, { hosts }: FoundCluster): Misfit[] {
  const hasOneControlHost = hosts.filter(({ replicas }) => replicas.length > 0).length === 1;
  return allActions(story).flatMap(([path, { expire, renew }]) => {
    const action = expire ?? renew;
    if (action === undefined) return [];
    const isOfControlPlane = action.node === undefined && Object.hasOwn(controlPlaneComponents, action.component ?? '');
    if (hasOneControlHost && isOfControlPlane && action.certificate !== 'apiserver-kubelet-client') return [];
    const what = 'changes certificates that other hosts check, and they would not notice it';
    return { field: fieldOf(path), what, fix: 'run the story in virtual time, or on troupe up without --nats' };
  });
}

/** Returns the flags that have other values in the cluster, with the values as they are written. */
function settingDifferences(wanted: ClusterSpec, spec: ClusterSpec) {
  const { flags } = componentsOf(spec.addons);
  const [ofStory, ofCluster] = [wanted, spec].map(({ settings }) => parseSettings(settings, spec.version, flags));
  const paths = [wanted, spec].flatMap(({ settings }) =>
    Object.entries(settings).flatMap(([component, values = {}]) =>
      Object.keys(values).map((flag) => `${component} ${flag}`),
    ),
  );
  return [...new Set(paths)].flatMap((path) => {
    const [component = '', flag = ''] = path.split(' ');
    const valueIn = (configs: typeof ofStory) => (configs?.[component] as Record<string, unknown> | undefined)?.[flag];
    const [is, was] = [wanted, spec].map(({ settings }) => settings[component]?.[flag]);
    // Several hosts always have a pod network for any number of nodes.
    if (deepEqual(valueIn(ofStory), valueIn(ofCluster)) || (flag === 'cluster-cidr' && is === undefined)) return [];
    const textOf = (value: unknown) =>
      value === undefined ? 'the default' : JSON.stringify(value).replace(/^"|"$/g, '');
    return { path: `${component}.${flag}`, is: textOf(is), was: textOf(was), isWritten: is !== undefined };
  });
}
