/** The simulated programs for archives, with which `kubectl cp` copies files in both directions. */

import { gunzipSync, gzipSync } from 'fflate';
import { keptBytesMax } from '../../../kernel/files/limits.ts';
import { decodeBytes, encodeBytes } from '../../../protocol/byte-text.ts';
import { type CommandRun, operands, type ShellProgram, spend } from './command-run.ts';
import { isDirectory, listFiles, noSuchFile, putFile, readFile, resolvePath, writeFile } from './file-access.ts';
import { byteCpuMs, checkSize } from './script-limits.ts';
import { failWithMessage, readAll, readWholeFile, writeOutput } from './standard-streams.ts';
import { readTar, type TarFile, writeTar } from './tar-format.ts';

interface TarOptions {
  action: string;
  archive: string;
  folder: string;
  isCompressed: boolean;
  isVerbose: boolean;
  paths: string[];
}

/** Parses options as `-xzf a.tgz -C /tmp` and `xzf a.tgz`. */
function parseTarOptions(args: readonly string[]): TarOptions {
  const options: TarOptions = {
    action: '',
    archive: '-',
    folder: '',
    isCompressed: false,
    isVerbose: false,
    paths: [],
  };
  for (let i = 0; i < args.length; i++) {
    const arg = args[i] ?? '';
    const letters = /^-[^-]/.test(arg) ? arg.slice(1) : i === 0 ? arg : '';
    if (letters === '') {
      const [, name, value = ''] = /^--(file|directory|[\w-]+)(?:=(.*))?$/.exec(arg) ?? [];
      if (name === undefined) options.paths.push(arg);
      else if (name === 'file') options.archive = value || (args[++i] ?? '-');
      else if (name === 'directory') options.folder = value || (args[++i] ?? '');
      else if (/^(create|extract|list)$/.test(name))
        options.action = { create: 'c', extract: 'x', list: 't' }[name] ?? '';
      continue;
    }
    for (const letter of letters) {
      if ('cxt'.includes(letter)) options.action = letter;
      else if (letter === 'f') options.archive = args[++i] ?? '-';
      else if (letter === 'C') options.folder = args[++i] ?? '';
      else if (letter === 'z') options.isCompressed = true;
      else if (letter === 'v') options.isVerbose = true;
    }
  }
  return options;
}

const tar: ShellProgram = (run, args) => {
  const options = parseTarOptions(args);
  if (options.action === 'c') createArchive(run, options);
  else if (options.action === '') failWithMessage(run, 'tar: no action: write one of c, x and t');
  else readArchive(run, options);
};

function createArchive(run: CommandRun, { archive, folder, isCompressed, isVerbose, paths }: TarOptions): void {
  run.cwd = resolvePath(run, folder || '.');
  let size = 0;
  const files = paths
    .flatMap((path) => filesBelow(run, path))
    .map(({ name, path }): TarFile => {
      const whole = readWholeFile(run, path, keptBytesMax);
      if (whole === undefined) failWithMessage(run, noSuchFile(run, 'tar', name));
      const text = whole ?? '';
      size += text.length + 1024;
      checkSize(size, keptBytesMax);
      spend(run, text.length / 200);
      return { name, content: encodeBytes(text) };
    });
  if (isVerbose) writeOutput(run, files.map(({ name }) => `${name}\n`).join(''), 'stderr');
  const bytes = writeTar(files);
  const text = decodeBytes(isCompressed ? gzipBytes(run, bytes) : bytes);
  if (archive === '-') writeOutput(run, text);
  else writeFile(run, archive, text);
}

/** Returns a file, or all files below a folder, with their names in the archive. */
function filesBelow(run: CommandRun, path: string): { name: string; path: string }[] {
  const absolutePath = resolvePath(run, path);
  const content = readFile(run, path);
  const below = listFiles(run).filter((file) => file.startsWith(absolutePath === '/' ? '/' : `${absolutePath}/`));
  if (content === undefined && below.length === 0 && !isDirectory(run, path)) {
    failWithMessage(run, `tar: ${path}: No such file or directory`);
    return [];
  }
  const nameOf = (file: string) => (path.replace(/\/$/, '') + file.slice(absolutePath.length)).replace(/^\/+/, '');
  const found = content === undefined ? below : [absolutePath];
  return found.map((file) => ({ name: nameOf(file), path: file }));
}

function readArchive(run: CommandRun, { action, archive, folder, isVerbose, paths }: TarOptions): void {
  const text =
    archive === '-' ? readAll(run, [], { bytesMax: keptBytesMax }) : readWholeFile(run, archive, keptBytesMax);
  if (text === undefined) {
    failWithMessage(run, `tar: can't open '${archive}': No such file or directory`);
    return;
  }
  spend(run, text.length / 200);
  const packed = encodeBytes(text);
  const bytes = isGzip(packed) ? gunzipBytes(run, packed) : packed;
  const files = typeof bytes === 'string' ? undefined : readTar(bytes);
  if (files === undefined) {
    failWithMessage(run, `tar: ${typeof bytes === 'string' ? bytes : 'invalid tar magic'}`);
    return;
  }
  const chosen = files.filter(({ name }) => paths.length === 0 || paths.some((path) => isWithin(name, path)));
  if (action === 't' || isVerbose) writeOutput(run, chosen.map(({ name }) => `${name}\n`).join(''));
  if (action === 't') return;
  run.cwd = resolvePath(run, folder || '.');
  for (const { name, content } of chosen) putFile(run, name.replace(/^\/+/, ''), decodeBytes(content));
}

function isWithin(name: string, path: string): boolean {
  const folder = path.replace(/^\.?\/|\/$/g, '');
  return folder === '' || name === folder || name.replace(/^\.\//, '').startsWith(`${folder}/`);
}

/** Compresses or restores files, or the standard input. */
function packer(name: string, isPacking: boolean): ShellProgram {
  return (run, args) => {
    const isRestoring = !isPacking || args.some((arg) => /^-[a-z]*d/.test(arg));
    const paths = operands(args);
    const isToOutput = name === 'zcat' || args.some((arg) => /^-[a-z]*c/.test(arg)) || paths.length === 0;
    const input = paths.length === 0 || paths.includes('-') ? readAll(run) : '';
    for (const path of paths.length === 0 ? ['-'] : paths) {
      const text = path === '-' ? input : readWholeFile(run, path);
      if (text === undefined) return failWithMessage(run, noSuchFile(run, name, path));
      const bytes = encodeBytes(text);
      const result = isRestoring ? gunzipBytes(run, bytes) : gzipBytes(run, bytes);
      if (typeof result === 'string') failWithMessage(run, `${name}: ${result}`);
      else if (isToOutput) writeOutput(run, decodeBytes(result));
      else {
        writeFile(run, isRestoring ? path.replace(/\.gz$/, '') : `${path}.gz`, decodeBytes(result));
        if (!args.includes('-k')) writeFile(run, path, undefined);
      }
    }
  };
}

/** The simulated programs for archives, by name. */
export const archivePrograms: Readonly<Record<string, ShellProgram>> = {
  tar,
  gzip: packer('gzip', true),
  gunzip: packer('gunzip', false),
  zcat: packer('zcat', false),
};

/** The largest file that is restored, in bytes: a short archive may stand for a very long file. */
const restoredBytesMax = 64 * 1024 * 1024;

/** Returns whether bytes begin as a gzip file does. */
function isGzip(bytes: Uint8Array): boolean {
  return bytes[0] === 0x1f && bytes[1] === 0x8b;
}

/** Returns a gzip file with bytes. It has no time and no name, so that the same bytes always give the same file. */
function gzipBytes(run: CommandRun, bytes: Uint8Array): Uint8Array {
  spend(run, 100 + bytes.length / 40);
  return gzipSync(bytes, { mtime: 0 });
}

/** Returns the bytes in a gzip file, or what is wrong with it. */
function gunzipBytes(run: CommandRun, file: Uint8Array): Uint8Array | string {
  if (!isGzip(file)) return 'invalid magic';
  // The last four bytes are the length of the content.
  const length = file.length < 18 ? 0 : new DataView(file.buffer, file.byteOffset).getUint32(file.length - 4, true);
  if (length > restoredBytesMax) return `corrupted data, or more than ${restoredBytesMax / 1024 / 1024} MiB`;
  // A file that lies about its length is still inflated to its end, by up to a thousand times its size.
  spend(run, 100 + Math.max(length, Math.min(file.length * 1000, restoredBytesMax)) / 400, length * byteCpuMs);
  try {
    return gunzipSync(file, { out: new Uint8Array(length) });
  } catch {
    return 'corrupted data';
  }
}
