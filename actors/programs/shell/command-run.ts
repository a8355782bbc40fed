/** What a simulated program can use: its environment, its variables, its output and the cluster. */

import type { FileSystem } from '../../../kernel/files/file-system.ts';
import { LimitError } from '../../../kernel/files/limits.ts';
import type { CommandReply } from '../../../protocol/container-program.ts';
import type { CommandAnswer } from '../../../protocol/messages/container.ts';
import type { DnsQuestion } from '../../../protocol/messages/dns-records.ts';
import type { TlsExpectation } from '../../../protocol/messages/egress.ts';
import type { Invocation, ProgramStart, RunningExecutable } from '../executable.ts';
import type { PortProtocol, Process } from '../program.ts';
import { addChild, type CallFrame, type Frame, type RunningScript, type ShellProcess } from './script.ts';
import { builtinCpuMs, callWorkMax, checkSize, forkCpuMs } from './script-limits.ts';
import { setExported, storeVariable } from './variables.ts';

/**
 * A query to the cluster: open a port (`CONNECT`), get a page (`GET`), or resolve a name, by the DNS alone (`NAME`) or as
 * most programs do (`HOST`).
 */
export interface ClusterQuery {
  method: 'NAME' | 'HOST' | 'CONNECT' | 'GET';
  host: string;
  port: number;
  path: string;
  /** The Host header, if it is not the host itself. */
  headerHost?: string;
  /** What a request has beyond a plain GET. The names of headers are in lower case. */
  request?: { readonly method: string; readonly headers: Readonly<Record<string, string>>; readonly body: string };
  /** Set for an `https` URL. */
  tls?: TlsExpectation;
  /** What a `CONNECT` sends. It then waits for the answer. */
  bytes?: string;
  /** The default is 5 s. */
  timeoutMs?: number;
  connectTimeoutMs?: number;
  /** The time on the monotonic clock at which it times out at the latest. */
  deadlineMs?: number;
  /** The DNS server that is asked, in place of those in `resolv.conf`. */
  dnsServer?: string;
  question?: DnsQuestion;
}

/** When Linux gives up a connection that nobody answers (net.ipv4.tcp_syn_retries). */
export const synTimeoutMs = 131_000;

/** The note of a socket: the session and the process that have opened it. */
interface SocketNote {
  session?: number;
  readonly pid?: number;
}

/** What a program needs for sockets. */
export interface SessionSockets {
  readonly process: Pick<
    Process<unknown, SocketNote>,
    'ip' | 'stopListening' | 'connect' | 'send' | 'end' | 'close'
  > & {
    readonly plan: { readonly ports: readonly number[] };
    listen(port: number, protocol: PortProtocol, ip: string, note: SocketNote): void;
    closeSockets(isMeant: (note: SocketNote | undefined) => boolean): void;
  };
  readonly session: number;
  readonly isBusyBox: boolean;
  /** Asks for the pod's open ports, which a process gets as the addresses of an answer. */
  listPorts(pid: number): void;
}

/** The result of a query, and how long it took. */
export type QueryResult = CommandAnswer & { readonly headers?: Readonly<Record<string, string>> };

/** What a script can do with the executables of its image. */
export interface ImageExecutables {
  /** The programs by path. */
  readonly programs: Readonly<Record<string, string>>;
  isLoaded(program: string): boolean;
  /** Whether the script is the container's own command, so that an executable can become the first process. */
  readonly isFirstProcess: boolean;
  start(invocation: Invocation, pid: number): RunningExecutable;
  terminate(running: RunningExecutable): boolean;
}

/** The container around a script, at one moment. */
export interface ShellEnvironment {
  /** The time in ms, on the monotonic clock and since the epoch. */
  readonly nowMs: number;
  readonly dateMs: number;
  readonly files: FileSystem;
  readonly imageName?: string;
  /** Whether the image's entry point has started the script, which may be an init process that passes signals on. */
  readonly mayHaveInit?: boolean;
  readonly isProbe?: boolean;
  /** The server of the container. It may listen on a port that is closed here, if its configuration is not read. */
  readonly ownServer?: { mayListen(port: number): boolean } | undefined;
  /** Whether other containers may have changed the volumes since this one fetched them. */
  readonly hasOldVolumes?: boolean;
  /** The memory that the script may use within the container's limit. By default there is no limit. */
  readonly memoryBytes?: number;
  /** Returns whether a file cannot be read yet. */
  readonly awaitsFile?: (path: string) => boolean;
  readonly hasTty?: boolean;
  /** Writes to the container's log, for a script whose own output goes elsewhere. */
  readonly printToLog?: ((stream: 'stdout' | 'stderr', text: string) => void) | undefined;
  /** The pod's address, and the command lines of the running processes. */
  readonly ip?: string;
  readonly processes?: readonly string[];
  /**
   * Returns whether the image has a program that is not simulated. With this function every other program is missing.
   * Without it every unknown program counts as the image's own, and serves.
   */
  readonly hasProgram?: (name: string) => boolean;
  /** Returns whether the image is known to lack a program. */
  readonly lacksProgram?: (name: string) => boolean;
  /** Returns whether such a program runs all the same, with a warning. */
  readonly isLent?: (name: string) => boolean;
  /** Whether all variables of the image are known, so that any other is unset. */
  readonly knowsVariables?: boolean;
  /**
   * Returns whether an unknown program in the middle of a script may be the image's own. `isPiped` says that the script
   * reads its output. By default it may.
   */
  readonly mayServe?: (name: string, isPiped: boolean) => boolean;
  /** Whether a program runs in the container that is not simulated, and may have written any file. */
  readonly hasUnknownFiles?: boolean;
  readonly sockets?: () => SessionSockets;
  readonly executables?: ImageExecutables | undefined;
  /** The name of the image's program, if it runs unchanged. */
  readonly ownProgram?: string | undefined;
  /** Returns what a command answers, if the image says so. */
  readonly replyOf?: (argv: readonly string[]) => CommandReply | undefined;
}

/** A program, option, file or piece of syntax that was not simulated, and what was assumed in its place. */
export interface NotRun {
  readonly what: string;
  /** `serves`: it is the image's own program. */
  readonly taken: 'serves' | 'succeeds' | 'fails';
}

/** What a script has done in one step, and what it waits for. */
export interface CommandOutcome {
  /** Set in the step in which its first process exits, it becomes the image's program, or it exceeds its memory. */
  end: 'exits' | 'serves' | 'out-of-memory' | undefined;
  exitCode: number;
  /** The executable or the Go program that it has become. */
  invocation?: Invocation;
  /** How it has started the image's program. */
  start?: ProgramStart;
  readonly printed: { readonly stream: 'stdout' | 'stderr'; text: string }[];
  /** New queries. Each of these processes waits for its result. */
  readonly queries: { readonly pid: number; readonly query: ClusterQuery }[];
  /** What it did not really run, without duplicates. */
  readonly notRun: NotRun[];
  /** Whether it sent SIGTERM to the container's first process (`kill 1`). */
  terminates: boolean;
  /** The work of this step. */
  work: number;
  /** The CPU time that it needs before its next step. If that is 0: when a sleep ends, or Infinity. */
  cpuMs: number;
  wakesAtMs: number;
  /** The cores that its endless loops keep busy, and the memory that it uses. */
  busyCores: number;
  memoryBytes: number;
}

/** The turn of a process within a step. */
export interface ProcessTurn {
  readonly environment: ShellEnvironment;
  readonly script: RunningScript;
  readonly proc: ShellProcess;
  readonly outcome: CommandOutcome;
  /** The work of the step when the current command began. */
  workBefore: number;
}

/** One call of a program. */
export interface CommandRun extends ProcessTurn {
  readonly call: CallFrame;
  status: number;
  cwd: string;
  /** Set by a program that is to be called again. */
  isUnfinished: boolean;
}

/** A simulated program. It changes the command's run, depending on its arguments. */
export type ShellProgram = (run: CommandRun, args: readonly string[]) => void;

/** Stops a command in the middle. These are thrown often, so each exists once. */
export class ScriptInterrupt extends Error {}
/** The process waits, and the command then begins again. So it must have had no effect yet. */
export const blocked = new ScriptInterrupt('blocked');
/** The shell has met an error, and has left all that it was going to do. */
export const shellFailed = new ScriptInterrupt('shell failed');
export const brokenPipe = new ScriptInterrupt('broken pipe');
export const outOfMemory = new ScriptInterrupt('out of memory');

/** Counts work, and the CPU time that it takes in a real container. @throws LimitError */
export function spend({ outcome, script, workBefore }: ProcessTurn, work: number, cpuMs = work * builtinCpuMs): void {
  // What is refused is not done, so it costs nothing.
  if (outcome.work + work - workBefore > callWorkMax) throw new LimitError('so much work in one command');
  outcome.work += work;
  script.owedCpuMs += cpuMs;
}

/** Checks that a shell or a program has room for a text. @throws ScriptInterrupt, LimitError */
export function checkMemory({ environment, proc }: ProcessTurn, bytes: number): void {
  if (proc.variableBytes + bytes > (environment.memoryBytes ?? Number.POSITIVE_INFINITY)) throw outOfMemory;
  checkSize(bytes);
}

/** Returns what a program keeps from one call to the next. It must be plain data. */
export function memoOf<Memo>({ call }: CommandRun, makeFirst: () => Memo): Memo {
  call.memo ??= makeFirst();
  return call.memo as Memo;
}

/** Sets a variable of the shell. */
export function setVariable({ proc }: ProcessTurn, name: string, value: string): void {
  if (!proc.variables.has(name) && !proc.options?.includes('a')) setExported(proc, name, false);
  storeVariable(proc, name, value);
}

/** Returns whether a shell is the `sh` of Debian or Ubuntu, which has none of bash's additions. */
export function isDash({ proc, environment: { lacksProgram } }: ProcessTurn): boolean {
  return !proc.options?.includes('B') && lacksProgram?.('apk') === true && !lacksProgram('dash');
}

/** Starts a child process. */
export function fork(turn: ProcessTurn, frame: Frame): ShellProcess {
  spend(turn, 5 + turn.proc.variables.size / 10, forkCpuMs);
  return addChild(turn.script, turn.proc, frame);
}

/** Lets the process sleep after this call of its program. A sleep of centuries never ends. */
export function sleepFor({ proc, environment }: ProcessTurn, ms: number): void {
  proc.sleptMs += ms;
  if (ms > 0) proc.wait = ms > 1e13 ? { for: 'ever' } : { for: 'time', untilMs: environment.nowMs + ms };
}

/** Lets a program take some time before it acts. Returns true on its first call, after which it is called again. */
export function sleepsFirst(run: CommandRun, ms: number): boolean {
  if (ms <= 0 || run.call.memo !== undefined) return false;
  run.call.memo = 'slept';
  run.isUnfinished = true;
  sleepFor(run, ms);
  return true;
}

/** Returns the result of a query to the cluster. The program is called again when it has come. */
export function queryCluster(run: CommandRun, query: ClusterQuery): QueryResult {
  const { call, proc, outcome } = run;
  if (call.answer === undefined) {
    outcome.queries.push({ pid: proc.pid, query });
    proc.wait = { for: 'answer' };
    throw blocked;
  }
  run.status = call.answer.isGood ? 0 : 1;
  return call.answer;
}

/** The most things that are noted as not run, and the most characters of each. A loop can make up any number. */
export const notRunMax = 50;
const whatLengthMax = 100;

/** Notes that something was not really run. */
export function noteNotRun({ outcome, script }: ProcessTurn, text: string, taken: NotRun['taken']): void {
  script.guesses = (script.guesses ?? 0) + 1;
  const { notRun } = outcome;
  const what = text.slice(0, whatLengthMax);
  if (notRun.length < notRunMax && !notRun.some((one) => one.what === what && one.taken === taken))
    notRun.push({ what, taken });
}

/** Returns the arguments that are not options. */
export function operands(args: readonly string[]): string[] {
  return args.filter((arg) => arg === '-' || !arg.startsWith('-'));
}
