/** Finds the disruption budgets that select no pods, and the workloads that they are meant for. */

import type { Manifest } from '../../../cluster/manifests/manifests.ts';
import { templateOf } from '../../../cluster/manifests/pod-templates.ts';
import { matchesLabels, selectorFromLabelSelector } from '../../../protocol/kubernetes/selectors/label-selectors.ts';
import type { PodDisruptionBudget } from '../../../protocol/objects.ts';
import { findMeant, waitsForLabel } from '../learn/near-misses.ts';
import { storeNamed, wordsOf } from '../learn/vocabulary.ts';
import { type DeployedWorkload, objectNameOf } from '../play/workloads.ts';

/** A budget that misses its workload. */
export interface StrayBudget {
  readonly budget: Manifest;
  /** Whether a name or a typo shows that. Otherwise, it is the only workload without a budget. */
  readonly isSure: boolean;
}

/** Returns the budget that seems to be meant for a workload without one. */
export function findStrayBudget(
  workload: DeployedWorkload,
  workloads: readonly DeployedWorkload[],
  manifests: readonly Manifest[],
): StrayBudget | undefined {
  const { namespace } = workload.object;
  if (workload.budgets.length > 0) return undefined;
  const beside = manifests.filter((one) => objectNameOf(one).namespace === namespace);
  const open = workloads
    .filter(({ object, budgets }) => object.namespace === namespace && budgets.length === 0)
    .map((one) => ({ one, name: one.object.name, labels: one.pod.metadata.labels ?? {} }));
  for (const budget of beside.filter(({ kind }) => kind.kind === 'PodDisruptionBudget')) {
    const { metadata, spec } = budget.object as PodDisruptionBudget;
    const selector = selectorFromLabelSelector(spec?.selector);
    const templates = beside.flatMap(({ object }) => templateOf(object) ?? []);
    if (templates.some((template) => matchesLabels(selector, template.metadata?.labels))) continue;
    // A selector that matches no label at all is compared by its expressions or its absence.
    const { matchLabels = { '': '' } } = spec?.selector ?? {};
    const meant = findMeant(metadata.name, matchLabels, open);
    if (meant?.one.name === workload.name) return { budget, isSure: true };
    const isForStore = [metadata.name, ...Object.values(matchLabels)].some((text) => storeNamed(wordsOf(text)));
    if (meant === undefined && open.length === 1 && !isForStore && !waitsForLabel(matchLabels, open))
      return { budget, isSure: false };
  }
  return undefined;
}
