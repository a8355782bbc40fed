/** Files as simulated programs see them: relative paths, the work of each access, and BusyBox's errors. */

import { type FileSystem, missing, noSpace } from '../../../kernel/files/file-system.ts';
import type { FileError, Inode } from '../../../kernel/files/inodes.ts';
import { checkCount } from '../../../kernel/files/limits.ts';
import { mountAt } from '../../../kernel/files/mounts.ts';
import { isSizeOnly, sizeOfContent } from '../../../protocol/files/file-content.ts';
import { blocked, type CommandRun, noteNotRun, outOfMemory, type ProcessTurn, spend } from './command-run.ts';
import type { Pipe } from './script.ts';

export { isSizeOnly, pieceBytes, sizeOfContent, zeroPiece, zeros } from '../../../protocol/files/file-content.ts';

const pathBytesMax = 4096;

/** Where a path is looked up: in the folder of a program, or else in that of its shell. */
type PathContext = ProcessTurn & Partial<Pick<CommandRun, 'cwd'>>;

/** Returns the absolute form of a path. */
export function resolvePath({ cwd, proc }: PathContext, path: string): string {
  const whole = `${path.startsWith('/') ? '' : (cwd ?? proc.cwd)}/${path}`;
  checkCount(whole.length, pathBytesMax, 'characters in a path');
  const names: string[] = [];
  for (const name of whole.split('/')) {
    if (name === '..') names.pop();
    else if (name !== '' && name !== '.') names.push(name);
  }
  return `/${names.join('/')}`;
}

/** Makes a system call with the absolute form of a path. It counts the work, and notes what the call has assumed. */
export function callFiles<Result>(
  run: PathContext,
  path: string,
  call: (files: FileSystem, absolutePath: string) => Result,
  work = 2 + path.length / 50,
): Result {
  const { files } = run.environment;
  spend(run, work);
  run.proc.changes++;
  files.listedCount = 0;
  const result = call(files, resolvePath(run, path));
  for (const what of files.assumed.splice(0)) noteNotRun(run, what, 'succeeds');
  spend(run, files.listedCount / 4, 0);
  return result;
}

/** Returns a file's content, if the user may read it. A token that is read for the first time takes a moment. @throws blocked */
export function readFile(run: PathContext, path: string): string | undefined {
  return callFiles(run, path, (files, whole) => {
    const found = files.find(whole);
    if (!run.environment.awaitsFile?.(found.inode?.key ?? whole)) return files.read(found);
    run.proc.wait = { for: 'time', untilMs: run.environment.nowMs + 5 };
    throw blocked;
  });
}

/** Lets a command that names a path in a volume wait until the container has fetched that again. Returns whether it waits. */
export function awaitsVolumes({ environment, proc }: ProcessTurn, [name = '', ...args]: readonly string[]): boolean {
  const { files, hasOldVolumes, nowMs } = environment;
  if (!hasOldVolumes || /^(echo|printf|sleep|date|(ba)?sh|true|:)$/.test(name)) return false;
  const isInVolume = (path: string) => mountAt(files.store.config, path.startsWith('/') ? path : proc.cwd).volume;
  if (!args.some(isInVolume)) return false;
  files.hasReadVolumes = true;
  proc.wait = { for: 'time', untilMs: nowMs + 0.01 };
  return true;
}

/** Returns what is at a path. With `isLink`, a link is not followed. */
export function statFile(run: PathContext, path: string, isLink = false): Inode | undefined {
  return callFiles(run, path, (files, whole) => files.find(whole, isLink).inode);
}

/** Returns why the user cannot read, write or execute a file. */
export function accessError(run: PathContext, path: string, access: 'r' | 'w' | 'x'): FileError | undefined {
  return callFiles(run, path, (files, whole) => files.accessError(whole, access));
}

/** Returns the names in a directory, sorted. */
export function namesIn(run: PathContext, path: string): string[] {
  return callFiles(run, path, (files, whole) => files.names(whole));
}

/** Opens a file for reading. */
export function openFile(run: PathContext, path: string): Pipe | undefined {
  if (path === '/dev/null') return { text: '', zeros: 0, isOpen: false };
  if (path === '/dev/zero') return { text: '', zeros: Number.POSITIVE_INFINITY, isOpen: false };
  const content = readFile(run, path);
  if (content === undefined) return undefined;
  if (isSizeOnly(content)) return { text: '', zeros: sizeOfContent(content), isOpen: false };
  return { text: content, zeros: 0, isOpen: false };
}

/** A write that Linux refuses. It ends the program, or the redirection, that has tried it. */
export class FileRefusal extends Error {
  readonly path: string;

  constructor(path: string, error: FileError) {
    super(error);
    this.path = path;
  }

  /** Returns the message of a shell that has tried a redirection. */
  textOfShell(name: string): string {
    const { path, message } = this;
    if (name.endsWith('bash')) return `${name}: ${path}: ${message}`;
    return `${name}: can't create ${path}: ${message === missing ? 'nonexistent directory' : message}`;
  }

  /** Returns the message of a program. */
  textOf(program: string): string {
    const { path, message } = this;
    if (program === 'sed')
      return `sed: can't ${message.endsWith('busy') ? 'move' : 'create'} temp file '${path}XXXXXX': ${message}`;
    if (message.startsWith('No space')) return `${program}: error writing '${path}': ${message}`;
    return program === 'tee' ? `tee: ${path}: ${message}` : `${program}: can't open '${path}': ${message}`;
  }
}

/** Returns the mode of something new, without the bits of the process's umask. */
export function newMode({ proc }: ProcessTurn, mode: number): number {
  return mode & ~(proc.umask ?? 0o022);
}

/** Writes or removes a file. @throws FileRefusal */
export function writeFile(run: PathContext, path: string, content: string | undefined): void {
  changeFile(run, path, (files, whole) =>
    content === undefined ? files.put(whole, undefined) : files.write(whole, content, newMode(run, 0o666)),
  );
}

/** Writes a file with the directories that it needs. @throws FileRefusal */
export function putFile(run: PathContext, path: string, content: string): void {
  changeFile(run, path, (files, whole) => files.put(whole, content));
}

/** Puts a new file in the place of another, as `sed -i` does. It needs the right to write the directory. @throws FileRefusal */
export function replaceFile(run: PathContext, path: string, content: string): void {
  const { mode = 0o644, isAssumed } = statFile(run, path) ?? {};
  changeFile(run, path, (files, whole) => {
    if (files.isFull(whole)) return noSpace;
    return isAssumed ? files.write(whole, content, mode) : (files.remove(whole) ?? files.write(whole, content, mode));
  });
}

/** Adds text to the end of a file, which need not exist. @throws FileRefusal */
export function appendFile(run: PathContext, path: string, text: string): void {
  changeFile(run, path, (files, whole) => files.write(whole, text, newMode(run, 0o666), true));
}

function changeFile(
  run: PathContext,
  path: string,
  change: (files: FileSystem, absolutePath: string) => FileError | undefined,
): void {
  const error = isDevice(resolvePath(run, path)) ? undefined : callFiles(run, path, change, 3);
  const { files, memoryBytes = Number.POSITIVE_INFINITY } = run.environment;
  if (files.addedMemoryBytes > memoryBytes) throw outOfMemory;
  if (error !== undefined) throw new FileRefusal(path, error);
}

/** Returns whether what is written to a path is lost. */
export function isDevice(absolutePath: string): boolean {
  return /^\/dev\/(null|zero|full|u?random|tty|console|kmsg|std|fd\/|pts\/|tcp\/|udp\/|x?[sv]d|nvme)/.test(
    absolutePath,
  );
}

/** Returns the paths of all files, sorted. */
export function listFiles(run: ProcessTurn): readonly string[] {
  const paths = run.environment.files.paths();
  spend(run, 5 + paths.length / 2, 0);
  run.proc.changes++;
  return paths.toSorted();
}

/** The folders that the kernel or the image fills with files, most of which are not simulated. */
const unknownFolders = /^\/(proc|sys|dev|app|bin|etc|lib|lib64|opt|sbin|srv|usr)\//;

/** Notes a file that was not found, if a real container may have it. */
export function noteMissingFile(run: PathContext, path: string, taken: 'fails' | 'succeeds' = 'fails'): void {
  const { hasUnknownFiles, files } = run.environment;
  const absolutePath = resolvePath(run, path);
  const { volume, kind } = files.mountOf(absolutePath);
  const isUnknown = kind === 'shared' || ((volume ?? kind) === undefined && unknownFolders.test(absolutePath));
  if (isUnknown || hasUnknownFiles) noteNotRun(run, `the file ${absolutePath}`, taken);
}

/** Returns why a file cannot be read. */
export function readError(run: PathContext, path: string): FileError {
  const error = accessError(run, path, 'r') ?? (isDirectory(run, path) ? 'Is a directory' : missing);
  if (error === missing) noteMissingFile(run, path);
  return error;
}

/** Returns BusyBox's message for a file that cannot be read. */
export function noSuchFile(run: PathContext, name: string, path: string): string {
  const error = readError(run, path);
  if (error === 'Is a directory') return name === 'cat' ? `cat: read error: ${error}` : `${name}: ${path}: ${error}`;
  return name === 'cat' || name === 'tail' ? `${name}: can't open '${path}': ${error}` : `${name}: ${path}: ${error}`;
}

/** Returns whether a path is a directory. */
export function isDirectory(run: PathContext, path: string): boolean {
  return statFile(run, path)?.type === 'directory';
}

/** Evaluates an operator of `test` for a file, such as `-d`. */
export function testFile(run: PathContext, operator: string, path: string): boolean {
  const letter = operator.charAt(1);
  const inode = path === '' ? undefined : statFile(run, path, /[Lh]/.test(letter));
  if (inode === undefined) {
    // No file has an empty name, as in a test of a variable that is not set.
    if (path !== '') noteMissingFile(run, path);
    return false;
  }
  if (letter === 'r' || letter === 'w' || letter === 'x') return accessError(run, path, letter) === undefined;
  const { uid, gid } = run.environment.files.user;
  const type = { f: 'file', d: 'directory', L: 'link', h: 'link', c: 'device' }[letter];
  const bit = { u: 0o4000, g: 0o2000, k: 0o1000 }[letter] ?? 0;
  const answer = { e: true, s: inode.size > 0, O: inode.uid === uid, G: inode.gid === gid }[letter];
  if (/[Sbp]/.test(letter)) noteNotRun(run, `test ${operator}`, 'fails');
  return answer ?? (inode.type === type || (inode.mode & bit) !== 0);
}

/** Calls `visit` for a path and all below it: for a directory before its entries, and `leave` after them. */
export function walkFiles(
  run: PathContext,
  path: string,
  visit: (path: string, inode: Inode, depth: number) => boolean,
  { follows = false, leave = (_path: string) => {} } = {},
  depth = 0,
): void {
  const inode = statFile(run, path, !follows) ?? statFile(run, path, true);
  if (inode !== undefined && visit(path, inode, depth) && inode.type === 'directory')
    for (const name of namesIn(run, path))
      walkFiles(run, `${path.replace(/\/$/, '')}/${name}`, visit, { follows, leave }, depth + 1);
  leave(path);
}

/** Splits arguments into the letters of their options and their operands. An option in `valued` takes a value. */
export function readOptions(args: readonly string[], valued = '') {
  const options: Record<string, string | undefined> = {};
  const paths: string[] = [];
  /** Returns whether any of these options is given. */
  const has = (letters: string) => [...letters].some((letter) => letter in options);
  for (let i = 0; i < args.length; i++) {
    const arg = args[i] ?? '';
    const long = arg.startsWith('--') ? longOptions[arg.replace(/=.*/s, '')] : undefined;
    if (arg === '--') return { options, has, paths: [...paths, ...args.slice(i + 1)] };
    if (long !== undefined) options[long] = arg.replace(/^[^=]*=?/, '');
    else if (!/^-./.test(arg)) paths.push(arg);
    for (let at = 1; /^-[^-]/.test(arg) && at < arg.length; at++) {
      const letter = arg.charAt(at);
      options[letter] = valued.includes(letter) ? arg.slice(at + 1) || args[++i] : '';
      if (valued.includes(letter)) break;
    }
  }
  return { options, has, paths };
}

const longOptions: Readonly<Record<string, string>> = {
  '--parents': 'p',
  '--recursive': 'R',
  '--force': 'f',
  '--format': 'c',
  '--mode': 'm',
};
