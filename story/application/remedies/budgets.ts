/** Gives a workload one disruption budget that covers only its pods, and allows one eviction at a time. */

import { scaledValue } from '../../../actors/control-plane/controller-manager/pods/scaled-value.ts';
import type { Manifest } from '../../../cluster/manifests/manifests.ts';
import { matchesLabels, selectorFromLabelSelector } from '../../../protocol/kubernetes/selectors/label-selectors.ts';
import type { LabelSelector, PodDisruptionBudget } from '../../../protocol/objects.ts';
import { type DeployedWorkload, findWorkloads, objectNameOf, ownSelectorOf } from '../play/workloads.ts';
import { type Change, setField } from './changes.ts';
import type { DeployedApplication, Patient } from './patient.ts';
import { canScale } from './scaling.ts';
import { findStrayBudget } from './stray-budgets.ts';

/** Returns a workload's own selector, unless it matches other pods too. Two budgets for a pod block its eviction. */
function exclusiveSelectorOf(workload: DeployedWorkload, all: readonly DeployedWorkload[]): LabelSelector | undefined {
  const selector = ownSelectorOf(workload);
  const isCovered = ({ name, object, pod }: DeployedWorkload) =>
    name !== workload.name &&
    object.namespace === workload.object.namespace &&
    matchesLabels(selectorFromLabelSelector(selector), pod.metadata.labels);
  return all.some(isCovered) ? undefined : selector;
}

function loosen(budget: Manifest): Change[] {
  const title = 'a disruption budget that allows one eviction';
  const { minAvailable, maxUnavailable } = (budget.object as PodDisruptionBudget).spec ?? {};
  if (maxUnavailable === 1) return [];
  const removed = minAvailable === undefined ? [] : [setField(budget, title, ['spec', 'minAvailable'], null)];
  return [...removed, setField(budget, title, ['spec', 'maxUnavailable'], 1)];
}

/** Returns the changes that make a stray budget cover a workload. It must not block drains afterwards. */
export function correctBudget(
  workload: DeployedWorkload,
  budget: Manifest,
  all: readonly DeployedWorkload[],
): Change[] {
  const selector = exclusiveSelectorOf(workload, all);
  if (selector === undefined) return [];
  const { minAvailable = 0, maxUnavailable } = (budget.object as PodDisruptionBudget).spec ?? {};
  const { replicas = 1 } = workload;
  const allowed =
    maxUnavailable === undefined
      ? replicas - scaledValue(minAvailable, replicas, Math.ceil)
      : scaledValue(maxUnavailable, replicas, Math.ceil);
  const corrected = setField(budget, 'a disruption budget that selects its pods', ['spec', 'selector'], selector);
  return [corrected, ...(allowed > 0 ? [] : loosen(budget))];
}

/** Returns the changes that loosen or correct a workload's budget, or add one. */
function allowOneEviction(workload: DeployedWorkload, { application, manifests }: DeployedApplication): Change[] {
  const { budgets, manifest, object } = workload;
  const [budget, ...others] = budgets;
  if (budget !== undefined) return others.length > 0 ? [] : loosen(budget);
  const all = findWorkloads(application, manifests);
  const stray = findStrayBudget(workload, all, manifests);
  if (stray?.isSure) return correctBudget(workload, stray.budget, all);
  const selector = exclusiveSelectorOf(workload, all);
  if (selector === undefined) return [];
  const isTaken = manifests.some(
    (one) =>
      one.kind.kind === 'PodDisruptionBudget' &&
      one.object.metadata.name === object.name &&
      objectNameOf(one).namespace === object.namespace,
  );
  const value = {
    apiVersion: 'policy/v1',
    kind: 'PodDisruptionBudget',
    metadata: { name: isTaken ? `${object.name}-pods` : object.name, namespace: object.namespace },
    spec: { maxUnavailable: 1, selector },
  };
  return [{ type: 'add', title: 'a disruption budget', object, position: manifest.position, value }];
}

/** A budget cannot keep an only pod running, and one that blocks its eviction may be meant to. */
export function addBudget(patient: Patient): Change[] {
  const { workload, deployed } = patient;
  return workload.replicas === 1 && !canScale(patient) ? [] : allowOneEviction(workload, deployed);
}

/** Kubernetes recommends this, so that a pod that crashes does not hold up a drain. */
export function evictUnhealthy({ workload }: Patient): Change[] {
  const title = 'a disruption budget that lets unhealthy pods go';
  return workload.budgets
    .filter(({ object }) => (object as PodDisruptionBudget).spec?.unhealthyPodEvictionPolicy !== 'AlwaysAllow')
    .map((budget) => setField(budget, title, ['spec', 'unhealthyPodEvictionPolicy'], 'AlwaysAllow'));
}
