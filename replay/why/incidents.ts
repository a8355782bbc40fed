/** Joins the failed requests that have one trigger to an incident, whichever way each of them failed. */

import { deepEqual } from '../../protocol/deep-equal.ts';
import { joinNames } from '../../protocol/text/lists.ts';
import { answerOf, describePeriod, explainRecovery, type WhyAnswer } from './answers.ts';
import { type Explanation, gistOf, onlyEvents, outageErrorMs, rootOf } from './explain/explanation.ts';
import { promptMs } from './explain/pods.ts';
import type { RunFacts } from './facts/run-facts.ts';

/** Failed requests with the same trigger. */
export interface RequestIncident extends WhyAnswer {
  /** When the first and the last of them were sent. */
  readonly fromMs: number;
  readonly toMs: number;
  /** Whom they were for. */
  readonly targets: readonly string[];
  /** Their numbers. */
  readonly requests: readonly number[];
}

/** A failed request with its explanation. */
export interface ExplainedRequest {
  readonly number: number;
  readonly target: string;
  /** Whether a user's program has sent it. Its calls are no requests of the users that it serves. */
  readonly isOfProgram: boolean;
  readonly sentMs: number;
  readonly endedMs: number;
  readonly explanation: Explanation;
}

/** A rarer way to fail is not told, unless it names another fault or change. */
const leastShare = 0.05;
/** Requests that were sent only this much before their trigger, in ms, were just on their way. */
const earlyMs = 300;

/** Returns the incidents, the largest first. What fails before `firstEventMs` does not stand for what fails later. */
export function findIncidents(
  facts: RunFacts,
  failed: readonly ExplainedRequest[],
  firstEventMs: number,
): RequestIncident[] {
  const byRoot = [
    ...Map.groupBy(failed, ({ explanation, isOfProgram }) => `${isOfProgram} ${rootOf(explanation)}`).values(),
  ].flatMap((all) => {
    const early = all.filter(({ endedMs, explanation }) => endedMs < firstEventMs && !explanation.cause);
    const isOver = (early.at(-1)?.endedMs ?? Infinity) < firstEventMs - promptMs && early.length < all.length;
    return isOver ? [early, all.slice(early.length)] : [all];
  });
  const found: { requests: ExplainedRequest[]; incident: RequestIncident }[] = [];
  for (const requests of byRoot) {
    const incident = incidentOf(facts, requests);
    // What has kept one incident going is not the trigger of another.
    const earlier = found.find(
      (one) =>
        one.requests[0]?.isOfProgram === requests[0]?.isOfProgram &&
        incident.fromMs <= one.incident.toMs + promptMs &&
        (isToldBy(incident, [one.incident]) ||
          beginAlike(facts, incident, one.incident) ||
          isTailOf(incident, one.incident)),
    );
    if (earlier === undefined) found.push({ requests, incident });
    else {
      earlier.requests = [...earlier.requests, ...requests].sort((a, b) => a.number - b.number);
      earlier.incident = incidentOf(facts, earlier.requests);
    }
  }
  return found.map(({ incident }) => incident).sort((a, b) => b.requests.length - a.requests.length);
}

/**
 * Without a trigger, requests that fail in the same place belong together, and so do those that begin to fail alike at
 * once. A user's program has no places that can be told apart.
 */
function beginAlike(facts: RunFacts, one: RequestIncident, other: RequestIncident): boolean {
  const [first, second] = [one, other].map(({ mechanism }) => mechanism[0]);
  const isAtOnce = first?.code === second?.code && Math.abs(one.fromMs - other.fromMs) < 3 * promptMs;
  const isOfOneProgram = facts.processes.hasPrograms && deepEqual(one.targets, other.targets);
  const isAlike = isAtOnce || isOfOneProgram || gistOf(first) === gistOf(second);
  return one.trigger.length + other.trigger.length === 0 && isAlike;
}

/** What a fault has held up can fail a little after its end, in the same way. */
function isTailOf({ trigger, mechanism, fromMs, toMs }: RequestIncident, earlier: RequestIncident): boolean {
  const isAlike = mechanism.length > 0 && deepEqual(mechanism.map(gistOf), earlier.mechanism.map(gistOf));
  return trigger.length === 0 && isAlike && fromMs >= earlier.fromMs && toMs <= earlier.toMs + promptMs;
}

/** Returns whether other answers name all the triggers of one. */
export function isToldBy({ trigger }: WhyAnswer, others: readonly WhyAnswer[]): boolean {
  const told = others.flatMap((one) => [...one.trigger, ...one.lasted]);
  return trigger.length > 0 && trigger.every(({ event }) => told.some((one) => deepEqual(one.event, event)));
}

function incidentOf(facts: RunFacts, all: readonly ExplainedRequest[]): RequestIncident {
  const sentMs = all.map((one) => one.sentMs).sort((a, b) => a - b);
  const fromMs = sentMs[0] ?? 0;
  const toMs = sentMs.at(-1) ?? 0;
  const wayOf = ({ links }: Explanation) => links.map(({ code, role, event }) => `${code}${role}${event?.what}`).join();
  const ways = [...Map.groupBy(all, (one) => wayOf(one.explanation)).values()].sort((a, b) => b.length - a.length);
  const explanations = ways.map((alike, i) => {
    const { explanation } = alike[0] as ExplainedRequest;
    const isCommon = i === 0 || alike.length >= leastShare * all.length;
    return isCommon ? explanation : onlyEvents(explanation);
  });
  const recoveries = [...Map.groupBy(all, ({ explanation }) => explanation.missing?.workload)].flatMap(
    ([workload, some]) => {
      const firstMs = some[0]?.endedMs ?? 0;
      const lastMs = some.at(-1)?.sentMs ?? 0;
      // While other pods serve, the harm ends when the routes change, and not when the pod is back.
      const isAwaited = some.some(({ explanation }) => explanation.links.some(({ code }) => code === 'no-endpoints'));
      return workload && isAwaited ? explainRecovery(facts, workload, firstMs, Math.max(firstMs, lastMs)) : [];
    },
  );
  const targets = [...new Set(all.map(({ target }) => target))];
  const isOpen = all.length > 1 && facts.endMs - (all.at(-1)?.endedMs ?? 0) < promptMs;
  const count = `${all.length.toLocaleString('en')} ${all.length > 1 ? 'requests' : 'request'}`;
  const answer = answerOf('', [...explanations, ...recoveries]);
  const period = describePeriod(facts, fromMs, toMs, isOpen);
  // The period is that of their sending. Long requests can have been sent before what has made them fail.
  const isLong = (all[0]?.endedMs ?? 0) - fromMs > 3 * promptMs;
  const isEarly = isLong || (answer.trigger[0]?.event?.atMs ?? 0) > fromMs + earlyMs;
  const headline = `${count} to ${joinNames(targets)}${isEarly ? `, sent ${period}, failed` : ` failed ${period}`}.`;
  const requests = all.map(({ number }) => number);
  const seenMs = (all[0]?.endedMs ?? 0) + outageErrorMs;
  return { ...answer, headline, fromMs, toMs, seenMs, targets, requests, requestCount: all.length };
}
