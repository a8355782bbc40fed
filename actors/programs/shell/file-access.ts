/** Files as simulated programs see them. Of a large file only the size is kept, and it reads as zeros. */

import { blocked, type CommandRun, noteNotRun, type ProcessTurn, spend } from './command-run.ts';
import type { Pipe } from './script.ts';
import { checkCount } from './script-limits.ts';

/** The most bytes that a program reads or writes at once, and that a pipe takes until its writer waits. As in Linux. */
export const pieceBytes = 65_536;
/** A piece of zeros. All readers share it. */
export const zeroPiece = '\0'.repeat(pieceBytes);
const sizeMark = '\0size=';
const pathBytesMax = 4096;

/** Returns the content of a file with only zeros. */
export function zeros(bytes: number): string {
  return bytes <= pieceBytes ? zeroPiece.slice(0, bytes) : `${sizeMark}${bytes}`;
}

/** Returns whether only the size of a file is kept. */
export function isSizeOnly(content: string): boolean {
  // Looking into a long text that was appended to would copy it.
  return content.length < 40 && content.startsWith(sizeMark);
}

/** Returns the size of a file's content. */
export function sizeOfContent(content: string): number {
  return isSizeOnly(content) ? Number(content.slice(sizeMark.length)) : content.length;
}

/** Returns a file's content with more text at its end. Many zeros in a row are only counted. */
export function appendContent(content: string, text: string): string {
  const areZeros = text === zeroPiece && zeroPiece.startsWith(content);
  return areZeros || isSizeOnly(content) ? zeros(sizeOfContent(content) + text.length) : content + text;
}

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

/** Lets the process wait for a token that is read for the first time. @throws blocked */
function awaitFile(run: PathContext, absolutePath: string): string {
  if (!run.environment.awaitsFile?.(absolutePath)) return absolutePath;
  run.proc.wait = { for: 'time', untilMs: run.environment.nowMs + 5 };
  throw blocked;
}

/** Returns a file's content. @throws blocked */
export function readFile(run: PathContext, path: string): string | undefined {
  spend(run, 2 + path.length / 50);
  run.proc.changes++;
  return run.environment.readFile(awaitFile(run, resolvePath(run, path)));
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

/** Writes or removes a file. */
export function writeFile(run: PathContext, path: string, content: string | undefined): void {
  changeFile(run, path, (absolutePath) => run.environment.writeFile(absolutePath, content));
}

/** Adds text to the end of a file, which need not exist. */
export function appendFile(run: PathContext, path: string, text: string): void {
  changeFile(run, path, (absolutePath) => run.environment.appendFile(absolutePath, text));
}

function changeFile(run: PathContext, path: string, change: (absolutePath: string) => boolean): void {
  const absolutePath = resolvePath(run, path);
  if (isDevice(absolutePath)) return;
  spend(run, 3);
  run.proc.changes++;
  if (!change(absolutePath)) noteNotRun(run, `the content of the large file ${absolutePath}`, 'succeeds');
}

/** Returns whether what is written to a path is lost. */
export function isDevice(absolutePath: string): boolean {
  return absolutePath.startsWith('/dev/') && !/^\/dev\/(termination-log$|shm\/)/.test(absolutePath);
}

/** Returns the paths of all files, sorted. */
export function listFiles(run: ProcessTurn): readonly string[] {
  const paths = run.environment.listFiles();
  spend(run, 5 + paths.length / 2, 0);
  run.proc.changes++;
  return paths.toSorted();
}

/** The folders that the kernel or the image fills with files, most of which are not simulated. */
const unknownFolders = /^\/(proc|sys|dev|app|bin|etc|lib|lib64|opt|sbin|srv|usr)\//;

/** Notes a file that was not found, if a real container may have it. */
export function noteMissingFile(run: PathContext, path: string, taken: 'fails' | 'succeeds' = 'fails'): void {
  const { hasUnknownFiles, pathInVolume } = run.environment;
  const absolutePath = resolvePath(run, path);
  const isOfImage = unknownFolders.test(absolutePath) && pathInVolume?.(absolutePath) === undefined;
  if (isOfImage || hasUnknownFiles) noteNotRun(run, `the file ${absolutePath}`, taken);
}

/** Returns BusyBox's message for a missing file or a directory. */
export function noSuchFile(run: PathContext, name: string, path: string): string {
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
export function isDirectory(run: PathContext, path: string): boolean {
  const absolutePath = resolvePath(run, path);
  if (absolutePath === '/' || rootDirectories.includes(absolutePath.slice(1))) return true;
  return listFiles(run).some((file) => file.startsWith(`${absolutePath}/`));
}
