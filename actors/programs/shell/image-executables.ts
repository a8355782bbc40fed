/** Runs an executable that the image describes as a program: beside the script, or in its place as the first process. */

import type { CommandRun } from './command-run.ts';
import { resolvePath } from './file-access.ts';
import { isDone, startServing } from './first-process.ts';
import { endProcess, findProcess, type ShellProcess } from './script.ts';
import { writeOutput } from './standard-streams.ts';
import { exportedVariables } from './variables.ts';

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
    if (program === undefined || !executables.isLoaded(program)) return false;
    const env = Object.fromEntries(exportedVariables(proc));
    if (executables.isFirstProcess && replacesShell(run)) {
      startServing(run, argv);
      outcome.invocation = { program, argv, env };
      for (const one of [script.shell, ...script.processes.values()]) if (one.job === 0) endProcess(script, one, 0);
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

/** Gives SIGTERM to the executable that a process runs. Returns false if there is none that handles it. */
export function terminateExecutable({ environment }: CommandRun, { frames }: ShellProcess): boolean {
  const frame = frames.at(-1);
  return frame?.kind === 'call' && !!frame.executable && !!environment.executables?.terminate(frame.executable);
}

/** Returns whether a command takes the place of the first process, as the last one of `sh -c` does. */
function replacesShell({ proc, script }: CommandRun): boolean {
  if (proc.job !== 0 || proc.stdio.output !== 'stdout' || proc.stdio.errors !== 'stderr') return false;
  for (let one: ShellProcess | undefined = proc; one !== undefined; one = findProcess(script, one.parent)) {
    const last = one.frames.at(-1);
    const waitsForIt = one === proc || (last?.kind === 'join' && last.pids.length === 1);
    if (!waitsForIt || one.traps?.size || !one.frames.slice(0, -1).every(isDone)) return false;
  }
  return true;
}
