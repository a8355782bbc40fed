/** Which workloads and budgets belong to an operator or to the provider, and not to the user. */

import { controllerOf } from '../../protocol/kubernetes/meta.ts';
import type { KubernetesObject, Pod, PodDisruptionBudget } from '../../protocol/objects.ts';
import { findRecordedKind } from '../../story/import/recording.ts';
import type { CopiedWorkload } from '../dump/copied-owners.ts';
import type { SimulatedCopy } from '../dump/simulated-copy.ts';
import { wasPodReady } from '../dump/workloads.ts';
import { budgetsFor, podsUnder } from './budgets.ts';

/** An operator that manages disruption budgets. */
interface KnownOperator {
  readonly name: string;
  /** What it does during a drain. This is only told, and never simulated. */
  readonly conduct: string;
  /** The API group of the owner of its budgets. */
  readonly group?: string;
  /** Finds its pods, where its budgets have no owner. */
  readonly runs?: (pod: Pod) => boolean;
}

const guardedNamespaces = [
  'openshift-etcd',
  'openshift-kube-apiserver',
  'openshift-kube-controller-manager',
  'openshift-kube-scheduler',
];

/** The sources are in docs/reference/cluster-check.md. */
const knownOperators: readonly KnownOperator[] = [
  {
    name: 'CloudNativePG',
    conduct: 'switches over to a replica when the node of the primary is cordoned',
    group: 'postgresql.cnpg.io',
  },
  {
    name: 'Rook',
    conduct: 'lets one failure domain go at a time, while Ceph is healthy',
    group: 'ceph.rook.io',
  },
  {
    name: 'Longhorn',
    conduct: 'normally allows a drain unless the node has the last healthy replica of a volume',
    runs: ({ metadata }) => metadata.labels?.['longhorn.io/component'] === 'instance-manager',
  },
  {
    name: 'OpenShift',
    conduct: 'creates its guard pods again when their node is back',
    runs: ({ metadata }) => metadata.labels?.app === 'guard' && guardedNamespaces.includes(metadata.namespace ?? ''),
  },
];

/** The operator that manages a budget. */
export interface BudgetOperator {
  readonly known: KnownOperator | undefined;
  /** The ready pods among which it can shift the work. */
  readonly instances: readonly Pod[];
}

/** Returns the operator of a budget, if it has one. */
export function operatorOf(copy: SimulatedCopy, budget: PodDisruptionBudget): BudgetOperator | undefined {
  const owner = customOwnerOf(budget);
  const selected = podsUnder(copy, budget);
  const known = knownOperators.find(({ group, runs }) =>
    runs ? selected.some(runs) : owner?.apiVersion?.split('/')[0] === group,
  );
  if (owner === undefined && known === undefined) return undefined;
  const instances = copy.workloads
    .filter(({ namespace }) => namespace === budget.metadata.namespace)
    .filter(({ pods }) => pods.some((pod) => selected.includes(pod) || known?.runs?.(pod)))
    .flatMap(({ pods }) => pods.filter(wasPodReady));
  return { known, instances };
}

/** Returns whether an operator's budget counts a workload's pods among several instances. */
export function hasManagedPeers(copy: SimulatedCopy, workload: CopiedWorkload): boolean {
  return budgetsFor(copy, workload).some((budget) => (operatorOf(copy, budget)?.instances.length ?? 0) > 1);
}

/** Returns whether a change of an object would be undone, by its owner or by the provider. */
export function isManaged(object: KubernetesObject): boolean {
  const owner = controllerOf(object) ?? customOwnerOf(object) ?? object.metadata.labels?.['longhorn.io/managed-by'];
  return owner !== undefined || hasProviderMark(object);
}

/** Returns whether a workload came with the cluster. What Helm or a deployer has put into kube-system is the user's. */
export function isOfProvider({ namespace, object, pods }: CopiedWorkload): boolean {
  const top = object ?? (pods[0] as Pod);
  const { labels, annotations } = top.metadata;
  const isInstalled = installerMarks.some((key) => labels?.[key] ?? annotations?.[key]);
  return hasProviderMark(top) || (namespace === 'kube-system' && !isInstalled);
}

const installerMarks = [
  'meta.helm.sh/release-name',
  'helm.sh/chart',
  'argocd.argoproj.io/tracking-id',
  'kustomize.toolkit.fluxcd.io/name',
];

function hasProviderMark({ metadata: { labels = {} } }: KubernetesObject): boolean {
  return (
    labels['addonmanager.kubernetes.io/mode'] === 'Reconcile' ||
    labels['kubernetes.azure.com/managedby'] === 'aks' ||
    labels['app.kubernetes.io/managed-by'] === 'EKS' ||
    'eks.amazonaws.com/component' in labels
  );
}

/** Not every operator marks itself as the controller. */
function customOwnerOf({ metadata }: KubernetesObject) {
  return metadata.ownerReferences?.find(({ apiVersion = '', kind }) => !findRecordedKind(apiVersion, kind));
}
