/** What was judged in a run, in the order and the words in which the verdict lists it. */

import type { CauseChain } from '../../../protocol/reasons/cause.ts';
import type { RunOutcome } from '../../../story/outcome.ts';

/** Something that was judged. */
export interface Judgement {
  readonly expected: string;
  readonly seen: string;
  readonly holds: boolean;
  readonly atMs: number;
}

/** Returns the expectations, the violated invariants and an early stop: first what has failed, the earliest first. */
export function judgementsOf({ verdicts, invariants, stop }: RunOutcome): Judgement[] {
  const others = [
    ...(invariants?.violations ?? []).map(({ invariant, what, atMs }) => ({ expected: invariant, seen: what, atMs })),
    ...(stop === undefined ? [] : [{ expected: 'the story could not continue', seen: stop.what, atMs: stop.atMs }]),
  ];
  const failed = [...verdicts.filter(({ holds }) => !holds), ...others.map((one) => ({ ...one, holds: false }))];
  return [...failed.sort((a, b) => a.atMs - b.atMs), ...verdicts.filter(({ holds }) => holds)];
}

/** The answers and the judgements of a verdict. */
export interface ToldVerdict {
  readonly answers: readonly CauseChain[];
  readonly judgements: readonly Judgement[];
}

/** Leaves out the failures that answers begin with, and what was seen where another claim has seen the same before. */
export function withoutRepeats({ answers, judgements }: ToldVerdict): ToldVerdict {
  const claims = answers.flatMap(({ claims = [] }) => claims);
  const firstToSee = new Map<string, string>();
  const seenBy = (claim: string, seen: string) => (firstToSee.getOrInsert(seen, claim) === claim ? seen : 'as above');
  const isAnswered = ({ expected, atMs }: Judgement) =>
    claims.some((one) => one.text === expected && one.atMs === atMs);
  return {
    answers: answers.map((answer) => ({
      ...answer,
      claims: (answer.claims ?? []).map((one) => ({ ...one, seen: seenBy(one.text, one.seen) })),
    })),
    judgements: judgements.flatMap((one) => {
      if (one.holds) return one;
      return isAnswered(one) ? [] : { ...one, seen: seenBy(one.expected, one.seen) };
    }),
  };
}
