/** Checks outages with many seeds, and prints a line for each. */

import { type OutageResult, playOutage } from '../../../lab/runs/outages/outage-trials.ts';
import type { OutageStory } from '../../../lab/runs/outages/shipped-outages.ts';
import { plural } from '../../../protocol/text/counts.ts';
import type { TextOutput } from '../../../protocol/text/text-output.ts';
import { interruptedExitCode, untilSignal } from '../../live/until-signal.ts';
import { UsageError } from '../../shared/arguments.ts';
import { printJson, terminalOutput } from '../../shared/terminal.ts';
import { formatSeedRange, type SeedRange, seedsOf } from '../seeds.ts';

/** More seeds are the job of a lab, which can be stopped and continued. */
const seedsMax = 1000;

interface OutageCheckOptions {
  readonly jobs: number;
  /** Prints the totals as JSON, and all else to standard error. */
  readonly asJson: boolean;
}

/** Plays all outages with all seeds. Returns the exit code. @throws UsageError */
export function checkOutages(
  outages: readonly OutageStory[],
  range: SeedRange,
  { jobs, asJson }: OutageCheckOptions,
): Promise<number> {
  const count = range.to - range.from + 1;
  if (count > seedsMax)
    throw new UsageError(`--seeds has more than ${seedsMax} seeds`, 'write troupe lab run NAME --vary variants');
  const seeds = [...seedsOf(range)];
  const output = terminalOutput(asJson ? process.stderr : process.stdout);
  const { print, colours } = output;
  const width = Math.max(...outages.map(({ name }) => name.length));
  return untilSignal(async (signal) => {
    let wrong = 0;
    for (const { name, file } of outages) {
      const result = await playOutage(file, seeds, { jobs, signal });
      if (result === undefined) return interruptedExitCode;
      const isRight = result.surprises.length === 0;
      if (!isRight) wrong++;
      print(`${isRight ? colours.green('✓') : colours.red('✗')} ${name.padEnd(width)}  ${result.impact}`);
      printSurprises(output, result);
    }
    const right = plural(outages.length - wrong, 'outage fails', 'outages fail');
    const others = wrong === 0 ? '' : `; ${plural(wrong, 'other does', 'others do')} not`;
    print(`\n${formatSeedRange(range)}: ${right} only without the fix${others}`);
    if (asJson) printJson(JSON.stringify({ seeds: count, right: outages.length - wrong, wrong }));
    return wrong === 0 ? 0 : 1;
  });
}

/** Prints the runs that did not go as they should, each with its command. */
export function printSurprises({ print }: TextOutput, { surprises }: OutageResult): void {
  for (const { what, replay } of surprises) {
    print(`    ${what}`);
    print(`    repeat: ${replay}`);
  }
}
