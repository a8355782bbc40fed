/** Plans how each pool is upgraded: as the user says, as the dump shows, or by its provider's defaults. */

import { scaledValue } from '../../actors/control-plane/controller-manager/pods/scaled-value.ts';
import { matchesLabels, parseSelector } from '../../protocol/kubernetes/selectors/label-selectors.ts';
import type { Node } from '../../protocol/objects.ts';
import { closestWord } from '../../protocol/spelling.ts';
import { InputError } from '../../protocol/text/input-error.ts';
import { listWords } from '../../protocol/text/lists.ts';
import { compareTexts } from '../../protocol/texts.ts';
import type { RotatedPool } from '../../story/format/action-fields.ts';
import { wasReady } from '../../story/import/recorded-nodes.ts';
import { isControlPlane, poolsOf } from '../dump/copied-nodes.ts';
import { type NodeProvider, providerOf } from '../dump/node-providers.ts';
import type { SimulatedCopy } from '../dump/simulated-copy.ts';
import { karpenterSettingsOf, type NodeHold } from './karpenter-settings.ts';

/** A pool with the way it is upgraded. The name is empty for the nodes that have no pool. */
export interface PlannedPool extends RotatedPool {
  readonly name: string;
  /** Set if neither the nodes nor the user name its strategy. */
  readonly isGuessed?: true;
  readonly holds?: readonly NodeHold[];
}

/** What the user says about an upgrade, by the names of pools. The key undefined stands for all others. */
export interface UpgradeChoices {
  readonly strategy?: ReadonlyMap<string | undefined, RotatedPool['strategy']>;
  /** A number of nodes, or a percentage. */
  readonly surge?: ReadonlyMap<string | undefined, number | string>;
}

/** The strategy of each provider. */
export const providerStrategies: Readonly<Record<NodeProvider, RotatedPool['strategy']>> = {
  GKE: 'gke',
  EKS: 'eks',
  AKS: 'aks',
  Karpenter: 'karpenter',
  'Cluster API': 'replace',
  kOps: 'replace',
  Fargate: 'replace',
  OpenShift: 'in-place',
};

/** Returns the pools of an upgrade, or one with the nodes that `drained` names or selects. @throws InputError */
export function planPools(
  copy: SimulatedCopy,
  drained: readonly string[],
  choices: UpgradeChoices = {},
): PlannedPool[] {
  const { nodes } = copy;
  if (drained.length > 0)
    return [{ name: '', strategy: 'drain', nodes: [...new Set(drained.flatMap((one) => selectNodes(nodes, one)))] }];
  const pools = poolsOf([...nodes.values()].filter(wasReady));
  refuseUnknownPools([...pools.keys()], choices);
  const placeOf = ({ name, own }: { name: string; own: readonly Node[] }) =>
    `${own.some(isControlPlane) ? 0 : 1} ${name} ${providerOf(own[0])}`;
  return [...pools]
    .flatMap(([name, all]) => [...Map.groupBy(all, providerOf).values()].map((own) => ({ name, own })))
    .sort((a, b) => compareTexts(placeOf(a), placeOf(b)))
    .map(({ name, own }) => planPool(copy, name, own, choices));
}

/** Returns the pool in which a node is upgraded or drained. */
export function poolWith(pools: readonly PlannedPool[], node = ''): PlannedPool | undefined {
  return pools.find(({ nodes }) => nodes.includes(node));
}

function planPool({ dump }: SimulatedCopy, name: string, nodes: readonly Node[], choices: UpgradeChoices): PlannedPool {
  const provider = providerOf(nodes[0]);
  const strategy = choiceFor(name, choices.strategy) ?? (provider && providerStrategies[provider]);
  const chosen = choiceFor(name, choices.surge);
  const surge = chosen === undefined ? undefined : scaledValue(chosen, nodes.length, Math.ceil);
  if (surge === 0 && (strategy === 'eks' || strategy === 'karpenter')) {
    const what = `the strategy ${strategy} always starts new nodes first`;
    throw new InputError([{ file: '--surge 0', what, fix: 'add --strategy replace, or write --surge POOL=0' }]);
  }
  return {
    name,
    strategy: strategy ?? 'in-place',
    nodes: nodes.map(({ metadata }) => metadata.name),
    ...(strategy === undefined && { isGuessed: true }),
    ...(strategy === 'karpenter' && karpenterSettingsOf(dump, name, nodes)),
    ...(strategy === 'replace' && provider === 'kOps' && { surge: surgeOfKops(nodes[0] as Node) }),
    ...(surge !== undefined && { surge }),
  };
}

function choiceFor<Value>(pool: string, choice: ReadonlyMap<string | undefined, Value> | undefined): Value | undefined {
  return choice?.get(pool) ?? choice?.get(undefined);
}

/** kOps's `maxSurge` is 1 on AWS and 0 elsewhere, and has no effect on the control plane. */
function surgeOfKops(node: Node): number {
  return node.spec?.providerID?.startsWith('aws://') && !isControlPlane(node) ? 1 : 0;
}

function refuseUnknownPools(pools: readonly string[], choices: UpgradeChoices): void {
  const named = pools.filter((name) => name !== '');
  for (const option of ['strategy', 'surge'] as const) {
    const unknown = [...(choices[option]?.keys() ?? [])].find((name) => name !== undefined && !named.includes(name));
    if (unknown === undefined) continue;
    const fix = named.length > 0 ? `name one of its pools: ${listWords(named, 8)}` : `omit "${unknown}="`;
    throw new InputError([{ file: `--${option}`, what: `the cluster has no pool "${unknown}"`, fix }]);
  }
}

function selectNodes(nodes: ReadonlyMap<string, Node>, text: string): string[] {
  const refuse = (what: string, fix: string) => new InputError([{ file: `--drain ${text}`, what, fix }]);
  const names = [...nodes.keys()];
  let found = names.filter((name) => name === text || name.split('.')[0] === text);
  try {
    if (found.length === 0)
      found = names.filter((name) => matchesLabels(parseSelector(text), nodes.get(name)?.metadata.labels));
  } catch {
    throw refuse('is neither a node nor a label selector', 'write a name, or a selector such as pool=general');
  }
  const close = closestWord(text, names);
  if (found.length === 0)
    throw refuse('matches no node', close ? `did you mean "${close}"?` : `name one such as ${names[0]}`);
  const dead = found.find((name) => !wasReady(nodes.get(name) as Node));
  if (dead !== undefined)
    throw refuse(
      `${dead} is NotReady, so its pods cannot terminate and a drain would wait for them`,
      'repair or delete that node, or choose others',
    );
  return found;
}
