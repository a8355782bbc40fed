/** Simulated copies, runs and problems for tests that simulate nothing. Times are seconds since the first fault. */

import { withField } from '../../../cluster/manifests/field-values.ts';
import { objectKey } from '../../../protocol/kubernetes/meta.ts';
import type { KubernetesObject } from '../../../protocol/objects.ts';
import type { DrainBlocker, PodTimeline } from '../../../story/play/pod-history.ts';
import type { CopiedWorkload } from '../../dump/copied-owners.ts';
import { leanPod } from '../../dump/copied-pods.ts';
import { copyOf, type SimulatedCopy } from '../../dump/simulated-copy.ts';
import { dumpOf, type MadeUpWorkload, nodeOf, objectOf, runningWorkload } from '../../dump/testing/made-up-cluster.ts';
import { wasPodReady } from '../../dump/workloads.ts';
import { judgeRun } from '../caveats.ts';
import { type ClusterProblem, CopyRun, type RehearsalFacts } from '../copy-run.ts';
import { needsOf, type ReadyNeed } from '../needs.ts';
import { planPools } from '../pools.ts';
import { type MachineLoss, Rehearsal } from '../rehearsal.ts';

export type Objects = readonly (KubernetesObject | readonly KubernetesObject[])[];

export const nodeLoss: MachineLoss = { scenario: 'node', name: 'n1', nodes: ['n1'] };
export const zoneLoss: MachineLoss = { scenario: 'zone', name: 'a', nodes: ['n1', 'n2'] };

export const localDisk = ['kubernetes.io/hostname', 'n1'] as const;
export const zonalDisk = ['topology.kubernetes.io/zone', 'a'] as const;
export const emptyDir = {
  volumes: [
    { name: 'settings', configMap: { name: 'settings' } },
    { name: 'data', emptyDir: {} },
  ],
};

/** Fields for `edited`. */
export const ownedByOperator = {
  'metadata.ownerReferences': [
    { apiVersion: 'example.com/v1', kind: 'Store', name: 'web', uid: 'u', controller: true },
  ],
};
export const uncountable = {
  status: { conditions: [{ type: 'DisruptionAllowed', status: 'False', reason: 'SyncFailed' }] },
};

/** Two nodes to which Karpenter can add more. */
export const growingPool = [
  ...['n1', 'n2'].map((name) => nodeOf(name, { labels: { 'karpenter.sh/nodepool': 'general' } })),
  objectOf('karpenter.sh/v1', 'NodePool', { name: 'general' }, { spec: { limits: { cpu: '12' } } }),
];

/** Returns the simulated copy of some objects. Without nodes among them, it has n1 and n2 in zone a, and n3 in zone b. */
export function copyWith(objects: Objects): SimulatedCopy {
  const all = objects.flat();
  const hasNodes = all.some(({ kind }) => kind === 'Node');
  const nodes = hasNodes ? [] : [nodeOf('n1'), nodeOf('n2'), nodeOf('n3', { zone: 'b' })];
  return copyOf(dumpOf([...nodes, ...all]), leanPod);
}

/** Sets fields by their paths, or removes them with null, in the objects of a kind or with a name. */
export function edited(objects: readonly KubernetesObject[], kindOrName: string, fields: object): KubernetesObject[] {
  const edit = (object: KubernetesObject) =>
    Object.entries(fields).reduce((before, [path, value]) => withField(before, path.split('.'), value), object);
  return objects.map((one) => ([one.kind, one.metadata.name].includes(kindOrName) ? edit(one) : one));
}

/** Leaves out the objects of a kind. */
export function without(kind: string, objects: readonly KubernetesObject[]): KubernetesObject[] {
  return objects.filter((one) => one.kind !== kind);
}

/** Returns a budget for the pods of an app. */
export function budgetOf(name: string, app: string, rest: object = {}): KubernetesObject {
  const spec = { maxUnavailable: 1, selector: { matchLabels: { app } } };
  return objectOf('policy/v1', 'PodDisruptionBudget', { name, namespace: 'shop' }, { spec, ...rest });
}

/** Returns a quota. */
export function quotaOf(hard: object, used: object, namespace = 'shop'): KubernetesObject {
  return objectOf('v1', 'ResourceQuota', { name: Object.keys(hard).join('-'), namespace }, { status: { hard, used } });
}

/** Returns a configuration with webhooks that the Service web serves. */
export function webhooksOf(hooks: readonly object[], type = 'Validating'): KubernetesObject {
  const clientConfig = { service: { namespace: 'shop', name: 'web' } };
  const webhooks = hooks.map((hook) => ({ name: 'policy', clientConfig, ...hook }));
  return objectOf('admissionregistration.k8s.io/v1', `${type}WebhookConfiguration`, { name: 'policy' }, { webhooks });
}

export const newPodsRule = { apiGroups: [''], operations: ['CREATE'], resources: ['pods'] };

/** Returns a blocker whose budget wants some of the pods that it expects. */
export function blockerOf(cause: DrainBlocker['cause'], desired = 1, expected = 2): DrainBlocker {
  return { pod: 'shop/web-0', cause, isReady: true, budgets: [{ name: 'web', healthy: 1, desired, expected }] };
}

/** A pod that is deleted and replaced. */
export interface Eviction {
  /** The workload, by default web, and the number of its pod. */
  readonly of?: string;
  readonly pod?: number;
  readonly at?: number;
  /** The node of its replacement, which otherwise stays Pending. */
  readonly to?: string;
  /** How long the replacement is unschedulable, and how long it then takes to start. */
  readonly waits?: number;
  readonly starts?: number;
}

/** What happens in a run of 600 seconds. Before it, the pods are as in the dump. */
export interface Happenings {
  readonly loss?: MachineLoss | undefined;
  /** By workload: the nodes on which its pods are ready at first instead. A pod with an empty name is Pending. */
  readonly placed?: Readonly<Record<string, readonly string[]>>;
  readonly evictions?: readonly Eviction[];
  /** By workload: the nodes whose drain it blocks. */
  readonly blocks?: Readonly<Record<string, readonly string[]>>;
  /** By default, all nodes. */
  readonly drained?: readonly string[];
  readonly allowed?: Readonly<Record<string, number>>;
}

/** Returns a run with the history that some happenings would leave. */
export function runOf(copy: SimulatedCopy, happenings: Happenings = {}): CopyRun {
  const { loss, blocks = {}, allowed = {}, drained = [...copy.nodes.keys()] } = happenings;
  const rehearsal = new Rehearsal(copy);
  const endMs = rehearsal.beginMs + 600_000;
  const lives = copy.workloads.flatMap((one) => livesOf(one, happenings, rehearsal.beginMs));
  const blockersAt = (node: string) =>
    copy.workloads
      .filter(({ name }) => blocks[name]?.includes(node))
      .map((one) => ({ ...blockerOf('budget', 2, 2), pod: keyOfPod(one, 0) }));
  const history = {
    pods: new Map(lives.map((life) => [life.key, life])),
    rotations: drained.map((node) => ({ node, fromMs: 0, untilMs: endMs, blockers: blockersAt(node) })),
    allowed: new Map(Object.entries(allowed)),
    finishedMs: endMs,
  };
  return new CopyRun(rehearsal, { name: loss?.name ?? 'the upgrade', story: [] }, history, endMs, loss);
}

function keyOfPod({ copies, namespace, name }: CopiedWorkload, index: number): string {
  const pod = [...copies.values()][index];
  return pod ? objectKey(pod) : `${namespace}/${name}-new-${index}`;
}

function livesOf(workload: CopiedWorkload, { placed, evictions = [] }: Happenings, beginMs: number): PodTimeline[] {
  const { name, pods, owners } = workload;
  const owner = `${owners[0]?.kind}/${owners[0]?.metadata.name}`;
  const atFirst =
    placed?.[name]?.map((node) => ({ node, isReady: node !== '' })) ??
    pods.map((pod) => ({ node: pod.spec.nodeName, isReady: wasPodReady(pod) }));
  const lives = atFirst.map(
    ({ node, isReady }, i): PodTimeline => ({
      key: keyOfPod(workload, i),
      owner,
      createdMs: 0,
      readyMs: isReady ? [1000] : [],
      ...(node && { node, scheduledMs: 0 }),
    }),
  );
  for (const { of = 'web', pod = 0, at = 0, to, waits = 0, starts = 20 } of evictions) {
    if (of !== name) continue;
    const atMs = beginMs + at * 1000;
    const old = lives[pod] as PodTimeline;
    old.deletedMs = atMs;
    if (old.readyMs.length > 0) old.readyMs.push(atMs);
    if (workload.kind === 'Pod') continue;
    const scheduledMs = atMs + waits * 1000;
    lives.push({
      key: keyOfPod(workload, lives.length),
      owner,
      createdMs: atMs,
      readyMs: to ? [scheduledMs + starts * 1000] : [],
      ...(to && { node: to, scheduledMs }),
      ...((!to || waits > 0) && { unschedulable: 'Insufficient cpu' }),
    });
  }
  return lives;
}

/** Returns the facts of a rotation and of some losses. */
export function factsOf(objects: Objects, rotation: Happenings = {}, ...losses: Happenings[]): RehearsalFacts {
  const copy = copyWith(objects);
  const needs = needsOf(copy);
  const runs = [runOf(copy, rotation), ...losses.map((one) => runOf(copy, one))] as const;
  const problems = runs.flatMap((run) => judgeRun(run, needs));
  return { runs, pools: planPools(copy, rotation.drained ?? []), needs, problems, untried: [], seed: 7, accepted: {} };
}

/** The fields of a problem that matter to a test. A gap takes 30 seconds. */
export interface MadeUpProblem extends Partial<Pick<ClusterProblem, 'code' | 'places' | 'blocker'>> {
  readonly loss?: MachineLoss;
  readonly pending?: Partial<PodTimeline>;
  readonly gap?: Partial<ReadyNeed> & { readonly isLasting?: boolean };
}

/** Returns a problem of a simulated copy's first workload. */
export function problemOf(copy: SimulatedCopy, { loss, pending, gap, ...rest }: MadeUpProblem = {}): ClusterProblem {
  const workload = copy.workloads[0] as CopiedWorkload;
  const pod = { key: 'shop/web-0', createdMs: 0, readyMs: [] };
  const need: ReadyNeed = { code: 'down', workloads: [workload], least: 1, ...gap };
  return {
    code: rest.blocker ? 'blocked' : 'down',
    workload,
    run: runOf(copy, { loss }),
    places: [loss?.name ?? 'n1'],
    pending: pending && { ...pod, ...pending },
    gap: gap && { need, last: pod, ms: 30_000, isLasting: gap.isLasting ?? false },
    ...rest,
  };
}

/** Returns the workload web, with a pod on each of some nodes. With its own image, it is said to be scalable. */
export function web(nodes: readonly string[] = ['n1'], options: MadeUpWorkload = {}): KubernetesObject[] {
  return runningWorkload('web', nodes, { isScalable: options.image === undefined, ...options });
}

/** Returns the fields of a pod that mounts some volumes. */
export function mounting(image: string, ...sources: { readonly readOnly?: boolean; [source: string]: unknown }[]) {
  const volumeMounts = sources.map(({ readOnly = false }, i) => ({ name: `v${i}`, mountPath: `/v${i}`, readOnly }));
  const volumes = sources.map(({ readOnly, ...source }, i) => ({ name: `v${i}`, ...source }));
  return { volumes, containers: [{ name: 'main', image, volumeMounts }] };
}

/** Returns the nodes n1, n2 and so on of the pool general. */
export function poolOf(provider: keyof typeof poolLabels, count = 3): KubernetesObject[] {
  return Array.from({ length: count }, (_, i) =>
    nodeOf(`n${i + 1}`, { labels: { [poolLabels[provider]]: 'general' } }),
  );
}

export const poolLabels = {
  gke: 'cloud.google.com/gke-nodepool',
  eks: 'eks.amazonaws.com/nodegroup',
  aks: 'kubernetes.azure.com/agentpool',
  karpenter: 'karpenter.sh/nodepool',
  kops: 'kops.k8s.io/instancegroup',
  unknown: 'example.com/pool',
};
