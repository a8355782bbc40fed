/** Plays a story with other settings, and decides whether a symptom is gone with them. */

import type { PreparedStory } from '../../../story/prepared-story.ts';
import type { RerunBudget } from '../reruns/rerun-budget.ts';
import type { PlayedRerun } from '../reruns/reruns.ts';
import type { StoryReruns } from '../reruns/story-reruns.ts';
import type { Symptom, SymptomVerdict } from '../symptoms/symptom.ts';
import { type SettingChange, withChanges } from './setting-change.ts';
import { asksLess, breaksMore, isStillStuck } from './side-effects.ts';

/** How many other seeds are played to find one that has the symptom too. */
const seedsMax = 3;

export interface SettingFix extends SymptomVerdict {
  readonly changes: readonly SettingChange[];
  /** False if the change was not tried a second time: no other seed has the symptom, or the budget is spent. */
  readonly isConfirmed: boolean;
}

/** What some changes take away by design. */
export interface ExpectedLosses {
  /** The subject of an object that they remove. */
  readonly leftOut?: string | undefined;
  /** The code of a trouble that other pods then have. */
  readonly price?: string | undefined;
}

export class SettingPlayer {
  readonly #budget: RerunBudget;
  readonly #reruns: StoryReruns;
  readonly #symptom: Symptom;
  #control: { readonly seed: string | undefined } | undefined;

  constructor(reruns: StoryReruns, symptom: Symptom, budget: RerunBudget) {
    this.#budget = budget;
    this.#reruns = reruns;
    this.#symptom = symptom;
  }

  findFix(changes: readonly SettingChange[], { leftOut, price }: ExpectedLosses): SettingFix | undefined {
    const { script, recorded } = this.#reruns;
    const edited = withChanges(script, changes);
    const played = this.#reruns.playEdited(edited, 'as written');
    this.#budget.pay(played);
    if (played?.outcome === undefined || played.outcome.stop) return undefined;
    const verdict = this.#judge(played);
    if (verdict.result !== 'fixed' || isStillStuck(recorded, played, this.#symptom.answer)) return undefined;
    if (asksLess(recorded, played, leftOut) || breaksMore(recorded, played, price)) return undefined;
    // Any change shifts a run a little, so among many some fix by chance.
    this.#control ??= { seed: this.#findFailingSeed() };
    const seed = this.#budget.allows(1) ? this.#control.seed : undefined;
    if (seed !== undefined && this.#resultWith(edited, seed) !== 'fixed') return undefined;
    return { ...verdict, changes, isConfirmed: seed !== undefined };
  }

  #findFailingSeed(): string | undefined {
    const { script } = this.#reruns;
    const seeds = Array.from({ length: seedsMax }, (_, i) => `${script.seed} again ${i + 1}`);
    return seeds.find(
      (seed) => this.#budget.allows(2) && ['failing', 'partial'].includes(this.#resultWith(script, seed)),
    );
  }

  /** A symptom that is looked for at a time needs the steps at their recorded times. */
  #resultWith(script: PreparedStory, seed: string): SymptomVerdict['result'] {
    const played = this.#reruns.playEdited(
      { ...script, seed },
      this.#symptom.needsVerdict ? 'as written' : 'as recorded',
    );
    this.#budget.pay(played);
    return played?.outcome && !played.outcome.stop ? this.#judge(played).result : 'unknown';
  }

  #judge(played: PlayedRerun): SymptomVerdict {
    const verdict = this.#symptom.judge(played, []);
    return verdict.result === 'fixed' ? (this.#symptom.judgeWholeRun?.(played) ?? verdict) : verdict;
  }
}
