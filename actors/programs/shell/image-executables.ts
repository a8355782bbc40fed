/** Runs an executable that the image describes as a program: beside the script, or in its place as the first process. */

import { type CommandRun, noteNotRun } from './command-run.ts';
import { resolvePath } from './file-access.ts';
import { endProcess } from './script.ts';
import { writeOutput } from './standard-streams.ts';

const defaultPath = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';

/** Returns the path of the executable that a command names: by a path, or by a name in `PATH`. */
export function findExecutable(programs: object, name: string, path = defaultPath): string | undefined {
  const candidates = name.includes('/')
    ? [name.replace(/^\.?\/?/, '/')]
    : path.split(':').map((folder) => `${folder.replace(/\/$/, '')}/${name}`);
  return candidates.find((candidate) => Object.hasOwn(programs, candidate));
}

/** Runs a command if it is an executable of the image. It is called again whenever that has printed or ended. */
export function runExecutable(run: CommandRun, argv: readonly string[]): boolean {
  const { environment, call, proc, script, outcome } = run;
  const { executables } = environment;
  if (executables === undefined) return false;
  if (call.executable === undefined) {
    const [name = ''] = argv;
    const path = findExecutable(
      executables.programs,
      name.includes('/') ? resolvePath(run, name) : name,
      proc.variables.get('PATH'),
    );
    const program = executables.programs[path ?? ''];
    if (program === undefined) return false;
    if (!executables.isLoaded(program)) {
      noteNotRun(run, `the program ${program}`, 'serves');
      return false;
    }
    const env = Object.fromEntries([...proc.variables].filter(([key]) => !/^(\d+|\W)$/.test(key)));
    if (executables.isFirstProcess && replacesShell(run)) {
      outcome.end = 'serves';
      outcome.invocation = { program, argv, env };
      script.isServing = true;
      script.isOver = true;
      endProcess(script, proc, 0);
      return true;
    }
    call.executable = executables.start({ program, argv, env }, proc.pid);
  }
  const running = call.executable;
  for (const { stream, text } of running.printed.splice(0)) writeOutput(run, text, stream);
  running.isNoticed = false;
  if (running.exitCode !== undefined) run.status = running.exitCode;
  else {
    run.isUnfinished = true;
    proc.wait ??= { for: 'child', untilMs: Number.POSITIVE_INFINITY };
  }
  return true;
}

/** Returns whether a command takes the place of the first process, as the last one of `sh -c` does. */
function replacesShell({ proc, script }: CommandRun): boolean {
  const { frames, stdio } = proc;
  const isLast = frames
    .slice(0, -1)
    .every((frame) => frame.kind === 'script' && frame.script.kind === 'list' && frame.at >= frame.script.items.length);
  return isLast && proc === script.shell && stdio.output === 'stdout' && stdio.errors === 'stderr';
}
