/** `troupe trace why --prove` for a trace of several hosts: it plays the story of the trace, as `whatif` does. */

import { rmSync } from 'node:fs';
import { shellQuote } from '../../protocol/text/shell-quote.ts';
import { formatElapsed } from '../../protocol/text/text-output.ts';
import { describeModels } from '../../replay/incident/incident-story.ts';
import { playImported } from '../../replay/incident/trace-import.ts';
import { type RecordedRun, readRecordedRun } from '../../replay/rerun/recorded-run.ts';
import { type FailedRequests, readFailedRequests } from '../../replay/why/failed-requests.ts';
import { modelsNote, type Reconstruction } from '../../replay/why/reconstructed-proof.ts';
import { TraceReader } from '../../trace/trace-reader.ts';
import { printNote } from '../shared/terminal.ts';
import { describeCaveats, describeTrouble, importTraceFile } from './import.ts';
import { temporaryTracePath } from './played-trace.ts';

/** Imports a trace as a story, plays that, and says so. @throws InputError, TraceError */
export function reconstruct(trace: string, rawArgs: readonly string[]): Reconstruction & { readonly run: RecordedRun } {
  const imported = importTraceFile(trace, 'reconstruction.yaml', rawArgs);
  const { script, leadMs } = imported.story;
  const hasModels = imported.story.lines !== undefined && describeModels(imported.incident).length > 0;
  const path = temporaryTracePath();
  try {
    const played = playImported(script, { path, level: 'messages' });
    printNote(
      `${trace} is from several hosts and cannot be repeated, so the reruns are those of a reconstruction: troupe import ${shellQuote(trace)}`,
    );
    for (const line of [...describeCaveats({ ...imported, missing: [] }), ...describeTrouble(played)]) printNote(line);
    return { run: readRecordedRun(path), failed: readFailures(path), leadMs, hasModels };
  } finally {
    rmSync(path, { force: true });
  }
}

function readFailures(path: string): FailedRequests {
  using reader = new TraceReader(path);
  return readFailedRequests(reader, reader.beginMs);
}

/** Says where the answers about an object or slow requests are from. */
export function describeCopy({ leadMs, hasModels }: Reconstruction, hasSymptom: boolean): string {
  const source = hasSymptom
    ? `The answers are about the reconstruction. Its times are ${formatElapsed(leadMs)} later than those of the trace.`
    : 'Not proven: the reconstruction lacks this failure. The answers are from the trace alone.';
  return hasModels ? `${source} ${modelsNote}` : source;
}
