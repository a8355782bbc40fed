/** Says what the reruns for a symptom have proven, and what they have not. */

import { listWords } from '../../../protocol/text/lists.ts';
import { formatElapsed } from '../../../protocol/text/text-output.ts';
import { nameEvents } from '../answers.ts';
import type { Symptom, SymptomVerdict } from '../symptoms/symptom.ts';
import type { CauseCandidate, RerunPlan } from './reruns.ts';
import { type FixTrial, isNamedBy, jointTrialsOf, type SymptomTrials } from './symptom-trials.ts';

const namesMax = 3;

export const refutation = 'So the trigger is not the only cause.';

function listCandidates(candidates: readonly CauseCandidate[], nameOf: typeof nameEvents): string {
  const events = candidates.map((one) => nameOf(one.events)).sort((a, b) => a.atMs - b.atMs);
  return listWords(
    events.map(({ what, atMs }) => `"${what}" at ${formatElapsed(atMs)}`),
    namesMax,
  );
}

/** Returns words that complete "the run". */
export function describePlan({ without, change }: RerunPlan, nameOf = nameEvents): string {
  if (change === 'no retries') return "without the clients' retries";
  return `without ${listCandidates(without, nameOf)}${change ? ', with another seed' : ''}`;
}

/** Each sentence is about reruns that were played. `nameOf` names what they have left out. */
export function describeTrials(symptom: Symptom, trials: SymptomTrials, nameOf = nameEvents): string[] {
  const { all, fixes, uncertain, cleared, untested } = trials;
  const resultOf = (trial: FixTrial) => {
    const ofOthers =
      trial.counts && trial.without.some(({ flow }) => flow && !flow.isRise) ? ' in the other flows' : '';
    const isOfMore = trial.counts !== undefined && trial.counts.failedWith !== symptom.answer.requestCount;
    const scope = ofOthers || (isOfMore ? ' in that period' : '');
    return `${describePlan(trial, nameOf)}, ${describeCounts(trial) ?? symptom.whenFixed}${scope}`;
  };
  const singles = all.filter(({ without }) => without.length === 1);
  const list = (candidates: readonly CauseCandidate[]) => listCandidates(candidates, nameOf);
  const describeSufficient = (one: CauseCandidate) => {
    const alone = jointTrialsOf(trials, one)?.alone;
    return alone?.result === 'failing'
      ? `Sufficient cause: ${list([one])}. It still fails ${describePlan(alone, nameOf)}.`
      : [];
  };
  const lines = [
    ...fixes.map((one) => `Proven${one.again?.result === 'fixed' ? ' with two seeds' : ''}: ${resultOf(one)}.`),
    ...fixes.flatMap(({ without }) => without.flatMap(describeSufficient)),
    ...uncertain.map(
      (one) => `Not proven: ${resultOf(one)}, but ${one.again ? 'not with another seed' : 'that may be chance'}.`,
    ),
    ...singles.filter(({ result }) => result === 'partial').map((one) => `Partial cause: ${resultOf(one)}.`),
    ...singles
      .filter(({ result }) => result === 'unknown' && fixes.length === 0)
      .map((one) => `Not proven: ${describePlan(one, nameOf)}, ${whyUnknown(one)}.`),
  ];
  if (cleared.length > 0)
    lines.push(`It still fails without ${cleared.length > 1 ? 'any one of ' : ''}${list(cleared)}.`);
  const isRefuted = cleared.some((one) => isNamedBy(symptom, one));
  if (isRefuted && fixes.length === 0) lines.push(refutation);
  if (untested.length > 0)
    lines.push(`Not tested: ${list(untested)}.${trials.isUnlimited ? '' : ' --prove allows more reruns.'}`);
  return lines;
}

function whyUnknown({ counts, played }: FixTrial): string {
  const isHidden = counts !== undefined && counts.failedWithout > 0 && played.missed.length === 0;
  return isHidden ? 'other failures hide whether these are gone' : 'the run does not get to the same point';
}

export function describeCounts({ counts }: SymptomVerdict): string | undefined {
  if (counts === undefined) return undefined;
  const { failedWith, failedWithout } = counts;
  const fail = failedWithout === 1 ? 'request fails' : 'requests fail';
  return `${failedWithout.toLocaleString('en')} ${fail} instead of ${failedWith.toLocaleString('en')}`;
}

export function describeRetries(verdict: SymptomVerdict): string {
  const from = formatElapsed(verdict.counts?.fromMs ?? 0);
  return `The clients' retries keep it going: in a rerun with retries: 0, ${describeCounts(verdict)} after ${from}.`;
}
