/** The reruns for one symptom, and what each has shown. */

import type { NamedCause } from '../answers.ts';
import type { Symptom, SymptomVerdict } from '../symptoms/symptom.ts';
import { completeFix, findFix } from './fix-search.ts';
import type { RerunBudget } from './rerun-budget.ts';
import type { CauseCandidate, PlayedRerun } from './reruns.ts';

export interface FixTrial extends SymptomVerdict {
  readonly without: readonly CauseCandidate[];
  readonly played: PlayedRerun;
  /** For a fix: the same with another seed, if that was played. */
  readonly again?: FixTrial | undefined;
}

export interface SymptomTrials {
  readonly all: readonly FixTrial[];
  readonly fixes: readonly FixTrial[];
  /** Fixes that may be chance. */
  readonly uncertain: readonly FixTrial[];
  /** The candidates that were left out alone, while the symptom stayed, and those that never were left out alone. */
  readonly cleared: readonly CauseCandidate[];
  readonly untested: readonly CauseCandidate[];
  /** Whether the reruns had no budget. */
  readonly isUnlimited: boolean;
  /** If the symptom outlasts its causes, but not without the clients' retries: the verdict on its last part. */
  readonly withoutRetries: SymptomVerdict | undefined;
}

/** A symptom outlasts its causes if it ends this many ms after them. */
const aftermathMs = 10_000;

interface TrialScope {
  /** By default, all candidates of the run. */
  readonly among?: readonly CauseCandidate[];
  /** Whether it splits no group that still fails, and so leaves the rest of the budget to other symptoms. */
  readonly isBrief?: boolean;
}

export function runTrials(symptom: Symptom, budget: RerunBudget, { among, isBrief }: TrialScope = {}): SymptomTrials {
  const possible = candidatesFor(symptom, among ?? budget.reruns.candidates);
  // Beside a fault that the trace leads to, the flows that have always run are not worth a rerun each.
  const isOfFault = !budget.isUnlimited && symptom.answer.trigger.some(({ event }) => event?.kind === 'fault');
  const isSteady = (one: CauseCandidate) => one.flow && budget.reruns.recorded.facts.events.isSteady(one.events[0]);
  const candidates = isOfFault ? possible.filter((one) => !isSteady(one) || isNamedBy(symptom, one)) : possible;
  const all = new Map<PlayedRerun, FixTrial>();
  const tryWithout = (without: readonly CauseCandidate[]) => {
    // Once there is a fix, a run is kept for its second seed.
    const isFixed = [...all.values()].some(({ result }) => result === 'fixed');
    const played = budget.play({ without }, isFixed && budget.reruns.canMake('other seed') ? 1 : 0);
    if (played === undefined) return 'unknown';
    const trial = judge(symptom, without, played);
    all.set(played, trial);
    return trial.result;
  };
  const first = findFix(candidates, tryWithout, (one) => isNamedBy(symptom, one));
  const { needed, joint } = isBrief ? first : completeFix(candidates, tryWithout, first);
  // A rerun with only one of them tells whether that one suffices.
  if (!isBrief && joint.length > 1) for (const kept of joint) tryWithout(joint.filter((one) => one !== kept));
  const withoutRetries = tryRetries(symptom, [...needed, ...joint], budget);
  needed.sort((a, b) => Number(Boolean(a.flow)) - Number(Boolean(b.flow)) || a.events[0].atMs - b.events[0].atMs);
  const groups = [...needed.map((one) => [one]), ...(joint.length > 0 ? [joint] : [])];
  const found = groups.map((without): FixTrial => {
    const again = budget.play({ without, change: 'other seed' });
    return { ...all.get(budget.play({ without })!)!, again: again && judge(symptom, without, again) };
  });
  const trials = [...all.values()];
  const others = candidates.filter((one) => !needed.includes(one) && !joint.includes(one) && !symptom.isSetUpBy?.(one));
  const isCertain = ({ again }: FixTrial) => (symptom.isRare ? again?.result === 'fixed' : again?.result !== 'failing');
  return {
    all: trials,
    fixes: found.filter(isCertain),
    uncertain: found.filter((one) => !isCertain(one)),
    cleared: others.filter((one) => trialWithout(trials, [one])?.result === 'failing'),
    untested: others.filter((one) => trialWithout(trials, [one]) === undefined),
    isUnlimited: budget.isUnlimited,
    withoutRetries,
  };
}

/** Returns the rerun that has left out exactly these candidates, if it was played. */
function trialWithout(all: readonly FixTrial[], left: readonly CauseCandidate[]): FixTrial | undefined {
  return all.find(({ without }) => without.length === left.length && left.every((one) => without.includes(one)));
}

/** For a candidate that fixes only together with others: returns that fix, and the rerun without those others. */
export function jointTrialsOf({ all, fixes }: SymptomTrials, candidate: CauseCandidate) {
  const fix = fixes.find(({ without }) => without.includes(candidate));
  const others = fix?.without.filter((one) => one !== candidate) ?? [];
  const alone = trialWithout(all, others);
  return fix && alone && { fix, alone };
}

/** Returns whether a sentence names an event of a candidate. */
export function namesCandidate({ event }: NamedCause, { events }: CauseCandidate): boolean {
  return events.some(({ what, momentMs }) => what === event?.what && Math.abs(momentMs - event.atMs) < 1);
}

/** Returns whether the trace shows a candidate as a symptom's trigger. */
export function isNamedBy({ answer }: Symptom, candidate: CauseCandidate): boolean {
  return answer.trigger.some((link) => namesCandidate(link, candidate));
}

/** Those that the trace names come first, and then the latest before the symptom. */
function candidatesFor(symptom: Symptom, all: readonly CauseCandidate[]): CauseCandidate[] {
  const rankOf = (one: CauseCandidate) => {
    if (isNamedBy(symptom, one)) return 0;
    return one.events[0].atMs <= symptom.onsetMs ? 1 : 2;
  };
  const possible = all.filter((one) => one.events[0].atMs <= symptom.toMs && !symptom.isAskedBy?.(one));
  return possible.reverse().sort((a, b) => rankOf(a) - rankOf(b));
}

function judge(symptom: Symptom, without: readonly CauseCandidate[], played: PlayedRerun): FixTrial {
  const verdict = symptom.judge(played, without);
  const lacksMore =
    verdict.result !== 'failing' && played.missed.some(({ events }) => events[0].atMs <= symptom.onsetMs);
  return { ...verdict, without, played, ...(lacksMore && { result: 'unknown' }) };
}

function tryRetries(
  symptom: Symptom,
  causes: readonly CauseCandidate[],
  budget: RerunBudget,
): SymptomVerdict | undefined {
  const ends = causes.flatMap(({ events }) => events.map(({ untilMs }) => untilMs)).filter(Number.isFinite);
  const endMs = Math.max(symptom.fromMs, ...ends);
  if (symptom.judgeFrom === undefined || symptom.toMs < endMs + aftermathMs) return undefined;
  const played = budget.play({ without: [], change: 'no retries' });
  // Queues need time to drain.
  const verdict = played && symptom.judgeFrom(played, (endMs + symptom.toMs) / 2);
  return verdict?.result === 'fixed' ? verdict : undefined;
}
