/** Checks the cluster of a story, as far as its schema cannot. */

import { withoutGracePeriod } from '../../actors/node/kubelet/eviction/thresholds.ts';
import { type NodeGroup, nodesOf } from '../../cluster/cluster-spec.ts';
import { FlagError, type Flags, parseFlags } from '../../protocol/flags.ts';
import { isHollow } from '../../protocol/hollow-nodes.ts';
import { dns1123Subdomain, labelValue, qualifiedName } from '../../protocol/kubernetes/names.ts';
import { parseQuantity, QuantityError } from '../../protocol/kubernetes/quantity.ts';
import { hostnameLabel } from '../../protocol/node-config.ts';
import { parseGpus } from '../../protocol/node-gpus.ts';
import { explainVersion, readVersion } from '../../protocol/versions.ts';
import type { YamlPath } from '../field-path.ts';
import { nodeGroupsOf } from '../story-cluster.ts';
import { type StoryValidator, suggestWord } from './story-validator.ts';

/** Checks nodes and settings, and records the names of the nodes. */
export function checkCluster(validator: StoryValidator): void {
  const { cluster } = validator.story;
  const { nodes } = cluster ?? {};
  if (Array.isArray(nodes)) {
    for (const [i, group] of nodes.entries()) checkGroup(validator, ['cluster', 'nodes', i], group);
  }
  for (const [i, group] of (cluster?.nodeGroups ?? []).entries()) {
    const { name, min = 0, max } = group;
    const path = ['cluster', 'nodeGroups', i];
    for (const zone of group.zones ?? []) validator.zones.add(zone);
    checkGroup(validator, path, { ...group, count: max, prefix: `${name}-` }, 'name');
    if (min > max) validator.refuse([...path, 'min'], `${min} is more than max, ${max}`, 'raise max');
    const isTaken = cluster?.nodeGroups?.slice(0, i).some((other) => other.name === name);
    if (isTaken) validator.refuse([...path, 'name'], `there are two groups "${name}"`, 'rename one of them');
  }
  validator.addNodes(nodesOf(nodeGroupsOf(cluster)));
  for (const zone of cluster?.zones ?? []) validator.zones.add(zone);
  if (cluster?.name !== undefined && !/^[\w-]+$/.test(cluster.name)) {
    validator.refuse(['cluster', 'name'], `"${cluster.name}" is not a valid name`, 'use letters, digits and dashes');
  }
  if (cluster?.version !== undefined && readVersion(cluster.version) === undefined) {
    const { what, fix } = explainVersion(cluster.version);
    validator.refuse(['cluster', 'version'], what, fix);
  }
  for (const [address, server] of Object.entries(cluster?.servers ?? {}))
    validator.expectExpression(['cluster', 'servers', address], server, 'truth');
  checkSettings(validator);
  if (cluster?.controlPlane?.['kube-scheduler'] === 0) checkWithoutScheduler(validator);
}

/** Refuses what only the built-in scheduler would act on. */
function checkWithoutScheduler(validator: StoryValidator): void {
  const why = 'would have no effect, because kube-scheduler has 0 replicas';
  if (validator.story.cluster?.settings?.['kube-scheduler'] !== undefined) {
    const fix = 'for a scheduler in a pod, put the flags into its args';
    validator.refuse(['cluster', 'settings', 'kube-scheduler'], `these flags ${why}`, fix, 'key');
  }
  for (const { name, schedulerPlugins } of validator.components.addons)
    if (schedulerPlugins !== undefined)
      validator.refuse(['cluster', 'addons'], `the scheduler plugins of ${name} ${why}`, 'remove the add-on');
}

/** Checks a group of nodes. `prefixField` is the field that their names begin with. */
export function checkGroup(validator: StoryValidator, path: YamlPath, group: NodeGroup, prefixField = 'prefix'): void {
  for (const message of dns1123Subdomain(`${group.prefix ?? 'node-'}1`))
    validator.refuse([...path, prefixField], message);
  for (const [i, name] of (group.names ?? []).entries()) {
    const [message] = [...dns1123Subdomain(name), ...labelValue(group.labels?.[hostnameLabel] ?? name)];
    if (message !== undefined) validator.refuse([...path, 'names', i], message);
    if (validator.ownNames.has(name))
      validator.refuse([...path, 'names', i], `two nodes are named ${name}`, 'rename one');
    validator.ownNames.add(name);
  }
  for (const [name, amount] of Object.entries(group.capacity ?? {}))
    checkQuantity(validator, [...path, 'capacity', name], amount);
  if (group.hollow || isHollow(group)) {
    if (group.gpus !== undefined)
      validator.refuse([...path, 'gpus'], 'a hollow node runs no GPU driver', 'add nvidia.com/gpu to its capacity');
    if (group.staticPods !== undefined)
      validator.refuse([...path, 'staticPods'], 'a hollow node runs no static pods', 'use a DaemonSet, or full nodes');
  }
  const gpus = group.gpus === undefined ? undefined : parseGpus(group.gpus);
  if (gpus !== undefined && 'what' in gpus) validator.refuse([...path, 'gpus'], gpus.what, gpus.fix);
  for (const [key, value] of Object.entries(group.labels ?? {}))
    checkLabel(validator, [...path, 'labels', key], key, value);
}

/** Checks that a value is a quantity. */
export function checkQuantity(validator: StoryValidator, path: YamlPath, amount: string | number): void {
  try {
    parseQuantity(String(amount));
  } catch (error) {
    if (!(error instanceof QuantityError)) throw error;
    validator.refuse(path, `${JSON.stringify(amount)} is not a quantity`, 'write one such as 500m, 4, 512Mi or 8Gi');
  }
}

/** Checks that a key and its value are a valid label. */
export function checkLabel(validator: StoryValidator, path: YamlPath, key: string, value: string | null): void {
  for (const message of qualifiedName(key))
    validator.refuse(path, `"${key}" is not a valid label: ${message}`, undefined, 'key');
  for (const message of value === null ? [] : labelValue(value)) validator.refuse(path, `"${value}": ${message}`);
}

function checkSettings(validator: StoryValidator): void {
  const all = validator.components.flags;
  for (const [component, settings] of Object.entries(validator.story.cluster?.settings ?? {})) {
    const path = ['cluster', 'settings', component];
    validator.expectKnown(path, component, 'component', Object.keys(all), 'key');
    const flags = Object.hasOwn(all, component) ? all[component] : undefined;
    if (flags !== undefined) checkFlags(validator, path, component, flags, settings);
    if (component === 'kubelet') checkGracePeriods(validator, path, settings);
  }
}

/** Refuses a soft eviction threshold without a grace period, as the kubelet does when it starts. */
function checkGracePeriods(
  validator: StoryValidator,
  path: YamlPath,
  settings: Readonly<Record<string, unknown>>,
): void {
  const read = (name: 'eviction-soft' | 'eviction-soft-grace-period') =>
    settings[name] === undefined ? {} : validator.components.flags.kubelet[name].read(settings[name]);
  const flags = {
    'eviction-soft': read('eviction-soft'),
    'eviction-soft-grace-period': read('eviction-soft-grace-period'),
  };
  if (Object.values(flags).includes(undefined)) return;
  for (const signal of withoutGracePeriod(flags)) {
    const fix = `add eviction-soft-grace-period: { ${signal}: 1m30s }`;
    validator.refuse([...path, 'eviction-soft'], `the soft threshold of ${signal} has no grace period`, fix);
  }
}

function checkFlags(
  validator: StoryValidator,
  path: YamlPath,
  component: string,
  flags: Flags,
  settings: Readonly<Record<string, unknown>>,
): void {
  for (const [name, value] of Object.entries(settings)) {
    const flag = Object.hasOwn(flags, name) ? flags[name] : undefined;
    if (flag === undefined) {
      const fix = suggestWord(name, 'flag', Object.keys(flags));
      validator.refuse([...path, name], `${component} has no flag --${name}`, fix, 'key');
      continue;
    }
    try {
      parseFlags(flags, { [name]: value });
    } catch (error) {
      if (!(error instanceof FlagError)) throw error;
      validator.refuse(
        [...path, name],
        `${JSON.stringify(value)} is not a valid value for --${name}`,
        `write ${flag.form}`,
      );
    }
  }
}
