/**
 * Runs a script one step further: until all its processes wait, or until it has done enough work for one step.
 * The outcome says how much CPU time the container has to spend before the next.
 */

import { formatCount, keptBytesMax, LimitError } from '../../../kernel/files/limits.ts';
import {
  blocked,
  brokenPipe,
  type CommandOutcome,
  noteNotRun,
  outOfMemory,
  type ProcessTurn,
  type QueryResult,
  type ShellEnvironment,
  shellFailed,
} from './command-run.ts';
import { FileRefusal, pieceBytes } from './file-access.ts';
import { move } from './interpreter.ts';
import { isBuiltIn } from './known-programs.ts';
import {
  endProcess,
  type Frame,
  findProcess,
  killProcess,
  type Pipe,
  type RunningScript,
  type ShellProcess,
  stdinPipe,
} from './script.ts';
import { fullSpeedWork, stepWork, workPerMs } from './script-limits.ts';
import { hasExitTrap, startTrap } from './signals.ts';
import { baseName, writeOutput } from './standard-streams.ts';
import { shellName } from './variables.ts';

/**
 * A script that mostly waits takes no CPU time, and so keeps exact times: up to this much is not waited for, and a part
 * of the time that passes makes up for it.
 */
const freeCpuMs = 100;
const freeCpuShare = 0.03;

/** The ms by which a timer may come early because of rounding. */
const toleranceMs = 0.001;
/** The exit status of a process that SIGPIPE has ended. */
const brokenPipeStatus = 141;

/** Runs the next step of a script. */
export function stepScript(script: RunningScript, environment: ShellEnvironment): CommandOutcome {
  const outcome: CommandOutcome = {
    end: undefined,
    exitCode: 0,
    printed: [],
    queries: [],
    notRun: [],
    terminates: false,
    work: 0,
    cpuMs: 0,
    wakesAtMs: Number.POSITIVE_INFINITY,
    busyCores: 0,
    memoryBytes: 0,
  };
  const passedMs = environment.nowMs - script.ranAtMs;
  script.ranAtMs = environment.nowMs;
  script.owedCpuMs = Math.max(0, script.owedCpuMs - passedMs * freeCpuShare);
  script.spareWork = Math.min(fullSpeedWork, script.spareWork + passedMs * workPerMs);
  const turn: ProcessTurn = { environment, script, proc: script.shell, outcome, workBefore: 0 };
  while (runRound(turn));
  measureMemory(turn);
  settleCpu(turn);
  if (!script.isOver && outcome.end === undefined && outcome.cpuMs === 0 && script.shell.frames.length === 0) {
    outcome.end = script.shell.wait === undefined ? 'exits' : undefined;
    outcome.exitCode = script.shell.status;
    script.isOver = outcome.end !== undefined;
  }
  for (const { wait } of [script.shell, ...script.processes.values()]) {
    if (wait?.for === 'spin') outcome.busyCores++;
    else if (wait !== undefined && 'untilMs' in wait) outcome.wakesAtMs = Math.min(outcome.wakesAtMs, wait.untilMs);
  }
  return outcome;
}

/** Gives a process the result of its query. */
export function answerQuery(script: RunningScript, pid: number, answer: QueryResult): void {
  const proc = findProcess(script, pid);
  const frame = proc?.frames.at(-1);
  if (proc?.wait?.for !== 'answer' || frame?.kind !== 'call') return;
  frame.answer = answer;
  proc.wait = undefined;
}

function isStepOver({ outcome, script }: ProcessTurn): boolean {
  return outcome.work >= stepWork || script.owedCpuMs >= freeCpuMs || outcome.end === 'out-of-memory';
}

/** Gives each process that can run a turn, the children first. Returns whether another round may follow. */
function runRound(step: ProcessTurn): boolean {
  const { script, outcome } = step;
  let hasRun = false;
  outcome.work += script.processes.size / 100;
  for (const proc of script.processes.values()) {
    if (!runTurn(step, proc)) continue;
    hasRun = true;
    if (!isStepOver(step)) continue;
    // The others come first in the next step. The first process is not among them, and gets its turn now.
    if (script.processes.delete(proc.pid)) script.processes.set(proc.pid, proc);
    break;
  }
  return (runTurn(step, script.shell) || hasRun) && !isStepOver(step);
}

/** Runs a process until it waits or ends, and for one move at least. Returns false if it cannot run. */
function runTurn(step: ProcessTurn, proc: ShellProcess): boolean {
  if (!canRun(step, proc) || step.outcome.end === 'out-of-memory') return false;
  proc.wait = undefined;
  if (proc === step.script.shell && proc.frames.length === 0) return false;
  const { environment, script, outcome } = step;
  const turn: ProcessTurn = { environment, script, proc, outcome, workBefore: 0 };
  while (proc.frames.length > 0 || hasExitTrap(turn)) {
    turn.workBefore = outcome.work;
    outcome.work += 0.1;
    try {
      if (proc.traps !== undefined) startTrap(turn);
      move(turn, proc.frames.at(-1) as Frame);
    } catch (error) {
      handleInterrupt(turn, error);
    }
    if (proc.wait !== undefined || (proc.frames.length > 0 && isStepOver(turn))) return true;
  }
  endProcess(script, proc, proc.status);
  return true;
}

function canRun({ script, environment }: ProcessTurn, { wait }: ShellProcess): boolean {
  if (wait === undefined) return true;
  const hasInput = (pipe?: Pipe) => pipe === undefined || pipe.text !== '' || !pipe.isOpen;
  if (wait.for === 'socket' && wait.pipes.some((id) => hasInput(script.pipes.get(id)))) return true;
  if ('untilMs' in wait) return wait.untilMs <= environment.nowMs + toleranceMs;
  if (!('pipe' in wait)) return false;
  const pipe = script.pipes.get(wait.pipe);
  if (pipe === undefined) return true;
  return wait.for === 'room' ? pipe.text.length < pieceBytes : hasInput(pipe);
}

/** Ends the program that could not go on. If it was the shell itself, that ends. */
function handleInterrupt(turn: ProcessTurn, error: unknown): void {
  const { proc, script, outcome } = turn;
  if (error === blocked || error === shellFailed) return;
  if (error === outOfMemory) {
    outcome.end = 'out-of-memory';
    return;
  }
  if (error instanceof FileRefusal) {
    failWrite(turn, error);
    return;
  }
  // JavaScript's own limits are met by deeply nested programs of awk, or deeply nested JSON.
  if (error !== brokenPipe && !(error instanceof LimitError || error instanceof RangeError)) throw error;
  const frame = proc.frames.at(-1);
  const name = frame?.kind === 'call' ? baseName(frame.argv[0] ?? '') : 'sh';
  if (error !== brokenPipe) refuse(turn, name, error instanceof LimitError ? error.message : 'an input this large');
  if (frame?.kind !== 'call' || (error === brokenPipe && isBuiltIn(name))) {
    killProcess(script, proc, error === brokenPipe ? brokenPipeStatus : 2);
    return;
  }
  proc.frames.pop();
  proc.status = error === brokenPipe ? brokenPipeStatus : 1;
  proc.changes++;
}

/** Ends a program, or a command with a redirection, that may not write a file. */
function failWrite(turn: ProcessTurn, refusal: FileRefusal): void {
  const { proc } = turn;
  const frame = proc.frames.at(-1);
  if (frame?.kind !== 'restore') proc.frames.pop();
  proc.status = 1;
  const text =
    frame?.kind === 'call' ? refusal.textOf(baseName(frame.argv[0] ?? '')) : refusal.textOfShell(shellName(proc));
  try {
    writeOutput(turn, `${text}\n`, 'stderr');
  } catch {
    // Its standard error cannot be written either.
  }
}

/** Says that something is more than Troupe simulates. */
function refuse(turn: ProcessTurn, name: string, what: string): void {
  noteNotRun(turn, `${name} with ${what}`, 'fails');
  warn(turn, `${name}: Troupe does not simulate ${what}`);
}

/** Prints to the script's own standard error, which no redirection hides and no limit stops. */
function warn({ outcome }: ProcessTurn, message: string): void {
  outcome.printed.push({ stream: 'stderr', text: `${message}\n` });
}

/** Sums the script's memory. It ends if that is more than the container may use, or than Troupe keeps for it. */
function measureMemory(turn: ProcessTurn): void {
  const { script, outcome, environment } = turn;
  const processes = [script.shell, ...script.processes.values()];
  let keptBytes = 0;
  for (const { variableBytes, frames } of processes) {
    let bytes = Math.max(0, variableBytes);
    for (const frame of frames) {
      if (frame.kind === 'call') bytes += frame.bytes;
      else if (frame.kind === 'script') bytes += frame.expansion?.bytes ?? 0;
      else continue;
      const buffer = frame.kind === 'call' ? frame.buffer : frame.expansion?.running?.buffer;
      keptBytes += buffer?.text.length ?? 0;
      if (buffer?.isHeld) outcome.memoryBytes += buffer.bytes;
      if (frame.kind === 'call') outcome.memoryBytes += frame.blockBytes;
    }
    keptBytes += bytes;
    outcome.memoryBytes += bytes;
  }
  for (const [id, { text, isOpen }] of script.pipes) if (isOpen && id !== stdinPipe) keptBytes += text.length;
  if (outcome.memoryBytes > (environment.memoryBytes ?? Number.POSITIVE_INFINITY)) outcome.end = 'out-of-memory';
  else if (keptBytes > keptBytesMax) {
    refuse(turn, 'sh', `more than ${keptBytesMax / 1024 / 1024} MiB of text in memory`);
    for (const proc of processes) endProcess(script, proc, 2);
    script.shell.hasExited = true;
    script.shell.variables.clear();
    script.shell.variableBytes = 0;
    outcome.memoryBytes = 0;
  }
}

/** Decides how much CPU time the script waits for. One that has done too much work waits longer than a real one. */
function settleCpu(turn: ProcessTurn): void {
  const { script, outcome } = turn;
  const isBusy = isStepOver(turn);
  const excessMs = Math.max(0, outcome.work - script.spareWork) / workPerMs;
  script.spareWork = Math.max(0, script.spareWork - outcome.work);
  script.owedCpuMs += excessMs;
  if (!isBusy && script.owedCpuMs < freeCpuMs) return;
  // Time passes in every step that is followed by another.
  outcome.cpuMs = Math.max(script.owedCpuMs, 0.01);
  script.owedCpuMs = 0;
  if (excessMs === 0) return;
  // The time of that wait is spent, and earns no further work.
  script.spareWork -= excessMs * workPerMs;
  if (script.isSlowed) return;
  script.isSlowed = true;
  const pace = `${formatCount(workPerMs * 1000)} commands a second`;
  noteNotRun(turn, `the speed of a long computation (slowed to ${pace})`, 'succeeds');
  warn(turn, `sh: Troupe runs the rest of this long computation at ${pace}`);
}
