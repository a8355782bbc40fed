/** The cluster that `troupe up` starts: made from a file or from its saved data, and then from the other options. */

import { dirname, resolve } from 'node:path';
import { isMap, isNode, isSeq, stringify } from 'yaml';
import { readAddonModule } from '../../cluster/addons/load-addons.ts';
import { type ClusterSpec, type NodeGroup, nodesMax } from '../../cluster/cluster-spec.ts';
import { readTextFile } from '../../cluster/manifests/manifests.ts';
import { parseOnlyDocument } from '../../cluster/manifests/yaml-parser.ts';
import type { RegistryImage } from '../../protocol/container-program.ts';
import { FileError } from '../../protocol/text/file-error.ts';
import { describeMistake, InputError, type Mistake } from '../../protocol/text/input-error.ts';
import { yamlOptions } from '../../protocol/yaml.ts';
import { type AddonModule, nodePrefix } from '../../runtimes/modules/addon-module.ts';
import { isSameProgram, withSettingsOf } from '../../runtimes/node/modules.ts';
import { refuseFastForward } from '../../story/fast-forward.ts';
import type { StoryCluster } from '../../story/format/story.ts';
import { parseStory } from '../../story/parse-story.ts';
import { withAddonPaths } from '../../story/story-addons.ts';
import { clusterSpecOf } from '../../story/story-cluster.ts';
import { loadImages } from '../../story/story-images.ts';
import { isNodeResource, nodeResources } from '../../story/validation/node-objects.ts';
import { suggestWord } from '../../story/validation/story-validator.ts';
import { badValue, parseWholeNumber, UsageError } from '../shared/arguments.ts';

/** What mistakes in a saved cluster have in place of a file. */
export const savedClusterName = 'the data';

/** The options that describe the cluster; undefined if not given. */
export interface ClusterOptions {
  /** The file that describes the cluster. */
  readonly config?: string | undefined;
  readonly clusterName?: string | undefined;
  readonly nodes?: string | undefined;
  readonly hollowNodes?: string | undefined;
  readonly zones?: string | undefined;
  readonly controlPlane?: string | undefined;
  readonly apiServers?: string | undefined;
  readonly etcd?: string | undefined;
  readonly dns?: string | undefined;
  readonly cpu?: string | undefined;
  readonly memory?: string | undefined;
  readonly pods?: string | undefined;
  readonly gpus?: string | undefined;
  /** Node groups as `name=small,max=10,cpu=2`. */
  readonly nodeGroups?: readonly string[];
  /** The paths of modules with add-ons. They add to those of a file, and replace those of saved data. */
  readonly addons?: readonly string[];
  /** Settings as `component.flag=value`. */
  readonly set: readonly string[];
  /** Files and folders with images, and images that do not exist in the registry. */
  readonly images?: readonly string[];
  readonly missingImages?: readonly string[];
}

/** The cluster as requested, and the complete specification made from it. */
export interface RequestedCluster {
  readonly requested: StoryCluster;
  readonly spec: ClusterSpec;
}

/** Reads `--config` and `--cluster`. @throws UsageError */
export function parseConfigAndName(args: {
  readonly config?: string | undefined;
  readonly cluster?: string | undefined;
}): Pick<ClusterOptions, 'config' | 'clusterName'> {
  const { config, cluster } = args;
  if (cluster !== undefined && /[./]/.test(cluster))
    throw badValue('cluster', 'a name', cluster, 'name a file with --config');
  return { config, clusterName: cluster };
}

const settingOption = '--set cluster.settings.';

/**
 * Makes a cluster from the command line options. `stored` is the cluster of the data folder; it is the base if no file
 * is named.
 *
 * @throws InputError, UsageError naming the mistake and what to write instead
 */
export function parseClusterOptions(options: ClusterOptions, stored: StoryCluster | undefined): RequestedCluster {
  const { file, text } = readBaseStory(options.config, stored);
  const folder = dirname(options.config ?? '.');
  const { story } = withOptionNames(options, () =>
    parseStory(
      text,
      { file, folder },
      { set: fieldAssignments(options, text), isStored: options.config === undefined },
    ),
  );
  refuseFastForward(file, story.cluster);
  const requested = withMoreImages(story.cluster ?? {}, options);
  return { requested, spec: clusterSpecOf({ ...story, cluster: requested }) };
}

/** Adds the images of the command line. They take precedence over those of the cluster's file. */
function withMoreImages(cluster: StoryCluster, { images = [], missingImages = [] }: ClusterOptions): StoryCluster {
  if (images.length + missingImages.length === 0) return cluster;
  const missing = missingImages.map((image): RegistryImage => ({ image, failure: 'not-found' }));
  const loaded = loadImages(images, cluster);
  const added = [...missing, ...(loaded.images ?? [])];
  const isNew = ({ image }: RegistryImage) => !added.some((one) => one.image === image);
  return { ...loaded, images: [...added, ...(cluster.images ?? []).filter(isNew)] };
}

/** Runs a parser, and reports mistakes under the options that the user has written. */
function withOptionNames<Result>(options: ClusterOptions, parse: () => Result): Result {
  try {
    return parse();
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    const mistakes = error.mistakes.map((mistake) => asWritten(mistake, options));
    // One option can set several fields.
    throw new InputError([...new Map(mistakes.map((one) => [describeMistake(one), one])).values()], error.code);
  }
}

/** Returns a mistake in an assignment as one of the option that the assignment was made from. */
function asWritten(mistake: Mistake, { set, nodeGroups = [], etcd, apiServers }: ClusterOptions): Mistake {
  const { file, field = '', ...rest } = mistake;
  if (file.startsWith(settingOption)) return { file: `--set ${file.slice(settingOption.length)}`, ...rest };
  if (!file.startsWith('--set ') || set.includes(file.slice('--set '.length))) return mistake;
  const [, part, index = '0', ...inner] = field.split(/[.[\]]+/);
  const name = inner.at(-1);
  if (part === 'nodeGroups')
    return { file: `--node-group ${nodeGroups[Number(index)]}`, ...(name && { field: name }), ...rest };
  if (part === 'addons') return { file: '--addon', ...rest };
  if (part === 'name') return { file: '--cluster', ...rest };
  if (index === 'kube-apiserver' && apiServers !== undefined) return { file: '--api-servers', ...rest };
  if (part === 'controlPlane')
    return { file: index === 'etcd' && etcd !== undefined ? '--etcd' : '--control-plane', ...rest };
  return { file: `--${part === 'nodes' && name && name !== 'count' ? name : part}`, ...rest };
}

function readBaseStory(path: string | undefined, stored: StoryCluster | undefined): { file: string; text: string } {
  const name = 'troupe up';
  if (path === undefined)
    return { file: savedClusterName, text: stringify({ name, cluster: withAddonPaths(stored ?? {}) }, yamlOptions) };
  let text: string;
  try {
    text = readTextFile(path);
  } catch (error) {
    if (!(error instanceof FileError)) throw error;
    throw new InputError([{ file: path, what: error.what, fix: 'name a file with a "cluster:" section' }]);
  }
  const { contents } = parseOnlyDocument(text);
  if (isMap(contents) && !contents.has('cluster')) {
    throw new InputError([{ file: path, what: 'has no "cluster:" section', fix: 'add one, as in a story' }]);
  }
  if (!isMap(contents) || contents.has('name')) return { file: path, text };
  // The name is added after the last field, so that line numbers in error messages stay right.
  const [start = 0] = contents.range ?? [];
  const lastValue = contents.items.at(-1)?.value;
  const [, end = text.length] = (contents.flow && isNode(lastValue) ? lastValue.range : contents.range) ?? [];
  const indent = /^ */.exec(text.slice(text.lastIndexOf('\n', start) + 1))?.[0] ?? '';
  const added = contents.flow ? `, name: ${name}` : `\n${indent}name: ${name}\n`;
  return { file: path, text: `${text.slice(0, end)}${added}${text.slice(end)}` };
}

/**
 * Returns the nodes of the base story with the changes of the options; undefined without any. What no option names stays
 * as it is, except that `--nodes` replaces several groups of full nodes by one, and `--hollow-nodes` those of hollow ones.
 */
function changedNodes({ cpu, memory, pods, gpus, ...options }: ClusterOptions, base: string): unknown {
  const count = parseWholeNumber('nodes', options.nodes, 0);
  const hollowCount = parseHollowCount(options.hollowNodes);
  const capacity = { ...(cpu && { cpu }), ...(memory && { memory }), ...(pods && { pods }) };
  const hasCapacity = Object.keys(capacity).length > 0;
  if ((count ?? hollowCount ?? gpus) === undefined && !hasCapacity) return undefined;
  const document = parseOnlyDocument(base);
  const written = document.getIn(['cluster', 'nodes']);
  const listed: NodeGroup[] = isSeq(written)
    ? written.toJS(document)
    : [{ count: typeof written === 'number' ? written : 3 }];
  const ofKind = (isHollow: boolean) => listed.filter((group) => (group?.hollow === true) === isHollow);
  const full = withCount(ofKind(false), count, {}).map((group) => (gpus === undefined ? group : { ...group, gpus }));
  const hollow = withCount(ofKind(true), hollowCount, hollowGroup).filter((group) => group.count !== 0);
  const groups = [...full.filter((group) => hollow.length === 0 || group?.count !== 0), ...hollow].map((group) =>
    hasCapacity ? { ...group, capacity: { ...group?.capacity, ...capacity } } : group,
  );
  const [first] = groups;
  return groups.length === 1 && Object.keys(first ?? {}).join() === 'count' ? first?.count : groups;
}

/** Gives a count to a single group, and replaces several by a new one. */
function withCount(groups: NodeGroup[], count: number | undefined, fields: Partial<NodeGroup>): NodeGroup[] {
  return count === undefined ? groups : [{ ...(groups.length === 1 ? groups[0] : fields), count }];
}

/** The nodes of `--hollow-nodes`. */
export const hollowGroup = { hollow: true, prefix: 'hollow-' };

/** Parses `--hollow-nodes`. @throws UsageError */
export function parseHollowCount(text: string | undefined): number | undefined {
  const count = parseWholeNumber('hollow-nodes', text, 0);
  if (count === undefined || count <= nodesMax) return count;
  throw badValue('hollow-nodes', `at most ${nodesMax}`, String(text), 'start fewer nodes');
}

function fieldAssignments(options: ClusterOptions, base: string): string[] {
  const set: string[] = [];
  const { zones, etcd } = options;
  if (options.clusterName !== undefined) set.push(`cluster.name=${JSON.stringify(options.clusterName)}`);
  const nodes = changedNodes(options, base);
  if (nodes !== undefined) set.push(`cluster.nodes=${JSON.stringify(nodes)}`);
  if (zones !== undefined) set.push(`cluster.zones=${JSON.stringify(parseZones(zones))}`);
  const masters = parseWholeNumber('control-plane', options.controlPlane, 1);
  if (masters !== undefined) {
    for (const name of ['kube-apiserver', 'kube-scheduler', 'kube-controller-manager']) {
      set.push(`cluster.controlPlane.${name}=${masters}`);
    }
    // One etcd member on each control plane machine, as with kubeadm. The number must be odd: one more would not help.
    if (etcd === undefined) set.push(`cluster.controlPlane.etcd=${Math.min(masters - 1 + (masters % 2), 7)}`);
  }
  const servers = parseWholeNumber('api-servers', options.apiServers, 1);
  if (servers !== undefined) set.push(`cluster.controlPlane.kube-apiserver=${servers}`);
  const members = parseWholeNumber('etcd', etcd, 1);
  if (members !== undefined) set.push(`cluster.controlPlane.etcd=${members}`);
  if (options.dns !== undefined) set.push(`cluster.dns=${parseDns(options.dns)}`);
  const groups = (options.nodeGroups ?? []).map(parseNodeGroup);
  if (groups.length > 0) set.push(`cluster.nodeGroups=${JSON.stringify(groups)}`);
  if (options.addons?.some((path) => !isScript(path)))
    set.push(`cluster.addons=${JSON.stringify(addonPaths(options, base))}`);
  for (const setting of options.set) set.push(setting.startsWith('cluster.') ? setting : `cluster.settings.${setting}`);
  return set;
}

/** Returns the absolute paths of the modules in the file and on the command line, each once. @throws InputError */
function addonPaths({ config, addons = [] }: ClusterOptions, base: string): unknown[] {
  const document = parseOnlyDocument(base);
  const written = config === undefined ? undefined : document.getIn(['cluster', 'addons']);
  const listed: unknown[] = isSeq(written) ? written.toJS(document) : written === undefined ? [] : [written];
  const ofFile = listed.map((path) => (typeof path === 'string' ? resolve(dirname(config ?? ''), path) : path));
  const modules = addons.filter((path) => !isScript(path));
  return [...new Set([...ofFile, ...modules.map((path) => readAddonModule(path).file)])];
}

function isScript(addon: string): boolean {
  return addon.startsWith(nodePrefix);
}

/**
 * Returns the Node.js programs of `--addon node:FILE`. They only say where this machine has the programs of `known`, since
 * it is an image that adds one to a cluster.
 *
 * @throws InputError
 */
export function programsOf({ addons = [] }: ClusterOptions, known: readonly AddonModule[]): AddonModule[] {
  return [...new Set(addons.filter(isScript))].map((path) => {
    const module = withSettingsOf(known, readAddonModule(path));
    if (known.some((one) => isSameProgram(one, module))) return module;
    const fix = `name the script in the file of --images: { image: NAME, workload: { node: ${path.slice(nodePrefix.length)} } }`;
    throw new InputError([{ file: `--addon ${path}`, what: `no image of the cluster runs ${module.names}`, fix }]);
  });
}

/** @throws UsageError */
function parseDns(text: string): string {
  if (text === 'pods' || text === 'built-in') return text;
  throw badValue('dns', 'built-in or pods', text, 'write --dns pods, or omit it');
}

const groupFields = [
  'name',
  'min',
  'max',
  'gpus',
  'hollow',
  'price',
  'boot',
  'interruptions',
  'notice',
  'available',
  'repair',
];
const groupForm = 'write name=small,max=10,cpu=2,memory=8Gi,price=0.1';

/** Parses a node group. What is no field of it is a resource of its machines. @throws UsageError */
function parseNodeGroup(text: string): object {
  const pairs = text.split(',').map((pair) => /^([^=]+)=(.+)$/.exec(pair.trim())?.slice(1) as [string, string]);
  if (pairs.some((pair) => pair === undefined)) throw badValue('node-group', 'a list of FIELD=VALUE', text, groupForm);
  const isField = ([name]: [string, string]) => groupFields.includes(name);
  const fields = pairs.filter(isField).map(([name, value]) => [name, name === 'name' ? value : parseScalar(value)]);
  const capacity = Object.fromEntries(pairs.filter((pair) => !isField(pair)));
  const unknown = Object.keys(capacity).find((name) => !isNodeResource(name));
  if (unknown !== undefined) {
    const fix = suggestWord(unknown, 'field', [...groupFields, ...nodeResources]);
    throw new UsageError(`--node-group ${text} has the unknown field "${unknown}"`, fix);
  }
  return { ...Object.fromEntries(fields), ...(Object.keys(capacity).length > 0 && { capacity }) };
}

function parseScalar(text: string): string | number | boolean {
  if (text === 'true' || text === 'false') return text === 'true';
  return /^[\d.]+$/.test(text) ? Number(text) : text;
}

const maxZones = 1000;

/** Parses a number of zones, or their names. @throws UsageError */
function parseZones(text: string): string[] {
  if (!/^\d+$/.test(text)) return text.split(',').map((name) => name.trim());
  if (Number(text) > maxZones) throw badValue('zones', `at most ${maxZones}`, text, 'use fewer zones');
  return Array.from({ length: Math.max(1, Number(text)) }, (_, i) => `zone-${i + 1}`);
}
