/** Answers the symptoms of a trace for `troupe trace why`: from the trace, and then by reruns. */

import { ReplayDivergedError } from '../../engine/input-replay.ts';
import { deepEqual } from '../../protocol/deep-equal.ts';
import { plural } from '../../protocol/text/counts.ts';
import { explainRerunError } from '../../replay/rerun/other-troupe.ts';
import type { RecordedRun } from '../../replay/rerun/recorded-run.ts';
import type { FailedRequests } from '../../replay/why/failed-requests.ts';
import { InputReruns } from '../../replay/why/reruns/input-reruns.ts';
import type { RerunPlan } from '../../replay/why/reruns/reruns.ts';
import { StoryReruns } from '../../replay/why/reruns/story-reruns.ts';
import { symptomTester, type TestedAnswer } from '../../replay/why/reruns/tested-answers.ts';
import { describePlan } from '../../replay/why/reruns/trial-words.ts';
import { trySettings } from '../../replay/why/settings/setting-trials.ts';
import { describeChanges, type SettingsAnswer, settingsAnswerOf } from '../../replay/why/settings/setting-words.ts';
import { symptomsOfStory } from '../../replay/why/symptoms/story-symptoms.ts';
import { type Symptom, untestedAnswerOf } from '../../replay/why/symptoms/symptom.ts';
import { printLine, printProgress } from '../shared/terminal.ts';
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
  /** Whether the failed expectations of its story are symptoms too. */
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
  const shown = options.all || options.json ? symptoms : symptoms.slice(0, answersMax);
  try {
    const found: OpenAnswer[] =
      run !== undefined && (shown.length > 0 || isOfWholeRun)
        ? testSymptoms(run, { ...inquiry, symptoms: shown }, options)
        : shown.map((symptom) => ({ answer: untestedAnswerOf(failed.facts, symptom) }));
    const answers = found.map((open) => {
      const answer = addProof?.(open.answer) ?? open.answer;
      printer?.print(answer);
      const settings = open.findSettings?.();
      printer?.finish(settings);
      return { ...answer, ...(settings && { settings }) };
    });
    if (symptoms.length > shown.length)
      printLine(`--all prints ${plural(symptoms.length - shown.length, 'more answer', 'more answers')}.`);
    return answers;
  } catch (error) {
    throw run !== undefined && error instanceof ReplayDivergedError ? explainRerunError(error, run) : error;
  }
}

function testSymptoms(
  run: RecordedRun,
  { failed, symptoms, isOfWholeRun }: WhyInquiry,
  options: WhyOptions,
): OpenAnswer[] {
  const reruns = rerunsOf(run, failed);
  const { outcome, failedSteps } = reruns.recorded;
  const ofStory = isOfWholeRun && outcome ? symptomsOfStory(failed, outcome, failedSteps[0]) : [];
  const all = mergeSymptoms(symptoms, ofStory);
  const ofVerdict = all.filter(({ needsVerdict }) => needsVerdict);
  // The verdict is tested first. Beside it, what else is stuck needs no proof of its own, unless it blames something.
  const isAside = ({ answer }: Symptom) =>
    ofVerdict.length > 0 && !options.prove && answer.question !== undefined && answer.trigger.length === 0;
  const tested = [...new Set([...ofVerdict, ...all.filter((symptom) => !isAside(symptom))])];
  // Failed requests come first. Otherwise, that is what has failed the story.
  const isOfRequests = all[0] !== undefined && 'requests' in all[0].answer;
  const inOrder = isOfRequests && !outcome?.invariants?.violations.length ? all : [...new Set([...ofVerdict, ...all])];
  const onRerun = (plan: RerunPlan, number: number) => printProgress(`Rerun ${number}: ${describePlan(plan)}`);
  const ofTargets = options.prove ? new InputReruns(run, failed, 'target') : undefined;
  const test = symptomTester(reruns, tested, { isUnlimited: options.prove === true, onRerun }, ofTargets);
  const answers = new Map(tested.map((symptom) => [symptom, test(symptom)]));
  printProgress('');
  return inOrder.map((symptom) => {
    const answer = answers.get(symptom) ?? symptom.answer;
    const hasSettings = reruns instanceof StoryReruns && (symptom === tested[0] || (options.prove && options.all));
    return hasSettings ? { answer, findSettings: () => settingsOf(reruns, symptom, answer, options) } : { answer };
  });
}

function settingsOf(
  reruns: StoryReruns,
  symptom: Symptom,
  answer: TestedAnswer,
  { prove }: WhyOptions,
): SettingsAnswer {
  const trials = trySettings(reruns, symptom, answer, {
    isUnlimited: prove === true,
    onTrial: (changes, number) => printProgress(`Setting ${number}: ${describeChanges(changes)}`),
  });
  printProgress('');
  return settingsAnswerOf(symptom, trials, reruns.script.folder);
}

/** Adds the symptoms of a story to those of its trace. One that the trace has too is judged by the story's verdict. */
function mergeSymptoms(ofTrace: readonly Symptom[], ofStory: readonly Symptom[]): Symptom[] {
  const all = ofTrace.filter(({ isBare }) => !isBare || ofStory.length === 0);
  for (const symptom of ofStory) {
    const { headline, question } = symptom.answer;
    const index = all.findIndex(
      ({ answer }) => answer.headline === headline || (question !== undefined && deepEqual(answer.question, question)),
    );
    const known = all[index];
    if (known === undefined && !('requests' in symptom.answer)) all.push(symptom);
    else if (known !== undefined && symptom.needsVerdict) all[index] = { ...symptom, answer: known.answer };
  }
  return all;
}
