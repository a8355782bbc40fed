/** Tests that a rerun fixes a symptom only if it shows that the symptom is gone. One that shows nothing is no fix. */

import { describe, expect, test } from 'vitest';
import type { ExpectationResult, RunOutcome } from '../../../story/outcome.ts';
import { answerOf } from '../answers.ts';
import { type FailedApiRequest, writeKeyOf } from '../facts/api-outcomes.ts';
import { RunFacts } from '../facts/run-facts.ts';
import { FailedRequests } from '../failed-requests.ts';
import type { PlayedRerun } from '../reruns/reruns.ts';
import { latencySymptom, writeSymptoms } from './request-symptoms.ts';
import { hasSymptoms, symptomsOfStory } from './story-symptoms.ts';
import type { Symptom } from './symptom.ts';

const emptyFacts = () => new RunFacts(undefined, 0).finish();
const verdict = (expected: string, holds: boolean, atMs = 1000): ExpectationResult => ({
  expected,
  holds,
  atMs,
  weight: 1,
  seen: 'none',
});
const outcomeOf = (verdicts: readonly ExpectationResult[], stop?: RunOutcome['stop']) =>
  ({ verdicts, stop }) as RunOutcome;
const stop = { atMs: 2000, what: 'no pod matches' };

function symptomsOf(outcome: RunOutcome, stoppedAt?: number): Symptom[] {
  return symptomsOfStory(new FailedRequests(emptyFacts()), outcome, stoppedAt);
}

function resultsOf(symptoms: readonly Symptom[], rerun: Partial<PlayedRerun>): string[] {
  const played = { facts: emptyFacts(), failedSteps: [], missed: [], cost: 0, ...rerun };
  return symptoms.map((symptom) => symptom.judge(played, []).result);
}

test.each([
  ['has no outcome', undefined, 'unknown'],
  ['has no verdicts', outcomeOf([]), 'unknown'],
  ['has only verdicts on other expectations', outcomeOf([verdict('a', true), verdict('b', true)]), 'unknown'],
  ['fails it again', outcomeOf([verdict('ready', true), verdict('ready', false)]), 'failing'],
  ['meets it', outcomeOf([verdict('ready', false), verdict('ready', true)]), 'fixed'],
  ['meets it in another place', outcomeOf([verdict('ready', true), verdict('a', false)]), 'fixed'],
  ['fails it in another place', outcomeOf([verdict('ready', false), verdict('a', true)]), 'failing'],
])('the second of two equal expectations has failed, and a rerun %s', (_, outcome, result) => {
  const symptoms = symptomsOf(outcomeOf([verdict('ready', true), verdict('ready', false)]));
  expect(resultsOf(symptoms, { outcome })).toEqual([result]);
});

test.each<[string, Partial<PlayedRerun>, string]>([
  ['has no outcome', {}, 'unknown'],
  ['stops too', { outcome: outcomeOf([], stop) }, 'failing'],
  ['goes on without that step', { outcome: outcomeOf([]), failedSteps: [3] }, 'failing'],
  ['runs that step', { outcome: outcomeOf([]), failedSteps: [2] }, 'fixed'],
])('a story has stopped at a step, and a rerun %s', (_, rerun, result) => {
  expect(resultsOf(symptomsOf(outcomeOf([], stop), 3), rerun)).toEqual([result]);
});

test('each failed claim of a story has a symptom, the earliest first, and each needs a rerun to the end', () => {
  const outcome = outcomeOf([4000, 1000, 3000, 2000].map((atMs) => verdict(`at ${atMs}`, false, atMs)));
  expect(symptomsOf(outcome)).toMatchObject(
    [1000, 2000, 3000, 4000].map((onsetMs) => ({ onsetMs, needsVerdict: true })),
  );
  expect([outcome, outcomeOf([], stop), outcomeOf([verdict('a', true)])].map(hasSymptoms)).toEqual([true, true, false]);
});

describe('a write was refused', () => {
  const target = { resource: 'pods', name: 'web' };
  const status = { code: 403, message: 'forbidden' };
  const refused = {
    client: 'c.client.user',
    type: 'object.delete',
    target,
    status,
    sentMs: 5000,
    atMs: 5001,
  } as FailedApiRequest;

  function factsWith(failed: readonly FailedApiRequest[], acceptedMs?: number): RunFacts {
    const facts = emptyFacts();
    facts.api.failed.push(...failed);
    if (acceptedMs !== undefined) facts.api.acceptedMs.set(writeKeyOf(refused), acceptedMs);
    return facts;
  }

  test.each([
    ['never tries it', [], undefined, 'unknown'],
    ['only has an earlier write of that object', [], 3000, 'unknown'],
    ['refuses it too', [refused], undefined, 'failing'],
    ['accepts it', [], 5000, 'fixed'],
  ])('and a rerun %s', (_, failed, acceptedMs, result) => {
    expect(resultsOf(writeSymptoms(factsWith([refused])), { facts: factsWith(failed, acceptedMs) })).toEqual([result]);
  });
});

test('a rerun without requests does not fix slow ones', () => {
  const symptom = latencySymptom(emptyFacts(), answerOf('Slow.', []), { flows: ['users'], fromMs: 0, toMs: 9000 });
  expect(resultsOf([symptom], {})).toEqual(['unknown']);
});
