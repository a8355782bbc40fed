/** `troupe trace why --prove` for a trace of several hosts: it plays the story of the trace, as `whatif` does. */

import { rmSync } from 'node:fs';
import { shellQuote } from '../../protocol/text/shell-quote.ts';
import { playImported } from '../../replay/incident/trace-import.ts';
import { readRecordedRun } from '../../replay/rerun/recorded-run.ts';
import { type FailedRequests, type FailureGroup, readFailedRequests } from '../../replay/why/failed-requests.ts';
import { proveByReconstruction, type ReconstructedProof } from '../../replay/why/reconstructed-proof.ts';
import { TraceReader } from '../../trace/trace-reader.ts';
import { printNote } from '../shared/terminal.ts';
import { describeCaveats, describeTrouble, importTraceFile } from './import.ts';
import { temporaryTracePath } from './played-trace.ts';

/** Tests some groups of failed requests, and says how. @throws InputError, TraceError */
export function proveOnStory(
  trace: string,
  failed: FailedRequests,
  groups: readonly FailureGroup[],
  rawArgs: readonly string[],
): ReadonlyMap<FailureGroup, ReconstructedProof> {
  if (groups.length === 0) return new Map();
  const imported = importTraceFile(trace, 'reconstruction.yaml', rawArgs);
  const { script, leadMs } = imported.story;
  const path = temporaryTracePath();
  try {
    const played = playImported(script, { path, level: 'messages' });
    printNote(
      `${trace} is from several hosts and cannot be repeated, so the reruns are those of a reconstruction: troupe import ${shellQuote(trace)}`,
    );
    for (const line of [...describeCaveats({ ...imported, missing: [] }), ...describeTrouble(played)]) printNote(line);
    return proveByReconstruction(failed, groups, { run: readRecordedRun(path), failed: readFailures(path), leadMs });
  } finally {
    rmSync(path, { force: true });
  }
}

function readFailures(path: string): FailedRequests {
  const reader = new TraceReader(path);
  try {
    return readFailedRequests(reader, reader.beginMs);
  } finally {
    reader.close();
  }
}

/** Returns what a reconstruction adds to the lines of a proof. */
export function describeReconstruction({
  recorded,
  reconstructed,
  hasFailure,
}: ReconstructedProof['reconstruction']): string {
  const counts = `${reconstructed} requests fail in this period, and in the recording ${recorded}`;
  return hasFailure
    ? `In the reconstruction, ${counts}.`
    : `Not proven: the reconstruction lacks this failure. In it, ${counts}.`;
}
