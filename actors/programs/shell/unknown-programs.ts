/** What a script does at a program that is not simulated: it fails, skips it, or takes it for the image's own. */

import { isUtility } from '../image-tools.ts';
import { type CommandRun, noteNotRun } from './command-run.ts';
import { resolvePath } from './file-access.ts';
import { startServing } from './first-process.ts';
import { endProcess, findProcess, type ShellProcess } from './script.ts';
import type { ListItem, ShellScript } from './shell.ts';
import { baseName, failWithMessage } from './standard-streams.ts';
import { exportedVariables, shellName } from './variables.ts';

/** Tells the commands that the shell has from all others. */
export interface CommandNames {
  isBuiltIn(name: string): boolean;
  isKnownCommand(argv: readonly string[]): boolean;
}

/** Guesses what a program or a script file of the image does. */
export function runUnknown(run: CommandRun, names: CommandNames, argv: readonly string[], isScript = false): void {
  const [name = ''] = argv;
  const noScript = `${shellName(run.proc)}: can't open '${name}': No such file or directory`;
  const { hasProgram, lacksProgram } = run.environment;
  const option = codeOptionOf(argv);
  const what = option === undefined ? name : `${baseName(name)} ${option}`;
  const isTool = !isScript && (names.isBuiltIn(name) || isUtility(baseName(name)));
  if (isScript && lacksProgram?.(resolvePath(run, name))) failWithMessage(run, noScript, 2);
  else if (hasProgram === undefined && /^(top|watch|crond|syslogd|inotifyd)$/.test(name) && restOf(run).length === 0) {
    noteNotRun(run, what, 'succeeds');
    run.proc.wait = { for: 'ever' };
  } else if (hasProgram === undefined && !isTool && isProgramOfImage(run, names, name)) serve(run, what, argv);
  else if (hasProgram === undefined || names.isBuiltIn(name) || (!isScript && option === undefined && hasProgram(name)))
    skip(run, what);
  else {
    const code = `Troupe runs no ${baseName(name)} code; say what it answers with "commands" of the image`;
    if (isScript) failWithMessage(run, noScript, 2);
    else
      failWithMessage(
        run,
        option === undefined ? `${shellName(run.proc)}: ${name}: not found` : `${baseName(name)}: ${code}`,
        127,
      );
    noteNotRun(run, what, 'fails');
  }
}

function skip(run: CommandRun, what: string): void {
  noteNotRun(run, what, 'succeeds');
  run.script.skips = (run.script.skips ?? 0) + 1;
  run.status = 0;
}

/** Skips what a simulated program leaves out. A probe or a task that reads its output cannot go on, and succeeds. */
export function skipWork(run: CommandRun, names: CommandNames, what: string): void {
  const { environment, proc, call } = run;
  const isRead = proc.writes !== 0 && environment.hasProgram === undefined;
  if (environment.isProbe || (isRead && isProgramOfImage(run, names, what))) serve(run, what, call.argv);
  else skip(run, what);
}

/** Returns whether a program is what the container is there for: its last command, or the last one that may be. */
function isProgramOfImage(run: CommandRun, names: CommandNames, name: string): boolean {
  const { proc, script, environment } = run;
  if (proc.isSubstitution || script.isServing) return false;
  const rest = restOf(run);
  if (rest.length === 0) return true;
  const isPiped = proc.writes !== 0;
  if (environment.mayServe?.(name, isPiped) === false) return false;
  return !rest.some((item) => item.link !== '||' && startsProgram(run, names, item.script));
}

/** Returns the commands that come after the current one, in its process and in those that have started that. */
function restOf({ script, proc }: CommandRun): ListItem[] {
  const rest: ListItem[] = [];
  for (let one: ShellProcess | undefined = proc; one !== undefined; one = findProcess(script, one.parent)) {
    for (const frame of one.frames) {
      if (frame.kind !== 'script') continue;
      if (frame.script.kind === 'list') rest.push(...frame.script.items.slice(frame.at, frame.at + 1000));
      else if (frame.at > 0) rest.push({ link: '||', script: frame.script });
    }
  }
  return rest;
}

/** Returns whether a part of a script is sure to start another program that is not simulated. */
function startsProgram(run: CommandRun, names: CommandNames, script: ShellScript | undefined): boolean {
  switch (script?.kind) {
    case 'run': {
      const name = script.words.find((word) => !/^(exec$|\w+=)/.test(word));
      if (name === undefined || run.proc.functions?.has(name)) return false;
      return !names.isKnownCommand([name]) && !names.isBuiltIn(name) && !isUtility(baseName(name));
    }
    case 'list':
      return script.items.some((item) => item.link !== '||' && startsProgram(run, names, item.script));
    case 'pipeline':
      return startsProgram(run, names, script.stages[0]);
    case 'if':
      return startsProgram(run, names, script.then) && startsProgram(run, names, script.otherwise);
    case 'redirected':
    case 'background':
      return startsProgram(run, names, script.body);
    default:
      return false;
  }
}

/** Takes a program to be the image's own. The script ends there, except for its other jobs in the background. */
function serve(run: CommandRun, what: string, argv: readonly string[]): void {
  const { script, proc, outcome } = run;
  const { ownProgram: program } = run.environment;
  const isEnd = (next: ListItem) => next.script.kind === 'run' && /^(wait$|\w+=\$!$)/.test(next.script.words[0] ?? '');
  noteNotRun(run, what, 'serves');
  if (program !== undefined) outcome.invocation = { program, argv, env: Object.fromEntries(exportedVariables(proc)) };
  if (!restOf(run).every(isEnd)) noteNotRun(run, `the rest of the script after ${what}`, 'serves');
  startServing(run, argv);
  for (const one of [script.shell, ...script.processes.values()]) {
    if (one.job !== 0 && one.job !== proc.job) continue;
    one.traps = undefined;
    endProcess(script, one, 0);
  }
}

/** Returns the option with which a command has code of a programming language in its arguments. */
function codeOptionOf([name = '', ...args]: readonly string[]): string | undefined {
  const isLanguage = /^(python[\d.]*|perl|ruby|node|php)$/.test(baseName(name));
  return isLanguage ? args.find((arg) => /^-(c|e|r|pe|ne|wle)$/.test(arg)) : undefined;
}
