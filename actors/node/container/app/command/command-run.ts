/** The state of a simulated command: its environment, and what it has done so far. */

import type { CommandReply } from '../../../../../protocol/container-program.ts';
import type { CommandAnswer } from '../../../../../protocol/messages/container.ts';

/** A file that is written or (without content) removed, some time after the start. */
export interface FileEffect {
  atMs: number;
  path: string;
  content?: string;
}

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
  /** The DNS server that is asked, in place of those in `resolv.conf`. */
  dnsServer?: string;
}

/** The result of a query, and how long it took. */
export type QueryResult = CommandAnswer;

/** Text that a command prints, some time after its start. */
export interface TimedOutput {
  readonly atMs: number;
  readonly stream: 'stdout' | 'stderr';
  readonly text: string;
}

/** The standard input: the text so far, and whether more may come. */
export interface Stdin {
  readonly text: string;
  readonly isOpen: boolean;
}

/** The environment of a command. The optional parts matter only if somebody watches the command. */
export interface ShellEnvironment {
  readonly env: Readonly<Record<string, string>>;
  /** Returns a file's content some ms after the command's start, or undefined if it does not exist. */
  readonly readFile: (path: string, atMs: number) => string | undefined;
  /** The results of its queries so far. A command that needs more must wait. */
  readonly answers: readonly QueryResult[];
  /** Returns the paths of all files. */
  readonly listFiles?: () => readonly string[];
  /** The start time in ms since the epoch, from which `date` counts. */
  readonly startedAt?: number;
  readonly stdin?: Stdin;
  readonly hasTty?: boolean;
  readonly cwd?: string;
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
  /** Whether a program runs in the container that is not simulated, and may have written any file. */
  readonly hasUnknownFiles?: boolean;
  /** Returns what a command answers, if the image says so. */
  readonly replyOf?: (argv: readonly string[]) => CommandReply | undefined;
  /** Returns the path in its volume of a file that is in one. The image has nothing there. */
  readonly pathInVolume?: (path: string) => string | undefined;
  /** The ms from the start until which an endless loop is simulated. By default it is simulated for one iteration. */
  readonly untilMs?: number;
  /** Whether later iterations of a loop reuse the results of the first ones. Otherwise each sends new queries. */
  readonly repeatsAnswers?: boolean;
}

/** The end of a simulation: it exits, never ends, is the image's own program, or waits for a result or for input. */
export type CommandResult = 'exits' | 'lasts' | 'serves' | 'asks' | 'reads';

/** A program, option, file or piece of syntax that was not simulated, and what was assumed in its place. */
export interface NotRun {
  readonly what: string;
  /** `serves`: it is the image's own program. */
  readonly taken: 'serves' | 'succeeds' | 'fails';
}

/** The outcome of a simulated command. */
export interface CommandOutcome {
  end: CommandResult;
  inquiry?: ClusterQuery;
  /** The ms from the start until this end. */
  atMs: number;
  exitCode: number;
  /** Everything that it prints, as one text and piece by piece. */
  output: string;
  printed: readonly TimedOutput[];
  effects: readonly FileEffect[];
  /** What it did not really run, without duplicates. */
  notRun: readonly NotRun[];
  /** When it sent SIGTERM to the container's first process (`kill 1`). */
  terminatesAtMs?: number;
  /** For a line typed into a shell: the shell's state after it, whether it has exited, and the unread input. */
  shell?: ShellState & { hasExited: boolean; unread: string };
}

/** The state that a shell keeps between two lines. */
export interface ShellState {
  variables: Readonly<Record<string, string>>;
  cwd: string;
  status: number;
}

/** A command that is being simulated. */
export interface CommandRun {
  readonly environment: ShellEnvironment;
  readonly variables: Record<string, string>;
  readonly files: Map<string, string | undefined>;
  readonly effects: FileEffect[];
  readonly notRun: NotRun[];
  /** The paths of all files, until the command changes one. */
  paths: readonly string[] | undefined;
  atMs: number;
  status: number;
  /** What it has printed, and the number of loop iterations so far. */
  printed: TimedOutput[];
  iterations: number;
  stdin: Stdin;
  cwd: string;
  /** Set when nothing more of the command runs. */
  end: CommandResult | undefined;
  query: ClusterQuery | undefined;
  terminatesAtMs: number | undefined;
  /** The number of query results already used. */
  usedAnswers: number;
  isBroken: boolean;
  /** When the commands end that were started with `&`, and that nothing has waited for yet. */
  jobEndsMs: readonly number[];
}

/** A simulated program. It changes the command's run, depending on its arguments. */
export type ShellProgram = (run: CommandRun, args: readonly string[]) => void;

/** Returns a run that has not started yet. */
export function makeRun(surroundings: ShellEnvironment): CommandRun {
  return {
    environment: surroundings,
    variables: { ...surroundings.env },
    files: new Map(),
    effects: [],
    notRun: [],
    paths: undefined,
    atMs: 0,
    status: 0,
    printed: [],
    iterations: 0,
    stdin: surroundings.stdin ?? noInput,
    cwd: surroundings.cwd ?? '/',
    end: undefined,
    query: undefined,
    terminatesAtMs: undefined,
    usedAnswers: 0,
    isBroken: false,
    jobEndsMs: [],
  };
}

const noInput: Stdin = { text: '', isOpen: false };

/** Prints text. */
export function writeOutput(run: CommandRun, text: string, stream: TimedOutput['stream'] = 'stdout'): void {
  if (text !== '') run.printed.push({ atMs: run.atMs, stream, text });
}

/** Prints an error message and sets the exit status. */
export function failWithMessage(run: CommandRun, message: string, status = 1): void {
  writeOutput(run, `${message}\n`, 'stderr');
  run.status = status;
}

/** The most things that are noted as not run, and the most characters of each. A loop can make up any number. */
export const notRunMax = 50;
const whatLengthMax = 100;

/** Notes that something was not really run. */
export function noteNotRun({ notRun }: CommandRun, text: string, taken: NotRun['taken']): void {
  const what = text.slice(0, whatLengthMax);
  if (notRun.length < notRunMax && !notRun.some((one) => one.what === what && one.taken === taken))
    notRun.push({ what, taken });
}

/** The folders that the kernel or the image fills with files, most of which are not simulated. */
const unknownFolders = /^\/(proc|sys|dev|app|bin|etc|lib|lib64|opt|sbin|srv|usr)\//;

/** Notes a file that was not found, if a real container may have it. */
export function noteMissingFile(run: CommandRun, path: string): void {
  const { hasUnknownFiles, pathInVolume } = run.environment;
  const absolutePath = resolvePath(run, path);
  const isOfImage = unknownFolders.test(absolutePath) && pathInVolume?.(absolutePath) === undefined;
  if (isOfImage || hasUnknownFiles) noteNotRun(run, `the file ${absolutePath}`, 'fails');
}

/** Runs a function and returns what it prints to the standard output. Errors are still printed. */
export function captureOutput(run: CommandRun, act: () => void): string {
  const before = run.printed;
  run.printed = [];
  act();
  const pieces = run.printed;
  run.printed = before;
  let text = '';
  for (const piece of pieces) {
    if (piece.stream === 'stdout') text += piece.text;
    else before.push(piece);
  }
  return text;
}

/** Returns the whole standard input. If more may come, the command waits for it. */
export function readInput(run: CommandRun): string {
  const { text, isOpen } = run.stdin;
  if (isOpen) run.end = 'reads';
  run.stdin = { text: '', isOpen };
  return text;
}

/** Returns the next line of the standard input. Undefined at its end, or if the command must wait for more. */
export function readLine(run: CommandRun): string | undefined {
  const { text, isOpen } = run.stdin;
  const at = text.indexOf('\n');
  if (at < 0 && isOpen) run.end = 'reads';
  if (at < 0 && (isOpen || text === '')) return undefined;
  run.stdin = { text: at < 0 ? '' : text.slice(at + 1), isOpen };
  return at < 0 ? text : text.slice(0, at);
}

/** Returns the result of a query to the cluster, or stops the command if there is none yet. */
export function queryCluster(run: CommandRun, inquiry: ClusterQuery): QueryResult | undefined {
  const { answers, repeatsAnswers = false } = run.environment;
  const answer = answers[repeatsAnswers && answers.length > 0 ? run.usedAnswers % answers.length : run.usedAnswers];
  if (answer === undefined) {
    run.end = 'asks';
    run.query = inquiry;
    return undefined;
  }
  run.usedAnswers += 1;
  run.atMs += answer.tookMs;
  run.status = answer.isGood ? 0 : 1;
  return answer;
}

/** Returns the absolute form of a path. */
export function resolvePath(run: CommandRun, path: string): string {
  const names: string[] = [];
  for (const name of `${path.startsWith('/') ? '' : run.cwd}/${path}`.split('/')) {
    if (name === '..') names.pop();
    else if (name !== '' && name !== '.') names.push(name);
  }
  return `/${names.join('/')}`;
}

/** Returns a file's content as the command sees it, with its own changes. */
export function readFile(run: CommandRun, path: string): string | undefined {
  const absolutePath = resolvePath(run, path);
  return run.files.has(absolutePath) ? run.files.get(absolutePath) : run.environment.readFile(absolutePath, run.atMs);
}

/** Writes or removes a file. A program that still waits for input or a result writes it when it has everything. */
export function writeFile(run: CommandRun, path: string, content: string | undefined): void {
  if (run.end === 'reads' || run.end === 'asks') return;
  const absolutePath = resolvePath(run, path);
  run.files.set(absolutePath, content);
  run.paths = undefined;
  run.effects.push(
    content === undefined ? { atMs: run.atMs, path: absolutePath } : { atMs: run.atMs, path: absolutePath, content },
  );
}

/** Returns the paths of all files that the command sees. */
export function listFiles(run: CommandRun): readonly string[] {
  run.paths ??= findPaths(run);
  return run.paths;
}

function findPaths(run: CommandRun): string[] {
  const paths = new Set(run.environment.listFiles?.() ?? []);
  for (const [path, content] of run.files) {
    if (content === undefined) paths.delete(path);
    else paths.add(path);
  }
  return [...paths].sort();
}

/** Returns the arguments that are not options. */
export function operands(args: readonly string[]): string[] {
  return args.filter((arg) => arg === '-' || !arg.startsWith('-'));
}

/** Returns the input of a filter: the files in its arguments, or its standard input. */
export function inputOf(run: CommandRun, name: string, paths: readonly string[]): string {
  if (paths.length === 0) return readInput(run);
  let text = '';
  for (const path of paths) {
    const content = path === '-' ? readInput(run) : readFile(run, path);
    if (content === undefined) failWithMessage(run, noSuchFile(run, name, path));
    else text += content;
  }
  return text;
}

/** Returns BusyBox's message for a missing file or a directory. */
export function noSuchFile(run: CommandRun, name: string, path: string): string {
  if (isDirectory(run, path)) {
    return name === 'cat' ? `cat: read error: Is a directory` : `${name}: ${path}: Is a directory`;
  }
  noteMissingFile(run, path);
  return name === 'cat' || name === 'head' || name === 'tail'
    ? `${name}: can't open '${path}': No such file or directory`
    : `${name}: ${path}: No such file or directory`;
}

/** The directories that every image has. */
export const rootDirectories = ['bin', 'dev', 'etc', 'home', 'lib', 'proc', 'root', 'sys', 'tmp', 'usr', 'var'];

/** Returns whether a path is a directory: a file is below it, or every image has it. */
export function isDirectory(run: CommandRun, path: string): boolean {
  const absolutePath = resolvePath(run, path);
  if (absolutePath === '/' || rootDirectories.includes(absolutePath.slice(1))) return true;
  return listFiles(run).some((file) => file.startsWith(`${absolutePath}/`));
}
