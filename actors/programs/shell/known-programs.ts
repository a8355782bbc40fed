/** Calls a program by its name: one that the image describes, one that is simulated, or one that has to be guessed. */

import type { CommandReply } from '../../../protocol/container-program.ts';
import { isUsualPath, packageLog } from '../image-tools.ts';
import { builtins } from './builtins.ts';
import { type CommandRun, noteNotRun, type ProcessTurn, type ShellProgram, sleepsFirst, spend } from './command-run.ts';
import { databasePrograms } from './databases/clients.ts';
import { accessError, appendFile, awaitsVolumes, readFile, resolvePath } from './file-access.ts';
import { findIgnoredOption } from './ignored-options.ts';
import { runExecutable } from './image-executables.ts';
import { pilotAgentScript } from './pilot-agent.ts';
import { processPrograms, runShell } from './process-programs.ts';
import { shellPrograms } from './programs.ts';
import { type CallFrame, callFrame } from './script.ts';
import { forkCpuMs, programCpuMs } from './script-limits.ts';
import { baseName, failWithMessage, programName, writeOutput } from './standard-streams.ts';
import { connectDevice, tcpDevice } from './tcp-device.ts';
import { runUnknown } from './unknown-programs.ts';
import { shellName } from './variables.ts';

const shell: ShellProgram = (run, args) => runScript(run, [run.call.argv[0] ?? '', ...args]);

const commandNames = { isBuiltIn, isKnownCommand };

function runScript(run: CommandRun, argv: readonly string[]): void {
  runShell(run, argv, (path) => runUnknown(run, commandNames, [path], true));
}

const knownPrograms: ReadonlyMap<string, ShellProgram> = new Map(
  Object.entries({
    ...shellPrograms,
    ...processPrograms,
    ...builtins,
    ...databasePrograms(commandNames),
    sh: shell,
    bash: shell,
    ash: shell,
    dash: shell,
    apk: installPackages,
    apt: installPackages,
    'apt-get': installPackages,
    busybox: runArguments,
    nohup: runArguments,
    setsid: runArguments,
    which: findPrograms,
    type: findPrograms,
    command: (run, args) => {
      if (args[0] === '-v') findPrograms(run, args.slice(1));
      else runArguments(run, args);
    },
  } satisfies Record<string, ShellProgram>),
);

/** Builtins of the shell that do not exist as files. Not all of them are simulated. */
const shellWords: ReadonlySet<string> = new Set(
  `cd export exit read set trap : break continue umask ulimit wait unset alias shift local exec command type eval
  . source return readonly declare getopts let hash shopt`.split(/\s+/),
);
/** Programs that the shell has built in too, so that it starts no process for them. */
const builtInPrograms: ReadonlySet<string> = new Set(['echo', 'printf', 'test', '[', 'true', 'false', 'kill']);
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
  if (!call.isStarted && awaitsVolumes(run, argv)) return;
  try {
    const isFirst = !call.isStarted;
    if (!isFirst || startProgram(run, argv)) runProgram(run, argv, isFirst);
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
    failWithMessage(run, `${shellName(run.proc)}: ${name.slice(0, 100)}: Argument list too long`, 126);
    return false;
  }
  const option = findIgnoredOption(name, argv.slice(1));
  if (option !== undefined && run.environment.replyOf?.(argv) === undefined)
    noteNotRun(run, `${name} ${option}`, 'succeeds');
  return true;
}

function runProgram(run: CommandRun, argv: readonly string[], isFirst: boolean): void {
  const program = knownPrograms.get(baseName(argv[0] ?? ''));
  spend(run, argv.length / 20, 0);
  // What a shell runs is asked for by itself.
  const reply = program === shell || argv[0] === 'eval' ? undefined : run.environment.replyOf?.(argv);
  if (reply !== undefined) answer(run, reply);
  else if (tcpDevice.test(argv[0] ?? '')) connectDevice(run, argv[0] ?? '');
  else if (!isBuiltIn(argv[0] ?? '') && runExecutable(run, argv)) return;
  else if (isFirst && isMissing(run, argv[0] ?? '') && !borrow(run, argv[0] ?? ''))
    failWithMessage(run, `${shellName(run.proc)}: ${argv[0]}: not found`, 127);
  else if (program !== undefined) program(run, argv.slice(1));
  else if (argv[0]?.includes('/') && accessError(run, argv[0], 'x') === 'Permission denied')
    failWithMessage(run, `${shellName(run.proc)}: ${argv[0]}: Permission denied`, 126);
  else {
    const script = pilotAgentScript(argv);
    const interpreter = script === undefined ? interpreterOf(run, argv[0] ?? '') : ['sh', '-c', script];
    if (interpreter === undefined) runUnknown(run, commandNames, argv);
    else runScript(run, script === undefined ? [...interpreter, ...argv] : interpreter);
  }
}

function runArguments({ proc }: CommandRun, args: readonly string[]): void {
  if (args.length > 0) proc.frames.push(callFrame(args));
}

/** Does what the image says that a command answers. */
function answer(run: CommandRun, { output = '', errors = '', exitCode = 0, afterMs = 0 }: CommandReply): void {
  if (sleepsFirst(run, afterMs)) return;
  writeOutput(run, output);
  writeOutput(run, errors, 'stderr');
  run.status = exitCode;
}

/** Returns whether the image is known to lack a program. After a package was installed, nothing is known. */
function isMissing(run: CommandRun, name: string): boolean {
  const { environment, proc } = run;
  if (isBuiltIn(name)) return false;
  if (!name.includes('/') && !isUsualPath(proc.variables.get('PATH'))) return false;
  return (
    environment.lacksProgram?.(name.includes('/') ? resolvePath(run, name) : name) === true &&
    readFile(run, packageLog) === undefined
  );
}

/** Returns whether a missing program runs all the same, and then says so where no redirection hides it. */
function borrow({ environment, outcome }: CommandRun, name: string): boolean {
  if (!environment.isLent?.(name)) return false;
  const text = `Troupe: the real image has no ${name}, so this would fail on a real cluster\n`;
  outcome.printed.push({ stream: 'stderr', text });
  return true;
}

function installPackages(run: CommandRun, args: readonly string[]): void {
  noteNotRun(run, programName(run), 'succeeds');
  if (args.includes('add') || args.includes('install')) appendFile(run, packageLog, `${args.join(' ')}\n`);
}

/** Returns the shell and its options from the first line of a script file; undefined for any other file. */
function interpreterOf(run: CommandRun, path: string): string[] | undefined {
  const text = path.includes('/') ? readFile(run, path) : undefined;
  const [, name, option] = /^#! ?\S*\/(?:env +)?((?:ba|a|da)?sh)\b *(-\w+)?/.exec(text ?? '') ?? [];
  if (name !== undefined) return option === undefined ? [name] : [name, option];
  return text && !text.startsWith('#!') && !text.includes('\0') ? ['sh'] : undefined;
}

function findPrograms(run: CommandRun, names: readonly string[]): void {
  for (const name of names) {
    if (run.proc.functions?.has(name)) writeOutput(run, `${name}\n`);
    else if (isMissing(run, name)) run.status = 1;
    else if (isFile(name)) writeOutput(run, `/bin/${baseName(name)}\n`);
    else if (run.environment.hasProgram?.(name)) writeOutput(run, `/usr/local/bin/${name}\n`);
    else if (isKnownCommand([name])) writeOutput(run, `${name}\n`);
    else {
      run.status = 1;
      noteNotRun(run, `the search for ${name}`, 'fails');
    }
  }
}
