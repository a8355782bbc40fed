/** `troupe trace walk`: steps forward and back through a recorded run, and shows the state of actors and objects. */

import { describeVersions, isOwnTrace } from '../../replay/rerun/other-troupe.ts';
import { notesOnAddons } from '../../replay/rerun/recorded-addons.ts';
import { headerOf } from '../../replay/rerun/recorded-run.ts';
import { TraceReader } from '../../trace/trace-reader.ts';
import { pageArgs, parsePageAccess } from '../live/page-access.ts';
import { defineCommand, option } from '../shared/cli-command.ts';
import { traceArg } from '../shared/recording.ts';
import { printNote } from '../shared/terminal.ts';
import { addonArgs, supplyAddons } from './addons.ts';
import { missingLinesUntil } from './damage.ts';
import { type PlayedTrace, playOtherRun, playSameRun } from './played-trace.ts';
import { secretsArgs } from './secrets.ts';
import { MaskedCursor } from './walk/masked-cursor.ts';
import { runWalkScript, startRepl } from './walk/repl.ts';

/** The command. */
export const command = defineCommand({
  description:
    'Steps through a recorded run, forward and back, and shows actors and objects at any point in time. Exit code: 0 done, 1 a command failed, the trace is incomplete, or bad input, 2 bad usage.',
  examples: `EXAMPLES

  troupe trace walk run.troupe                               interactive; type help
  troupe trace walk run.troupe 'until 92.3s' 'get pods' why  runs these commands and exits
  troupe trace walk run.troupe --until 'scheduler enters leading'

COMMANDS

  until GOAL, next, back, list, step   move through the run
  actor NAME, actors, get pods, logs   inspect actors, the objects in etcd, and logs
  why, effects                         follow causes
`,
  args: {
    trace: traceArg,
    command: {
      type: 'positional',
      description: 'A command to run, quoted as one argument',
      required: false,
      isList: true,
    },
    until: option('GOAL', 'First advances to a time, a message or a state: 92.3s, ACTOR#12, "ACTOR enters STATE"'),
    ...secretsArgs,
    ...addonArgs,
    ...pageArgs,
  },
  async run({ args, rawArgs }) {
    const path = args.trace;
    const commands = args._.slice(1);
    const access = parsePageAccess(args);
    if (access !== undefined) {
      const { showTrace } = await import('./walk/show-trace.ts');
      return await showTrace(path, access, rawArgs);
    }
    const reader = new TraceReader(path);
    let played: PlayedTrace | undefined;
    try {
      // An add-on that a test has imported has no hash to compare.
      const header = supplyAddons(headerOf(reader), rawArgs, ({ sources, linux }) => sources.length === 0 && !linux);
      const missing = missingLinesUntil(reader);
      for (const line of missing) printNote(line);
      // A walk needs messages.
      if (header.level === 'inputs') played = playOtherRun(reader) ?? playSameRun(path);
      else if (!isOwnTrace(header)) printNote(`${path} was ${describeVersions(header)}. ${otherVersionNote}`);
      for (const line of notesOnAddons(header)) printNote(line);
      const cursor = new MaskedCursor(played?.reader ?? reader, header, args);
      // A trace of a flight recorder opens with the states of its actors, just before its first moment.
      if (header.source === 'hosts') cursor.goTo(cursor.beginMs);
      const first = args.until === undefined ? [] : [`until ${args.until}`];
      if (!(await runWalkScript(cursor, [...first, ...commands]))) return 1;
      const code = commands.length > 0 ? 0 : await startRepl(cursor);
      return missing.length > 0 ? 1 : code;
    } finally {
      reader.close();
      played?.remove();
    }
  },
});

const otherVersionNote = 'The messages are as recorded; actor states and objects are reconstructed by this version.';
