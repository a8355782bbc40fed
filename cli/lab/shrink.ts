/** `troupe lab shrink`: finds the smallest story that fails in the same way as a given one. */

import { dirname } from 'node:path';
import { writeOutput } from '../../cluster/files/output-file.ts';
import { outputKinds } from '../../engine/disk/output-kinds.ts';
import { type ShrinkResult, shrink as shrinkStory } from '../../lab/runs/shrink/shrink.ts';
import { describeSize, sizeOf } from '../../lab/runs/shrink/size.ts';
import { plural } from '../../protocol/text/counts.ts';
import { InputError } from '../../protocol/text/input-error.ts';
import { wrap } from '../../protocol/text/text-output.ts';
import { loadStory } from '../../story/load-story.ts';
import type { PreparedStory } from '../../story/prepared-story.ts';
import { interruptedExitCode, untilSignal } from '../live/until-signal.ts';
import { isTurnedOff, parseWholeNumber } from '../shared/arguments.ts';
import { defineCommand, input, option, outputFile, positional } from '../shared/cli-command.ts';
import { changesOf, storyArgs } from '../shared/story-changes.ts';
import { printFileText, terminalOutput } from '../shared/terminal.ts';
import { jobsArg, parseJobs } from './seeds.ts';
import { StatusLine, stderrStatus } from './status-line.ts';

/** The command. */
export const command = defineCommand({
  description:
    'Finds the smallest story that fails for the same reason. Ctrl-C stops with the smallest one so far. Exit code: 0 done, 1 the story passes, or bad input, 2 bad usage.',
  examples: `EXAMPLES

  troupe lab run chaos.yaml                             shows which seeds fail, and why
  troupe lab shrink chaos.yaml --seed 17 -o small.yaml  shrinks one of them
  troupe run small.yaml
`,
  args: {
    story: input(positional('A story file or manifests, as for troupe run', { isList: true })),
    seed: option('N', "The seed that fails (default: the story's seed)"),
    set: storyArgs.set,
    variant: storyArgs.variant,
    'no-invariants': storyArgs['no-invariants'],
    output: outputFile(
      option('FILE', 'The file to write (default, or with -: standard output)', { alias: 'o' }),
      outputKinds.shrunkStory,
    ),
    budget: option('N', 'The maximum number of runs (default: 500)'),
    jobs: jobsArg,
  },
  async run({ args, rawArgs }) {
    const budget = parseWholeNumber('budget', args.budget, 1) ?? 500;
    const jobs = parseJobs(args.jobs);
    const output = args.output === '-' ? undefined : args.output;
    const set = changesOf(args, rawArgs);
    const script = loadStory(args._, { set, ...(args.seed !== undefined && { seed: args.seed }) });
    const isWatched = !isTurnedOff(args, 'invariants');
    const line = new StatusLine(stderrStatus);
    let found: ShrinkResult | undefined;
    let isEnded = false;
    await untilSignal(async (signal) => {
      found = await shrinkStory(script, {
        budget,
        jobs,
        isWatched,
        signal,
        ...(output !== undefined && { file: { name: output, folder: dirname(output) } }),
        onProgress: ({ trials, story }) =>
          line.update(`${plural(trials, 'run', 'runs')}: ${describeSize(sizeOf(story))} left`),
      });
      isEnded = signal.aborted;
    });
    line.end();
    if (found !== undefined) return reportResult(found, output);
    if (isEnded) return interruptedExitCode;
    throw nothingToShrink(script);
  },
});

/**
 * Writes the story, and prints what was removed from the original. Returns the exit code.
 *
 * If the story goes to standard output, the rest goes to standard error.
 */
function reportResult(
  { text, trial, reduction, trials, isCutShort, script }: ShrinkResult,
  output: string | undefined,
): number {
  if (output === undefined) printFileText(text);
  else writeOutput(output, outputKinds.shrunkStory, text);
  const { print, colours } = terminalOutput(output === undefined ? process.stderr : process.stdout);
  const [reason] = trial.reasons;
  for (const [i, part] of wrap(reason?.what ?? '', 100).entries()) print(colours.red(`${i === 0 ? '✗' : ' '} ${part}`));
  print(`removed:    ${reduction}`);
  print(
    `left:       ${describeSize(sizeOf(script.story))}, after ${plural(trials, 'run', 'runs')}${isCutShort ? '; it may shrink further' : ''}`,
  );
  if (output !== undefined) print(`repeat:     ${script.command}`);
  return 0;
}

function nothingToShrink({ file, seed, command }: PreparedStory): InputError {
  const fix = `find a seed that fails with ${command.replace(/^troupe run/, 'troupe lab run')}, and name it with --seed`;
  return new InputError([{ file, what: `does not fail with seed ${seed}: there is nothing to shrink`, fix }]);
}
