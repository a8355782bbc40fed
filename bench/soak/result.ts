/** The result of a soak, in a few lines. */

import type { Audit } from './audit.ts';
import type { PastFault } from './faults.ts';
import type { RecordingVerdict } from './recording-check.ts';
import type { UsageLog } from './usage.ts';

/** What a soak has found out. */
export interface SoakResult {
  readonly seed: string;
  readonly audit: Audit;
  readonly recording: RecordingVerdict;
  readonly faults: readonly PastFault[];
  /** How long it took after the last fault until all nodes and pods were ready. */
  readonly recoverySeconds: number;
  readonly usage: UsageLog;
  /** How much of a processor core everything together has needed. */
  readonly cores: number;
  /** The programs that have ended by themselves. */
  readonly ownEnds: readonly string[];
}

/** Prints the result. */
export function printResult(result: SoakResult): void {
  const { seed, audit, recording, faults, recoverySeconds, usage, cores, ownEnds } = result;
  const { problems, ledger, writers, watcher } = audit;
  const refusals = [...writers.refusals].map(([code, count]) => `${count} with ${code}`).join(', ') || 'none';
  const lines = [
    '',
    `seed ${seed}: ${problems.size === 0 ? 'nothing was lost' : `${problems.size} PROBLEMS`}`,
    ...[...problems].map((problem) => `  ${problem}`),
    `writes: ${ledger.count('acknowledged')} acknowledged, ${ledger.count('unknown')} without an answer, ${ledger.count('refused')} refused (${refusals})`,
    recording.summary,
    `watch: ${watcher.events} events, ${watcher.relists} times from a new list`,
    describeLongestGap(writers.successes, faults),
    `all nodes and pods ready: ${recoverySeconds.toFixed(1)} s after the last fault`,
    `programs that ended by themselves: ${ownEnds.join(', ') || 'none'}`,
    `processor: ${cores.toFixed(2)} of a core, for all programs and clients`,
    ...usage.describe(),
  ];
  console.log(lines.join('\n'));
}

/** Describes the longest time between two acknowledged writes, with the faults that were in force then. */
function describeLongestGap(successes: readonly number[], faults: readonly PastFault[]): string {
  let from = 0;
  let until = 0;
  for (const [i, next] of successes.entries()) {
    const last = successes[i - 1] ?? next;
    if (next - last > until - from) {
      from = last;
      until = next;
    }
  }
  const causes = faults.filter(({ begunMs, endedMs }) => begunMs < until && endedMs > from);
  return [
    `longest time without a write: ${((until - from) / 1000).toFixed(1)} s, ${causes.length === 0 ? 'without a fault' : 'with'}`,
    ...causes.map(({ text }) => `  ${text}`),
  ].join('\n');
}
