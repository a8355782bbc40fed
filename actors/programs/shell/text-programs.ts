/** The simulated programs that work with text from files or from the standard input. Most take it piece by piece. */

import { decodeBytes, encodeBytes } from '../../../protocol/byte-text.ts';
import { decodeBase64, decodeBase64Text } from '../../../protocol/kubernetes/base64.ts';
import { awk } from './awk.ts';
import { type CommandRun, memoOf, noteNotRun, operands, type ShellProgram, sleepFor, spend } from './command-run.ts';
import { appendFile, isSizeOnly, pieceBytes, readFile, sizeOfContent, writeFile } from './file-access.ts';
import { jq } from './jq.ts';
import { parseSize } from './large-files.ts';
import { compilePattern, isMatch } from './regular-expressions.ts';
import { byteCpuMs, checkSize } from './script-limits.ts';
import { sed } from './sed.ts';
import {
  failWithMessage,
  readAll,
  readLines,
  readPiece,
  splitLines,
  writeLines,
  writeOutput,
} from './standard-streams.ts';
import { wc } from './word-count.ts';

const cat: ShellProgram = (run, args) => {
  const paths = operands(args);
  if (paths[0] === '/dev/zero' && run.proc.stdio.output === 'null') run.proc.wait = { for: 'spin' };
  else writeOutput(run, readPiece(run, paths));
};

/** Parses a count of lines (`-n 5`, `-n5`, `-5`) or of bytes (`-c 1k`), by default 10 lines, and the paths. */
function parseCount(args: readonly string[]): { count: number; isBytes: boolean; isFrom: boolean; paths: string[] } {
  const rest: string[] = [];
  let text = '10';
  let isBytes = false;
  for (let i = 0; i < args.length; i++) {
    const [, letter, joined] = /^-(?=[nc\d])([nc]?)(.*)$/.exec(args[i] ?? '') ?? [];
    if (joined === undefined) rest.push(args[i] ?? '');
    else {
      text = joined || (args[++i] ?? '');
      isBytes = letter === 'c';
    }
  }
  return { count: parseSize(text.replace(/^\+/, '')), isBytes, isFrom: text.startsWith('+'), paths: operands(rest) };
}

/** Returns where the first lines or bytes of a piece end, and counts them off. */
function countOff(memo: { left: number }, piece: string, isBytes: boolean): number {
  let end = 0;
  if (isBytes) {
    end = Math.min(memo.left, piece.length);
    memo.left -= end;
  }
  for (; memo.left > 0 && end < piece.length; memo.left--) {
    end = piece.indexOf('\n', end) + 1;
    if (end === 0) return piece.length;
  }
  return end;
}

function refuseCount(run: CommandRun, name: string, args: readonly string[]): void {
  noteNotRun(run, `${name} ${args.join(' ')}`, 'fails');
  failWithMessage(run, `${name}: invalid number`);
}

const head: ShellProgram = (run, args) => {
  const { count, isBytes, paths } = parseCount(args);
  if (Number.isNaN(count)) return refuseCount(run, 'head', args);
  const memo = memoOf(run, () => ({ left: count }));
  const piece = count === 0 ? '' : readPiece(run, paths);
  const before = memo.left;
  writeOutput(run, piece.slice(0, countOff(memo, piece, isBytes)));
  if (!isBytes) spend(run, (before - memo.left) / 50);
  if (memo.left === 0) run.isUnfinished = false;
};

const tail: ShellProgram = (run, args) => {
  const isFollowing = args.some((arg) => /^-[a-zA-Z0-9]*[fF]$/.test(arg));
  const { count, isBytes, isFrom, paths } = parseCount(args.map((arg) => arg.replace(/^(-\d+)[fF]$/, '$1')));
  if (Number.isNaN(count)) return refuseCount(run, 'tail', args);
  const memo = memoOf(run, (): TailMemo => ({ left: Math.max(0, count - 1), kept: [], sizes: undefined }));
  if (memo.sizes !== undefined) return followFiles(run, paths, memo.sizes);
  if (isFrom) {
    const piece = readPiece(run, paths);
    writeOutput(run, piece.slice(countOff(memo, piece, isBytes)));
  } else keepLast(run, memo, { count, isBytes, paths });
  if (run.isUnfinished || !isFollowing) return;
  memo.sizes = paths.map((path) => sizeOfContent(readFile(run, path) ?? ''));
  run.isUnfinished = true;
};

interface TailMemo {
  /** The lines or bytes that are still to be skipped, the last ones so far, and the sizes of the files that it follows. */
  left: number;
  kept: string[];
  sizes: number[] | undefined;
}

function keepLast(run: CommandRun, memo: TailMemo, what: { count: number; isBytes: boolean; paths: string[] }): void {
  const { count, isBytes, paths } = what;
  const last = <Part extends string | string[]>(all: Part) => all.slice(Math.max(0, all.length - count)) as Part;
  memo.kept = isBytes
    ? [last(memo.kept.join('') + readPiece(run, paths))]
    : last(memo.kept.concat(readLines(run, paths)));
  run.call.bytes = memo.kept.reduce((sum, line) => sum + line.length + 1, 0);
  spend(run, memo.kept.length / 15 + (isBytes ? run.call.bytes / 5000 : 0), 0);
  checkSize(run.call.bytes);
  if (run.isUnfinished) return;
  if (isBytes) writeOutput(run, memo.kept.join(''));
  else writeLines(run, memo.kept);
  memo.kept = [];
}

/** Prints what was added to files. As BusyBox does, it looks once a second. */
function followFiles(run: CommandRun, paths: readonly string[], sizes: number[]): void {
  let isBehind = false;
  for (const [i, path] of paths.entries()) {
    const content = readFile(run, path) ?? '';
    const from = (sizes[i] ?? 0) > content.length ? 0 : (sizes[i] ?? 0);
    const piece = isSizeOnly(content) || from === content.length ? '' : content.slice(from, from + pieceBytes);
    writeOutput(run, piece);
    sizes[i] = from + piece.length;
    isBehind ||= piece.length === pieceBytes;
  }
  run.isUnfinished = true;
  if (!isBehind) sleepFor(run, paths.every((path) => path.startsWith('/dev/')) ? Number.POSITIVE_INFINITY : 1000);
}

const grep = (run: CommandRun, args: readonly string[]): void => {
  const flags = args.filter((arg) => /^-[a-zA-Z]+$/.test(arg) && arg !== '-e').join('');
  const [source = '', ...paths] = operands(args);
  const pattern = compilePattern(run, source, flags);
  const found = readLines(run, paths).filter((line) => isMatch(run, pattern, line) !== flags.includes('v'));
  const memo = memoOf(run, () => ({ count: 0 }));
  memo.count += found.length;
  run.status = memo.count > 0 ? 0 : 1;
  if (flags.includes('q')) run.isUnfinished &&= memo.count === 0;
  else if (!flags.includes('c')) writeLines(run, found);
  else if (!run.isUnfinished) writeOutput(run, `${memo.count}\n`);
};

const sort: ShellProgram = (run, args) => {
  const flags = args.filter((arg) => arg.startsWith('-')).join('');
  const lines = splitLines(run, readAll(run, operands(args), { isHeld: true }));
  spend(run, lines.length);
  const by = flags.includes('n')
    ? (a: string, b: string) => Number.parseFloat(a) - Number.parseFloat(b) || (a < b ? -1 : 1)
    : (a: string, b: string) => (a < b ? -1 : a > b ? 1 : 0);
  const sorted = lines.sort(by);
  if (flags.includes('r')) sorted.reverse();
  writeLines(run, flags.includes('u') ? [...new Set(sorted)] : sorted);
};

const uniq: ShellProgram = (run, args) => {
  const group = memoOf(run, () => ({ line: '', count: 0 }));
  const output: string[] = [];
  const endGroup = () => {
    if (group.count > 0)
      output.push(args.includes('-c') ? `${`${group.count}`.padStart(7)} ${group.line}` : group.line);
  };
  for (const line of readLines(run, operands(args))) {
    if (line !== group.line) endGroup();
    group.count = line === group.line ? group.count + 1 : 1;
    group.line = line;
  }
  if (!run.isUnfinished) endGroup();
  writeLines(run, output);
};

const tr: ShellProgram = (run, args) => {
  const [from = '', to = ''] = operands(args).map((set) => characters(run, set));
  const replacements = new Map([...from].map((c, i) => [c, args.includes('-d') ? '' : (to[i] ?? to.slice(-1))]));
  const piece = readPiece(run);
  spend(run, piece.length / 12, piece.length * byteCpuMs);
  writeOutput(run, Array.from(piece, (c) => replacements.get(c) ?? c).join(''));
};

function characters(run: CommandRun, set: string): string {
  spend(run, set.length / 10);
  return set
    .replaceAll('\\n', '\n')
    .replaceAll('\\t', '\t')
    .replaceAll('\\r', '\r')
    .replace(/\\0+/g, '\0')
    .replaceAll('[:upper:]', 'A-Z')
    .replaceAll('[:lower:]', 'a-z')
    .replace(/(.)-(.)/g, (all, first: string, last: string) => {
      let range = '';
      for (let code = first.charCodeAt(0); code <= last.charCodeAt(0); code++) range += String.fromCharCode(code);
      spend(run, range.length / 2, 0);
      return range || all;
    });
}

const cut: ShellProgram = (run, args) => {
  const flag = (letter: string) => {
    const at = args.findIndex((arg) => arg.startsWith(`-${letter}`));
    const arg = args[at];
    return arg === undefined ? undefined : arg.length > 2 ? arg.slice(2) : args[at + 1];
  };
  const delimiter = flag('d') ?? '\t';
  const fields = flag('f');
  const columns = flag('c');
  const list = fields ?? columns ?? '1';
  if (list.includes(',')) noteNotRun(run, `cut with the list ${list}`, 'succeeds');
  const [from = '', to = from] = list.split('-');
  const first = Number(from) || 1;
  const last = Number(to) || Number.POSITIVE_INFINITY;
  const cutLine = (line: string) => {
    spend(run, 0.25 + line.length / 30);
    const parts = fields === undefined ? [...line] : line.split(delimiter);
    return parts.slice(first - 1, last).join(fields === undefined ? '' : delimiter);
  };
  const paths = operands(args.filter((_, i) => !/^-[dfc]$/.test(args[i - 1] ?? '')));
  writeLines(run, readLines(run, paths).map(cutLine));
};

const tee: ShellProgram = (run, args) => {
  const paths = operands(args);
  if (run.call.memo === undefined && !args.includes('-a')) for (const path of paths) writeFile(run, path, '');
  run.call.memo = 'opened';
  const piece = readPiece(run);
  for (const path of paths) appendFile(run, path, piece);
  writeOutput(run, piece);
};

const base64: ShellProgram = (run, args) => {
  const text = readAll(run, operands(args));
  spend(run, text.length / 12);
  const isDecoding = args.includes('-d') || args.includes('--decode');
  const bytes = isDecoding ? decodeBase64(text) : encodeBytes(text);
  if (bytes === undefined) writeOutput(run, decodeBase64Text(text));
  else writeOutput(run, isDecoding ? decodeBytes(bytes) : `${bytes.toBase64()}\n`);
};

/** The simulated programs that work with text, by name. */
export const textPrograms: Readonly<Record<string, ShellProgram>> = {
  cat,
  head,
  tail,
  grep,
  egrep: (run, args) => grep(run, ['-E', ...args]),
  fgrep: (run, args) => grep(run, ['-F', ...args]),
  wc,
  sort,
  uniq,
  tr,
  cut,
  sed,
  awk,
  gawk: awk,
  jq,
  tee,
  base64,
};
