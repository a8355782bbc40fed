/** The expanders: which group grows when several could. Each narrows the choice. */

import { compileGoRegExp } from '../../../protocol/kubernetes/custom-resources/schema/patterns.ts';
import { podRequests } from '../../../protocol/kubernetes/kinds/core/pod/pod-resources.ts';
import { byteCount, cpuMilli } from '../../../protocol/kubernetes/quantity.ts';
import type { CloudNodeGroupStatus as NodeGroup } from '../../../protocol/messages/cloud.ts';
import type { Node, Pod } from '../../../protocol/objects.ts';
import type { Priorities } from './priorities.ts';

/** A group that can grow, and what that would give. */
export interface ExpansionOption {
  readonly group: NodeGroup;
  readonly node: Node;
  /** How many nodes it would add, and the pods that would run on them. */
  readonly count: number;
  readonly pods: readonly Pod[];
}

/** What some expanders look at besides the options. */
export interface ExpanderContext {
  /** The groups by priority, from the ConfigMap of the expander `priority`; undefined without a valid one. */
  readonly priorities: Priorities | undefined;
  readonly nodeCount: number;
  readonly random: () => number;
}

type Expander = (options: readonly ExpansionOption[], context: ExpanderContext) => readonly ExpansionOption[];

/** Returns the options with the lowest score. */
function lowest(options: readonly ExpansionOption[], score: (option: ExpansionOption) => number): ExpansionOption[] {
  const scores = options.map(score);
  const least = Math.min(...scores);
  return options.filter((_, i) => scores[i] === least);
}

const gibibyte = 2 ** 30;
const mebibyte = 2 ** 20;

/** The prices of an hour of a core, a GiB and a GPU, from which the real one gets the worth of pods on GCE. */
const podPrice = (cpu: number, bytes: number, gpus = 0) =>
  (cpu / 1000) * 0.033174 + (bytes / gibibyte) * 0.004446 + gpus * 0.7;
/** A small pod, which makes the ratio of prices stable. */
const stabilizer = podPrice(500, 500 * mebibyte);

const gpu = 'nvidia.com/gpu';

/** The cores that suit a cluster of this size: twice as many each time that it has three times as many nodes. */
function preferredMilliCpu(nodeCount: number): number {
  const steps = [2, 6, 20, 60, 200].filter((size) => nodeCount > size).length;
  return 1000 * 2 ** steps;
}

function priceScore({ group, node, count, pods }: ExpansionOption, { nodeCount }: ExpanderContext): number {
  const worth = pods.reduce((sum, pod) => {
    const { cpu = 0, memory = 0, [gpu]: gpus = 0 } = podRequests(pod);
    return sum + podPrice(cpu, memory, gpus);
  }, 0);
  const ratio = ((group.price ?? 0) * count + stabilizer) / (worth + stabilizer);
  if (node.status?.capacity?.[gpu] !== undefined) return ratio * 1000;
  const own = cpuMilli(node.status?.capacity?.cpu ?? 0);
  const preferred = preferredMilliCpu(nodeCount);
  const unfitness = Math.max(preferred / own, own / preferred);
  return ratio * ((unfitness - 1) * (1 - Math.tanh((count - 1) / 15)) + 1);
}

function waste({ node, count, pods }: ExpansionOption): number {
  const requests = pods.map((pod) => podRequests(pod));
  const shareLeft = (all: number, resource: string) =>
    (all * count - requests.reduce((sum, one) => sum + (one[resource] ?? 0), 0)) / (all * count);
  const { cpu = 0, memory = 0 } = node.status?.capacity ?? {};
  return shareLeft(cpuMilli(cpu), 'cpu') + shareLeft(byteCount(memory), 'memory');
}

function matches(pattern: string, name: string): boolean {
  const expression = compileGoRegExp(pattern);
  return typeof expression !== 'string' && expression.test(name);
}

function byPriority(options: readonly ExpansionOption[], { priorities }: ExpanderContext): readonly ExpansionOption[] {
  if (priorities === undefined) return options;
  const priorityOf = ({ group }: ExpansionOption) =>
    Math.max(
      -1,
      ...[...priorities].map(([priority, names]) => (names.some((one) => matches(one, group.name)) ? priority : -1)),
    );
  const known = options.filter((option) => priorityOf(option) >= 0);
  return known.length === 0 ? options : lowest(known, (option) => -priorityOf(option));
}

/** All expanders but `grpc`, by name. */
export const expanders: Readonly<Record<string, Expander>> = {
  random: (options, { random }) => options.slice(Math.floor(random() * options.length)).slice(0, 1),
  'most-pods': (options) => lowest(options, ({ pods }) => -pods.length),
  'least-waste': (options) => lowest(options, waste),
  'least-nodes': (options) => lowest(options, ({ count }) => count),
  price: (options, context) => lowest(options, (option) => priceScore(option, context)),
  priority: byPriority,
};

/** Chooses an option with some expanders, one after the other. Chance decides between those that are left. */
export function bestOption(
  options: readonly ExpansionOption[],
  names: readonly string[],
  context: ExpanderContext,
): ExpansionOption | undefined {
  let left = options;
  for (const name of [...names, 'random']) if (left.length > 1) left = expanders[name]?.(left, context) ?? left;
  return left[0];
}
