/** The programs of an image: those that every image is assumed to have, and its own. */

import { reportOmission } from '../../../../protocol/assumptions.ts';
import { textBefore } from '../../../../protocol/cut-text.ts';
import type { ContainerConfig } from '../../../../protocol/messages/cri.ts';
import { isLent, packageLog } from '../../image-tools.ts';
import { findReply, programOf } from '../../process-plan.ts';
import { execError, isMissingCommand, notFoundError } from '../../start-errors.ts';
import type { ImageExecutables } from '../command-run.ts';
import { findExecutable } from '../image-executables.ts';
import { isFile } from '../known-programs.ts';
import { findProcess } from '../script.ts';
import type { CommandSession, ShellHost } from './shell-state.ts';

/** Returns the name of an image's program: the last part of its repository. */
export function imageProgram(image: string): string {
  const reference = textBefore(image, '@');
  return textBefore(reference.slice(reference.lastIndexOf('/') + 1), ':');
}

/** Returns whether a program is the image's own: the container's command, or a tool named after the image. */
export function hasOwnProgram({ image, command, args }: ContainerConfig, name: string): boolean {
  const base = name.slice(name.lastIndexOf('/') + 1);
  const repository = imageProgram(image);
  return base === (command?.[0] ?? args?.[0]) || name === command?.[0] || isToolOf(repository, base);
}

function isToolOf(repository: string, name: string): boolean {
  const [family = ''] = repository.split(/[-_.]/);
  return family.length > 1 && (name.startsWith(family) || (family === 'postgres' && /^(psql|pg_)/.test(name)));
}

/** Returns the error of a command that does not exist, in the words of runc as containerd reports them. */
export function findExecError(
  process: ShellHost,
  command: readonly string[],
): { exitCode: number; message: string } | undefined {
  const [name = ''] = command;
  const { config, workload } = process.input;
  const mayExist =
    isFile(name) ||
    hasOwnProgram(config, name) ||
    process.readFile(name) !== undefined ||
    findReply(programOf(config, workload), command) ||
    findExecutable(workload.executables ?? {}, name, config.env.PATH);
  if (isLent(process.input, name) || (mayExist && !lacksCommand(process, command))) return undefined;
  return { exitCode: name.includes('/') ? 127 : 126, message: execError(process, notFoundError(name)) };
}

/** Returns whether a command that runs without a shell is known not to exist. */
export function lacksCommand(process: ShellHost, command: readonly string[]): boolean {
  const hasFile = (path: string) => process.readFile(path) !== undefined;
  return isMissingCommand(process.input, command, hasFile) && !hasFile(packageLog);
}

/** Returns the executables of the image for a session's script, if it has any. */
export function executablesOf(process: ShellHost, session: CommandSession): ImageExecutables | undefined {
  const programs = process.input.workload.executables;
  return (
    programs && {
      programs,
      isLoaded(program) {
        if (process.isLoaded(program)) return true;
        const text = `${program} is not simulated in a browser: a plain server runs in its place`;
        reportOmission(process.actor, { name: 'commands', subject: program, text });
        return false;
      },
      isFirstProcess: session.place === 'command',
      terminate: (running) => process.terminate(running),
      start(invocation, pid) {
        // One that has ended in this step frees its ports first.
        killOrphans(process, session);
        const running = process.spawn(invocation, { session: session.number, pid });
        session.executables = [...(session.executables ?? []), { pid, running }];
        return running;
      },
    }
  );
}

/** Lets the process go on whose executable has printed or ended. */
export function wakeParent(session: CommandSession | undefined, pid: number | undefined): void {
  const proc = session && pid !== undefined ? findProcess(session.script, pid) : undefined;
  if (proc?.wait?.for === 'child') proc.wait = undefined;
}

/** Removes the executables that no process of a session waits for any more, or all. */
export function killOrphans(process: ShellHost, session: CommandSession, isAll = false): void {
  if (session.executables === undefined) return;
  session.executables = session.executables.filter(({ pid, running }) => {
    const frames = isAll ? [] : (findProcess(session.script, pid)?.frames ?? []);
    const isAwaited = frames.some((frame) => frame.kind === 'call' && frame.executable === running);
    if (!isAwaited) process.kill(running);
    return isAwaited;
  });
}
