/** Which Troupe can play a recorded run again: another one may play another run from the same seed and inputs. */

import { ReplayDivergedError } from '../../engine/input-replay.ts';
import { currentCode, describeCode } from '../../engine/process/code-version.ts';
import { version } from '../../engine/process/version.ts';
import { InputError } from '../../protocol/text/input-error.ts';
import { shellQuote } from '../../protocol/text/shell-quote.ts';
import type { TraceLevel } from '../../protocol/trace/records.ts';
import type { TraceHeader } from '../../trace/format/header.ts';
import { TraceError } from '../../trace/format/trace-error.ts';
import { type RerunResult, rerunAndCompare } from './compared-rerun.ts';
import { problemOfAddons } from './recorded-addons.ts';
import type { RecordedRun } from './recorded-run.ts';
import type { RerunOptions } from './rerun.ts';
import { RerunDivergedError } from './rerun-comparison.ts';

/** Returns whether a trace is from the code that this process runs. */
export function isOwnTrace(header: TraceHeader): boolean {
  const here = currentCode(version());
  return header.code === '' ? header.version === here.version : header.code === here.fingerprint;
}

/** Returns the Troupe that recorded a trace, as `troupe --version` prints it. */
export function recorderOf({ version, code }: Pick<TraceHeader, 'version' | 'code'>): string {
  return describeCode({ version, fingerprint: code });
}

/** Names the Troupe that recorded a trace, and this one if it is another. */
export function describeVersions(header: TraceHeader): string {
  const here = isOwnTrace(header) ? '' : `; this is ${describeCode(currentCode(version()))}`;
  return `recorded by Troupe ${recorderOf(header)}${here}`;
}

/** Returns whether a run is the part of one host, and has messages from other hosts among its inputs. */
export function isOneOfHosts({ entries }: Pick<RecordedRun, 'entries'>): boolean {
  return entries.some((entry) => 'deed' in entry && 'do' in entry.deed && entry.deed.do === 'arrive');
}

/** Says how to get a trace of a higher level from the trace of a run. */
export function describeRerun(path: string, header: TraceHeader, level: TraceLevel): string {
  const command = `troupe trace rerun ${shellQuote(path)} --record more.troupe --level ${level}`;
  if (isOwnTrace(header)) return `${command} records the same run in more detail`;
  return `only Troupe ${recorderOf(header)} is sure to reproduce the run; ${command} records what this version does with the same inputs`;
}

/**
 * Returns an error for people where a run cannot be played again, and any other error unchanged. Whatever happens to a
 * run of another Troupe, this is the reason.
 */
export function explainRerunError(error: unknown, { path, header }: { path: string; header: TraceHeader }): unknown {
  if (error instanceof TraceError || error instanceof InputError) return error;
  if (!isOwnTrace(header)) {
    const what = `was ${describeVersions(header)}, which produces a different run`;
    return new TraceError(path, what, describeRerun(path, header, 'messages'));
  }
  if (!(error instanceof ReplayDivergedError || error instanceof RerunDivergedError)) return error;
  return new TraceError(path, 'cannot be reproduced', `see where: troupe trace rerun ${shellQuote(path)}`);
}

/** Plays a recorded run again for another command, which needs more of it than the file has. @throws TraceError */
export function playAgain(run: RecordedRun, options: RerunOptions): RerunResult {
  try {
    return rerunAndCompare(run, options);
  } catch (error) {
    throw explainRerunError(error, run);
  }
}

/** Checks that a change of a run would be the only cause of what differs then. @throws TraceError */
export function checkChangeable(run: RecordedRun): void {
  if (!isOwnTrace(run.header)) playAgain(run, {});
}

/** Returns whether this version plays a run as it was recorded. For a run of another version, it tries. */
export function playsSameRun(run: RecordedRun): boolean {
  if (problemOfAddons(run.header) !== undefined) return false;
  if (isOwnTrace(run.header)) return true;
  try {
    const { rerun, records } = rerunAndCompare(run);
    return records > 0 || rerun.checkpoints > 0;
  } catch {
    return false;
  }
}
