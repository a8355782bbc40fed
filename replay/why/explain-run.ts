/** Answers the questions of a failed story without a trace file, by running it again. */

import type { Engine } from '../../engine/engine.ts';
import { version } from '../../engine/process/version.ts';
import { runOnce } from '../../lab/runs/trial/run-once.ts';
import { loadStory } from '../../lab/story/load-story.ts';
import type { RunOutcome, RunQuestion } from '../../lab/story/outcome.ts';
import { silentReporter } from '../../lab/story/play/run-reporter.ts';
import type { PreparedStory } from '../../lab/story/prepared-story.ts';
import { headerOfStory } from '../../lab/story/record.ts';
import { matchesLabels, parseSelector } from '../../protocol/kubernetes/selectors/label-selectors.ts';
import type { Deployment } from '../../protocol/objects.ts';
import { InputError } from '../../protocol/text/input-error.ts';
import { streamRecords } from '../../trace/record-stream.ts';
import type { WhyAnswer } from './answers.ts';
import { sumOf } from './explain/servers.ts';
import { workloadsOf } from './explain/services.ts';
import type { VersionList } from './facts/object-versions.ts';
import { RunFacts } from './facts/run-facts.ts';
import { FailedRequests } from './failed-requests.ts';
import { isToldBy } from './incidents.ts';
import { explainCluster, explainedKinds, explainObject, explainUnfinished, withoutRepeats } from './object-answers.ts';
import { explainSlowRequests } from './slow-requests.ts';

/** A run with more messages is not repeated unasked, to explain it. */
export const repeatedMessagesMax = 1_000_000;
/** The most answers for one run. */
const answersMax = 3;
/** The share of the failed requests that an incident needs to get an answer. */
const leastShare = 0.05;

/** Returns what a failed run asks, in the order of its failures. A story that has stopped asks what it was stuck on. */
export function questionsOf({ verdicts, stop }: RunOutcome): (RunQuestion & { readonly atMs: number })[] {
  const asked = verdicts.flatMap(({ asks = [], atMs }) => asks.map((question) => ({ ...question, atMs })));
  return [...asked, ...(stop ? [{ about: 'objects', atMs: stop.atMs } as const] : [])].sort((a, b) => a.atMs - b.atMs);
}

/** Runs a story, and reads its records. */
export function readStory(story: PreparedStory): { facts: RunFacts; outcome: RunOutcome } | undefined {
  let finish: (() => RunFacts) | undefined;
  const begin = (engine: Engine) => {
    const facts = new RunFacts(
      { ...headerOfStory(story, engine, version()), level: 'messages', source: 'run', code: '' },
      engine.epochMs,
    );
    const recorder = streamRecords('messages', engine.epochMs, (records) => {
      for (const record of records) facts.handleRecord(record);
    });
    finish = () => {
      recorder.flush();
      return facts.finish();
    };
    return recorder;
  };
  const { outcome } = runOnce(story, silentReporter, {
    observers: [{ begin }],
    isWatched: false,
    hasAssumptions: false,
  });
  return outcome && finish && { facts: finish(), outcome };
}

/** Runs a story, and says why each of its expectations has failed. */
export function explainStory(story: PreparedStory): WhyAnswer[] {
  const run = readStory(story);
  return run === undefined ? [] : explainOutcome(run.facts, run.outcome);
}

/** Does the same for the story of a finding. One whose inputs cannot be read again, such as a pipe, gets no answer. */
export function explainStoryFile(file: string): WhyAnswer[] {
  try {
    return explainStory(loadStory([file]));
  } catch (error) {
    if (error instanceof InputError) return [];
    throw error;
  }
}

/** Says why each expectation of a run has failed. */
export function explainOutcome(facts: RunFacts, outcome: RunOutcome): WhyAnswer[] {
  const failed = new FailedRequests(facts);
  return withoutRepeats(
    questionsOf(outcome).flatMap((question) => answerQuestion(failed, question, question.atMs)),
  ).slice(0, answersMax);
}

function answerQuestion(failed: FailedRequests, question: RunQuestion, atMs: number): WhyAnswer[] {
  const { facts } = failed;
  if (question.about === 'objects') {
    const { kind, namespace, name, matching = '' } = question;
    if (kind === undefined) return explainCluster(facts, atMs);
    const { versions } = facts.objects;
    const isMeant = ({ last }: VersionList) =>
      (!namespace || last.metadata.namespace === namespace) &&
      matchesLabels(parseSelector(matching), ((last as Deployment).spec?.template ?? last).metadata?.labels);
    const lists =
      name === undefined
        ? (kind === 'Pod' ? workloadsOf(facts) : versions.ofKind(kind)).filter(isMeant)
        : [versions.find(kind, namespace, name)];
    const answersOf = (isPastWanted: boolean) =>
      lists.flatMap((list) =>
        list && explainedKinds.includes(kind) ? explainObject(facts, list, atMs, isPastWanted) : [],
      );
    const present = answersOf(false);
    return present.length > 0 ? present : answersOf(true);
  }
  if (question.about === 'latency') return explainSlowRequests(facts, { ...question, leastMs: 0 });
  const { flows, fromMs, toMs } = question;
  const incidents = failed.incidents(
    ({ client, sentMs }) => flows.includes(client) && sentMs >= fromMs && sentMs < toMs,
  );
  const total = sumOf(incidents, ({ requests }) => requests.length);
  return incidents
    .filter(({ requests }, i) => i === 0 || requests.length >= leastShare * total)
    .map(({ headline, trigger, mechanism, lasted }) => ({ headline, trigger, mechanism, lasted }));
}

/** Returns what else a run has had besides some incidents: requests that became much slower, and what is broken at its end. */
export function explainRest(facts: RunFacts, incidents: readonly WhyAnswer[]): WhyAnswer[] {
  const slow = explainSlowRequests(facts, { leastMs: incidents.length > 0 ? 250 : 100 });
  const isStuck = ({ mechanism }: WhyAnswer) => mechanism[0]?.code !== 'starting';
  const unfinished = explainUnfinished(facts, facts.endMs).filter(isStuck);
  // What is broken and has harmed nothing must not stand beside what has.
  const isQuiet = incidents.length + slow.length + unfinished.length === 0;
  const rest = withoutRepeats(
    isQuiet ? explainCluster(facts, facts.endMs).filter(isStuck) : [...slow, ...unfinished],
    incidents,
  );
  return rest.filter((answer, i) => !isToldBy(answer, [...incidents, ...rest.slice(0, i)]));
}
