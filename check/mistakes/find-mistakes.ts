/** Finds all mistakes: those that the manifests show by themselves, and those that a run without faults has shown. */

import { ownSelectorOf } from '../../lab/application/play/workloads.ts';
import { formatSelector, selectorFromLabelSelector } from '../../protocol/kubernetes/selectors/label-selectors.ts';
import type { PodDisruptionBudget } from '../../protocol/objects.ts';
import { correctBudget } from '../fixes/budget-remedy.ts';
import type { BrokenPart } from '../working-part.ts';
import { findStrayBudget } from './budgets.ts';
import type { MistakeFinder, WiringMistake, WrittenApplication } from './mistake.ts';
import { findContestedDisk, findMissingKeys, findUnnamedProbePort } from './pods.ts';
import { findClosedEntry, findStraySelector, findWrongRoute, findWrongTargetPort } from './requests.ts';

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
      headline: `The disruption budget ${metadata.name} selects no pods, so a drain can evict all pods of ${workload.name} at once.`,
      explanation: selected ? `It selects ${selected}, which those pods do not have.` : 'It has no selector.',
      ...(changes.length > 0
        ? { fix: { changes, result } }
        : { advice: `Let it select ${own || 'these pods'}, and make sure that it then allows an eviction.` }),
      ...(!isSure && { question: `Is the budget ${metadata.name} meant for ${workload.name}?` }),
      position: budget.locate('spec.selector'),
    },
  ];
};

const finders: readonly MistakeFinder[] = [
  findMissingKeys,
  findUnnamedProbePort,
  findStraySelector,
  findWrongTargetPort,
  findWrongRoute,
  findClosedEntry,
  findContestedDisk,
  findUnprotected,
];

/** Returns the mistakes of an application. A workload without pods has none. */
export function findMistakes(written: WrittenApplication): WiringMistake[] {
  return written.workloads
    .filter(({ replicas }) => replicas !== 0)
    .flatMap((workload) =>
      finders.flatMap((find) => find(workload, written)).map((one) => ({ scenario: 'start', ...one, workload })),
    );
}

/** Returns the mistakes among the parts that visitors need, and that have failed in a run. */
export function mistakesOf(
  broken: readonly BrokenPart[],
  { workloads, application }: WrittenApplication,
): WiringMistake[] {
  const sentenceOf = (text: string) =>
    `${text.replace(/^(visitors|check|give|correct)\b/, (word) => word.charAt(0).toUpperCase() + word.slice(1))}.`;
  return broken.flatMap(({ what, fix, position, story, flow, isNeeded, isMistake, ...part }) => {
    const workload = workloads.find((one) => one.name === part.workload);
    if (workload === undefined || !isNeeded || !isMistake) return [];
    const { call, service } = flow ?? {};
    const isSpare = flow !== undefined && call === undefined && application.entries.length > 1;
    const question =
      (call?.origin.source === 'guess' && `Does ${call.from} call ${service}?`) ||
      (workload.replicas === 0
        ? isSpare && `Is ${workload.name} switched off on purpose?`
        : call && application.hasOtherPolicies && 'Does a policy of another kind allow this call?');
    return {
      scenario: 'start',
      workload,
      headline: sentenceOf(what),
      explanation: 'This happens without any fault, so nothing behind it was played.',
      advice: sentenceOf(fix),
      ...(question && { question }),
      ...(story && { story }),
      position: position ?? workload.manifest.position,
    };
  });
}
