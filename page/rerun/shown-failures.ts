/** What the page is told of the failed requests of a run. */

import type { FailedRequests } from '../../replay/why/failed-requests.ts';
import { incidentSymptom } from '../../replay/why/symptoms/request-symptoms.ts';
import { withEvidence } from '../../replay/why/symptoms/symptom.ts';
import type { FailuresAnswer, FailuresRequest } from '../snapshot/recording-requests.ts';

/** The most incidents that are shown. */
const groupsMax = 20;
/** The most requests of an incident that can be opened. */
const requestsMax = 1000;

/** Answers a request of the page. `perGroup` limits the requests of each group. */
export function answerFailures(
  failed: FailedRequests,
  { number }: FailuresRequest,
  perGroup = requestsMax,
): FailuresAnswer {
  if (number !== undefined) return { request: failed.request(number) };
  const groups = failed.incidents().slice(0, groupsMax);
  return {
    failed: failed.count,
    groups: groups.map((group) => ({
      ...group,
      ...withEvidence(failed.facts, incidentSymptom(failed, group)),
      requests: group.requests.slice(0, perGroup),
    })),
  };
}
