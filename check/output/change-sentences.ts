/** The sentences on the objects that a pull request changes, and the lines with which a team accepts them. */

import { stringify } from 'yaml';
import { groupBy } from '../../protocol/multimap.ts';
import { plural } from '../../protocol/text/counts.ts';
import { listWords } from '../../protocol/text/lists.ts';
import { applicationFileName } from '../../story/application/file/file-format.ts';
import { type ComparedReport, failingFindings } from '../report/base.ts';
import type { ChangeResult } from '../report/check-report.ts';

const outcomeWords = {
  simulated: 'simulated',
  harmless: 'harmless',
  finding: 'with a finding',
  'not-judged': 'not judged',
} as const satisfies Record<ChangeResult['outcome'], string>;

/** `11 objects differ: 3 simulated, 7 harmless, 1 not judged (Cluster db).` Empty without a base. */
export function describeChanges({ changes }: ComparedReport): string {
  if (changes === undefined) return '';
  if (changes.length === 0) return 'No object differs.';
  const byOutcome = groupBy(changes, ({ outcome }) => outcome as string);
  const counts = Object.entries(outcomeWords).flatMap(([outcome, words]) => {
    const some = byOutcome.get(outcome) ?? [];
    const isNamed = outcome === 'finding' || outcome === 'not-judged';
    const names = isNamed ? ` (${listWords([...new Set(some.map(titleOf))], 4)})` : '';
    return some.length > 0 ? `${some.length} ${words}${names}` : [];
  });
  return `${plural(changes.length, 'object differs', 'objects differ')}: ${counts.join(', ')}.`;
}

const titleOf = ({ object }: ChangeResult) => `${object.kind} ${object.name}`;

/** Returns a sentence for the objects that are not judged for one reason, and do not keep the check from passing. */
export function describeOnlyNamed({ changes = [] }: ComparedReport): string[] {
  const named = changes.flatMap((one) => (one.outcome === 'not-judged' && one.key === undefined ? one : []));
  return [...groupBy(named, ({ reason }) => reason)].map(
    ([reason, some]) => `${listWords([...new Set(some.map((one) => `${titleOf(one)} (${one.action})`))])}: ${reason}.`,
  );
}

/** Returns a sentence for each changed object. */
export function describeEachChange({ changes = [] }: ComparedReport): string[] {
  return changes.map((change) => {
    const { action, fields, target, outcome } = change;
    const place = target === undefined ? '' : ` in ${target}`;
    const what = fields === undefined ? action : `${action} ${listWords(fields, 2)}`;
    const why = 'reason' in change ? `, since ${change.reason}` : '';
    const result = change.outcome === 'finding' ? `see ${listWords(change.findings)}` : outcomeWords[outcome] + why;
    return `${titleOf(change)}${place} (${what}): ${result}.`;
  });
}

/** Returns whether a key accepts the deletion of an object, or of a part of it. */
export const isDeletionKey = (key: string) => key.startsWith('delete/');

/** Returns the keys of the deletions and other changes that keep a check from passing. */
export function openKeysOf(report: ComparedReport): string[] {
  const deletions = failingFindings(report).flatMap(({ key }) => (isDeletionKey(key) ? key : []));
  const unjudged = (report.unread ?? []).flatMap(({ key, accepted }) => (accepted === undefined && key) || []);
  return [...new Set([...deletions, ...unjudged])];
}

/** Returns the part of the application file that accepts some keys. */
export function acceptanceOf(keys: readonly string[]): { caption: string; yaml: string } {
  const accept = Object.fromEntries(keys.map((key) => [key, 'YOUR REASON']));
  return {
    caption: `To accept what is intended, add its line to ${applicationFileName}:`,
    yaml: stringify({ accept }, { lineWidth: 0 }).trimEnd(),
  };
}

/** The same for one key, as a sentence. */
export function describeAcceptance(key: string): string {
  const line = stringify({ [key]: 'YOUR REASON' }, { lineWidth: 0 }).trimEnd();
  return `If that is intended, add this line under accept in ${applicationFileName}: ${line}`;
}
