/** Tells a new mistake from the old ones with the same key, whatever their objects are called and wherever they are written. */

import type { Application } from '../../story/application/application.ts';
import type { CheckFinding, IdentifiedMistake } from './check-report.ts';

/** The mistakes with one key, in the application of one commit. */
interface Side {
  readonly mistakes: readonly IdentifiedMistake[];
  readonly application: Application;
}

/** Returns the mistakes that the base lacks, or only asks about. Each one of the base accounts for at most one. */
export function findNewMistakes(head: Side, base: Side): IdentifiedMistake[] {
  const namesAtBase = namesIn(base.application);
  const namesAtHead = namesIn(head.application);
  // A name that only one side has may be that of a renamed object.
  const detailsOf = ({ identity: { facts = [], names = [] } }: IdentifiedMistake) => [
    ...facts,
    ...names.map((name) => (namesAtBase.has(name) && namesAtHead.has(name) ? `name ${name}` : 'another name')),
  ];
  const accountsFor = (old: IdentifiedMistake, now: IdentifiedMistake) =>
    old.identity.kind === now.identity.kind &&
    (old.question === undefined || now.question !== undefined) &&
    includesAll(detailsOf(old), detailsOf(now));
  const unmatched = new Set(base.mistakes);
  return head.mistakes.filter((now) => {
    const same = [...unmatched].find((old) => accountsFor(old, now));
    if (same !== undefined) unmatched.delete(same);
    return same === undefined;
  });
}

function namesIn({ workloads, services }: Application): Set<string> {
  return new Set([...workloads, ...services].map(({ name }) => name));
}

/** Returns whether a list has each item of another, at least as often. */
function includesAll(all: readonly unknown[], some: readonly unknown[]): boolean {
  const countIn = (list: readonly unknown[], item: unknown) => list.filter((one) => one === item).length;
  return some.every((item) => countIn(some, item) <= countIn(all, item));
}

/** Returns the explanation of a mistake, followed by the headlines of some others. */
export function explainWithOthers(first: CheckFinding, others: readonly CheckFinding[]): string {
  const headlines = new Set(others.map(({ headline }) => headline));
  headlines.delete(first.headline);
  return [first.explanation, ...[...headlines].map((one) => `Also: ${one}`)].join(' ');
}
