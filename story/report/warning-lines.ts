/** Prints what stands beside a verdict: warnings, last lines of containers, and the calls of clients. */

import { textOnly } from '../../engine/process/visible-text.ts';
import { describeCall, type ShownCall } from '../../protocol/client-history.ts';
import { plural } from '../../protocol/text/counts.ts';
import { formatExactly, type TextOutput, wrap } from '../../protocol/text/text-output.ts';
import { sumEvidence } from '../invariants/clients/client-runs.ts';
import { describeGap } from '../invariants/service/outage-words.ts';
import { longer } from '../invariants/service/periods.ts';
import type { ClientEvidence, CrashLog, RunWarning, WriteGap } from '../outcome.ts';

/** Returns the warnings of several runs, each once. Counts differ from seed to seed, and do not make another warning. */
export function commonWarnings(runs: readonly { readonly warnings?: readonly RunWarning[] }[]): RunWarning[] {
  const keyOf = ({ text }: RunWarning) => text.replace(/\((once|\d+ times)/g, '(');
  const all = runs.flatMap(({ warnings = [] }) => warnings);
  return [...new Map(all.toReversed().map((one) => [keyOf(one), one])).values()].reverse();
}

export function printWarnings(output: TextOutput, warnings: readonly Pick<RunWarning, 'text'>[] = []): void {
  const { print, width, colours } = textOnly(output);
  for (const { text } of warnings)
    for (const [i, line] of wrap(text, width - 2).entries()) print(colours.yellow(`${i === 0 ? '!' : ' '} ${line}`));
}

export function printCrashLogs(output: TextOutput, logs: readonly CrashLog[] = []): void {
  const { print, colours } = textOnly(output);
  for (const { pod, container, exitCode, lines } of logs) {
    print(`The container ${container} of pod/${pod} printed this before it exited with ${exitCode}:`);
    for (const line of lines) print(`  ${colours.dim('|')} ${line}`);
    print('');
  }
}

/** Prints the calls of clients that contradict each other, each from its start to its end. */
export function printCalls(output: TextOutput, calls: readonly ShownCall[] = []): void {
  const { print } = textOnly(output);
  for (const call of calls) {
    const end = call.endMs === undefined ? '' : formatExactly(call.endMs);
    const start = formatExactly(call.startMs);
    print(`  ${start} - ${end.padEnd(start.length)}  ${describeCall(call)}`);
  }
}

/** Prints what the verdict on the clients of an adapter rests on, in one run or in several. */
export function printCallCounts(
  output: TextOutput,
  runs: readonly { readonly clients?: ClientEvidence | undefined }[],
  isOutageShown = false,
): void {
  const { print, width } = textOnly(output);
  const all = runs.flatMap(({ clients }) => clients ?? []);
  if (all.length === 0) return;
  const { succeeded, failed, unknown, excused, servers, finalServers, events, actions } = sumEvidence(all);
  const count = (calls: number) => calls.toLocaleString('en-US');
  const title = `${actions ? 'Actions' : 'Calls'}${all.length > 1 ? ` in ${count(all.length)} runs` : ''}`;
  if (actions !== undefined) {
    const checks = all.length > 1 ? `; the rule was checked in ${plural(actions.checks, 'run', 'runs')}` : '';
    if (succeeded + failed + unknown > 0)
      print(`${title}: ${count(succeeded)} done, ${count(failed)} failed, ${count(unknown)} unknown${checks}`);
    return;
  }
  const calls = `${count(succeeded)} succeeded, ${count(failed)} failed, ${count(unknown)} unknown`;
  const reads = all.length === 1 && servers > 1 ? `; final reads at ${finalServers} of ${servers} servers` : '';
  const watched = events === undefined ? '' : `; ${count(events)} events watched`;
  print(`${title}: ${calls}; ${plural(excused, 'item', 'items')} excused${watched}${reads}`);
  // Of many runs, some take the majority away on purpose.
  const isTelling = ({ healthy, members }: WriteGap) => all.length === 1 || 2 * healthy.length > members;
  const gaps = all.flatMap(({ longestGap }) => longestGap ?? []).filter(isTelling);
  const gap = gaps.reduce<WriteGap | undefined>(longer, undefined);
  if (gap === undefined || isOutageShown) return;
  const lines = wrap(
    `Longest time without a write${all.length > 1 ? ', with a healthy majority' : ''}: ${describeGap(gap)}`,
    width - 2,
  );
  for (const [i, line] of lines.entries()) print(i === 0 ? line : `  ${line}`);
}
