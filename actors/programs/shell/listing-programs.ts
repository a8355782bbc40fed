/** The simulated programs that show files and mounts. */

import { formatMode, type Inode } from '../../../kernel/files/inodes.ts';
import { deviceOf, mountPointsOf, mountTable } from '../../../kernel/files/mounts.ts';
import { matchesPattern } from '../../../protocol/star-pattern.ts';
import { type CommandRun, noteNotRun, type ShellProgram } from './command-run.ts';
import { formatDate } from './date-format.ts';
import {
  accessError,
  callFiles,
  namesIn,
  readError,
  readOptions,
  resolvePath,
  statFile,
  walkFiles,
} from './file-access.ts';
import { nameOf } from './owner-programs.ts';
import { callFrame } from './script.ts';
import { baseName, failWithMessage, programName, writeLines, writeOutput } from './standard-streams.ts';

/** Returns the kilobytes that something takes on disk. */
function kilobytesOf({ type, size }: Inode): number {
  return type === 'link' ? 0 : 4 * Math.ceil(size / 4096);
}

function humanSize(bytes: number): string {
  const power = Math.max(0, Math.floor(Math.log2(bytes) / 10));
  return power === 0 ? `${bytes}` : (bytes / 1024 ** power).toFixed(1) + ' KMGTP'.charAt(power);
}

const ls: ShellProgram = (run, args) => {
  const { has, paths } = readOptions(args);
  const isLong = has('ln');
  const print = (entries: (readonly [string, Inode])[]) => {
    if (has('t')) entries.sort(([, a], [, b]) => b.modifiedMs - a.modifiedMs);
    if (has('r')) entries.reverse();
    const owner = (file: 'passwd' | 'group', id: number) => `${(!has('n') && nameOf(run, file, id)) || id}`.padEnd(8);
    const lines = entries.map(([name, inode]) => {
      const { type, uid, gid, size, modifiedMs, target } = inode;
      if (!isLong) return name;
      const shown = (has('h') ? humanSize(size) : `${size}`).padStart(has('h') ? 7 : 9);
      const owners = `${type === 'directory' ? 2 : 1} ${owner('passwd', uid)} ${owner('group', gid)}`;
      const date = formatDate('%b %e %H:%M', modifiedMs);
      return `${formatMode(inode)}    ${owners} ${shown} ${date} ${name}${target === undefined ? '' : ` -> ${target}`}`;
    });
    writeLines(run, run.environment.hasTty && !has('1ln') && lines.length > 0 ? [lines.join('  ')] : lines);
  };
  const files: (readonly [string, Inode])[] = [];
  const directories: string[] = [];
  for (const path of paths.length === 0 ? ['.'] : paths) {
    const isLink = isLong && !has('L') && !path.endsWith('/');
    const inode = statFile(run, path, isLink) ?? statFile(run, path, true);
    if (inode === undefined) failWithMessage(run, `ls: ${path}: ${readError(run, path)}`);
    else if (inode.type === 'directory' && !has('d')) directories.push(path);
    else files.push([path, inode]);
  }
  print(files);
  for (const [i, path] of directories.entries()) {
    if (paths.length > 1 || has('R')) writeOutput(run, `${i + files.length > 0 ? '\n' : ''}${path}:\n`);
    const error = accessError(run, path, 'r');
    if (error !== undefined) failWithMessage(run, `ls: can't open '${path}': ${error}`);
    const names = namesIn(run, path).filter((name) => has('aA') || !name.startsWith('.'));
    const entries = [...(has('a') ? ['.', '..'] : []), ...names].flatMap((name) => {
      const whole = `${path.replace(/\/$/, '')}/${name}`;
      const inode = statFile(run, whole, !has('L'));
      if (has('R') && inode?.type === 'directory' && names.includes(name)) directories.push(whole);
      return inode === undefined ? [] : [[name, inode] as const];
    });
    if (isLong) writeOutput(run, `total ${entries.reduce((sum, [, inode]) => sum + kilobytesOf(inode), 0)}\n`);
    print(entries);
  }
};

const typeNames = {
  file: 'regular file',
  directory: 'directory',
  socket: 'socket',
  pipe: 'fifo',
  link: 'symbolic link',
  device: 'character special file',
};
const statFormat =
  '  File: %N\n  Size: %-10s\tBlocks: %-10b IO Block: 4096   %F\nAccess: (%04a/%A)  Uid: (%5u/%8U)   Gid: (%5g/%8G)\nModify: %y';

const stat: ShellProgram = (run, args) => {
  const { options, has, paths } = readOptions(args, 'c');
  for (const path of paths) {
    const inode = statFile(run, path, !has('Lf'));
    if (inode === undefined) {
      failWithMessage(run, `stat: can't stat '${path}': ${readError(run, path)}`);
      continue;
    }
    const { type } = run.environment.files.mountOf(resolvePath(run, path));
    const seconds = Math.floor(inode.modifiedMs / 1000);
    const date = formatDate('%Y-%m-%d %H:%M:%S', inode.modifiedMs);
    const fields: Record<string, string | number> = has('f')
      ? { n: path, T: { ext4: 'ext2/ext3', overlay: 'overlayfs', cgroup2: 'cgroup2fs' }[type] ?? type }
      : {
          n: path,
          N: inode.target === undefined ? path : `'${path}' -> '${inode.target}'`,
          a: inode.mode.toString(8),
          A: formatMode(inode),
          F: inode.type === 'file' && inode.size === 0 ? 'regular empty file' : typeNames[inode.type],
          s: inode.size,
          b: 2 * kilobytesOf(inode),
          u: inode.uid,
          g: inode.gid,
          U: nameOf(run, 'passwd', inode.uid) ?? 'UNKNOWN',
          G: nameOf(run, 'group', inode.gid) ?? 'UNKNOWN',
          Y: seconds,
          Z: seconds,
          y: `${date}.000000000 +0000`,
        };
    const format = options.c ?? (has('f') ? '  File: "%n"\n  Type: %T' : statFormat);
    const text = format.replace(/%(-?)(\d{0,3})(.)/g, (all, left, width, letter) => {
      const value = `${fields[letter] ?? '?'}`;
      if (!(letter in fields)) noteNotRun(run, `stat -c ${all}`, 'succeeds');
      return left ? value.padEnd(width) : value.padStart(width, width.startsWith('0') ? '0' : ' ');
    });
    writeOutput(run, `${text}\n`);
  }
};

const readlink: ShellProgram = (run, args) => {
  const { has, paths } = readOptions(args);
  const isWhole = has('fem') || programName(run) === 'realpath';
  for (const given of paths) {
    const { path, inode, parent } = callFiles(run, given, (files, whole) => files.find(whole, !isWhole));
    const isFound = inode !== undefined || has('m') || (parent?.names.length === 1 && !has('e'));
    const text = isWhole ? isFound && path : inode?.target;
    if (text) writeOutput(run, has('n') ? text : `${text}\n`);
    else if (programName(run) === 'realpath') failWithMessage(run, `realpath: ${given}: ${readError(run, given)}`);
    else run.status = 1;
  }
};

/** Returns whether a file passes a test of `find`; undefined for a test that is not simulated. */
function passes(run: CommandRun, test: string, value: string, path: string, inode: Inode): boolean | undefined {
  if (test === '-name' || test === '-path') return matchesPattern(value, test === '-name' ? baseName(path) : path);
  if (/^-m..depth$/.test(test)) return true;
  if (test === '-type') return value === (inode.type === 'device' ? 'c' : inode.type.charAt(0));
  if (test !== '-mmin' && test !== '-mtime') return undefined;
  const age = (run.environment.dateMs - inode.modifiedMs) / (test === '-mmin' ? 60_000 : 86_400_000);
  const whole = Math.floor(age);
  const bound = Math.abs(Number(value));
  return value.startsWith('+') ? whole > bound : value.startsWith('-') ? whole < bound : whole === bound;
}

/** Evaluates the tests of `find` up to their end or a closing parenthesis, and takes them out of the list. */
function evaluate(run: CommandRun, tests: string[], path: string, inode: Inode): boolean {
  let isAny = false;
  let isAll = true;
  let isNegated = false;
  for (let test = tests.shift(); test !== undefined && test !== ')'; test = tests.shift()) {
    if (/^-or?$/.test(test)) {
      isAny = isAny || isAll;
      isAll = true;
    } else if (/^(!|-not)$/.test(test)) isNegated = true;
    else {
      const value = test === '(' || /^(-[a-z]|\))/.test(tests[0] ?? '') ? '' : (tests.shift() ?? '');
      const result = test === '(' ? evaluate(run, tests, path, inode) : passes(run, test, value, path, inode);
      if (result === undefined) noteNotRun(run, `find ${test}`, 'succeeds');
      isAll = isAll && result !== isNegated;
      isNegated = false;
    }
  }
  return isAny || isAll;
}

const find: ShellProgram = (run, args) => {
  const follows = args[0] === '-L';
  const words = args.slice(follows ? 1 : 0);
  const first = [...words, '-'].findIndex((word) => /^[-!(]/.test(word));
  const execAt = [...words, '-exec'].indexOf('-exec');
  const tests = words.slice(first, execAt).filter((word) => !/^-(print0?|delete|a|xdev)$/.test(word));
  const depthOf = (flag: string) => (tests.includes(flag) ? Number(tests[tests.indexOf(flag) + 1]) : undefined);
  const found: string[] = [];
  const visit = (path: string, inode: Inode, depth: number) => {
    if (depth >= (depthOf('-mindepth') ?? 0) && evaluate(run, [...tests], path, inode)) found.push(path);
    const error = inode.type === 'directory' && accessError(run, path, 'r');
    if (error) failWithMessage(run, `find: ${path}: ${error}`);
    return depth !== depthOf('-maxdepth');
  };
  for (const path of first === 0 ? ['.'] : words.slice(0, first)) {
    if (statFile(run, path, true)) walkFiles(run, path, visit, { follows });
    else failWithMessage(run, `find: ${path}: ${readError(run, path)}`);
  }
  const command = words.slice(execAt + 1, -1);
  if (words.includes('-delete')) {
    for (const path of found.reverse()) {
      const error = callFiles(run, path, (files, whole) => files.remove(whole));
      if (error !== undefined) failWithMessage(run, `find: ${path}: ${error}`);
    }
  } else if (command.length === 0)
    writeOutput(run, found.map((path) => path + (words.includes('-print0') ? '\0' : '\n')).join(''));
  else
    for (const path of found.reverse())
      run.proc.frames.push(callFrame(command.map((word) => word.replaceAll('{}', () => path))));
};

/** Returns the kilobytes of all that is at a path. */
function usedKilobytes(run: CommandRun, path: string): number {
  let sum = 0;
  walkFiles(run, path, (_, inode) => {
    sum += kilobytesOf(inode);
    return true;
  });
  return sum;
}

function formatKilobytes(kilobytes: number, has: (letters: string) => boolean): string {
  return has('h') ? humanSize(kilobytes * 1024) : `${Math.ceil(kilobytes / (has('m') ? 1024 : 1))}`;
}

const du: ShellProgram = (run, args) => {
  const { has, paths } = readOptions(args, 'd');
  for (const path of paths.length === 0 ? ['.'] : paths) {
    const leave = (one: string) => {
      if (one === path || statFile(run, one, true)?.type === 'directory')
        writeOutput(run, `${formatKilobytes(usedKilobytes(run, one), has)}\t${one}\n`);
    };
    if (statFile(run, path, true)) walkFiles(run, path, () => !has('s'), { leave });
    else failWithMessage(run, `du: ${path}: ${readError(run, path)}`);
  }
};

/** What `df` shows for a file system whose size the container does not know. */
const assumedBytes = 100 * 2 ** 30;

const df: ShellProgram = (run, args) => {
  const { has, paths } = readOptions(args, 'tB');
  const { files } = run.environment;
  const all = mountPointsOf(files.store.config).filter(({ type }) => !/proc|sysfs|cgroup/.test(type));
  const row = (device: string, type: string, [size = '', used = '', free = '', share = '']: string[], path: string) =>
    `${device.padEnd(20)} ${has('T') ? type.padEnd(11) : ''}${size.padStart(9)} ${used.padStart(9)} ${free.padStart(9)} ${share.padStart(4)} ${path}`;
  const unit = has('h') ? 'Size' : `1${has('m') ? 'M' : 'K'}-blocks`;
  writeLines(run, [row('Filesystem', 'Type', [unit, 'Used', 'Available', 'Use%'], 'Mounted on')]);
  for (const mount of paths.length === 0 ? all : paths.map((path) => files.mountOf(resolvePath(run, path)))) {
    const { sizeBytes = Number.MAX_SAFE_INTEGER, path, volume } = mount;
    if (sizeBytes === Number.MAX_SAFE_INTEGER) noteNotRun(run, 'the size of disks in df', 'succeeds');
    const size = (sizeBytes === Number.MAX_SAFE_INTEGER ? assumedBytes : sizeBytes) / 1024;
    const own = volume !== undefined || path === '/dev/shm' ? Math.max(0, usedKilobytes(run, path) - 4) : 0;
    const used = files.isFull(path) ? size : own;
    const amounts = [size, used, Math.max(0, size - used)].map((kilobytes) => formatKilobytes(kilobytes, has));
    writeLines(run, [row(deviceOf(mount), mount.type, [...amounts, `${Math.round((100 * used) / size)}%`], path)]);
  }
};

const mount: ShellProgram = (run, args) => {
  const { options, paths } = readOptions(args, 'to');
  const { user, store } = run.environment.files;
  if (paths.length === 0) {
    const rows = mountTable(store.config)
      .split('\n')
      .slice(0, -1)
      .map((line) => line.split(' '));
    const shown = rows.filter(([, , type = '']) => options.t?.split(',').includes(type) ?? true);
    writeLines(
      run,
      shown.map(([device, path, type, flags]) => `${device} on ${path} type ${type} (${flags})`),
    );
  } else if (user.capabilities.includes('SYS_ADMIN')) noteNotRun(run, 'mount', 'succeeds');
  else failWithMessage(run, 'mount: permission denied (are you root?)');
};

/** The simulated programs that show files, by name. */
export const listingPrograms: Readonly<Record<string, ShellProgram>> = {
  ls,
  stat,
  readlink,
  realpath: readlink,
  find,
  du,
  df,
  mount,
};
