/** A running script as plain data: its processes, what each of them does next, and the pipes between them. */

import { checkCount } from '../../../kernel/files/limits.ts';
import type { CommandAnswer } from '../../../protocol/messages/container.ts';
import type { RunningExecutable, TermDelivery } from '../executable.ts';
import type { Socket, SocketError } from '../program.ts';
import { fullSpeedWork, processesMax } from './script-limits.ts';
import type { ShellScript } from './shell.ts';
import { restoreVariables, type SavedVariable } from './variables.ts';

/** A script, or a single command. */
export interface RunningScript {
  /** The first process. An interactive shell keeps it from line to line. */
  readonly shell: ShellProcess;
  /** All others, by pid, in the order in which they get their turn. */
  readonly processes: Map<number, ShellProcess>;
  readonly pipes: Map<number, Pipe>;
  /** The last number that a process or a pipe has got. */
  lastId: number;
  /** Whether the first process has ended, or has finished its line. Processes in the background go on. */
  isOver: boolean;
  /** Whether one of its commands has become the image's program. */
  isServing: boolean;
  /** The CPU time that it has used and not yet waited for, and the work that it may still do at full speed. */
  owedCpuMs: number;
  spareWork: number;
  isSlowed: boolean;
  /** When it ran last, in ms on the monotonic clock. */
  ranAtMs: number;
  /** Counts what it has guessed, and the programs among that which it has skipped. */
  guesses?: number;
  skips?: number;
}

/** A shell or a program. */
export interface ShellProcess {
  readonly pid: number;
  readonly parent: number;
  /** The pid of the background job that it belongs to; 0 in the foreground. */
  job: number;
  /** Whether it is part of a `$(…)`. */
  isSubstitution: boolean;
  /** What it does, the innermost last. Without a frame it has ended. */
  frames: Frame[];
  readonly variables: Map<string, string>;
  /** By how much it has made its variables longer. */
  variableBytes: number;
  cwd: string;
  /** The default is 022. */
  umask?: number;
  status: number;
  stdio: Stdio;
  /** The pipes that end with it: the one that it reads, and the one that it writes. */
  reads: number;
  writes: number;
  /** The exit statuses of its children, by pid; undefined while they run. */
  readonly children: Map<number, number | undefined>;
  wait: ProcessWait | undefined;
  /** Counts what may make the next round of a loop differ from this one. Sleeping does not, and is summed apart. */
  changes: number;
  sleptMs: number;
  /** Whether it has run `exit` or `exec`. */
  hasExited: boolean;
  /** The letters of `set`, with `p` for `pipefail`. Only bash has `B`. */
  options?: string | undefined;
  /** The variables that are not exported. */
  unexported?: Set<string> | undefined;
  functions?: ReadonlyMap<string, ShellScript> | undefined;
  /** The commands of `trap` by signal, and a signal whose command has not run yet. */
  traps?: Map<string, string> | undefined;
  signal?: string | undefined;
  /** What becomes of the container's SIGTERM for this process, and if it is a shell, for its last command. */
  term?: TermDelivery;
  lastTerm?: TermDelivery | undefined;
}

/** What a process waits for. `ever` and `spin` never end, and `spin` keeps a core busy. */
export type ProcessWait =
  | { readonly for: 'time' | 'child'; readonly untilMs: number }
  | { readonly for: 'input' | 'room'; readonly pipe: number }
  | { readonly for: 'socket'; readonly pipes: readonly number[]; readonly untilMs: number }
  | { readonly for: 'answer' | 'ever' | 'spin'; readonly loop?: SkippedLoop };

/** A loop whose rounds are not run, since they are all the same. */
export interface SkippedLoop {
  readonly sinceMs: number;
  readonly roundMs: number;
}

/** Where output goes: to the script's own streams, nowhere, into a pipe, to the end of a file, or to the container's log. */
export type OutputTarget =
  'stdout' | 'stderr' | 'null' | number | { readonly path: string } | { readonly log: 'stdout' | 'stderr' };

/** The pipe that a process reads, 0 for none, and where it writes. */
export interface Stdio {
  readonly input: number;
  readonly output: OutputTarget;
  readonly errors: OutputTarget;
}

/** What has not been read of a pipe or an open file: text, then zeros. While it is open, more may come. */
export interface Pipe {
  text: string;
  zeros: number;
  isOpen: boolean;
}

/** The pipe that is the script's standard input. */
export const stdinPipe = 1;

/** Input that is collected. Of too much, only the size is kept. */
export interface InputBuffer {
  text: string;
  bytes: number;
  /** Whether the real program holds it too, so that it counts as the container's memory. */
  isHeld: boolean;
}

/** Words that are being expanded. */
export interface Expansion {
  /** The number of words that are done, and what they have become. */
  at: number;
  readonly words: string[];
  bytes: number;
  /** The output of each `$(…)` in the current word so far, and the one that runs. */
  outputs: string[];
  running: { readonly pid: number; readonly pipe: number; readonly buffer: InputBuffer } | undefined;
  /** The status of the last `$(…)`. */
  status: number;
  /** The variables as they were before the assignments in front of a command. */
  saved?: SavedVariable[];
}

/** A part of a script in progress. `at` counts its steps. */
export interface ScriptFrame {
  readonly kind: 'script';
  readonly script: ShellScript;
  at: number;
  expansion: Expansion | undefined;
  /** Of a loop: the process's `changes` and `sleptMs` when the round began, and the status of the round before. */
  round: { readonly changes: number; readonly sleptMs: number; readonly status: number } | undefined;
  /** The script's `guesses` when a command began, or its `skips` when the test of a loop did. */
  mark?: number | undefined;
}

/** A program in progress. It is called until it has finished, and keeps in `memo` what it needs for the next call. */
export interface CallFrame {
  readonly kind: 'call';
  readonly argv: readonly string[];
  isStarted: boolean;
  status: number;
  memo: unknown;
  /** The size of its memo, and of a block that only the real program has in its memory. */
  bytes: number;
  blockBytes: number;
  /** The number of the file that it reads, what is left of that file, and what it has read and not yet used. */
  operand: number;
  file: Pipe | undefined;
  readonly buffer: InputBuffer;
  answer: CommandAnswer | undefined;
  /** What has happened to its sockets since its last call, if it has any. */
  socketEvents?: SocketNews[];
  /** The executable of the image that it waits for. */
  executable?: RunningExecutable;
}

/** What has happened to a socket or a port of a program. */
export type SocketNews =
  | { readonly is: 'in-use' }
  | { readonly is: 'open'; readonly socket: Socket }
  | { readonly is: 'data'; readonly socket: Socket; readonly text: string }
  | { readonly is: 'close'; readonly socket: Socket; readonly error: SocketError | undefined };

/**
 * Something that a process does. `join` waits for children, and `restore` ends redirections. `scope` restores variables
 * after a command or a function, `check` applies `set -e`, and `resume` restores the status after a trap.
 */
export type Frame =
  | ScriptFrame
  | CallFrame
  | { readonly kind: 'join'; readonly pids: number[]; readonly of?: 'wait' | 'pipeline' }
  | { readonly kind: 'scope'; readonly saved: SavedVariable[]; readonly of?: 'function' | 'file' }
  | { readonly kind: 'check'; readonly guesses: number | undefined }
  | { readonly kind: 'resume'; readonly status: number }
  | { readonly kind: 'restore'; readonly stdio: Stdio; readonly pipes: number[] };

/** Returns a shell that has nothing to do yet. Its standard input is closed. */
export function makeScript(env: Readonly<Record<string, string>>, nowMs: number): RunningScript {
  const stdio: Stdio = { input: stdinPipe, output: 'stdout', errors: 'stderr' };
  return {
    shell: makeProcess(1, 0, { variables: new Map(Object.entries(env)), cwd: '/', status: 0, job: 0, stdio }),
    processes: new Map(),
    pipes: new Map([[stdinPipe, { text: '', zeros: 0, isOpen: false }]]),
    lastId: 6,
    isOver: true,
    isServing: false,
    owedCpuMs: 0,
    spareWork: fullSpeedWork,
    isSlowed: false,
    ranAtMs: nowMs,
  };
}

/** Gives the first process a command to run. `['eval', line]` runs a line in the shell itself. */
export function startCommand(script: RunningScript, argv: readonly string[]): void {
  script.shell.frames = [callFrame(argv)];
  script.shell.hasExited = argv[0] !== 'eval';
  script.isOver = false;
}

/** Returns the standard input of a script. */
export function stdinOf({ pipes }: RunningScript): Pipe {
  return pipes.get(stdinPipe) as Pipe;
}

function makeProcess(
  pid: number,
  parent: number,
  { variables, cwd, status, job, stdio }: Pick<ShellProcess, 'variables' | 'cwd' | 'status' | 'job' | 'stdio'>,
): ShellProcess {
  return {
    pid,
    parent,
    job,
    isSubstitution: false,
    frames: [],
    variables: new Map(variables),
    variableBytes: 0,
    cwd,
    status,
    stdio,
    reads: 0,
    writes: 0,
    children: new Map(),
    wait: undefined,
    changes: 0,
    sleptMs: 0,
    hasExited: false,
  };
}

/** Returns the frame of a part of a script that has not begun. */
export function scriptFrame(script: ShellScript): ScriptFrame {
  return { kind: 'script', script, at: 0, expansion: undefined, round: undefined };
}

/** Returns the frame of a program that has not begun. */
export function callFrame(argv: readonly string[]): CallFrame {
  return {
    kind: 'call',
    argv,
    isStarted: false,
    status: 0,
    memo: undefined,
    bytes: 0,
    blockBytes: 0,
    operand: 0,
    file: undefined,
    buffer: { text: '', bytes: 0, isHeld: false },
    answer: undefined,
  };
}

/** Adds a child with copies of a process's variables and streams. @throws LimitError */
export function addChild(script: RunningScript, parent: ShellProcess, frame: Frame): ShellProcess {
  checkCount(script.processes.size + 1, processesMax, 'processes');
  const child = makeProcess(++script.lastId, parent.pid, parent);
  child.frames.push(frame);
  child.isSubstitution = parent.isSubstitution;
  if (parent.umask !== undefined) child.umask = parent.umask;
  child.options = isTested(parent) ? parent.options?.replace('e', '') : parent.options;
  child.unexported = parent.unexported && new Set(parent.unexported);
  child.functions = parent.functions;
  child.term = 'ignored';
  script.processes.set(child.pid, child);
  parent.children.set(child.pid, undefined);
  // As a real shell does, it forgets the oldest jobs that nobody has waited for.
  if (parent.children.size > 2 * processesMax) {
    for (const [pid, status] of parent.children) if (status !== undefined) parent.children.delete(pid);
  }
  parent.changes++;
  return child;
}

/** Returns whether the status of the current command is tested, so that `set -e` does not apply. */
export function isTested({ frames }: ShellProcess): boolean {
  return frames.some((frame) => {
    if (frame.kind !== 'script') return false;
    const { script, at } = frame;
    if (script.kind === 'list') return (script.items[at]?.link ?? ';') !== ';';
    return at === 1 && (script.kind === 'if' || script.kind === 'while' || script.kind === 'not');
  });
}

/** Drops all that a shell was going to do. Its redirections stay. */
export function leaveShell(proc: ShellProcess, status: number): void {
  proc.frames = proc.frames.filter(({ kind }) => kind === 'restore');
  proc.status = status;
  proc.hasExited = true;
}

/** Adds a pipe, and returns its number. */
export function addPipe(script: RunningScript, pipe: Pipe = { text: '', zeros: 0, isOpen: true }): number {
  script.pipes.set(++script.lastId, pipe);
  return script.lastId;
}

/** Returns a process that has not ended. */
export function findProcess(script: RunningScript, pid: number): ShellProcess | undefined {
  return pid === script.shell.pid ? script.shell : script.processes.get(pid);
}

/** Drops the frames of a process until this many are left, and undoes their redirections and assignments. */
export function unwind({ pipes }: RunningScript, proc: ShellProcess, length = 0): void {
  while (proc.frames.length > length) {
    const frame = proc.frames.pop();
    if (frame?.kind === 'script') pipes.delete(frame.expansion?.running?.pipe ?? 0);
    if (frame?.kind === 'scope') restoreVariables(proc, frame.saved);
    if (frame?.kind !== 'restore') continue;
    proc.stdio = frame.stdio;
    for (const pipe of frame.pipes) pipes.delete(pipe);
  }
}

/** Ends what a process does. A child is removed with its pipes, and its parent learns the status. */
export function endProcess(script: RunningScript, proc: ShellProcess, status: number): void {
  unwind(script, proc);
  proc.status = status;
  proc.wait = undefined;
  if (!script.processes.delete(proc.pid)) return;
  script.pipes.delete(proc.reads);
  const written = script.pipes.get(proc.writes);
  if (written !== undefined) written.isOpen = false;
  const parent = findProcess(script, proc.parent);
  if (parent?.children.has(proc.pid)) parent.children.set(proc.pid, status);
  if (parent?.wait?.for === 'child') parent.wait = undefined;
}

/** Ends a process and the children that it waits for, as a signal does. */
export function killProcess(script: RunningScript, proc: ShellProcess, status: number): void {
  const victims = [proc];
  for (const { children } of victims) {
    for (const pid of children.keys()) {
      const child = script.processes.get(pid);
      if (child?.job === proc.job) victims.push(child);
    }
  }
  for (const victim of victims) {
    if (victim.hasExited || victim !== script.shell) victim.traps = undefined;
    endProcess(script, victim, status);
    if (victim !== script.shell) continue;
    for (const { pid } of victims) victim.children.delete(pid);
  }
}
