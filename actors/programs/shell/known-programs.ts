/** Calls a program by its name: one that the image describes, one that is simulated, or one that has to be guessed. */

import type { CommandReply } from '../../../protocol/container-program.ts';
import { type CommandRun, noteNotRun, type ProcessTurn, type ShellProgram, sleepsFirst, spend } from './command-run.ts';
import { findIgnoredOption } from './ignored-options.ts';
import { runExecutable } from './image-executables.ts';
import { pilotAgentScript } from './pilot-agent.ts';
import { processPrograms, runShell } from './process-programs.ts';
import { shellPrograms } from './programs.ts';
import { type CallFrame, callFrame, endProcess } from './script.ts';
import { forkCpuMs, programCpuMs } from './script-limits.ts';
import { baseName, failWithMessage, writeOutput } from './standard-streams.ts';

const shell: ShellProgram = (run, args) => runShell(run, args, (path) => runUnknown(run, [path], true));

const knownPrograms: ReadonlyMap<string, ShellProgram> = new Map(
  Object.entries({
    ...shellPrograms,
    ...processPrograms,
    sh: shell,
    bash: shell,
    ash: shell,
    dash: shell,
    which: findPrograms,
    type: findPrograms,
    command: (run, args) => {
      if (args[0] === '-v') findPrograms(run, args.slice(1));
      else run.proc.frames.push(callFrame(args));
    },
  } satisfies Record<string, ShellProgram>),
);

/** Builtins of the shell that do not exist as files. Not all of them are simulated. */
const shellWords: ReadonlySet<string> = new Set(
  `cd export exit read set trap : break continue umask ulimit wait unset alias shift local exec command type eval
  . source case esac return function readonly getopts let hash`.split(/\s+/),
);
/** Programs that the shell has built in too, so that it starts no process for them. */
const builtInPrograms: ReadonlySet<string> = new Set(['echo', 'printf', 'test', '[', '[[', 'true', 'false', 'kill']);
/** Programs that do the same whenever they have the same arguments, apart from the files and streams that they use. */
const steadyPrograms: ReadonlySet<string> = new Set(['echo', 'printf', 'test', '[', 'true', 'false', ':', 'sleep']);

/** As in Linux: the most bytes of one argument of a program, and of all. */
const argumentBytesMax = 131_072;
const argumentsBytesMax = 2_097_152;

/** Returns whether a command is simulated, and not a program of an image. */
export function isKnownCommand(argv: readonly string[]): boolean {
  return knownPrograms.has(baseName(argv[0] ?? ''));
}

/** Returns whether a command exists as a file, so that it runs without a shell. */
export function isFile(name: string): boolean {
  return isKnownCommand([name]) && !shellWords.has(baseName(name));
}

/** Returns whether the shell runs a command itself. */
export function isBuiltIn(name: string): boolean {
  return shellWords.has(name) || builtInPrograms.has(name);
}

/** Calls the program of a frame once. The frame is removed when the program has finished. */
export function callProgram(turn: ProcessTurn, call: CallFrame): void {
  const { environment, script, proc, outcome, workBefore } = turn;
  const { status, argv } = call;
  const { cwd } = proc;
  const run: CommandRun = { environment, script, proc, outcome, workBefore, call, status, cwd, isUnfinished: false };
  const index = proc.frames.length - 1;
  try {
    if (call.isStarted || startProgram(run, argv)) runProgram(run, argv);
  } finally {
    call.status = run.status;
  }
  // A program may have left frames for the process to go on with, or have removed its own.
  if (run.isUnfinished || proc.frames[index] !== call) return;
  if (index === proc.frames.length - 1) proc.frames.pop();
  else proc.frames.splice(index, 1);
  proc.status = run.status;
}

/** Counts the start of a program. Returns false if the kernel would refuse it. */
function startProgram(run: CommandRun, argv: readonly string[]): boolean {
  const name = baseName(argv[0] ?? '');
  run.call.isStarted = true;
  if (!steadyPrograms.has(name)) run.proc.changes++;
  if (isBuiltIn(name)) return true;
  const bytes = argv.reduce((sum, arg) => sum + arg.length + 1, 0);
  spend(run, 2 + bytes / 500, programCpuMs + (run.proc.frames.length > 1 ? forkCpuMs : 0));
  if (bytes > argumentsBytesMax || argv.some((arg) => arg.length >= argumentBytesMax)) {
    failWithMessage(run, `sh: ${name.slice(0, 100)}: Argument list too long`, 126);
    return false;
  }
  const option = findIgnoredOption(name, argv.slice(1));
  if (option !== undefined && run.environment.replyOf?.(argv) === undefined)
    noteNotRun(run, `${name} ${option}`, 'succeeds');
  return true;
}

function runProgram(run: CommandRun, argv: readonly string[]): void {
  const program = knownPrograms.get(baseName(argv[0] ?? ''));
  spend(run, argv.length / 20, 0);
  // What a shell runs is asked for by itself.
  const reply = program === shell || argv[0] === 'eval' ? undefined : run.environment.replyOf?.(argv);
  if (reply !== undefined) answer(run, reply);
  else if (!isBuiltIn(argv[0] ?? '') && runExecutable(run, argv)) return;
  else if (program !== undefined) program(run, argv.slice(1));
  else {
    const script = pilotAgentScript(argv);
    if (script === undefined) runUnknown(run, argv);
    else shell(run, ['-c', script]);
  }
}

/** Does what the image says that a command answers. */
function answer(run: CommandRun, { output = '', errors = '', exitCode = 0, afterMs = 0 }: CommandReply): void {
  if (sleepsFirst(run, afterMs)) return;
  writeOutput(run, output);
  writeOutput(run, errors, 'stderr');
  run.status = exitCode;
}

/** Guesses what a program or a script file of the image does. */
function runUnknown(run: CommandRun, argv: readonly string[], isScript = false): void {
  const [name = ''] = argv;
  const { hasProgram, lacksProgram } = run.environment;
  const option = codeOptionOf(argv);
  const what = option === undefined ? name : `${baseName(name)} ${option}`;
  const isOnPath = !isScript && !shellWords.has(name) && /^(\/usr|$)/.test(run.proc.variables.get('PATH') ?? '');
  if (isOnPath && lacksProgram?.(name)) failWithMessage(run, `sh: ${name}: not found`, 127);
  else if (hasProgram === undefined && !run.proc.isSubstitution && !run.script.isServing) serve(run, what);
  else if (hasProgram === undefined || (!isScript && option === undefined && hasProgram(name)))
    noteNotRun(run, what, 'succeeds');
  else {
    const code = `Troupe runs no ${baseName(name)} code; say what it answers with "commands" of the image`;
    if (isScript) failWithMessage(run, `sh: can't open '${name}': No such file or directory`, 2);
    else failWithMessage(run, option === undefined ? `sh: ${name}: not found` : `${baseName(name)}: ${code}`, 127);
    noteNotRun(run, what, 'fails');
  }
}

/** Takes a program to be the image's own. The script ends there, except for its other jobs in the background. */
function serve(run: CommandRun, what: string): void {
  const { script, proc, outcome } = run;
  noteNotRun(run, what, 'serves');
  outcome.end = 'serves';
  script.isServing = true;
  script.isOver = true;
  for (const one of [script.shell, ...script.processes.values()]) {
    if (one.job === 0 || one.job === proc.job) endProcess(script, one, 0);
  }
}

/** Returns the option with which a command has code of a programming language in its arguments. */
function codeOptionOf([name = '', ...args]: readonly string[]): string | undefined {
  const isLanguage = /^(python[\d.]*|perl|ruby|node|php)$/.test(baseName(name));
  return isLanguage ? args.find((arg) => /^-(c|e|r|pe|ne)$/.test(arg)) : undefined;
}

function findPrograms(run: CommandRun, names: readonly string[]): void {
  for (const name of names) {
    if (isFile(name)) writeOutput(run, `/bin/${baseName(name)}\n`);
    else if (run.environment.hasProgram?.(name)) writeOutput(run, `/usr/local/bin/${name}\n`);
    else if (isKnownCommand([name])) writeOutput(run, `${name}\n`);
    else {
      run.status = 1;
      if (!run.environment.lacksProgram?.(name)) noteNotRun(run, `the search for ${name}`, 'fails');
    }
  }
}
