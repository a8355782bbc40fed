/** `troupe trace why` without a question: the incidents of a run, and all else that went wrong. */

import type { RecordedRun } from '../../replay/rerun/recorded-run.ts';
import type { RunFacts } from '../../replay/why/facts/run-facts.ts';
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

/** Prints the answers; with `reconstruct`, tested on a reconstruction. Returns the first incident among them, with its number. */
export function printWholeRun(
  failed: FailedRequests,
  run: RecordedRun | undefined,
  reconstruct: (() => Reconstruction) | undefined,
  options: WhyOptions,
): { readonly number: number; readonly request: number } | undefined {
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
  const hasClaims = answers.some(({ claims }) => claims !== undefined);
  if (!hasClaims && failed.count === 0 && writeSymptoms(facts).length === 0) printLine(describeNoFailure(facts));
  // A trace holds no verdict, so finding nothing in it does not mean that its story has passed.
  if (run === undefined && answers.length === 0 && facts.header?.story !== undefined)
    printLine("The story's claims were not checked, so the run may have failed.");
  const request = answers.find(isIncident)?.requests[0];
  if (request === undefined) return undefined;
  return { number: incidents.findIndex(({ requests }) => requests[0] === request) + 1, request };
}

/** What a program takes for a failure, such as a 401 or an error of its database, is its own business. */
function describeNoFailure({ processes }: RunFacts): string {
  return processes.hasPrograms
    ? 'No request has timed out, been refused or got a status from 500. troupe trace logs prints the calls of programs.'
    : 'No request has failed in this trace.';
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
