/** The simulated programs and builtins that run other commands, wait for them, or end them. */

import { checkCount } from '../../../kernel/files/limits.ts';
import { parseDuration } from '../../../protocol/flags.ts';
import { applyOptions, printVariables } from './builtins.ts';
import { type CommandRun, fork, memoOf, noteNotRun, type ShellProgram, sleepFor, spend } from './command-run.ts';
import { compileScript } from './expansion.ts';
import { commandTerm, lastCommandTerm } from './first-process.ts';
import { terminateExecutable } from './image-executables.ts';
import { callFrame, type Frame, killProcess, leaveShell, unwind } from './script.ts';
import { checkNesting, checkSize, wordsMax } from './script-limits.ts';
import { parseShellArguments } from './shell-arguments.ts';
import { sendSignal, signalName, signalNumbers } from './signals.ts';
import { failWithMessage, readAll, readWholeFile } from './standard-streams.ts';
import { dropUnexported, setParameters, shellName, storeVariable } from './variables.ts';

/** Runs `sh`. A mounted script file is simulated, and `runMissing` decides about any other. */
export function runShell(
  run: CommandRun,
  [shell = '', ...args]: readonly string[],
  runMissing: (path: string) => void,
): void {
  const { script, file, name, parameters, options } = parseShellArguments(args);
  const text = script ?? (file === undefined ? readAll(run) : readWholeFile(run, file));
  if (text === undefined) {
    runMissing(file ?? '');
    return;
  }
  const frame = compileScript(run, text);
  const proc = startProgram(run, frame);
  proc.lastTerm = script === undefined ? 'ignored' : lastCommandTerm(run, shell, text, frame.script);
  proc.options = shell.endsWith('bash') ? 'B' : undefined;
  applyOptions(proc, options);
  setParameters(proc, parameters);
  storeVariable(proc, '0', name ?? shell);
  storeVariable(proc, '$', `${proc.pid}`);
}

/** Runs a frame in a process of its own, and waits for it. The only command of a process needs no other. */
function startProgram(run: CommandRun, frame: Frame): CommandRun['proc'] {
  const { proc, script } = run;
  const isOnly = proc.frames.length === 1 && (proc !== script.shell || proc.hasExited) && proc.traps === undefined;
  const term = commandTerm(run);
  const started = isOnly ? proc : fork(run, frame);
  proc.frames.push(isOnly ? frame : { kind: 'join', pids: [started.pid] });
  started.functions = undefined;
  started.term = term;
  started.lastTerm = undefined;
  dropUnexported(started);
  return started;
}

const env: ShellProgram = (run, args) => {
  const found = args.findIndex((word, i) => !/^-|=/.test(word) && args[i - 1] !== '-u');
  if (args.length === 0) return printVariables(run, []);
  const proc = startProgram(run, callFrame(found < 0 ? ['printenv'] : args.slice(found)));
  for (const [i, word] of args.slice(0, found < 0 ? undefined : found).entries()) {
    const [name = ''] = word.split('=', 1);
    if (word === '-i' || word === '-') proc.variables.clear();
    else if (args[i - 1] === '-u') storeVariable(proc, word, undefined);
    else if (name !== word) storeVariable(proc, name, word.slice(name.length + 1));
  }
};

const exec: ShellProgram = ({ proc }, args) => {
  if (args.length === 0) return;
  leaveShell(proc, 0);
  proc.traps = undefined;
  proc.lastTerm = undefined;
  checkNesting(proc.frames.length);
  proc.frames.push(callFrame(args[0] === '--' ? args.slice(1) : args));
};

const exit: ShellProgram = ({ proc }, [code]) => {
  // In a trap, the status is that from before it.
  const { status } = proc.frames.findLast((frame) => frame.kind === 'resume') ?? proc;
  leaveShell(proc, code === undefined ? status : Number(code) & 255);
};

/** Returns `break` or `continue`, which leave as many loops as their argument says. */
function loopExit(continues: boolean): ShellProgram {
  return ({ script, proc }, [count = '1']) => {
    const loops = proc.frames.flatMap((frame, i) =>
      frame.kind === 'script' && (frame.script.kind === 'while' || frame.script.kind === 'for') ? [i] : [],
    );
    const index = loops[Math.max(0, loops.length - Number(count))];
    if (index === undefined) return;
    unwind(script, proc, continues ? index + 1 : index);
    proc.status = 0;
  };
}

/** Parses a time as `sleep` and `timeout` do. Returns ms, or undefined. */
export function parseSeconds(text: string): number | undefined {
  if (text === 'infinity' || text === 'inf') return Number.POSITIVE_INFINITY;
  if (/^\d+$/.test(text)) return text.length > 10 ? Number.POSITIVE_INFINITY : Number(text) * 1000;
  const ms = parseDuration(
    /^[\d.]+$/.test(text) ? `${text}s` : text.replace(/^(\d+)d$/, (_all, days) => `${days * 24}h`),
  );
  return ms === undefined || ms < 0 ? undefined : ms;
}

const sleep: ShellProgram = (run, args) => {
  const times = args.map(parseSeconds);
  if (times.includes(undefined)) failWithMessage(run, `sleep: invalid number '${args[times.indexOf(undefined)]}'`);
  else
    sleepFor(
      run,
      times.reduce((sum: number, ms = 0) => sum + ms, 0),
    );
};

/** The exit status of a process that SIGTERM has ended. BusyBox's `timeout` has it too. */
const terminatedStatus = 143;

const timeout: ShellProgram = (run, args) => {
  const { script, proc, environment } = run;
  let at = 0;
  while (args[at]?.startsWith('-')) at += /^-[sk]$/.test(args[at] ?? '') ? 2 : 1;
  const ms = parseSeconds(args[at] ?? '');
  if (ms === undefined || at + 1 >= args.length) {
    failWithMessage(run, 'Usage: timeout [-s SIG] [-k KILL_SECS] SECS PROG ARGS');
    return;
  }
  const { pid, untilMs } = memoOf(run, () => ({
    pid: fork(run, callFrame(args.slice(at + 1))).pid,
    untilMs: ms === 0 || ms > 1e13 ? Number.POSITIVE_INFINITY : environment.nowMs + ms,
  }));
  const child = script.processes.get(pid);
  if (child !== undefined && untilMs > environment.nowMs + 0.001) {
    proc.wait = { for: 'child', untilMs };
    run.isUnfinished = true;
    return;
  }
  if (child !== undefined) killProcess(script, child, terminatedStatus);
  proc.frames.push({ kind: 'join', pids: [pid] });
};

/** Waits for jobs in the background: for all, for those with these pids, or for the one that ends first (`-n`). */
const wait: ShellProgram = (run, args) => {
  const { proc } = run;
  const jobs = [...proc.children];
  spend(run, jobs.length / 20, 0);
  const ended = jobs.find(([, status]) => status !== undefined);
  if (args[0] !== '-n') {
    // Without arguments its status is 0, as that of a last child that does not exist.
    const pids = args.length > 0 ? args.map(Number) : [...jobs.map(([pid]) => pid), 0];
    proc.frames.push({ kind: 'join', pids, of: 'wait' });
  } else if (ended !== undefined) proc.frames.push({ kind: 'join', pids: [ended[0]] });
  else if (jobs.length === 0) run.status = 127;
  else {
    proc.wait = { for: 'child', untilMs: Number.POSITIVE_INFINITY };
    run.isUnfinished = true;
  }
};

const kill: ShellProgram = (run, args) => {
  const { script, outcome } = run;
  const hasName = args[0] === '-s';
  const signal = hasName ? args[1] : args[0]?.startsWith('-') ? args[0].slice(1) : undefined;
  const name = signalName(signal ?? 'TERM');
  for (const target of args.slice(signal === undefined ? 0 : hasName ? 2 : 1)) {
    const victim = script.processes.get(Number(target));
    // Inside a container the kernel delivers only signals that the first process handles.
    if (target === '1' && sendSignal(script.shell, name, run.environment.nowMs)) continue;
    if (target === '1' && (name === 'TERM' || name === 'KILL')) outcome.terminates ||= name === 'TERM';
    else if (victim !== undefined && signalNumbers.has(name)) {
      if (name === 'TERM' && terminateExecutable(run, victim)) continue;
      if (signal !== '0' && !sendSignal(victim, name, run.environment.nowMs))
        killProcess(script, victim, 128 + (signalNumbers.get(name) ?? 0));
    } else if (victim === undefined && Number(target) > 1 && Number(target) <= script.lastId)
      failWithMessage(run, `${shellName(run.proc)}: can't kill pid ${target}: No such process`);
    else if (signal !== '0') noteNotRun(run, `kill ${args.join(' ')}`, 'succeeds');
  }
};

/** The most bytes of the words that `xargs` gives to one command. */
const batchBytes = 120_000;

/** Runs a command with the words of the input as its last arguments, or one by one in place of a text (`-I {}`). */
const xargs: ShellProgram = (run, args) => {
  let size = Number.POSITIVE_INFINITY;
  let place = '';
  let at = 0;
  for (; args[at]?.startsWith('-') === true; at++) {
    const [, flag = '', value = ''] = /^-([nLIP])(.*)$/.exec(args[at] ?? '') ?? [];
    if (flag === '') continue;
    const given = value || (args[++at] ?? '');
    if (flag === 'I') {
      place = given;
      size = 1;
    } else if (flag !== 'P') size = Math.max(1, Number(given) || 1);
  }
  const options = args.slice(0, at);
  const memo = memoOf(run, () => {
    const words: string[] = [];
    const text = readAll(run);
    for (const [word] of text.matchAll(options.includes('-0') ? /[^\0]+/g : place === '' ? /\S+/g : /.+/g))
      checkCount(words.push(word), wordsMax, 'words');
    spend(run, words.length / 8);
    run.call.bytes = text.length;
    return { words, at: 0, calls: 0 };
  });
  const { words } = memo;
  if (memo.calls > 0 && run.proc.status !== 0) run.status = 123;
  if (memo.at >= words.length && (memo.calls > 0 || place !== '' || options.includes('-r'))) return;
  const some: string[] = [];
  for (let bytes = 0; memo.at < words.length && some.length < size && bytes < batchBytes; memo.at++) {
    some.push(words[memo.at] ?? '');
    bytes += (words[memo.at] ?? '').length + 1;
  }
  const command = at < args.length ? args.slice(at) : ['echo'];
  if (place !== '') checkSize(command.join(' ').split(place).length * (some[0] ?? '').length);
  const argv = place === '' ? [...command, ...some] : command.map((word) => word.split(place).join(some[0]));
  run.proc.frames.push({ kind: 'join', pids: [fork(run, callFrame(argv)).pid] });
  memo.calls++;
  run.isUnfinished = true;
};

/** The simulated programs that work with processes, by name. */
export const processPrograms: Readonly<Record<string, ShellProgram>> = {
  env,
  exec,
  exit,
  eval: (run, args) => {
    checkNesting(run.proc.frames.length);
    // The commands see the status from before.
    run.status = run.proc.status;
    run.proc.frames.push(compileScript(run, args.join(' ')));
  },
  break: loopExit(false),
  continue: loopExit(true),
  sleep,
  timeout,
  wait,
  kill,
  xargs,
};
