/** Proposes a fix for the problems of one workload of a cluster. */

import { valueAt } from '../../cluster/manifests/field-path.ts';
import { zoneLabel } from '../../protocol/kubernetes/kinds/storage/csi-drivers.ts';
import { hostnameLabel } from '../../protocol/node-config.ts';
import type { KubernetesObject, Node, Pod, PodDisruptionBudget } from '../../protocol/objects.ts';
import type { Change } from '../../story/application/remedies/changes.ts';
import { nameOfObject } from '../dump/cluster-dump.ts';
import { zoneOfNode } from '../dump/copied-nodes.ts';
import type { CopiedWorkload } from '../dump/copied-owners.ts';
import { upgradePoolOf } from '../dump/node-providers.ts';
import { isUncountable, type SimulatedCopy } from '../dump/simulated-copy.ts';
import { wasPodReady } from '../dump/workloads.ts';
import { budgetsFor, hasKnownScale, podsUnder } from './budgets.ts';
import type { ClusterProblem } from './copy-run.ts';
import { isManaged, isOfProvider, operatorOf } from './ownership.ts';
import { autoscalersOf, fitsQuotas, scalabilityOf } from './second-replica.ts';
import { disksOf } from './workload-facts.ts';

/** What is to be changed for one workload. */
export interface ClusterFix {
  readonly workload: CopiedWorkload;
  readonly changes: readonly Change[];
  /** The node like which one more is needed. */
  readonly like?: Node;
  /** Whether it needs room for a pod. */
  readonly addsPod?: boolean;
}

/** Returns what may fix the problems of a workload. It has not been tried yet. */
export function proposeFix(copy: SimulatedCopy, problems: readonly ClusterProblem[]): ClusterFix | undefined {
  const { workload } = problems[0] as ClusterProblem;
  const ofDrain = problems.find(({ run }) => run.loss === undefined);
  if (ofDrain && lacksRoom(ofDrain)) return addNode(copy, ofDrain);
  const budgets = budgetsFor(copy, workload);
  if (workload.kind === 'Pod' || isOfProvider(workload) || budgets.length > 1) return undefined;
  if (!budgets.every((one) => canChange(copy, workload, one))) return undefined;
  if (problems.every(({ gap }) => gap?.need.only?.length === 1)) return undefined;
  const [budget] = budgets;
  if (ofDrain?.blocker && !hasStrictBudget(ofDrain)) return budget && allowUnhealthyEvictions(copy, workload, budget);

  const changes = addReplica(copy, workload);
  const addsPod = changes.length > 0;
  const hasSeveral = addsPod || workload.pods.length > 1;
  if (ofDrain && budget && (hasSeveral || hasStrictBudget(ofDrain)))
    changes.push(...allowOneEviction(copy, budget, addsPod));
  if (ofDrain && !budget && hasSeveral) changes.push(...addBudget(copy, workload));
  if (hasSeveral) changes.push(...spreadPods(copy, workload, problems));
  return changes.length === 0 ? undefined : { workload, changes, addsPod };
}

/** Says where a node like this one is added. Fixes that say the same share it. */
export function describeNewNode(node: Node): string {
  const pool = upgradePoolOf(node);
  const zone = zoneOfNode(node);
  if (pool === '') return `one more node like ${node.metadata.name}`;
  return `one more node in ${pool}${zone === undefined ? '' : `, in zone ${zone}`}`;
}

/** A strict budget allows no eviction even when all its pods are ready. */
function hasStrictBudget({ blocker }: ClusterProblem): boolean {
  const counts = blocker?.budgets[0];
  return blocker?.cause === 'budget' && counts !== undefined && counts.desired >= counts.expected;
}

function lacksRoom(problem: ClusterProblem): boolean {
  const { code, blocker, pending } = problem;
  if (pending === undefined || hasStrictBudget(problem)) return false;
  return code === 'no-room' || blocker?.cause === 'budget';
}

/** An operator would undo a change of its budget. One that singles out some pods, such as a primary, is strict on purpose. */
function canChange(copy: SimulatedCopy, { pods }: CopiedWorkload, budget: PodDisruptionBudget): boolean {
  if (isManaged(budget) || operatorOf(copy, budget) || isUncountable(budget)) return false;
  const selected = podsUnder(copy, budget);
  return pods.every((pod) => selected.includes(pod));
}

/** The first node of its type is the model, so that the fixes of several workloads can share the new one. */
function addNode(copy: SimulatedCopy, { workload, places }: ClusterProblem): ClusterFix | undefined {
  if (disksOf(copy, workload).some(({ reach }) => reach === 'node')) return undefined;
  const type = typeOfNode(copy.dump.find<Node>('Node', '', places[0]));
  const like = copy.dump.all<Node>('Node').find((node) => typeOfNode(node) === type);
  return like && { workload, changes: [], like };
}

function typeOfNode(node: Node | undefined): string {
  const labels = { ...node?.metadata.labels, [hostnameLabel]: '' };
  return JSON.stringify([labels, node?.spec?.taints, node?.status?.capacity?.cpu]);
}

function allowUnhealthyEvictions(
  copy: SimulatedCopy,
  workload: CopiedWorkload,
  budget: PodDisruptionBudget,
): ClusterFix | undefined {
  if (workload.pods.some(wasPodReady)) return undefined;
  const title = 'unhealthyPodEvictionPolicy: AlwaysAllow in its budget';
  return { workload, changes: [setField(copy, budget, title, 'spec.unhealthyPodEvictionPolicy', 'AlwaysAllow')] };
}

function addReplica(copy: SimulatedCopy, workload: CopiedWorkload): Change[] {
  const { object, pods } = workload;
  if (object === undefined || pods.length > 1 || copy.nodes.size <= 1) return [];
  if (scalabilityOf(copy, workload) !== 'yes' || !fitsQuotas(copy, pods[0] as Pod)) return [];
  const autoscalers = autoscalersOf(copy, workload);
  if (autoscalers.some(isManaged)) return [];
  const title = 'a second replica';
  const changes = [setField(copy, object, title, 'spec.replicas', 2)];
  for (const autoscaler of autoscalers)
    for (const field of ['spec.minReplicas', 'spec.maxReplicas'])
      if (Number(valueAt(autoscaler, field) ?? 1) < 2) changes.push(setField(copy, autoscaler, title, field, 2));
  return changes;
}

function allowOneEviction(copy: SimulatedCopy, budget: PodDisruptionBudget, addsPod: boolean): Change[] {
  const { minAvailable, maxUnavailable } = budget.spec ?? {};
  if (maxUnavailable === 1 || (addsPod && minAvailable === 1)) return [];
  if (!hasKnownScale(copy, budget)) return requireAllButOne(copy, budget, addsPod);
  const title = 'maxUnavailable: 1 in its budget';
  const change = setField(copy, budget, title, 'spec.maxUnavailable', 1);
  return minAvailable === undefined ? [change] : [setField(copy, budget, title, 'spec.minAvailable', null), change];
}

function requireAllButOne(copy: SimulatedCopy, budget: PodDisruptionBudget, addsPod: boolean): Change[] {
  const { minAvailable, maxUnavailable } = budget.spec ?? {};
  const least = podsUnder(copy, budget).length - (addsPod ? 0 : 1);
  if (minAvailable === least) return [];
  const title = `minAvailable: ${least} in its budget`;
  const change = setField(copy, budget, title, 'spec.minAvailable', least);
  return maxUnavailable === undefined ? [change] : [setField(copy, budget, title, 'spec.maxUnavailable', null), change];
}

function addBudget({ dump }: SimulatedCopy, workload: CopiedWorkload): Change[] {
  const { object, name, namespace } = workload;
  if (object?.kind !== 'Deployment' && object?.kind !== 'StatefulSet') return [];
  const isNameTaken = dump.find('PodDisruptionBudget', namespace, name) !== undefined;
  const value = {
    apiVersion: 'policy/v1',
    kind: 'PodDisruptionBudget',
    metadata: { name: isNameTaken ? `${name}-pods` : name, namespace },
    spec: { maxUnavailable: 1, selector: valueAt(object, 'spec.selector') },
  };
  const position = dump.positionOf(workload);
  return [{ type: 'add', title: 'a disruption budget', object: nameOfObject(object), position, value }];
}

function spreadPods(copy: SimulatedCopy, workload: CopiedWorkload, problems: readonly ClusterProblem[]): Change[] {
  const { object, pods } = workload;
  const losses = problems.flatMap(({ run }) => run.loss?.scenario ?? []);
  if (object === undefined || losses.length === 0 || scalabilityOf(copy, workload) !== 'yes') return [];
  const isOverZones = losses.includes('zone');
  const topologyKey = isOverZones ? zoneLabel : hostnameLabel;
  const title = isOverZones ? 'a spread over zones' : 'a spread over nodes';
  const others = pods[0]?.spec.topologySpreadConstraints?.filter((one) => one.topologyKey !== topologyKey) ?? [];
  const spread = {
    maxSkew: 1,
    topologyKey,
    whenUnsatisfiable: 'DoNotSchedule',
    nodeTaintsPolicy: 'Honor',
    labelSelector: valueAt(object, 'spec.selector'),
  };
  return [setField(copy, object, title, 'spec.template.spec.topologySpreadConstraints', [...others, spread])];
}

function setField(
  { dump }: SimulatedCopy,
  target: KubernetesObject,
  title: string,
  path: string,
  value: unknown,
): Change {
  const object = nameOfObject(target);
  return { type: 'set', title, object, path: path.split('.'), value, position: dump.positionOf(object) };
}
