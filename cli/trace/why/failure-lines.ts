/** The lines that tell why requests have failed. */

import { showControls } from '../../../protocol/text/control-characters.ts';
import { formatElapsed } from '../../../protocol/text/text-output.ts';
import type { FailedRequest, FailureGroup, NamedEvent, Reasons } from '../../../replay/requests/failed-requests.ts';
import type { Counterfactual } from '../../../replay/requests/proof.ts';
import { formatColumns } from '../../shared/columns.ts';
import { formatSeconds } from '../damage.ts';

/** Returns the lines of a group, with the runs that have tested its cause. */
export function groupLines(group: FailureGroup, proof?: readonly Counterfactual[]): string[] {
  const verdict = proof === undefined ? causeLines(group) : proofLines(proof);
  const first = group.requests.length > 1 ? 'The first is request' : 'It is request';
  return [`${group.headline} ${first} ${group.requests[0]}.`, ...[...group.sentences, ...verdict].map(indented)].map(
    showControls,
  );
}

/** Returns the lines of one request. `withNames` writes the names of pods into the IDs of messages. */
export function requestLines(request: FailedRequest, withNames: (id: string) => string): string[] {
  const rows = request.way.map(({ atMs, depth, from, to, what, isLost, id }) => {
    const hop = to === '' ? from : `${from} ${isLost ? '-x' : '->'} ${to}`;
    return [formatSeconds(atMs), '  '.repeat(depth) + hop, what, withNames(id)].map(showControls);
  });
  const reasons = [...request.sentences, ...causeLines(request)].map(indented);
  return [
    ...[request.headline, ...reasons].map(showControls),
    '',
    ...formatColumns([['TIME', 'HOP', 'WHAT', 'MESSAGE'], ...rows]),
  ];
}

function causeLines({ cause, suspect }: Reasons): string[] {
  if (cause !== undefined) return [`Cause: ${describeEvent(cause)}.`];
  const last = suspect === undefined ? '' : ` The last one to reach that place was ${describeEvent(suspect)}.`;
  return [`The trace shows no fault or change as the cause.${last}`];
}

function proofLines(tried: readonly Counterfactual[]): string[] {
  const lines = tried.map(({ event, fromMs, toMs, failedWith, failedWithout, isCause }) => {
    const period =
      toMs > fromMs ? `from ${formatElapsed(fromMs)} to ${formatElapsed(toMs)}` : `at ${formatElapsed(fromMs)}`;
    const counts = `Without it, ${failedWithout} of the requests ${period} fail; with it, ${failedWith}.`;
    return `${isCause ? 'Cause' : 'Not the cause alone'}: ${describeEvent(event)}. ${counts}`;
  });
  if (tried.at(-1)?.isCause) return lines;
  return [
    ...lines,
    tried.length === 0
      ? 'No fault or change came before them, apart from the set-up.'
      : 'No single one of these is the cause.',
  ];
}

function describeEvent({ what, atMs }: NamedEvent): string {
  return `${what} at ${formatElapsed(atMs)}`;
}

function indented(line: string): string {
  return `  ${line}`;
}
