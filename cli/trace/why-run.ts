/** `troupe trace why` without a question: the incidents of a run, and all else that went wrong. */

import type { RecordedRun } from '../../replay/rerun/recorded-run.ts';
import type { FailedRequests, FailureGroup } from '../../replay/why/failed-requests.ts';
import type { RequestIncident } from '../../replay/why/incidents.ts';
import {
  type ReconstructedAnswer,
  type Reconstruction,
  reconstructionTester,
} from '../../replay/why/reconstructed-proof.ts';
import type { TestedAnswer } from '../../replay/why/reruns/tested-answers.ts';
import { incidentSymptom, writeSymptoms } from '../../replay/why/symptoms/request-symptoms.ts';
import { otherSymptoms } from '../../replay/why/symptoms/trace-symptoms.ts';
import { printIncomplete } from '../../story/report/incomplete-lines.ts';
import { printJson, printLine, terminalOutput } from '../shared/terminal.ts';
import { answerSymptoms, type WhyOptions } from './why-answers.ts';
import { findIncomplete } from './why-reruns.ts';

type TestedIncident = Partial<ReconstructedAnswer> & RequestIncident;

const isIncident = (answer: TestedAnswer): answer is TestedIncident => 'requests' in answer;

/** Prints the answers; with `reconstruct`, tested on a reconstruction. Returns the number of a failed request that people can follow. */
export function printWholeRun(
  failed: FailedRequests,
  run: RecordedRun | undefined,
  reconstruct: (() => Reconstruction) | undefined,
  options: WhyOptions,
): number | undefined {
  const { facts } = failed;
  const incidents = failed.incidents();
  const symptoms = [...incidents.map((one) => incidentSymptom(failed, one)), ...otherSymptoms(facts, incidents)];
  let test: ReturnType<typeof reconstructionTester> | undefined;
  const addProof = (answer: TestedAnswer) => {
    if (reconstruct === undefined || !isIncident(answer)) return answer;
    test ??= reconstructionTester(failed, reconstruct());
    return test(answer);
  };
  const inquiry = { failed, symptoms, run, isOfWholeRun: true, addProof: reconstruct && addProof };
  const answers = answerSymptoms(inquiry, options);
  if (options.json) {
    printJson(JSON.stringify(jsonOf(failed, answers, run !== undefined && options.prove === true)));
    return undefined;
  }
  if (run !== undefined && answers.length === 0) printIncomplete(terminalOutput(), findIncomplete(run));
  if (failed.count === 0 && writeSymptoms(facts).length === 0) printLine('No request has failed in this trace.');
  return incidents[0]?.requests[0];
}

/** A group has the proof of its incident. With `hasProofs`, that is a list even if nothing could be tested. */
function jsonOf(failed: FailedRequests, answers: readonly TestedAnswer[], hasProofs: boolean) {
  const incidents = answers.filter(isIncident).map((one) => (hasProofs ? { ...one, proof: one.proof ?? [] } : one));
  const withProof = (group: FailureGroup) => {
    const { proof, reconstruction } = incidents.find(({ requests }) => requests.includes(group.requests[0] ?? 0)) ?? {};
    return { ...group, proof, reconstruction };
  };
  return {
    failed: failed.count,
    groups: failed.groups().map(withProof),
    incidents,
    answers: answers.filter((answer) => !isIncident(answer)),
  };
}
