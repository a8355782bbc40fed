/** Puts like findings together, so that a report on a hundred workloads stays short. */

import { listChanges } from '../edit/fix-text.ts';
import type { ComparedFinding } from '../report/base.ts';

/** Findings of one scenario with the same kind of fix. */
export interface FindingGroup {
  /** The worst of them, which is shown. */
  readonly first: ComparedFinding;
  readonly others: readonly ComparedFinding[];
}

/** Groups findings, in the order of each group's first one. */
export function groupFindings(findings: readonly ComparedFinding[]): FindingGroup[] {
  const groups = new Map<string, { first: ComparedFinding; others: ComparedFinding[] }>();
  for (const finding of findings) {
    const { scenario, isLasting, fix, advice, question, workload, accepted, sinceBase } = finding;
    const withoutNames = (text = '') => text.replaceAll(workload, '').replace(/[\d.]+/g, '');
    const remedy = fix === undefined ? withoutNames(advice) : listChanges(fix.changes);
    const asked = withoutNames(question?.split('?', 1)[0]);
    const key = JSON.stringify([scenario, isLasting, remedy, asked, accepted, sinceBase]);
    const group = groups.get(key);
    if (group === undefined) groups.set(key, { first: finding, others: [] });
    else group.others.push(finding);
  }
  return [...groups.values()];
}
