/** `troupe trace why` without a question: the incidents of a run, and all else that went wrong. */

import type { RecordedRun } from '../../replay/rerun/recorded-run.ts';
import type { TestedAnswer } from '../../replay/why/cure/tested-answers.ts';
import type { RunFacts } from '../../replay/why/facts/run-facts.ts';
import type { FailedRequests, FailureGroup } from '../../replay/why/failed-requests.ts';
import type { RequestIncident } from '../../replay/why/incidents.ts';
import { isContributing } from '../../replay/why/proof.ts';
import { describeProof, provedGroupOf, withProof } from '../../replay/why/proof-words.ts';
import type { ReconstructedProof } from '../../replay/why/reconstructed-proof.ts';
import { incidentSymptom, writeSymptoms } from '../../replay/why/symptoms/request-symptoms.ts';
import { otherSymptoms } from '../../replay/why/symptoms/trace-symptoms.ts';
import { printJson, printLine } from '../shared/terminal.ts';
import { answerSymptoms, answersMax, type WhyOptions } from './why-answers.ts';
import { describeReconstruction } from './why-reconstruction.ts';

/** What `--prove` has shown about each group of failed requests. */
export type GroupProofs = ReadonlyMap<FailureGroup, Partial<ReconstructedProof>>;
export type ProveGroups = (groups: readonly FailureGroup[]) => GroupProofs;

type TestedIncident = TestedAnswer & RequestIncident;

const isIncident = (answer: TestedAnswer): answer is TestedIncident => 'requests' in answer;

/** Prints the answers. Returns the number of a failed request that people can follow. */
export function printWholeRun(
  failed: FailedRequests,
  run: RecordedRun | undefined,
  proveGroups: ProveGroups | undefined,
  options: WhyOptions,
): number | undefined {
  const { facts } = failed;
  const groups = failed.groups();
  const incidents = failed.incidents();
  const symptoms = [...incidents.map((one) => incidentSymptom(failed, one)), ...otherSymptoms(facts, incidents)];
  const groupOf = (incident: RequestIncident) => provedGroupOf(incident, groups, facts);
  let proofs: GroupProofs | undefined;
  const addProof = (answer: TestedAnswer) => {
    if (!isIncident(answer)) return answer;
    proofs ??= proveGroups?.(
      options.json ? groups : incidents.slice(0, options.all ? undefined : answersMax).map(groupOf),
    );
    return withGroupProof(facts, answer, proofs?.get(groupOf(answer)));
  };
  const inquiry = { failed, symptoms, run, isOfWholeRun: true, addProof: proveGroups && addProof };
  const answers = answerSymptoms(inquiry, options);
  if (options.json) {
    printJson(JSON.stringify(jsonOf(failed, groups, answers, proofs)));
    return undefined;
  }
  if (failed.count === 0 && writeSymptoms(facts).length === 0) printLine('No request has failed in this trace.');
  return incidents[0]?.requests[0];
}

/** The proof of a group tells the targets of one step apart, so it takes the place of the coarser one if it finds a cause. */
function withGroupProof(
  facts: RunFacts,
  incident: TestedIncident,
  tested: Partial<ReconstructedProof> = {},
): TestedAnswer {
  const { proof, reconstruction } = tested;
  const isProven = (reruns: TestedAnswer['proof']) => reruns?.some(isContributing) === true;
  if (!isProven(proof) && isProven(incident.proof)) return incident;
  const lines = [...describeProof(proof ?? []), ...(reconstruction ? [describeReconstruction(reconstruction)] : [])];
  return {
    ...withProof(facts, incident, proof),
    ...(reconstruction && { reconstruction }),
    reruns: lines.map((text) => ({ code: 'rerun', text })),
  };
}

function jsonOf(
  failed: FailedRequests,
  groups: readonly FailureGroup[],
  answers: readonly TestedAnswer[],
  proofs: GroupProofs | undefined,
) {
  const incidents = answers.filter(isIncident);
  const proofOf = ({ requests: [first = 0] }: FailureGroup) =>
    incidents.find(({ requests }) => requests.includes(first))?.proof;
  return {
    failed: failed.count,
    groups: groups.map((group) => ({ ...group, ...(proofs ? proofs.get(group) : { proof: proofOf(group) }) })),
    incidents,
    answers: answers.filter((answer) => !isIncident(answer)),
  };
}
