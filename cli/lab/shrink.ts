/** `troupe lab shrink`: finds the smallest story that fails in the same way as a given one. */

import { writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { InputError } from '../../deploy/input-error.ts';
import { plural } from '../../deploy/text/counts.ts';
import { wrap } from '../../deploy/text/text-output.ts';
import { type ShrinkResult, shrink as shrinkStory } from '../../lab/shrink/shrink.ts';
import { describeSize, sizeOf } from '../../lab/shrink/size.ts';
import { loadStory } from '../../lab/story/load-story.ts';
import type { PreparedStory } from '../../lab/story/prepared-story.ts';
import { interruptedExitCode, untilSignal } from '../live/until-signal.ts';
import { isTurnedOff, UsageError } from '../shared/arguments.ts';
import { defineCommand } from '../shared/cli-command.ts';
import { checkOutputFile } from '../shared/output-files.ts';
import { changesOf } from '../shared/story-changes.ts';
import { printFileText, terminalOutput } from '../shared/terminal.ts';
import { parseCount, parseJobs } from './seeds.ts';
import { StatusLine, stderrStatus } from './status-line.ts';

/** The command. */
export const command = defineCommand({
  description:
    'Finds the smallest story that fails for the same reason. Ctrl-C stops with the smallest one so far. Exit code: 0 done, 1 the story passes, or bad input, 2 bad usage.',
  examples: `EXAMPLES

  troupe lab run chaos.yaml                                tells which seeds fail, and of what
  troupe lab shrink chaos.yaml --seed 17 -o small.yaml     makes the smallest story that fails of the same
  troupe run small.yaml                                    plays it
`,
  args: {
    story: { type: 'positional', description: 'A story file; or manifests, as for troupe run', required: false },
    seed: { type: 'string', description: 'The seed that fails; by default the seed of the story', valueHint: 'N' },
    set: { type: 'string', description: 'Sets a field of the story; may be repeated', valueHint: 'PATH=VALUE' },
    variant: { type: 'string', description: 'Plays a variant of the story, such as fixed', valueHint: 'NAME' },
    output: {
      type: 'string',
      alias: 'o',
      description: 'The file to write; by default, or with -, standard output',
      valueHint: 'FILE',
    },
    budget: { type: 'string', description: 'The largest number of runs; by default 500', valueHint: 'N' },
    jobs: { type: 'string', description: 'The number of parallel runs; by default one per core', valueHint: 'N' },
    'no-invariants': {
      type: 'boolean',
      description:
        'Checks only the expectations of the story, not the invariants of every cluster (docs/concepts/invariants.md)',
    },
  },
  async run({ args, rawArgs }) {
    if (args._.length === 0)
      throw new UsageError(
        'troupe lab shrink needs a story',
        'name one that fails, such as troupe lab shrink chaos.yaml --seed 17',
      );
    const budget = args.budget === undefined ? 500 : parseCount('budget', args.budget);
    const jobs = parseJobs(args.jobs);
    const output = args.output === '-' ? undefined : args.output;
    checkOutputFile(output);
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
  else writeStory(output, text);
  const { print, colours } = terminalOutput(output === undefined ? process.stderr : process.stdout);
  const [reason] = trial.reasons;
  for (const [i, part] of wrap(reason?.what ?? '', 100).entries()) print(colours.red(`${i === 0 ? '✗' : ' '} ${part}`));
  print(`taken away: ${reduction}`);
  print(
    `left:       ${describeSize(sizeOf(script.story))}, after ${plural(trials, 'run', 'runs')}${isCutShort ? '; more may go' : ''}`,
  );
  if (output !== undefined) print(`replay:     ${script.command}`);
  return 0;
}

function writeStory(path: string, text: string): void {
  try {
    writeFileSync(path, text);
  } catch (error) {
    throw new InputError([{ file: path, what: `cannot be written: ${(error as Error).message}` }]);
  }
}

function nothingToShrink({ file, seed, command }: PreparedStory): InputError {
  const fix = `find a seed that fails with ${command.replace(/^troupe run/, 'troupe lab run')}, and name it with --seed`;
  return new InputError([{ file, what: `passes with seed ${seed}: there is nothing to shrink`, fix }]);
}
