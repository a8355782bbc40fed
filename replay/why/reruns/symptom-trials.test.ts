/** What counts as a proof, and what reruns may cost, for runs whose results are given. */

import { expect, test } from 'vitest';
import { answerOf } from '../answers.ts';
import type { RunFacts } from '../facts/run-facts.ts';
import { fromOutside } from '../facts/sightings.ts';
import { type Symptom, verdictOf } from '../symptoms/symptom.ts';
import { RerunBudget } from './rerun-budget.ts';
import type { CauseCandidate, PlayedRerun, RerunPlan } from './reruns.ts';
import { runTrials } from './symptom-trials.ts';
import { describeTrials } from './trial-words.ts';

const messageCount = 1_000_000;
const candidates = ['a', 'b', 'c', 'd'].map(
  (what, i): CauseCandidate => ({ events: [{ kind: 'fault', what, ...fromOutside(i), momentMs: i, untilMs: i }] }),
);
const last = candidates[3] as CauseCandidate;

interface Scene extends Partial<Symptom> {
  readonly isFixed?: (plan: RerunPlan) => boolean;
  readonly missed?: CauseCandidate[];
  readonly isUnlimited?: boolean;
  readonly hasSeeds?: boolean;
}

function play(scene: Scene) {
  const {
    isFixed = ({ without }) => without.includes(last),
    missed = [],
    isUnlimited = false,
    hasSeeds = true,
  } = scene;
  const plans = new Map<PlayedRerun, RerunPlan>();
  const recorded = { facts: { cost: messageCount } as RunFacts, cost: messageCount, failedSteps: [], missed };
  const rerun = (plan: RerunPlan) => {
    const played = { ...recorded };
    plans.set(played, plan);
    return played;
  };
  const symptom: Symptom = {
    answer: answerOf('', []),
    fromMs: 10,
    toMs: 10,
    onsetMs: 10,
    whenFixed: 'it works',
    subjects: () => [],
    judge: (played) => verdictOf(isFixed(plans.get(played) as RerunPlan)),
    ...scene,
  };
  const budget = new RerunBudget({ recorded, candidates, canMake: () => hasSeeds, play: rerun }, 10, { isUnlimited });
  return { text: describeTrials(symptom, runTrials(symptom, budget)).join('\n'), runs: 1 + plans.size };
}

test('the reruns of a long run are two, of which one is kept for a second seed, and the rest is named as untested', () => {
  const { text, runs } = play({});
  expect(runs).toBe(3);
  expect(text).toMatch(/^Proven with two seeds: without "d" .*\nNot tested: "a" .*"b".*"c"/);
});

test('without a limit, all are tested', () => {
  expect(play({ isUnlimited: true }).text).toMatch(/It still fails without any one of "a" [^\n]*$/);
});

test.each<[string, Scene, RegExp]>([
  [
    'fails with another seed',
    { isFixed: ({ without, change }) => without.includes(last) && !change },
    /not with another seed/,
  ],
  ['has lost another fault too', { missed: candidates.slice(0, 1) }, /does not get to the same point/],
  ['has nobody who asks', { isAskedBy: (one) => one === last }, /^It still fails/],
  ['is the only one for a rare failure', { isRare: true, hasSeeds: false }, /may be chance/],
])('a rerun proves nothing if it %s', (_, scene, words) => {
  const { text } = play(scene);
  expect(text).toMatch(words);
  expect(text).not.toContain('Proven');
});
