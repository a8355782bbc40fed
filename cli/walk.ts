/** `troupe walk`: steps forward and back through a recorded run, and shows the state of actors and objects. */

import { TraceReader } from '../deploy/trace/trace-reader.ts';
import { describeVersions, isOwnTrace } from '../replay/rerun/other-troupe.ts';
import { headerOf } from '../replay/rerun/recorded-run.ts';
import { TraceCursor } from '../replay/walk/trace-cursor.ts';
import { pageArgs, parsePageAccess } from './live/page-access.ts';
import { UsageError } from './shared/arguments.ts';
import { defineCommand } from './shared/cli-command.ts';
import { printNote } from './shared/terminal.ts';
import { missingLinesUntil } from './trace/damage.ts';
import { type PlayedTrace, playOtherRun, playSameRun } from './trace/played-trace.ts';
import { runWalkScript, startRepl } from './walk/repl.ts';

/** The command. */
export const command = defineCommand({
  description:
    'Moves through a recorded run, forward and back, and shows actors and objects at any moment. Exit code: 0 done, 1 a command failed, parts of the trace are missing, or bad input, 2 bad usage.',
  examples: `EXAMPLES

  troupe walk run.troupe                                        asks what to do; help tells what there is
  troupe walk run.troupe --until 'scheduler enters leading'     begins where this comes true
  troupe walk run.troupe 'until 92.3s' 'get pods' why           does what it is told, and ends
  echo 'next kubelet' | troupe walk run.troupe --until 10s      the same, from a script

  COMMANDS
  until GOAL      next     back     list      step      to go, and to see what happened
  actor NAME      actors   get pods           to look at somebody, or at the objects in etcd
  why             effects                     to follow causes
`,
  args: {
    trace: { type: 'positional', description: 'A trace written by --record or troupe record', required: false },
    commands: { type: 'positional', description: 'The commands to run, each quoted as one argument', required: false },
    until: {
      type: 'string',
      description: 'Starts at a time, a message, or a state: 92.3s, ACTOR#12, "ACTOR enters STATE"',
      valueHint: 'GOAL',
    },
    ...pageArgs,
  },
  async run({ args }) {
    const [path, ...commands] = args._;
    if (path === undefined) throw new UsageError('troupe walk needs a trace', 'name a file that --record has written');
    const access = parsePageAccess(args);
    if (access !== undefined) {
      const { showTrace } = await import('./walk/show-trace.ts');
      return await showTrace(path, access);
    }
    const reader = new TraceReader(path);
    let played: PlayedTrace | undefined;
    try {
      const header = headerOf(reader);
      const missing = missingLinesUntil(reader);
      for (const line of missing) printNote(line);
      // A walk needs messages.
      if (header.level === 'inputs') played = playOtherRun(reader) ?? playSameRun(path);
      else if (!isOwnTrace(header)) printNote(`${path} was ${describeVersions(header)}. ${otherVersionNote}`);
      const cursor = new TraceCursor(played?.reader ?? reader, header);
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

const otherVersionNote =
  'The messages are as recorded; the states of actors and the objects are what this version makes of them.';
