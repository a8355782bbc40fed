/** `kubectl top`: how much CPU and memory nodes and pods use. */

import { formatDuration } from '../../../protocol/flags.ts';
import { booleanFlag, textFlag } from '../../../protocol/kubernetes/kubectl/flags.ts';
import { CommandError } from '../../../protocol/kubernetes/kubectl/kubectl-errors.ts';
import { alignColumns } from '../../../protocol/kubernetes/kubectl/printing/tab-writer.ts';
import {
  addQuantities,
  milliValue,
  parseQuantity,
  type Quantity,
  wholeValue,
} from '../../../protocol/kubernetes/quantity.ts';
import { timeOf } from '../../../protocol/kubernetes/tables/age.ts';
import type { Node, ObjectMeta, Pod } from '../../../protocol/objects.ts';
import { sortBy } from '../describe/lines.ts';
import type { Invocation } from '../invocation.ts';
import { selectorFlag } from '../resources/resource-flags.ts';
import { defineVerb, type Verb } from '../verb.ts';

/** What somebody uses, by resource. */
type Usage = Readonly<Record<string, string>>;

interface NodeMetrics {
  readonly metadata: ObjectMeta;
  readonly usage: Usage;
}

interface PodMetrics {
  readonly metadata: ObjectMeta;
  readonly containers: readonly { readonly name: string; readonly usage: Usage }[];
}

const topFlags = {
  ...selectorFlag,
  'sort-by': textFlag(undefined, '', { choices: ['cpu', 'memory'] }),
  'no-headers': booleanFlag(),
  'use-protocol-buffers': booleanFlag(undefined, true),
};

const topNodes = defineVerb({
  name: 'node',
  aliases: ['nodes', 'no'],
  usage: '[NAME | -l label]',
  summary: 'Display resource (CPU/memory) usage of nodes.',
  examples: ['kubectl top node', 'kubectl top node --sort-by=memory'],
  flags: { ...topFlags, 'show-capacity': booleanFlag() },
  completes: 'nodes',
  async run(call) {
    const { flags } = call;
    checkArguments(
      call,
      'node [NAME | -l label]',
      flags.selector !== '' ? 'only one of NAME or --selector can be provided' : '',
    );
    const metrics = await readMetrics<NodeMetrics>(call, 'nodes');
    if (metrics.length === 0) throw new CommandError('metrics not available yet');
    const nodes = await readAll<Node>(call, '/api/v1/nodes');
    const rows = sortByUsage(
      metrics,
      ({ usage }) => usage,
      flags['sort-by'],
      ({ metadata }) => metadata.name,
    ).map(({ metadata, usage }) => {
      const status = nodes.find((node) => node.metadata.name === metadata.name)?.status;
      const whole = flags['show-capacity'] ? status?.capacity : status?.allocatable;
      return [metadata.name, ...usageCells(parseUsage(usage), whole)];
    });
    const isMissing = (node: Node) => metrics.every(({ metadata }) => metadata.name !== node.metadata.name);
    const missing = nodes.filter(isMissing).map(({ metadata }) => [metadata.name, ...Array(4).fill('<unknown>')]);
    printTable(call, ['NAME', 'CPU(cores)', 'CPU(%)', 'MEMORY(bytes)', 'MEMORY(%)'], [...rows, ...missing]);
  },
});

const podFlags = {
  ...topFlags,
  'field-selector': textFlag(),
  containers: booleanFlag(),
  'all-namespaces': booleanFlag('A'),
  sum: booleanFlag(),
};

const topPods = defineVerb({
  name: 'pod',
  aliases: ['pods', 'po'],
  usage: '[NAME | -l label]',
  summary: 'Display resource (CPU/memory) usage of pods.',
  examples: ['kubectl top pod', 'kubectl top pod web-0 --containers', 'kubectl top pod -A --sort-by=cpu'],
  flags: podFlags,
  completes: 'pods',
  async run(call) {
    const { flags, namespace } = call;
    const selector = flags.selector + flags['field-selector'];
    checkArguments(
      call,
      'pod [NAME | -l label]',
      selector !== '' ? 'only one of NAME or selector can be provided' : '',
    );
    const isEverywhere = flags['all-namespaces'];
    const path = isEverywhere ? 'pods' : `namespaces/${namespace}/pods`;
    const metrics = await readMetrics<PodMetrics>(call, path, flags['field-selector']);
    if (metrics.length === 0) {
      await explainMissing(call);
      call.warn(isEverywhere ? 'No resources found' : `No resources found in ${namespace} namespace.`);
      return;
    }
    const nameOf = ({ metadata }: PodMetrics) => `${isEverywhere ? `${metadata.namespace}/` : ''}${metadata.name}`;
    const sorted = sortByUsage(metrics, totalOf, flags['sort-by'], nameOf);
    const rows = sorted.flatMap((pod) => podRows(pod, flags.containers, flags['sort-by']));
    const withNamespace = rows.map(([where, ...cells]) => (isEverywhere ? [where!, ...cells] : cells));
    const titles = [isEverywhere ? ['NAMESPACE'] : [], flags.containers ? ['POD'] : [], podTitles].flat();
    const blanks = Array(titles.length - 2).fill('');
    const sum = usageCells(addUsages(metrics.map(totalOf)));
    const sumRows = flags.sum
      ? [
          [...blanks, '________', '________'],
          [...blanks, ...sum],
        ]
      : [];
    printTable(call, titles, [...withNamespace, ...sumRows]);
  },
});

const podTitles = ['NAME', 'CPU(cores)', 'MEMORY(bytes)'];

export const top: Verb = {
  name: 'top',
  summary: 'Display resource (CPU/memory) usage.',
  verbs: [topNodes, topPods],
};

type TopCall = Invocation<typeof topFlags>;

function checkArguments({ args, flags, path }: TopCall, usage: string, refusal: string): void {
  if (args.length > 1) throw new CommandError(`${usage}\nSee '${path} -h' for help and examples`);
  if (!['', 'cpu', 'memory'].includes(flags['sort-by'])) throw new CommandError('--sort-by accepts only cpu or memory');
  if (args.length === 1 && refusal !== '') throw new CommandError(refusal);
}

/** Reads metrics of one object or of all. @throws CommandError if the cluster has none */
async function readMetrics<T>(call: TopCall, path: string, fieldSelector = ''): Promise<T[]> {
  const groups = await call.discovery.groups(call.client);
  if (!groups.some(({ name }) => name === 'metrics.k8s.io')) throw new CommandError('Metrics API not available');
  return readAll(call, `/apis/metrics.k8s.io/v1beta1/${path}`, fieldSelector);
}

async function readAll<T>({ client, args, flags }: TopCall, path: string, fieldSelector = ''): Promise<T[]> {
  if (args.length === 1) return [(await client.get(`${path}/${args[0]}`)) as T];
  return (await client.get(path, { query: { labelSelector: flags.selector, fieldSelector } })).items;
}

/** How long a new pod may have no metrics. */
const graceMs = 120_000;

/** Says why there are no metrics. Returns if there are no pods. @throws CommandError */
async function explainMissing(call: Invocation<typeof podFlags>): Promise<void> {
  const pods = await readAll<Pod>(call, `/api/v1/namespaces/${call.namespace}/pods`, call.flags['field-selector']);
  if (pods.length === 0) return;
  for (const { metadata } of pods) {
    const ageMs = call.now() - (timeOf(metadata.creationTimestamp) ?? 0);
    const name = `${metadata.namespace}/${metadata.name}`;
    if (ageMs > graceMs) throw new CommandError(`Metrics not available for pod ${name}, age: ${formatDuration(ageMs)}`);
  }
  throw new CommandError('metrics not available yet');
}

/** CPU and memory. */
type Amounts = readonly [cpu: Quantity, memory: Quantity];

const none = parseQuantity('0');

function parseUsage({ cpu = '0', memory = '0' }: Usage): Amounts {
  return [parseQuantity(cpu), parseQuantity(memory)];
}

function addUsages(all: readonly Amounts[]): Amounts {
  return all.reduce<Amounts>(
    (sum, one) => [addQuantities(sum[0], one[0]), addQuantities(sum[1], one[1])],
    [none, none],
  );
}

function totalOf({ containers }: PodMetrics): Amounts {
  return addUsages(containers.map(({ usage }) => parseUsage(usage)));
}

/** Sorts by name, or else the largest user first. */
function sortByUsage<T>(
  items: readonly T[],
  usageOf: (item: T) => Usage | Amounts,
  field: string,
  nameOf: (item: T) => string,
): T[] {
  const byName = sortBy(items, nameOf);
  if (field === '') return byName;
  return sortBy(byName, (item) => {
    const usage = usageOf(item);
    const [cpu, memory] = Array.isArray(usage) ? (usage as unknown as Amounts) : parseUsage(usage as Usage);
    return -milliValue(field === 'cpu' ? cpu : memory);
  });
}

/** Returns the namespace and cells of a pod, or of each of its containers. */
function podRows(pod: PodMetrics, hasContainers: boolean, field: string): string[][] {
  const { namespace = '', name } = pod.metadata;
  if (!hasContainers) return [[namespace, name, ...usageCells(totalOf(pod))]];
  const sorted = sortByUsage(
    pod.containers,
    ({ usage }) => usage,
    field,
    (container) => container.name,
  );
  return sorted.map((container) => [namespace, name, container.name, ...usageCells(parseUsage(container.usage))]);
}

function usageCells([cpu, memory]: Amounts, whole?: Usage): string[] {
  const cells = [`${milliValue(cpu)}m`, `${Math.floor(wholeValue(memory) / 1024 ** 2)}Mi`];
  if (whole === undefined) return cells;
  const shares = parseUsage(whole).map(
    (all, i) => `${Math.trunc((milliValue([cpu, memory][i]!) / milliValue(all)) * 100)}%`,
  );
  return cells.flatMap((cell, i) => [cell, shares[i]!]);
}

function printTable(call: TopCall, titles: readonly string[], rows: readonly (readonly string[])[]): void {
  const all = call.flags['no-headers'] ? rows : [titles, ...rows];
  call.write(alignColumns(all.map((cells) => `${cells.map((cell) => `${cell}\t`).join('')}\n`).join('')));
}
