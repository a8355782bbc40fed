/** Answers the symptoms of a trace for `troupe trace why`: from the trace, and then by reruns. */

import { ReplayDivergedError } from '../../engine/input-replay.ts';
import { deepEqual } from '../../protocol/deep-equal.ts';
import { newClaimsOf } from '../../protocol/reasons/answer-lines.ts';
import { explainRerunError } from '../../replay/rerun/other-troupe.ts';
import type { RecordedRun } from '../../replay/rerun/recorded-run.ts';
import { joinAlike } from '../../replay/why/answers.ts';
import { FailedRequests } from '../../replay/why/failed-requests.ts';
import { InputReruns } from '../../replay/why/reruns/input-reruns.ts';
import type { RerunBudget } from '../../replay/why/reruns/rerun-budget.ts';
import type { RerunPlan, Reruns } from '../../replay/why/reruns/reruns.ts';
import { StoryReruns } from '../../replay/why/reruns/story-reruns.ts';
import { budgetFor, symptomTester, type TestedAnswer } from '../../replay/why/reruns/tested-answers.ts';
import { describePlan } from '../../replay/why/reruns/trial-words.ts';
import { trySettings } from '../../replay/why/settings/setting-trials.ts';
import { describeChanges, type SettingsAnswer, settingsAnswerOf } from '../../replay/why/settings/setting-words.ts';
import { symptomsOfStory } from '../../replay/why/symptoms/story-symptoms.ts';
import { type Symptom, untestedAnswerOf } from '../../replay/why/symptoms/symptom.ts';
import { printProgress } from '../shared/terminal.ts';
import { AnswerPrinter } from './why-printer.ts';
import { rerunsOf } from './why-reruns.ts';

/** The answers that are printed without `--all`. */
export const answersMax = 5;

export interface WhyOptions {
  readonly json?: boolean | undefined;
  readonly all?: boolean | undefined;
  readonly prove?: boolean | undefined;
}

export interface WhyInquiry {
  readonly failed: FailedRequests;
  readonly symptoms: readonly Symptom[];
  /** The run to repeat, if any. */
  readonly run: RecordedRun | undefined;
  /** Whether the failed claims of its story are symptoms too. */
  readonly isOfWholeRun?: boolean;
  /** Adds further proofs to an answer. */
  readonly addProof?: ((answer: TestedAnswer) => TestedAnswer) | undefined;
}

/** An answer, and what tries its settings. That takes longest, so the rest is printed before. */
interface OpenAnswer {
  readonly answer: TestedAnswer;
  readonly findSettings?: () => SettingsAnswer;
}

/** Prints the answers, unless JSON is wanted, and returns them. */
export function answerSymptoms(inquiry: WhyInquiry, options: WhyOptions): TestedAnswer[] {
  const { failed, symptoms, run, isOfWholeRun, addProof } = inquiry;
  const printer = options.json ? undefined : new AnswerPrinter();
  try {
    const reruns = run !== undefined && (symptoms.length > 0 || isOfWholeRun) ? rerunsOf(run, failed) : undefined;
    const { outcome, facts = failed.facts, failedSteps = [] } = reruns?.recorded ?? {};
    const played = facts === failed.facts ? failed : new FailedRequests(facts);
    const ofClaims = isOfWholeRun && outcome ? symptomsOfStory(played, outcome, failedSteps[0]) : [];
    const others = symptoms.filter((symptom) => !isAmong(symptom, ofClaims));
    const shownCount = options.all || options.json ? others.length : ofClaims.length > 0 ? 0 : answersMax;
    const shown = others.slice(0, shownCount);
    const found =
      run === undefined || reruns === undefined
        ? shown.map((symptom): OpenAnswer => ({ answer: untestedAnswerOf(failed.facts, symptom) }))
        : testSymptoms({ run, reruns, failed, ofClaims, others: shown }, options);
    const claims = newClaimsOf(found.map(({ answer }) => answer));
    const answers = found.map((open, i) => {
      const answer = addProof?.(open.answer) ?? open.answer;
      printer?.print(answer, claims[i]);
      const settings = open.findSettings?.();
      printer?.finish(settings);
      return { ...answer, ...(settings && { settings }) };
    });
    printer?.printRest(others.slice(shownCount).map(({ answer }) => answer));
    return answers;
  } catch (error) {
    throw run !== undefined && error instanceof ReplayDivergedError ? explainRerunError(error, run) : error;
  }
}

interface TestedRun {
  readonly run: RecordedRun;
  readonly reruns: Reruns;
  readonly failed: FailedRequests;
  /** The symptoms of the story's failed claims come first. */
  readonly ofClaims: readonly Symptom[];
  readonly others: readonly Symptom[];
}

function testSymptoms({ run, reruns, failed, ofClaims, others }: TestedRun, options: WhyOptions): OpenAnswer[] {
  const limits = {
    isUnlimited: options.prove === true,
    onRerun: (plan: RerunPlan, number: number) => printProgress(`Rerun ${number}: ${describePlan(plan)}`),
  };
  const all = [...ofClaims, ...others];
  // The claims have the budget to themselves, so that their answers are the same wherever they are shown.
  const tested = ofClaims.length > 0 && !options.prove ? ofClaims : all;
  const budget = budgetFor(reruns, tested, limits);
  const targetBudget = options.prove ? budgetFor(new InputReruns(run, failed, 'target'), all, limits) : undefined;
  const answers = tested.map(symptomTester(budget, tested, targetBudget));
  const found = joinAlike(answers).map((answer, i): OpenAnswer => {
    const symptom = tested[answers.findIndex(({ headline }) => headline === answer.headline)]!;
    const hasSettings = reruns instanceof StoryReruns && (i === 0 || (options.prove && options.all));
    return hasSettings ? { answer, findSettings: () => settingsOf(reruns, symptom, answer, budget) } : { answer };
  });
  const rest = all.slice(tested.length);
  const testRest = symptomTester(budgetFor(reruns, rest, limits), rest);
  const ofRest = rest.map((symptom) => ({ answer: testRest(symptom) }));
  printProgress('');
  return [...found, ...ofRest];
}

function settingsOf(reruns: StoryReruns, symptom: Symptom, answer: TestedAnswer, budget: RerunBudget): SettingsAnswer {
  const trials = trySettings(reruns, symptom, answer, {
    budget,
    onTrial: (changes, number) => printProgress(`Setting ${number}: ${describeChanges(changes)}`),
  });
  printProgress('');
  return settingsAnswerOf(symptom, trials, reruns.script.folder);
}

/** Returns whether the story's claims have a symptom of the trace too. Beside them, a mere warning is none. */
function isAmong({ answer, isBare }: Symptom, ofClaims: readonly Symptom[]): boolean {
  const isSame = ({ answer: { headline, question } }: Symptom) =>
    isBare || answer.headline === headline || (question !== undefined && deepEqual(answer.question, question));
  return ofClaims.some(isSame);
}
