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
    const { scenario, isLasting, fix, advice, question, asks = question, accepted, sinceBase } = finding;
    const remedy = fix === undefined ? advice : listChanges(fix.changes);
    const key = JSON.stringify([scenario, isLasting, remedy, asks, accepted, sinceBase]);
    const group = groups.get(key);
    if (group === undefined) groups.set(key, { first: finding, others: [] });
    else group.others.push(finding);
  }
  return [...groups.values()];
}
