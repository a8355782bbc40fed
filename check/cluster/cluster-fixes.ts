/** Proposes a fix for each problem of a cluster, and keeps those that work on its own nodes. */

import { valueAt } from '../../cluster/manifests/field-path.ts';
import { withField } from '../../cluster/manifests/field-values.ts';
import { poolOf } from '../../lab/inputs/import/node-pools.ts';
import { sourceKeyOf } from '../../lab/inputs/import/recording.ts';
import { type ClusterSnapshot, nameOfObject } from '../../lab/inputs/snapshot/cluster-snapshot.ts';
import { type ClusterTwin, isUncountable } from '../../lab/inputs/snapshot/twin.ts';
import { zoneOfNode } from '../../lab/inputs/snapshot/twin-nodes.ts';
import type { TwinWorkload } from '../../lab/inputs/snapshot/twin-owners.ts';
import { claimKeysOf, type TwinDisk } from '../../lab/inputs/snapshot/twin-volumes.ts';
import { wasPodReady } from '../../lab/inputs/snapshot/workloads.ts';
import { isSingleton, storeNamed, wordsOf } from '../../lab/story/application/learn/vocabulary.ts';
import { amountsOf, podRequests } from '../../protocol/kubernetes/kinds/core/pod/pod-resources.ts';
import { zoneLabel } from '../../protocol/kubernetes/kinds/storage/csi-drivers.ts';
import { controllerOf } from '../../protocol/kubernetes/meta.ts';
import type { ResourceQuota } from '../../protocol/kubernetes/quota/scopes.ts';
import { groupBy } from '../../protocol/multimap.ts';
import { hostnameLabel } from '../../protocol/node-config.ts';
import type { KubernetesObject, Node, Pod } from '../../protocol/objects.ts';
import { type Change, clusterProblems } from '../report/check-report.ts';
import { budgetsFor, needsOf, vitalPlaces } from './needs.ts';
import type { ClusterProblem, TwinRun } from './twin-run.ts';

/** What is to be changed for one workload. */
export interface ClusterFix {
  readonly workload: TwinWorkload;
  readonly changes: readonly Change[];
  /** The node like which one more is needed. */
  readonly like?: Node;
  /** Whether it needs room for a pod. */
  readonly addsPod?: boolean;
}

/** The fixes that work together. */
export interface TriedFixes {
  readonly cured: ReadonlyMap<ClusterProblem, ClusterFix>;
  /** The workloads whose fixes did not work, and whether that was for lack of room. */
  readonly failed: ReadonlyMap<TwinWorkload, 'no-room' | 'no-help'>;
  /** The run with all of them, and what is left in it. */
  readonly proof?: { readonly run: TwinRun; readonly left: readonly ClusterProblem[] };
}

const roundsMax = 3;

/** Rehearses with all fixes, and again without those that did not work. */
export async function tryFixes(
  twin: ClusterTwin,
  problems: readonly ClusterProblem[],
  rehearse: (snapshot: ClusterSnapshot) => Promise<TwinRun>,
): Promise<TriedFixes> {
  const byWorkload = groupBy(problems, ({ workload }) => sourceKeyOf(workload));
  const failed = new Map<TwinWorkload, 'no-room' | 'no-help'>();
  let fixes = [...byWorkload.values()].flatMap((own) => proposeFix(twin, own) ?? []);
  for (let round = 0; round < roundsMax && fixes.length > 0; round++) {
    const run = await rehearse(withFixes(twin.snapshot, fixes));
    const { workloads, nodes } = run.rehearsal.twin;
    const needs = needsOf(run.rehearsal.twin);
    const left = run.problems(needs);
    const fixed = new Map(workloads.map((one) => [sourceKeyOf(one), one]));
    const isCured = ({ code, workload, run: { loss } }: ClusterProblem) => {
      const now = fixed.get(sourceKeyOf(workload)) as TwinWorkload;
      const rest = left.find((one) => one.workload === now);
      if (loss === undefined)
        return (
          rest === undefined ||
          (isStuck({ code }) && clusterProblems.indexOf(rest.code) > clusterProblems.indexOf(code))
        );
      return needs
        .filter((need) => need.workloads.includes(now))
        .every((need) => {
          const pods = need.workloads.flatMap((one) => run.podsAtFirst(one)).filter(({ isReady }) => isReady);
          return (
            vitalPlaces(
              need,
              pods.map(({ node = '' }) => (loss.scenario === 'node' ? node : zoneOfNode(nodes.get(node)))),
            ).length === 0
          );
        });
    };
    const harmed = left.filter((one) => isStuck(one) && !byWorkload.get(sourceKeyOf(one.workload))?.some(isStuck));
    const isFixed = (workload: TwinWorkload) =>
      fixes.some((fix) => sourceKeyOf(fix.workload) === sourceKeyOf(workload));
    const takesOthersRoom = harmed.some(({ workload }) => !isFixed(workload));
    const cured = new Map<ClusterProblem, ClusterFix>();
    for (const fix of fixes) {
      const key = sourceKeyOf(fix.workload);
      const pending = run.podsAtFirst(fixed.get(key) as TwinWorkload).filter(({ node }) => !node).length;
      const own = byWorkload.get(key)?.filter(isCured) ?? [];
      const isHarmed = harmed.some(({ workload }) => sourceKeyOf(workload) === key);
      if (
        pending > fix.workload.pods.filter(({ spec }) => !spec.nodeName).length ||
        (fix.addsPod && (takesOthersRoom || isHarmed))
      )
        failed.set(fix.workload, 'no-room');
      else if (own.length === 0 || isHarmed) failed.set(fix.workload, 'no-help');
      for (const one of own) cured.set(one, fix);
    }
    if (!fixes.some(({ workload }) => failed.has(workload))) return { cured, failed, proof: { run, left } };
    fixes = fixes.filter(({ workload }) => !failed.has(workload));
  }
  return { cured: new Map(), failed };
}

function isStuck({ code }: Pick<ClusterProblem, 'code'>): boolean {
  return code === 'blocked' || code === 'no-room';
}

/** Returns the disks of a workload's pods. */
export function disksOf({ disks }: ClusterTwin, { pods }: TwinWorkload): TwinDisk[] {
  return pods.flatMap(claimKeysOf).flatMap((key) => disks.get(key) ?? []);
}

/** Returns the kind of database, cache or queue that a workload runs, by its images. */
export function storeOf({ pods }: TwinWorkload) {
  const names = (pods[0] as Pod).spec.containers.map(
    ({ image = '' }) => image.split('/').at(-1)?.split(/[:@]/)[0] ?? '',
  );
  return names
    .filter((name) => !/operator|exporter|proxy/.test(name))
    .flatMap((name) => storeNamed(wordsOf(name))?.kind ?? [])[0];
}

/** Returns whether nothing speaks against more pods of a workload. */
export function canScale(twin: ClusterTwin, workload: TwinWorkload): boolean {
  const { kind, name, object, pods } = workload;
  const isAlone =
    valueAt(object, 'spec.strategy.type') === 'Recreate' || isSingleton(wordsOf(name)) || storeOf(workload);
  return (
    kind === 'Deployment' &&
    object !== undefined &&
    !controllerOf(object) &&
    !isAlone &&
    pods.every(wasPodReady) &&
    disksOf(twin, workload).every(({ isShared }) => isShared)
  );
}

/** Returns whether the quotas of its namespace allow one more pod like this. */
export function fitsQuotas({ snapshot }: ClusterTwin, pod: Pod): boolean {
  const needed: Record<string, number> = { ...podRequests(pod), pods: 1 };
  const limitOf = (resource: string) =>
    pod.spec.containers.reduce((sum, { resources }) => sum + (amountsOf(resources?.limits ?? {})[resource] ?? 0), 0);
  return snapshot
    .all<ResourceQuota>('ResourceQuota')
    .filter(({ metadata }) => metadata.namespace === pod.metadata.namespace)
    .every(({ status }) =>
      Object.entries(status?.hard ?? {}).every(([key, hard]) => {
        const resource = key.replace(/^(requests\.|limits\.|count\/)/, '');
        const amountOf = (amount: string = '0') => amountsOf({ [resource]: amount })[resource] ?? 0;
        const more = key.startsWith('limits.') ? limitOf(resource) : needed[resource];
        return !more || amountOf(status?.used?.[key]) + more <= amountOf(hard);
      }),
    );
}

function proposeFix(twin: ClusterTwin, problems: readonly ClusterProblem[]): ClusterFix | undefined {
  const { snapshot } = twin;
  const { workload } = problems[0] as ClusterProblem;
  const { object, pods, name, namespace } = workload;
  const { code, blocker, pending, places = [] } = problems.find(({ run }) => run.loss === undefined) ?? {};
  const set = (target: KubernetesObject, title: string, path: string, value: unknown): Change => ({
    type: 'set',
    title,
    object: nameOfObject(target),
    path: path.split('.'),
    value,
    position: snapshot.positionOf(nameOfObject(target)),
  });
  const [counts] = blocker?.budgets ?? [];
  const isStrict = blocker?.cause === 'budget' && counts !== undefined && counts.desired >= counts.expected;
  if (pending !== undefined && !isStrict && (code === 'no-room' || blocker?.cause === 'budget')) {
    const typeOf = (node?: Node) =>
      JSON.stringify([
        { ...node?.metadata.labels, [hostnameLabel]: '' },
        node?.spec?.taints,
        node?.status?.capacity?.cpu,
      ]);
    const type = typeOf(snapshot.find<Node>('Node', '', places[0]));
    const like = snapshot.all<Node>('Node').find((node) => typeOf(node) === type);
    return like && disksOf(twin, workload).every(({ reach }) => reach !== 'node')
      ? { workload, changes: [], like }
      : undefined;
  }
  const [budget, other] = budgetsFor(twin, workload);
  // An operator would undo the change.
  if (other || (budget && (controllerOf(budget) || isUncountable(budget))) || workload.kind === 'Pod') return undefined;
  if (blocker !== undefined && !isStrict) {
    const title = 'unhealthyPodEvictionPolicy: AlwaysAllow in its budget';
    return budget && !pods.some(wasPodReady)
      ? { workload, changes: [set(budget, title, 'spec.unhealthyPodEvictionPolicy', 'AlwaysAllow')] }
      : undefined;
  }
  const changes: Change[] = [];
  const selector = valueAt(object, 'spec.selector');
  const addsPod =
    pods.length === 1 && twin.nodes.size > 1 && canScale(twin, workload) && fitsQuotas(twin, pods[0] as Pod);
  if (object && addsPod) {
    const title = 'a second replica';
    changes.push(set(object, title, 'spec.replicas', 2));
    for (const one of snapshot.all('HorizontalPodAutoscaler')) {
      if (one.metadata.namespace !== namespace || valueAt(one, 'spec.scaleTargetRef.name') !== name) continue;
      for (const field of ['spec.minReplicas', 'spec.maxReplicas'])
        if (Number(valueAt(one, field) ?? 1) < 2) changes.push(set(one, title, field, 2));
    }
  }
  const hasSeveral = addsPod || pods.length > 1;
  const isRight = budget?.spec?.maxUnavailable === 1 || (addsPod && budget?.spec?.minAvailable === 1);
  if (budget && code && !isRight && (hasSeveral || isStrict)) {
    const title = 'maxUnavailable: 1 in its budget';
    if (budget.spec?.minAvailable !== undefined) changes.push(set(budget, title, 'spec.minAvailable', null));
    changes.push(set(budget, title, 'spec.maxUnavailable', 1));
  } else if (!budget && code && hasSeveral && object && /^(Deployment|StatefulSet)$/.test(object.kind)) {
    const metadata = { name: snapshot.find('PodDisruptionBudget', namespace, name) ? `${name}-pods` : name, namespace };
    const value = {
      apiVersion: 'policy/v1',
      kind: 'PodDisruptionBudget',
      metadata,
      spec: { maxUnavailable: 1, selector },
    };
    changes.push({
      type: 'add',
      title: 'a disruption budget',
      object: nameOfObject(object),
      position: snapshot.positionOf(workload),
      value,
    });
  }
  const losses = problems.flatMap(({ run }) => run.loss?.scenario ?? []);
  if (object && losses.length > 0 && hasSeveral && canScale(twin, workload)) {
    const [topologyKey, title] = losses.includes('zone')
      ? [zoneLabel, 'a spread over zones']
      : [hostnameLabel, 'a spread over nodes'];
    const others = pods[0]?.spec.topologySpreadConstraints?.filter((one) => one.topologyKey !== topologyKey) ?? [];
    const spread = {
      maxSkew: 1,
      topologyKey,
      whenUnsatisfiable: 'DoNotSchedule',
      nodeTaintsPolicy: 'Honor',
      labelSelector: selector,
    };
    changes.push(set(object, title, 'spec.template.spec.topologySpreadConstraints', [...others, spread]));
  }
  return changes.length === 0 ? undefined : { workload, changes, addsPod };
}

/** Says where a node like this one is added. Fixes that say the same share it. */
export function describeNewNode(node: Node): string {
  const pool = poolOf({ node });
  const zone = zoneOfNode(node);
  if (pool === '') return `one more node like ${node.metadata.name}`;
  return `one more node in ${pool}${zone === undefined ? '' : `, in zone ${zone}`}`;
}

/** A workload whose template changes has its pods scheduled anew. */
function withFixes(snapshot: ClusterSnapshot, fixes: readonly ClusterFix[]): ClusterSnapshot {
  const objects = new Map<string, KubernetesObject>();
  for (const { workload, changes, like } of fixes) {
    if (like !== undefined && !objects.has(describeNewNode(like))) {
      const name = `extra-node-${objects.size}`;
      const metadata = { name, labels: { ...like.metadata.labels, [hostnameLabel]: name } };
      objects.set(describeNewNode(like), { ...like, metadata, spec: { taints: like.spec?.taints ?? [] } } as Node);
    }
    for (const change of changes) {
      const { kind, namespace, name } = change.type === 'add' ? nameOfObject(change.value) : change.object;
      const key = sourceKeyOf({ kind, namespace, name });
      const before = (objects.get(key) ?? snapshot.find(kind, namespace, name)) as KubernetesObject;
      objects.set(key, change.type === 'add' ? change.value : withField(before, change.path, change.value));
      if (change.type === 'add' || change.path[1] !== 'template') continue;
      for (const pod of workload.pods)
        objects.set(
          sourceKeyOf(nameOfObject(pod)),
          withField(withField(pod, change.path.slice(2), change.value), ['spec', 'nodeName'], null),
        );
    }
  }
  return snapshot.with([...objects.values()]);
}
