/** Finds the mistakes that are visible in the manifests, without a run. */

import { formatSelector, selectorFromLabelSelector } from '../../protocol/kubernetes/selectors/label-selectors.ts';
import type { PodDisruptionBudget } from '../../protocol/objects.ts';
import { ownSelectorOf } from '../../story/application/play/workloads.ts';
import { correctBudget } from '../../story/application/remedies/budgets.ts';
import { findStrayBudget } from '../../story/application/remedies/stray-budgets.ts';
import type { MistakeFinder, WiringMistake, WrittenApplication } from './mistake.ts';
import { findContestedDisk, findMissingKeys, findUnnamedProbePort } from './pods.ts';
import { findClosedEntry, findStraySelector, findWrongTargetPort } from './requests.ts';
import { findWrongRoute } from './routes.ts';
import { findOverlappingBudgets, findWideService } from './wide-selectors.ts';

const findUnprotected: MistakeFinder = (workload, { workloads, manifests }) => {
  const { budget, isSure } = findStrayBudget(workload, workloads, manifests) ?? {};
  if (budget === undefined) return [];
  const { metadata, spec } = budget.object as PodDisruptionBudget;
  const [selected, own] = [spec?.selector, ownSelectorOf(workload)].map((one) =>
    formatSelector(selectorFromLabelSelector(one)),
  );
  const changes = isSure ? correctBudget(workload, budget, workloads) : [];
  const result = `The budget then covers the pods of ${workload.name}, and still allows an eviction.`;
  return [
    {
      scenario: 'budget',
      identity: { kind: 'stray-budget' },
      headline: `The disruption budget ${metadata.name} selects no pods, so a drain can evict all pods of ${workload.name} at once.`,
      explanation: selected ? `It selects ${selected}, which those pods do not have.` : 'It has no selector.',
      ...(changes.length > 0
        ? { fix: { changes, result } }
        : { advice: `Let it select ${own || 'these pods'}, and make sure that it then allows an eviction.` }),
      ...(!isSure && { asks: 'budget', question: `Is the budget ${metadata.name} meant for ${workload.name}?` }),
      restsOn: { absence: true },
      position: budget.locate('spec.selector'),
    },
  ];
};

const finders: readonly MistakeFinder[] = [
  findMissingKeys,
  findUnnamedProbePort,
  findStraySelector,
  findWideService,
  findWrongTargetPort,
  findWrongRoute,
  findClosedEntry,
  findContestedDisk,
  findUnprotected,
  findOverlappingBudgets,
];

/** Returns the mistakes of an application. A workload without pods has none. */
export function findMistakes(written: WrittenApplication): WiringMistake[] {
  return written.workloads
    .filter(({ replicas }) => replicas !== 0)
    .flatMap((workload) =>
      finders.flatMap((find) => find(workload, written)).map((one) => ({ scenario: 'start', ...one, workload })),
    );
}
