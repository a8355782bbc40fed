/** Plays a story with one setting changed at a time, and keeps the changes with which a symptom is gone. */

import type { PreparedStory } from '../../../story/prepared-story.ts';
import type { WhyAnswer } from '../answers.ts';
import type { PlayedRerun } from '../cure/reruns.ts';
import type { StoryReruns } from '../cure/story-reruns.ts';
import type { Symptom, SymptomVerdict } from '../symptoms/symptom.ts';
import { isAmount } from './other-values.ts';
import { findSettings, type SettingCandidate, withSetting } from './setting-candidates.ts';
import { asksLess, breaksMore, isStillStuck } from './side-effects.ts';

/** The budget for settings: this many reruns, or as many as simulate this many messages. */
const rerunsMax = 24;
const messagesMax = 400_000;
/** What a cure by a switch or an enum gains in rank. It points at one behaviour, where many amounts only make room. */
const switchGain = 1.5;
/** How many other seeds are played to find one that has the symptom too. */
const seedsMax = 3;

export interface SettingLimits {
  readonly isUnlimited?: boolean;
  /** Called before each change is tried, with its number and that of all. */
  readonly onTrial?: (candidate: SettingCandidate, number: number, total: number) => void;
}

export interface SettingCure extends SymptomVerdict {
  readonly candidate: SettingCandidate;
  /** False if no other seed has the symptom, so that the change could not be tried a second time. */
  readonly isConfirmed: boolean;
}

export interface SettingTrials {
  /** The likeliest first. */
  readonly cures: readonly SettingCure[];
  readonly tried: number;
  readonly untried: number;
  readonly budget: number;
}

/** Tries the settings near a symptom. `answer` is what is known of it so far. */
export function trySettings(
  reruns: StoryReruns,
  symptom: Symptom,
  answer: WhyAnswer,
  { isUnlimited, onTrial }: SettingLimits = {},
): SettingTrials {
  const { facts } = reruns.recorded;
  const candidates = findSettings(reruns.script, facts, symptom.subjects(), answer);
  const budget = isUnlimited ? Infinity : Math.min(rerunsMax, Math.floor(messagesMax / facts.messageCount));
  const player = new SettingPlayer(reruns, symptom);
  const cures: SettingCure[] = [];
  let tried = 0;
  let untried = 0;
  for (const candidate of candidates) {
    if (cures.some((cure) => overlap(cure.candidate, candidate))) continue;
    if (player.count >= budget) {
      untried++;
      continue;
    }
    tried++;
    onTrial?.(candidate, tried, candidates.length);
    const cure = player.findCure(candidate);
    if (cure !== undefined) cures.push(cure);
  }
  const rankOf = ({ candidate: { rank, value } }: SettingCure) =>
    rank - (value === null || isAmount(value) ? 0 : switchGain);
  return { cures: cures.sort((a, b) => rankOf(a) - rankOf(b)), tried, untried, budget };
}

/** Returns whether two changes are of one field, or one is of a part of the other. The second would add little. */
function overlap(a: SettingCandidate, b: SettingCandidate): boolean {
  return a.owner === b.owner && a.names.every((name, i) => name === (b.names[i] ?? name));
}

class SettingPlayer {
  /** The reruns so far. One that stops early counts in part. */
  count = 0;
  readonly #reruns: StoryReruns;
  readonly #symptom: Symptom;
  #control: { readonly seed: string | undefined } | undefined;

  constructor(reruns: StoryReruns, symptom: Symptom) {
    this.#reruns = reruns;
    this.#symptom = symptom;
  }

  findCure(candidate: SettingCandidate): SettingCure | undefined {
    const { script, recorded } = this.#reruns;
    const edited = withSetting(script, candidate);
    const played = this.#reruns.playEdited(edited, 'as written');
    // A story whose first manifests are refused stops at once.
    this.count += played?.outcome?.stop ? Math.min(1, played.cost / recorded.cost) : 1;
    if (played?.outcome === undefined || played.outcome.stop) return undefined;
    const verdict = this.#judge(played);
    if (verdict.result !== 'cured' || isStillStuck(recorded, played, this.#symptom.answer)) return undefined;
    if (asksLess(recorded, played, candidate.leftOut) || breaksMore(recorded, played)) return undefined;
    // Any change shifts a run a little, so among many some cure by chance.
    this.#control ??= { seed: this.#findFailingSeed() };
    const { seed } = this.#control;
    if (seed !== undefined && this.#resultWith(edited, seed) !== 'cured') return undefined;
    return { ...verdict, candidate, isConfirmed: seed !== undefined };
  }

  #findFailingSeed(): string | undefined {
    const { script } = this.#reruns;
    const seeds = Array.from({ length: seedsMax }, (_, i) => `${script.seed} again ${i + 1}`);
    return seeds.find((seed) => ['failing', 'partial'].includes(this.#resultWith(script, seed)));
  }

  /** A symptom that is looked for at a time needs the steps at their recorded times. */
  #resultWith(script: PreparedStory, seed: string): SymptomVerdict['result'] {
    this.count++;
    const played = this.#reruns.playEdited(
      { ...script, seed },
      this.#symptom.needsVerdict ? 'as written' : 'as recorded',
    );
    return played?.outcome && !played.outcome.stop ? this.#judge(played).result : 'unknown';
  }

  #judge(played: PlayedRerun): SymptomVerdict {
    const verdict = this.#symptom.judge(played, []);
    return verdict.result === 'cured' ? (this.#symptom.judgeWholeRun?.(played) ?? verdict) : verdict;
  }
}
