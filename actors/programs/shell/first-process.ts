/**
 * Whether a program that a script starts becomes the container's first process. If the shell stays, it gets SIGTERM in
 * place of the program, and ignores it. The rules are those of bash 5.2, Debian's dash 0.5.12 and BusyBox 1.35.
 */

import type { TermDelivery } from '../executable.ts';
import { isBusyBoxImage } from '../image-tools.ts';
import type { CommandRun } from './command-run.ts';
import { type Frame, findProcess, type ShellProcess } from './script.ts';
import type { ShellScript } from './shell.ts';
import { exportedVariables } from './variables.ts';

const deliveries: readonly TermDelivery[] = ['delivered', 'assumed', 'ignored'];

/** Returns what becomes of SIGTERM for the last command of `SHELL -c TEXT`, which some shells run in their own place. */
export function lastCommandTerm(run: CommandRun, shell: string, text: string, script: ShellScript): TermDelivery {
  const byAsh = !/\n[ \t]*$/.test(text.slice(-200));
  const byBash = endsWithSimpleCommand(script) && !/\n[ \t]*(#.*)?\n$/.test(text.slice(-200));
  const isAsh = /(^|\/)ash$/.test(shell) || isBusyBoxImage(run.environment.imageName ?? '');
  const isDebian = run.environment.lacksProgram?.('apk') === true && !run.environment.lacksProgram('dash');
  if (shell.endsWith('bash')) return byBash ? 'delivered' : 'ignored';
  if (shell.endsWith('dash') || isDebian) return 'ignored';
  if (isAsh) return byAsh ? 'delivered' : 'ignored';
  return byAsh || byBash ? 'assumed' : 'ignored';
}

function endsWithSimpleCommand(script: ShellScript | undefined): boolean {
  return script?.kind === 'list' ? endsWithSimpleCommand(script.items.at(-1)?.script) : script?.kind === 'run';
}

/** Returns what becomes of SIGTERM for the command that a process runs now, as far as no trap takes it. */
export function commandTerm({ proc }: CommandRun): TermDelivery {
  const { term = 'delivered', lastTerm, frames, traps } = proc;
  if (lastTerm === undefined) return term;
  const isLast = frames.slice(0, -1).every((frame) => frame.kind === 'restore' || (isDone(frame) && !('of' in frame)));
  if (!isLast || [...(traps?.values() ?? [])].some(Boolean)) return 'ignored';
  return deliveries[Math.max(deliveries.indexOf(term), deliveries.indexOf(lastTerm))] ?? term;
}

/** Returns what becomes of SIGTERM for a server that a script starts. */
export function serverTerm(run: CommandRun): TermDelivery {
  const { proc, script, environment } = run;
  for (let one: ShellProcess | undefined = proc; one !== undefined; one = findProcess(script, one.parent)) {
    if (one.term === 'ignored') continue;
    // Bash ends at once to run its EXIT trap. Any other trap waits for the command in the foreground.
    if (one.traps?.get('EXIT') && one.options?.includes('B')) return 'delivered';
    if (one.traps?.get('TERM') && one.job !== proc.job) return 'delivered';
  }
  const term = commandTerm(run);
  return term === 'ignored' && environment.mayHaveInit ? 'assumed' : term;
}

/** Returns whether a frame has no command left to run. */
export function isDone(frame: Frame): boolean {
  if (frame.kind === 'check' || frame.kind === 'scope') return true;
  return frame.kind === 'script' && frame.script.kind === 'list' && frame.at >= frame.script.items.length;
}

/** Makes the command of a process the image's program. */
export function startServing(run: CommandRun, argv: readonly string[]): void {
  const { script, proc, outcome } = run;
  outcome.end = 'serves';
  outcome.start = { argv, env: Object.fromEntries(exportedVariables(proc)), term: serverTerm(run) };
  script.isServing = true;
  script.isOver = true;
}
