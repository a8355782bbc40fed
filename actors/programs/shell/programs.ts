/** The programs that every image is assumed to have, as far as they matter for a pod or for somebody who tries them. */

import { md5, sha1 } from '@noble/hashes/legacy.js';
import { sha256, sha512 } from '@noble/hashes/sha2.js';
import { encodeBytes } from '../../../protocol/byte-text.ts';
import { withoutTrailing } from '../../../protocol/cut-text.ts';
import { archivePrograms } from './archive-programs.ts';
import { evaluateArithmetic } from './arithmetic.ts';
import { type CommandRun, memoOf, noteNotRun, operands, type ShellProgram, spend } from './command-run.ts';
import { test } from './conditions.ts';
import { formatDate, plainFormat } from './date-format.ts';
import { dnsPrograms } from './dns-programs.ts';
import { noSuchFile, pieceBytes } from './file-access.ts';
import { filePrograms } from './file-programs.ts';
import { gpuPrograms } from './gpu-programs.ts';
import { hexdump } from './hexdump.ts';
import { curl, wget } from './http-programs.ts';
import { kernelPrograms } from './kernel-programs.ts';
import { kubectl } from './kubectl/kubectl.ts';
import { largeFilePrograms } from './large-files.ts';
import { listingPrograms } from './listing-programs.ts';
import { networkPrograms } from './network-programs.ts';
import { ownerPrograms } from './owner-programs.ts';
import { formatText, unescapeText, valueCount } from './printf.ts';
import { checkSize } from './script-limits.ts';
import { failWithMessage, readAll, readWholeFile, splitLines, writeOutput } from './standard-streams.ts';
import { textPrograms } from './text-programs.ts';

/** Programs without a visible effect. They succeed at once. */
const silentPrograms = ['sync', 'ulimit', 'stty', 'clear'];
/** Programs whose effect is not simulated. They succeed at once too. */
const skippedPrograms = ['git', 'alias'];

const succeed: ShellProgram = (run) => {
  run.status = 0;
};
const fail: ShellProgram = (run) => {
  run.status = 1;
};

function checksumProgram(name: string, hash: (bytes: Uint8Array) => Uint8Array): ShellProgram {
  const sumOf = (run: CommandRun, text: string) => {
    spend(run, text.length / 100);
    return hash(encodeBytes(text)).toHex();
  };
  const check: ShellProgram = (run, paths) => {
    for (const line of splitLines(run, readAll(run, paths))) {
      const [, sum, path = ''] = /^([0-9a-f]+) [ *](.+)$/.exec(line) ?? [];
      if (sum === undefined) continue;
      const content = readWholeFile(run, path);
      const isSame = content !== undefined && sumOf(run, content) === sum;
      writeOutput(run, `${path}: ${isSame ? 'OK' : 'FAILED'}\n`);
      if (!isSame) run.status = 1;
    }
  };
  return (run, args) => {
    const paths = operands(args);
    if (args.some((arg) => /^-[a-z]*c/.test(arg))) check(run, paths);
    else if (paths[0] === '/dev/zero') run.proc.wait = { for: 'spin' };
    else {
      const input = paths.length === 0 || paths.includes('-') ? readAll(run) : '';
      for (const path of paths.length === 0 ? ['-'] : paths) {
        const text = path === '-' ? input : readWholeFile(run, path);
        if (text === undefined) failWithMessage(run, noSuchFile(run, name, path));
        else writeOutput(run, `${sumOf(run, text)}  ${path}\n`);
      }
    }
  };
}

/** The numbers that `seq` prints in one call. */
const numbersPerCall = 2000;

const seq: ShellProgram = (run, args) => {
  const texts = args.filter((arg) => !/^-[a-z]/.test(arg));
  const numbers = texts.map(Number);
  if (texts.length === 0 || numbers.some(Number.isNaN)) {
    failWithMessage(run, 'Usage: seq [FIRST [INC]] LAST');
    return;
  }
  const [first = 1, step = 1] = numbers.slice(0, -1);
  const last = numbers.at(-1) ?? 0;
  const digits = Math.min(20, Math.max(0, ...texts.slice(0, -1).map((text) => text.split('.')[1]?.length ?? 0)));
  const memo = memoOf(run, () => ({ count: 0 }));
  let text = '';
  for (let i = 0; i < numbersPerCall; i++) {
    const number = first + step * memo.count++;
    run.isUnfinished = step < 0 ? number >= last - 1e-9 : number <= last + 1e-9;
    if (!run.isUnfinished) break;
    spend(run, 0.25);
    text += `${digits === 0 ? number : number.toFixed(digits)}\n`;
  }
  writeOutput(run, text);
};

const yes: ShellProgram = (run, args) => {
  const line = `${args.length === 0 ? 'y' : args.join(' ')}\n`;
  if (run.proc.stdio.output === 'null') run.proc.wait = { for: 'spin' };
  else writeOutput(run, line.repeat(Math.ceil(pieceBytes / 8 / line.length)));
  run.isUnfinished = true;
};

const printf: ShellProgram = (run, [format = '', ...args]) => {
  spend(run, format.length / 20);
  const text = unescapeText(format);
  const count = valueCount(text);
  let output = '';
  // The format is used again for further arguments.
  for (let at = 0; at === 0 || at < args.length; at += count || Number.POSITIVE_INFINITY) {
    spend(run, count / 4 + text.length / 200);
    output += formatText(text, args.slice(at, at + count));
    checkSize(output.length);
  }
  writeOutput(run, output);
};

/** The simulated programs for checksums, by name. */
const checksumPrograms: Readonly<Record<string, ShellProgram>> = {
  md5sum: checksumProgram('md5sum', md5),
  sha1sum: checksumProgram('sha1sum', sha1),
  sha256sum: checksumProgram('sha256sum', sha256),
  sha512sum: checksumProgram('sha512sum', sha512),
};

/** All simulated programs, by name. */
export const shellPrograms: Readonly<Record<string, ShellProgram>> = {
  ...Object.fromEntries(silentPrograms.map((name) => [name, succeed])),
  ...Object.fromEntries(skippedPrograms.map((name) => [name, (run: CommandRun) => noteNotRun(run, name, 'succeeds')])),
  ...filePrograms,
  ...listingPrograms,
  ...ownerPrograms,
  ...textPrograms,
  ...networkPrograms,
  curl,
  wget,
  kubectl,
  ...archivePrograms,
  ...checksumPrograms,
  ...largeFilePrograms,
  ...gpuPrograms,
  ...dnsPrograms,
  ...kernelPrograms,
  true: succeed,
  ':': succeed,
  false: fail,
  echo: (run, args) => {
    const options = /^-[neE]+$/.exec(args[0] ?? '')?.[0] ?? '';
    const text = (options === '' ? args : args.slice(1)).join(' ');
    if (options.includes('e')) spend(run, text.length / 20);
    writeOutput(run, (options.includes('e') ? unescapeText(text) : text) + (options.includes('n') ? '' : '\n'));
  },
  printf,
  test,
  '[': test,
  date: (run, args) => {
    const format = args.find((arg) => arg.startsWith('+'))?.slice(1);
    writeOutput(run, `${formatDate(format ?? plainFormat, run.environment.dateMs)}\n`);
  },
  pwd: (run) => writeOutput(run, `${run.cwd}\n`),
  hexdump,
  seq,
  yes,
  expr: (run, args) => {
    spend(run, args.join('').length / 8);
    const value = evaluateArithmetic(args.join(' '), new Map());
    const onTexts = args.find((arg) => /^(:|=|match|length|substr|index)$/.test(arg));
    if (onTexts !== undefined) noteNotRun(run, `expr ${onTexts}`, 'fails');
    if (Number.isNaN(value)) failWithMessage(run, 'expr: syntax error', 2);
    else writeOutput(run, `${value}\n`);
    if (value === 0) run.status = 1;
  },
  tty: (run) => writeOutput(run, run.environment.hasTty ? '/dev/pts/0\n' : 'not a tty\n'),
  basename: (run, [path = '', suffix = '']) => {
    const name = withoutTrailing(path, '/').replace(/^.*\//, '');
    writeOutput(run, `${suffix !== '' && name.endsWith(suffix) ? name.slice(0, -suffix.length) : name}\n`);
  },
  dirname: (run, [path = '']) =>
    writeOutput(run, `${/^(.*)\/[^/]*$/.exec(path)?.[1] || (path.startsWith('/') ? '/' : '.')}\n`),
  ps: (run, args) => {
    const { processes = [] } = run.environment;
    const lines = [...processes, `ps ${args.join(' ')}`.trimEnd()];
    const rows = lines.map((line, i) => `${`${i === 0 ? 1 : 6 + i}`.padStart(5)} root      0:00 ${line}\n`);
    writeOutput(run, `PID   USER     TIME  COMMAND\n${rows.join('')}`);
  },
};
