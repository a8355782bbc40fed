/** Tries the remedies for a symptom, and on request every setting near it. It keeps those with which the symptom is gone. */

import type { WhyAnswer } from '../answers.ts';
import type { RerunBudget } from '../reruns/rerun-budget.ts';
import type { StoryReruns } from '../reruns/story-reruns.ts';
import type { Symptom } from '../symptoms/symptom.ts';
import { findOffers, joinOffers, type Offer } from './offers.ts';
import { isAmount } from './other-values.ts';
import { findSettings, type SettingCandidate } from './setting-candidates.ts';
import type { SettingChange } from './setting-change.ts';
import { type ExpectedLosses, type SettingFix, SettingPlayer } from './setting-player.ts';

/** What a fix by a switch or an enum gains in rank. It points at one behaviour, where many amounts only make room. */
const switchGain = 1.5;

export interface SettingLimits {
  /** What the reruns for the causes have left. Without a limit, every setting near the symptom is tried after the remedies. */
  readonly budget: RerunBudget;
  /** Called before each try, with its number. */
  readonly onTrial?: (changes: readonly SettingChange[], number: number) => void;
}

export interface FoundRemedy extends SettingFix {
  readonly offer: Offer;
}

export interface SettingTrials {
  /** The likeliest first. */
  readonly remedies: readonly FoundRemedy[];
  /** The other settings that the symptom depends on. */
  readonly evidence: readonly SettingFix[];
  readonly tried: number;
  readonly untried: number;
  readonly isUnlimited: boolean;
}

/** `answer` is what is known of the symptom so far. */
export function trySettings(
  reruns: StoryReruns,
  symptom: Symptom,
  answer: WhyAnswer,
  { budget, onTrial }: SettingLimits,
): SettingTrials {
  const { script } = reruns;
  const { facts } = reruns.recorded;
  const { isUnlimited } = budget;
  const player = new SettingPlayer(reruns, symptom, budget);
  const counts = { tried: 0, untried: 0 };
  const attempt: Attempt = (changes, expected) => {
    if (!budget.allows(1)) {
      counts.untried++;
      return undefined;
    }
    counts.tried++;
    onTrial?.(changes, counts.tried);
    return player.findFix(changes, expected);
  };
  const remedies = tryOffers(findOffers(script, facts, symptom, answer), attempt);
  const candidates = isUnlimited ? findSettings(script, facts, symptom.subjects(), answer) : [];
  return { remedies, evidence: tryCandidates(candidates, remedies, attempt), ...counts, isUnlimited };
}

type Attempt = (changes: readonly SettingChange[], expected: ExpectedLosses) => SettingFix | undefined;

/** Each entry of `offers` is one remedy in growing amounts. If none helps alone, those of a workload are tried together. */
function tryOffers(offers: readonly (readonly Offer[])[], attempt: Attempt): FoundRemedy[] {
  const tryOffer = (offer: Offer): FoundRemedy | undefined => {
    const fix = offer.needsCompany ? undefined : attempt(offer.changes, offer);
    return fix && { ...fix, offer };
  };
  const found: FoundRemedy[] = [];
  for (const amounts of offers) {
    if (found.some((one) => amounts[0]?.changes.some((change) => isCoveredBy(change, one)))) continue;
    const remedy = amounts.reduce<FoundRemedy | undefined>((known, offer) => known ?? tryOffer(offer), undefined);
    if (remedy !== undefined) found.push(remedy);
  }
  const smallest = offers.flatMap((amounts) => amounts.slice(0, 1));
  for (const own of Map.groupBy(smallest, ({ workload }) => workload).values())
    if (found.length === 0) found.push(...tryTogether(withoutConflicts(own), tryOffer));
  return found;
}

/** Tries all of some offers, and then leaves out each that the others can do without. */
function tryTogether(offers: readonly Offer[], tryOffer: (offer: Offer) => FoundRemedy | undefined): FoundRemedy[] {
  const tryAll = ([first, ...rest]: readonly Offer[]) =>
    first && rest.length > 0 ? tryOffer(joinOffers([first, ...rest])) : undefined;
  let kept = offers;
  let found = tryAll(kept);
  if (found === undefined) return [];
  for (const offer of offers.toReversed()) {
    const fewer = kept.filter((one) => one !== offer);
    const remedy = tryAll(fewer);
    if (remedy === undefined) continue;
    kept = fewer;
    found = remedy;
  }
  return [found];
}

/** Of the offers that change the same field, the first stays. */
function withoutConflicts(offers: readonly Offer[]): Offer[] {
  return offers.filter(
    ({ changes }, i) => !offers.slice(0, i).some((other) => changes.some((one) => isCoveredBy(one, other))),
  );
}

function tryCandidates(
  candidates: readonly SettingCandidate[],
  remedies: readonly SettingFix[],
  attempt: Attempt,
): SettingFix[] {
  const found: (SettingFix & { rank: number })[] = [];
  for (const candidate of candidates) {
    if ([...remedies, ...found].some((fix) => isCoveredBy(candidate, fix))) continue;
    const { rank, value, leftOut } = candidate;
    const fix = attempt([candidate], { leftOut });
    if (fix) found.push({ ...fix, rank: rank - (value === null || isAmount(value) ? 0 : switchGain) });
  }
  return found.sort((a, b) => a.rank - b.rank);
}

/** Returns whether one of some changes is of the same field as another, or of a part of it, or the other way round. */
function isCoveredBy({ owner, names }: SettingChange, { changes }: Pick<Offer, 'changes'>): boolean {
  return changes.some((one) => one.owner === owner && one.names.every((name, i) => name === (names[i] ?? name)));
}
