/** The simulated programs that make, copy, move and remove files. */

import { type FileSystem, missing } from '../../../kernel/files/file-system.ts';
import type { FileError, Inode } from '../../../kernel/files/inodes.ts';
import { parentOf } from '../../../kernel/files/mounts.ts';
import { type CommandRun, noteNotRun, type ShellProgram } from './command-run.ts';
import {
  accessError,
  callFiles,
  isDevice,
  isDirectory,
  newMode,
  readError,
  readFile,
  readOptions,
  resolvePath,
  statFile,
  walkFiles,
} from './file-access.ts';
import { applyMode } from './owner-programs.ts';
import { baseName, failWithMessage, programName, writeOutput } from './standard-streams.ts';

/** Makes a system call. If that fails, it prints `what` with the reason and returns false. */
function attempt(
  run: CommandRun,
  what: string,
  path: string,
  call: (files: FileSystem, absolutePath: string) => FileError | undefined,
): boolean {
  const error = callFiles(run, path, call, 3);
  if (error !== undefined) failWithMessage(run, `${programName(run)}: ${what}: ${error}`);
  return error === undefined;
}

const touch: ShellProgram = (run, args) => {
  const { has, paths } = readOptions(args, 'dtr');
  for (const path of paths)
    if (!has('c') || statFile(run, path))
      attempt(run, path, path, (files, whole) => {
        const error = files.write(whole, '', newMode(run, 0o666), true);
        return error === 'Is a directory' ? files.accessError(whole, 'w') : error;
      });
};

const mkdir: ShellProgram = (run, args) => {
  const { options, has, paths } = readOptions(args, 'm');
  const usual = newMode(run, 0o777);
  const mode = options.m === undefined ? usual : (applyMode(options.m, 0o777, true) ?? usual);
  for (const path of paths) {
    const ends = has('p') ? [...path.matchAll(/[^/]\/(?=.*[^/])/g)].map(({ index }) => index + 2) : [];
    [...ends.map((end) => path.slice(0, end)), path].every((part) =>
      attempt(run, `can't create directory '${part}'`, part, (files, whole) => {
        if (has('p') && files.find(whole).inode?.type === 'directory') return undefined;
        const error = files.make(whole, part === path ? mode : usual);
        if (error === undefined || !has('p') || !files.mayExist(whole)) return error;
        // In an image of which all belongs to root, only a usual directory may be there already.
        if (files.isSystemImage && !/^(\/var|\/usr)?\/\w+$/.test(whole)) return error;
        files.assumed.push(`the directory ${whole}`);
        return undefined;
      }),
    );
  }
};

const mktemp: ShellProgram = (run, args) => {
  const { options, has, paths } = readOptions(args, 'p');
  const [template = 'tmp.XXXXXX'] = paths;
  const directory = options.p ?? run.proc.variables.get('TMPDIR') ?? '/tmp';
  const pattern = paths.length === 0 || has('pt') ? `${directory}/${template}` : template;
  let path = '';
  for (let count = 1; path === '' || (count < 1000 && statFile(run, path, true)); count++) {
    const letters = ((Math.floor(run.environment.dateMs) + ++run.script.lastId) * 48_271).toString(36);
    path = pattern.replace(/(?<!X)X{3,}$/, letters.padStart(6, '0').slice(-6));
  }
  const make = (files: FileSystem, whole: string) =>
    has('d') ? files.make(whole, 0o700) : files.write(whole, '', 0o600);
  if (has('u') || attempt(run, pattern, path, make)) writeOutput(run, `${path}\n`);
};

function removeTree(run: CommandRun, path: string): void {
  const leave = (one: string) => {
    if (statFile(run, one, true)) attempt(run, `can't remove '${one}'`, one, (files, whole) => files.remove(whole));
  };
  walkFiles(run, path, () => true, { leave });
}

const rm: ShellProgram = (run, args) => {
  const { has, paths } = readOptions(args);
  for (const path of paths) {
    const { inode, error } = callFiles(run, path, (files, whole) => files.find(whole, true));
    if (inode?.type === 'directory' && !has('rR')) failWithMessage(run, `rm: '${path}' is a directory`);
    else if (inode !== undefined) removeTree(run, path);
    else if (error !== missing || !has('f'))
      failWithMessage(run, `rm: can't remove '${path}': ${readError(run, path)}`);
  }
};

const rmdir: ShellProgram = (run, args) => {
  for (const path of readOptions(args).paths)
    attempt(run, `'${path}'`, path, (files, whole) =>
      (files.find(whole, true).inode?.type ?? 'directory') === 'directory' ? files.remove(whole) : 'Not a directory',
    );
};

/** Returns the sources in the operands of `cp`, `mv` or `ln`, each with its target. */
function pairsOf(run: CommandRun, paths: readonly string[], isName: boolean): (readonly [string, string])[] {
  const to = paths.at(-1) ?? '';
  const isNew =
    paths.length === 2 && isDirectory(run, paths[0] ?? '') && !run.environment.files.mayExist(resolvePath(run, to));
  const isInto = !isName && (paths.length > 2 || (to.endsWith('/') && !isNew) || isDirectory(run, to));
  if (paths.length < 2) failWithMessage(run, `Usage: ${programName(run)} SOURCE... DEST`);
  return paths
    .slice(0, -1)
    .map((from) => [from, isInto ? `${to.replace(/\/$/, '')}/${baseName(from.replace(/\/$/, ''))}` : to]);
}

/** Copies a file or a tree, as `cp` with these options does. */
function copyTree(run: CommandRun, from: string, to: string, has: (letters: string) => boolean): void {
  const isRecursive = has('rRa');
  const copy = (path: string, inode: Inode) => {
    const rest = path.slice(from.replace(/\/$/, '').length);
    const target = rest === '/' ? to : to + rest;
    if (inode.type === 'device' && !path.endsWith('/null')) noteNotRun(run, `the content of ${path}`, 'succeeds');
    const isKept = has('n') && statFile(run, target) !== undefined;
    if (inode.type === 'directory' && !isRecursive) failWithMessage(run, `cp: omitting directory '${path}'`);
    else if (inode.type !== 'link' && accessError(run, path, 'r'))
      failWithMessage(run, `${programName(run)}: can't open '${path}': ${readError(run, path)}`);
    else return isKept || copyEntry(run, readFile(run, path) ?? '', inode, target, has('pa'));
    return false;
  };
  if (resolvePath(run, to) === resolvePath(run, from))
    failWithMessage(run, `cp: '${from}' and '${to}' are the same file`);
  else if (isRecursive && resolvePath(run, to).startsWith(`${resolvePath(run, from)}/`))
    failWithMessage(run, `cp: recursion detected, omitting directory '${to}'`);
  else walkFiles(run, from, copy, { follows: has('L') || !(isRecursive || has('dP')) });
}

function copyEntry(run: CommandRun, content: string, inode: Inode, to: string, keepsOwner: boolean): boolean {
  const { type, mode, uid, gid, target } = inode;
  return attempt(run, `can't create ${type === 'directory' ? 'directory ' : ''}'${to}'`, to, (files, whole) => {
    const there = files.find(whole, true).inode?.type;
    let error: FileError | undefined;
    if (type === 'link') error = (there && files.remove(whole)) ?? files.make(whole, mode, target);
    else if (type === 'directory') error = there === type ? undefined : files.make(whole, newMode(run, mode) | 0o700);
    else if (!isDevice(whole)) error = files.write(whole, content, newMode(run, mode));
    if (error !== undefined || type === 'link') return error;
    // The mode of the image's file is not known, so that of the copy is not either.
    if (there === undefined && inode.isAssumed) files.change(whole, { isAssumed: true });
    else if (keepsOwner) for (const change of [{ mode }, { uid, gid }]) files.change(whole, change);
    return undefined;
  });
}

/** The directories in which images keep their own programs and files. Nothing is known about what is in them. */
const imageDirectories = /^\/(app|bin|etc|home|lib|lib64|opt|sbin|srv|usr|[\w.-]+$)/;

/** Copies what is not there. If the image may have it, an empty file or directory stands for it. */
function copyMissing(run: CommandRun, from: string, to: string, isRecursive: boolean, complaint: string): void {
  const { hasProgram, files } = run.environment;
  const whole = resolvePath(run, from);
  const { volume, kind } = files.mountOf(whole);
  const isMany = /\/[*.]?$|\*/.test(from);
  const mayExist = (volume ?? kind) === undefined && files.mayExist(whole);
  if (mayExist && (isMany || isRecursive)) noteNotRun(run, `the files in ${from}`, 'succeeds');
  else if (!mayExist || !imageDirectories.test(whole) || hasProgram?.(whole) === false) {
    failWithMessage(run, `${complaint} '${from}': ${readError(run, from)}`);
    return;
  }
  const inode = { mode: 0o755, uid: 0, gid: 0, size: 0, modifiedMs: 0, isAssumed: true };
  const target = /[*.]$|\*/.test(baseName(to)) ? parentOf(resolvePath(run, to)) : to;
  copyEntry(run, '', { ...inode, type: isMany ? 'directory' : 'file' }, target, false);
}

const cp: ShellProgram = (run, args) => {
  const { has, paths } = readOptions(args);
  for (const [from, to] of pairsOf(run, paths, has('T'))) {
    if (statFile(run, from, true)) copyTree(run, from, to, has);
    else copyMissing(run, from, to, has('rRa'), "cp: can't stat");
  }
};

const mv: ShellProgram = (run, args) => {
  const { has, paths } = readOptions(args);
  const { files } = run.environment;
  const mountOf = (path: string) => files.mountOf(parentOf(resolvePath(run, path)));
  for (const [from, to] of pairsOf(run, paths, has('T'))) {
    if (has('n') && statFile(run, to, true)) continue;
    if (!statFile(run, from, true)) copyMissing(run, from, to, false, "mv: can't rename");
    else if (mountOf(from) === mountOf(to))
      attempt(run, `can't rename '${from}'`, from, (_, whole) => files.rename(whole, resolvePath(run, to)));
    else {
      copyTree(run, from, to, (letters) => letters.includes('a'));
      if (run.status === 0) removeTree(run, from);
    }
  }
};

const ln: ShellProgram = (run, args) => {
  const { has, paths } = readOptions(args);
  const isName = has('T') || (has('n') && statFile(run, paths[1] ?? '.', true)?.type === 'link');
  for (const [from, to] of pairsOf(run, paths.length === 1 ? [...paths, '.'] : paths, isName)) {
    const replace = (files: FileSystem, whole: string) =>
      (has('f') ? files.put(whole, undefined) : undefined) ??
      files.make(whole, 0o777, has('s') ? from : resolvePath(run, from));
    if (attempt(run, to, to, replace) && !has('s')) noteNotRun(run, `the hard link ${to}`, 'succeeds');
  }
};

/** The simulated programs that change files, by name. */
export const filePrograms: Readonly<Record<string, ShellProgram>> = { touch, mkdir, mktemp, rm, rmdir, cp, mv, ln };
