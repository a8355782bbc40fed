/** Any change of a pod renames it, and so changes its luck. What the base loses with another seed is not new. */

import {
  type BaseCommit,
  type ComparedFinding,
  type ComparedReport,
  compareWithBase,
  failingFindings,
} from './base.ts';
import type { CheckReport } from './check-report.ts';

/** The further seeds with which the base is played before a small loss counts as new. */
const furtherSeeds = 2;
/** A loss that the base did not have at all can be luck up to this many seconds. */
const luckSeconds = 3;

/**
 * Checks the base with further seeds while a new loss of a report may be luck. Returns a function that compares a report
 * with the base, and counts what any of those seeds has lost as unchanged.
 */
export async function comparisonWithoutLuck(
  report: CheckReport,
  base: CheckReport,
  commit: BaseCommit,
  checkBase: (seed: number) => Promise<CheckReport>,
): Promise<(own: CheckReport) => ComparedReport> {
  const lucky = new Set<string>();
  const withoutLuck = (one: ComparedFinding) =>
    lucky.has(one.key) && one.mistakes === undefined ? { ...one, sinceBase: 'unchanged' as const } : one;
  const compare = (own: CheckReport): ComparedReport => {
    const compared = compareWithBase(own, base, commit);
    return {
      ...compared,
      findings: compared.findings.map(withoutLuck),
      questions: compared.questions.map(withoutLuck),
    };
  };
  for (let i = 1; i <= furtherSeeds && failingFindings(compare(report)).some(mayBeLuck); i++) {
    const { findings, questions } = compareWithBase(report, await checkBase(report.seed + i), commit);
    for (const one of [...findings, ...questions]) if (one.sinceBase === 'unchanged') lucky.add(one.key);
  }
  return compare;
}

function mayBeLuck({ baseLoss, loss, isLasting }: ComparedFinding): boolean {
  return (
    baseLoss !== undefined && !isLasting && loss.harsh > 0 && loss.harsh <= Math.max(luckSeconds, 3 * baseLoss.harsh)
  );
}
