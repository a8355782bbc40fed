/** Failed requests, slow requests and refused writes as symptoms. */

import { describeWrite, isWrite } from '../../../protocol/text/api-writes.ts';
import type { LostPeriod } from '../../../story/outcome.ts';
import { answerOf, describePeriod, type WhyAnswer } from '../answers.ts';
import { chain } from '../explain/explanation.ts';
import { explainOutage } from '../explain/faults.ts';
import { explainLostWrite } from '../explain/host-outages.ts';
import { explainTry } from '../explain/tries.ts';
import { type FailedApiRequest, isRoutine, writeKeyOf } from '../facts/api-outcomes.ts';
import type { RunFacts } from '../facts/run-facts.ts';
import { type FailedCall, FailedRequests } from '../failed-requests.ts';
import type { RequestIncident } from '../incidents.ts';
import { convincingCount, judgeIncident } from '../rerun-verdict.ts';
import type { CauseCandidate, PlayedRerun } from '../reruns/reruns.ts';
import { meanLatencyOf } from '../slow-requests.ts';
import { type Symptom, type SymptomVerdict, subjectsIn, verdictOf } from './symptom.ts';

/** Fewer failed requests come and go by chance, even with two seeds. */
const leastCount = 3;

/** Returns the flows that a rerun without some candidates does not have. */
function flowsIn(candidates: readonly CauseCandidate[]): string[] {
  return candidates.flatMap(({ flow }) => (flow === undefined || flow.isRise ? [] : flow.name));
}

export function incidentSymptom(failed: FailedRequests, incident: RequestIncident): Symptom {
  const { facts, all } = failed;
  const calls = incident.requests.map((number) => all[number - 1] as FailedCall);
  const endedMs = calls.at(-1)?.endedMs ?? 0;
  const first = incident.requests[calls.findIndex(({ sentMs }) => sentMs === incident.fromMs)] ?? 0;
  const compare = (rerun: PlayedRerun, leftFlows: readonly string[], fromMs: number): SymptomVerdict => {
    const own = calls.filter(({ client, sentMs }) => sentMs >= fromMs && !leftFlows.includes(client));
    const clients = new Set(own.map(({ client }) => client));
    const isCompared = (call: FailedCall) =>
      clients.has(call.client) &&
      call.sentMs >= fromMs - 1 &&
      call.sentMs <= incident.toMs + 1 &&
      call.endedMs <= endedMs + 1;
    const other = new FailedRequests(rerun.facts);
    const failedWith = all.filter(isCompared).length;
    const failedWithout = other.all.filter(isCompared).length;
    const isAsked = own.length >= leastCount && [...clients].some((client) => other.hasClient(client));
    const result = isAsked ? judgeIncident(own.length, failedWith, failedWithout) : 'unknown';
    return { result, counts: { fromMs, toMs: incident.toMs, failedWith, failedWithout } };
  };
  return {
    answer: incident,
    failed: facts.tries.failed[first - 1]?.at(-1),
    fromMs: incident.fromMs,
    toMs: endedMs,
    // A few early failures may be chance.
    onsetMs: calls[Math.floor(calls.length / 10)]?.endedMs ?? 0,
    whenFixed: 'the requests succeed',
    isRare: calls.length < convincingCount,
    subjects: () => subjectsIn(facts, incident),
    isAskedBy: (candidate) => calls.filter(({ client }) => !flowsIn([candidate]).includes(client)).length < leastCount,
    judge: (rerun, without) => compare(rerun, flowsIn(without), incident.fromMs),
    judgeWholeRun(rerun) {
      const failedWithout = rerun.facts.tries.failed.length;
      const counts = { fromMs: 0, toMs: facts.endMs, failedWith: all.length, failedWithout };
      return { result: judgeIncident(calls.length, counts.failedWith, counts.failedWithout), counts };
    },
    judgeFrom: (rerun, fromMs) => compare(rerun, [], fromMs),
  };
}

export function latencySymptom(facts: RunFacts, answer: WhyAnswer, period: Omit<LostPeriod, 'cause'>): Symptom {
  const { fromMs, toMs, flows } = period;
  return {
    answer,
    fromMs,
    toMs,
    onsetMs: Math.min(toMs, fromMs + 2000),
    whenFixed: 'they take at most two thirds of that time',
    subjects: () => subjectsIn(facts, answer),
    isAskedBy: (candidate) => flowsIn([candidate]).some((name) => flows.includes(name)),
    judge(rerun) {
      const ms = meanLatencyOf(rerun.facts, period);
      return verdictOf(Number.isNaN(ms) ? undefined : 1.5 * ms <= meanLatencyOf(facts, period));
    },
  };
}

/** Returns a symptom for each write of an outside client that has failed to the last. A drain has an answer of its own. */
export function writeSymptoms(facts: RunFacts): Symptom[] {
  const lost = facts.api.failed.filter(
    (request) =>
      facts.isClient(request.client) &&
      isWrite(request.type) &&
      !isRoutine(request) &&
      request.target.subresource !== 'eviction' &&
      (facts.api.acceptedMs.get(writeKeyOf(request)) ?? -Infinity) < request.atMs,
  );
  return [...Map.groupBy(lost, writeKeyOf)].map(([key, attempts]) => writeSymptom(facts, key, attempts));
}

function writeSymptom(facts: RunFacts, key: string, attempts: readonly FailedApiRequest[]): Symptom {
  const first = attempts[0] as FailedApiRequest;
  const { type, target, status, call, atMs } = attempts.at(-1) as FailedApiRequest;
  const period = describePeriod(facts, first.sentMs, atMs, false);
  const why = status?.message?.replace(/\.$/, '') ?? 'the API server did not answer';
  const outage = (status === undefined && explainOutage(facts, 'apiserver', atMs)) || explainLostWrite(facts, first);
  const answer = answerOf(`A client could not ${describeWrite(type, target)} ${period}: ${why}.`, [
    chain(call && explainTry(facts, call, 'The call'), outage),
  ]);
  return {
    answer,
    fromMs: first.sentMs,
    toMs: atMs,
    onsetMs: first.atMs,
    whenFixed: 'the write succeeds',
    subjects: () => subjectsIn(facts, answer),
    isAskedBy: ({ events }) => events.some(({ atMs }) => attempts.some(({ sentMs }) => Math.abs(sentMs - atMs) < 0.01)),
    judge({ facts: { api } }) {
      // With another seed, the step can come a little sooner.
      if ((api.acceptedMs.get(key) ?? -Infinity) >= first.sentMs - 1000) return verdictOf(true);
      return verdictOf(api.failed.some((request) => writeKeyOf(request) === key) ? false : undefined);
    },
  };
}
