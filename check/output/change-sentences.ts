/** The sentences on the objects that a pull request changes, and the lines with which a team accepts them. */

import { stringify } from 'yaml';
import { plural } from '../../protocol/text/counts.ts';
import { listWords } from '../../protocol/text/lists.ts';
import { applicationFileName } from '../../story/application/file/file-format.ts';
import { type ComparedReport, failingFindings, unreviewedIn } from '../report/base.ts';
import type { ChangeResult } from '../report/check-report.ts';

const outcomeWords = [
  'simulated',
  'partly simulated',
  'not simulated',
  'harmless',
  'with a finding',
  'not judged',
] as const;

function outcomeOf(change: ChangeResult): (typeof outcomeWords)[number] {
  if (change.outcome === 'finding') return 'with a finding';
  if (change.outcome !== 'not-judged') return change.outcome;
  if (change.key !== undefined) return 'not judged';
  return change.simulated?.length ? 'partly simulated' : 'not simulated';
}

/** `11 objects differ: 3 simulated, 7 harmless, 1 not judged (Cluster db).` Empty without a base. */
export function describeChanges({ changes }: ComparedReport): string {
  if (changes === undefined) return '';
  if (changes.length === 0) return 'No object differs.';
  const byOutcome = Map.groupBy(changes, outcomeOf);
  const counts = outcomeWords.flatMap((words) => {
    const some = byOutcome.get(words) ?? [];
    const isNamed = words === 'with a finding' || words === 'not judged';
    const names = isNamed ? ` (${listWords([...new Set(some.map(titleOf))], 4)})` : '';
    return some.length > 0 ? `${some.length} ${words}${names}` : [];
  });
  return `${plural(changes.length, 'object differs', 'objects differ')}: ${counts.join(', ')}.`;
}

const titleOf = ({ object }: ChangeResult) => `${object.kind} ${object.name}`;

/** Beyond these, the fields of one class and the objects with the same fields are only counted. */
const namedMax = { fields: 4, objects: 6 } as const;

/** `Not simulated, please review: Deployment web env PGDATA, args.` Empty if there is nothing to review. */
export function describeUnsimulated({ changes = [] }: ComparedReport): string {
  const fieldsOf = (change: ChangeResult) =>
    [...Map.groupBy(unreviewedIn(change), ({ key }) => key).values()]
      .map((same) => same.map(({ field }) => field ?? `(${change.action})`))
      .flatMap((names) => (names.length > namedMax.fields + 1 ? listWords(names, namedMax.fields) : names))
      .join(', ');
  const parts = [...Map.groupBy(changes, fieldsOf)].flatMap(([fields, some]) =>
    fields === '' ? [] : `${listWords([...new Set(some.map(titleOf))], namedMax.objects)} ${fields}`,
  );
  return parts.length === 0 ? '' : `Not simulated, please review: ${parts.join('; ')}.`;
}

/** Returns a sentence or more for each changed object. */
export function describeEachChange({ changes = [] }: ComparedReport): string[] {
  return changes.map((change) => {
    const { action, fields, target, simulated = [], notSimulated = [] } = change;
    const place = target === undefined ? '' : ` in ${target}`;
    const lists = Object.entries({
      Simulated: simulated,
      'Not simulated': notSimulated.flatMap(({ field }) => field ?? []),
    }).flatMap(([label, names]) => (names.length > 0 ? ` ${label}: ${names.join(', ')}.` : []));
    const what = fields === undefined || lists.length > 0 ? action : `${action} ${listWords(fields, 2)}`;
    const why = 'reason' in change ? `, since ${change.reason}` : '';
    const result = change.outcome === 'finding' ? `see ${listWords(change.findings)}` : outcomeOf(change) + why;
    return `${titleOf(change)}${place} (${what}): ${result}.${lists.join('')}`;
  });
}

/** Returns whether a key accepts the removal of an object, of a part of it, or of a link to it. */
export const isRemovalKey = (key: string) => /^(delete|link)\//.test(key);

/** Returns the keys of the deletions and other changes that keep a check from passing. */
export function openKeysOf(report: ComparedReport): string[] {
  const deletions = failingFindings(report).flatMap(({ key }) => (isRemovalKey(key) ? key : []));
  const unjudged = (report.unread ?? []).flatMap(({ key, accepted }) => (accepted === undefined && key) || []);
  const unreviewed = report.isStrict ? (report.changes ?? []).flatMap(unreviewedIn).map(({ key }) => key) : [];
  return [...new Set([...deletions, ...unjudged, ...unreviewed])];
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
