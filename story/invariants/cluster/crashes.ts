/** What users' programs owe in every run: they do not crash, and their assertions hold. For the Antithesis SDK, one false `Always` breaks its property. */

import type { Story } from '../../format/story.ts';
import type { FaultInjection } from '../../play/fault-record.ts';
import { describePanic, type Panics } from '../../play/warnings/panics.ts';
import { allConditions } from '../../story-conditions.ts';
import { parseComparison, satisfies } from '../../value-formats.ts';
import type { Invariant } from './invariant.ts';
import type { Violation } from './violation.ts';

/** The claim that a panic or an uncaught exception breaks. */
export const noCrashClaim = 'no program crashes';

/** It is judged after the run, when its faults are known. */
export const assertionsHold: Invariant = {
  name: "the programs' assertions hold",
  checks:
    'no `Always` of the Antithesis SDK is false, and no `Unreachable` is reached, unless a disk error explains it',
  watch: (_context, { checked }) => ({
    reported(_address, { type }) {
      if (type === 'program.asserted') checked();
    },
  }),
};

/** Returns the first crash or failed assertion that the story neither allows nor expects. */
export function findCrash(panics: Panics, faults: readonly FaultInjection[], story?: Story): Violation | undefined {
  const { allowPanics = false } = story?.explore ?? {};
  const conditions = (story ? allConditions(story) : []).flatMap(({ panics }) => panics ?? []);
  const isExpected = conditions
    .map(({ count = '>= 1' }) => parseComparison(count))
    .some((count) => satisfies(count, 1) || !satisfies(count, 0));
  if (allowPanics === true || isExpected) return undefined;
  const allowed = [allowPanics || [], ...conditions.map(({ except = [] }) => except)].flat();
  const first = panics.findUnexplained(faults).find(({ text }) => !allowed.some((part) => text.includes(part)));
  if (first === undefined) return undefined;
  const invariant = first.isAssertion ? assertionsHold.name : noCrashClaim;
  return { invariant, atMs: first.atMs, what: describePanic(first) };
}
