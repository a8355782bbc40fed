/** The simulated copy of a real cluster: the nodes and objects with which a simulated cluster begins as its dump shows it. */

import { injectIstio, templatesKey } from '../../protocol/istio-injection.ts';
import { objectKey, withMeta } from '../../protocol/kubernetes/meta.ts';
import type { KubernetesObject, Node, Pod, PodDisruptionBudget } from '../../protocol/objects.ts';
import { plural } from '../../protocol/text/counts.ts';
import { listWords } from '../../protocol/text/lists.ts';
import { wasReady } from '../../story/import/recorded-nodes.ts';
import { systemNamespaces } from '../../story/import/select-objects.ts';
import type { ClusterDump } from './cluster-dump.ts';
import { clusterOf, nodesIn, versionOf } from './copied-nodes.ts';
import { type CopiedWorkload, copiedWorkloadOf } from './copied-owners.ts';
import type { PodMaker } from './copied-pods.ts';
import { type CopiedDisk, volumesOf } from './copied-volumes.ts';
import { hasUnknownAutoscaler } from './pool-growth.ts';
import { workloadsIn } from './workloads.ts';

/** A simulated copy. */
export interface SimulatedCopy {
  readonly dump: ClusterDump;
  /** The real nodes, by name. */
  readonly nodes: ReadonlyMap<string, Node>;
  readonly cluster: ReturnType<typeof clusterOf>;
  readonly cordoned: readonly string[];
  readonly workloads: readonly CopiedWorkload[];
  /** By the `namespace/name` of their claims. */
  readonly disks: ReadonlyMap<string, CopiedDisk>;
  /** What pods need, and budgets. They are created first, then `pods`, and then `owners`. */
  readonly supports: readonly KubernetesObject[];
  readonly pods: readonly Pod[];
  readonly owners: readonly KubernetesObject[];
}

/** Makes the simulated copy of a dump. */
export function copyOf(dump: ClusterDump, makePod: PodMaker): SimulatedCopy {
  const nodes = nodesIn(dump);
  const found = workloadsIn(dump, nodes);
  const real = found.flatMap(({ pods }) => pods);
  const podsByNamespace = Map.groupBy(real, ({ metadata }) => metadata.namespace);
  const parts = { dump, nodeNames: [...nodes.keys()], podsByNamespace, makePod: withoutInjection(dump, makePod) };
  const workloads = found.map((one) => copiedWorkloadOf(one, parts));
  const { objects, disks } = volumesOf(dump, nodes, real);
  const budgets = dump.all<PodDisruptionBudget>('PodDisruptionBudget').map(budgetOf);
  const namespaces = new Set([...real, ...budgets].map(({ metadata }) => metadata.namespace ?? ''));
  const supports = [
    ...[...namespaces].filter((name) => !systemNamespaces.includes(name)).map((name) => namespaceOf(dump, name)),
    ...priorityClassesOf(real),
    ...objects,
    ...budgets,
  ];
  // Pending pods come last, so that they take nobody's room.
  const pods = workloads
    .flatMap(({ copies }) => [...copies.values()])
    .sort((a, b) => Number(!a.spec.nodeName) - Number(!b.spec.nodeName));
  const owners = workloads
    .flatMap((one) => one.owners)
    .sort((a, b) => Number(a.kind === 'Deployment') - Number(b.kind === 'Deployment'));
  const cordoned = [...nodes].flatMap(([name, { spec }]) => (spec?.unschedulable ? name : []));
  const cluster = clusterOf(dump, nodes, [...objects, ...pods, ...owners]);
  return { dump, nodes, cluster, cordoned, workloads, disks, supports, pods, owners };
}

/** The pods have their sidecars already. An unknown template stops the injection, and leaves all labels as they are. */
function withoutInjection(dump: ClusterDump, makePod: PodMaker): PodMaker {
  return (real, behaviour) => {
    const pod = makePod(real, behaviour);
    if (!wouldGetSidecar(dump, pod)) return pod;
    return withMeta(pod, { annotations: { ...pod.metadata.annotations, [templatesKey]: 'none' } });
  };
}

function wouldGetSidecar(dump: ClusterDump, pod: Pod): boolean {
  return injectIstio(pod, dump.find('Namespace', '', pod.metadata.namespace)?.metadata.labels) !== pod;
}

function hasSidecar({ spec: { containers, initContainers = [] } }: Pod): boolean {
  return [...containers, ...initContainers].some(({ name }) => name === 'istio-proxy');
}

/** The pods have been admitted already, so the labels of Pod Security are dropped. */
function namespaceOf(dump: ClusterDump, name: string): KubernetesObject {
  const labels = Object.entries(dump.find('Namespace', '', name)?.metadata.labels ?? {});
  return {
    apiVersion: 'v1',
    kind: 'Namespace',
    metadata: { name, labels: Object.fromEntries(labels.filter(([key]) => !key.startsWith('pod-security.'))) },
  };
}

function priorityClassesOf(pods: readonly Pod[]): KubernetesObject[] {
  return [...new Map(pods.map(({ spec }) => [spec.priorityClassName, spec]))].flatMap(
    ([name, { priority = 0, preemptionPolicy }]) =>
      !name || name.startsWith('system-')
        ? []
        : {
            apiVersion: 'scheduling.k8s.io/v1',
            kind: 'PriorityClass',
            metadata: { name },
            value: priority,
            ...(preemptionPolicy && { preemptionPolicy }),
          },
  );
}

/** Returns whether Kubernetes cannot count the pods that a budget expects, as where their owner has no scale. */
export function isUncountable({ status }: PodDisruptionBudget): boolean {
  return status?.conditions?.some(({ reason }) => reason === 'SyncFailed') === true;
}

function budgetOf(budget: PodDisruptionBudget): KubernetesObject {
  const { name, namespace } = budget.metadata;
  const { minAvailable, maxUnavailable, ...rest } = budget.spec ?? {};
  // In v1beta1, an empty selector selects no pod.
  const isIdle = budget.apiVersion.endsWith('beta1') && Object.keys(rest.selector ?? {}).length === 0;
  const spec = isIdle ? {} : isUncountable(budget) ? { ...rest, maxUnavailable: 0 } : budget.spec;
  return { apiVersion: 'policy/v1', kind: budget.kind, metadata: { name, namespace }, spec } as KubernetesObject;
}

/** Names a few things, and counts the rest. */
export function nameSome(names: readonly string[], max = 2): string {
  return listWords(names, max);
}

/** Returns `namespace/name`. */
export function titleOf({ namespace, name }: { readonly namespace: string; readonly name: string }): string {
  return `${namespace}/${name}`;
}

/** Returns a sentence for each thing that a simulated copy assumes, and that can change a result. */
export function assumptionsOfCopy({ dump, nodes, workloads, disks, cluster }: SimulatedCopy): string[] {
  const about = (names: readonly string[], sentence: (names: string) => string) =>
    names.length === 0 ? [] : [sentence(nameSome(names))];
  const having = (test: (pod: Pod) => unknown) => workloads.filter(({ pods }) => pods.some(test)).map(titleOf);
  const version = versionOf(dump);
  const growth = (cluster.nodeGroups ?? []).reduce((sum, { max }) => sum + max, 0);
  return [
    ...about(
      workloads.filter(({ isAssumed }) => isAssumed).map(titleOf),
      (names) => `Evicted pods of ${names} come back. Their controllers are not simulated.`,
    ),
    ...about(
      [...nodes.keys()].filter((name) => !dump.find('Node', '', name)),
      (names) => `Only pods name ${names}, so there is room for every pod.`,
    ),
    ...about(
      [...nodes.values()].filter((node) => !wasReady(node)).map(objectKey),
      (names) => `No pod becomes ready or is scheduled on what is NotReady: ${names}.`,
    ),
    ...about(
      [...disks].flatMap(([key, { isGuessed }]) => (isGuessed ? key : [])),
      (names) => `The volumes of ${names} are not in the dump. Where they can move is a guess.`,
    ),
    ...about(
      having(({ spec }) => (spec.schedulerName ?? 'default-scheduler') !== 'default-scheduler'),
      (names) => `The default scheduler places the pods of ${names}.`,
    ),
    ...about(
      having(({ spec }) => spec.resourceClaims?.length),
      (names) => `Every node has the devices for the resource claims of ${names}.`,
    ),
    ...about(
      having((pod) => !hasSidecar(pod) && wouldGetSidecar(dump, pod)),
      (names) =>
        `New pods of ${names} get no Istio sidecar, although a label asks for one: the present ones have none.`,
    ),
    ...(growth > 0 ? [`Autoscaling can add ${plural(growth, 'node', 'nodes')} like the present ones.`] : []),
    ...(hasUnknownAutoscaler(dump)
      ? ['The cluster autoscaler adds no node: the dump lacks the ConfigMap cluster-autoscaler-status.']
      : []),
    ...(version?.real !== version?.simulated
      ? [`Kubernetes ${version?.real} is simulated as ${version?.simulated}.`]
      : []),
  ];
}
