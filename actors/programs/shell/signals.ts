/** Signals to a shell, and the commands that `trap` has set for them. */

import type { ProcessTurn } from './command-run.ts';
import { compileScript } from './expansion.ts';
import type { ShellProcess } from './script.ts';

/** The signals that end a process without a handler, and `EXIT`. */
export const signalNumbers: ReadonlyMap<string, number> = new Map(
  Object.entries({ EXIT: 0, HUP: 1, INT: 2, QUIT: 3, KILL: 9, USR1: 10, USR2: 12, TERM: 15 }),
);

/** Returns `TERM` for `15`, `SIGTERM` and `term`. */
export function signalName(text: string): string {
  return [...signalNumbers].find(([, number]) => `${number}` === text)?.[0] ?? text.toUpperCase().replace(/^SIG/, '');
}

/**
 * Gives a shell a signal for which it has a trap, and returns false if it has none. The trap runs when the command in
 * the foreground has ended. Only `wait` is interrupted.
 */
export function sendSignal(proc: ShellProcess, name: string, nowMs: number): boolean {
  const command = name === 'KILL' || name === 'EXIT' ? undefined : proc.traps?.get(name);
  if (!command) return command !== undefined;
  const { wait, frames } = proc;
  const frame = frames.at(-1);
  proc.signal = name;
  proc.changes++;
  if (frame?.kind === 'join' ? frame.of === 'wait' : frame?.kind === 'call' && frame.argv[0] === 'wait') {
    frames.pop();
    proc.status = 128 + (signalNumbers.get(name) ?? 0);
    proc.wait = undefined;
  } else if (wait !== undefined && 'loop' in wait && wait.loop !== undefined) {
    const { sinceMs, roundMs } = wait.loop;
    proc.wait = { for: 'time', untilMs: roundMs === 0 ? nowMs : nowMs + roundMs - ((nowMs - sinceMs) % roundMs) };
  }
  return true;
}

/** Returns whether a shell that has nothing left to do has a trap to run. An interactive one waits for its next line. */
export function hasExitTrap({ proc, script }: ProcessTurn): boolean {
  const isDue = proc.traps?.has('EXIT') || proc.traps?.has(proc.signal ?? '');
  return isDue === true && (proc !== script.shell || proc.hasExited);
}

/** Starts the trap of a signal that has come, if the shell is between two commands, or that of its end. */
export function startTrap(turn: ProcessTurn): void {
  const { proc } = turn;
  const frame = proc.frames.at(-1);
  const name = proc.signal ?? (frame === undefined ? 'EXIT' : undefined);
  const isBusy = frame?.kind === 'script' ? frame.expansion?.running : frame?.kind === 'call' || frame?.kind === 'join';
  if (name === undefined || isBusy) return;
  const command = proc.traps?.get(name) ?? '';
  proc.signal = undefined;
  if (name === 'EXIT') proc.traps?.delete(name);
  proc.frames.push({ kind: 'resume', status: proc.status }, compileScript(turn, command));
}
