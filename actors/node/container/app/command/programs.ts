/** The programs that every image is assumed to have, as far as they matter for a pod or for somebody who tries them. */

import { md5, sha1 } from '@noble/hashes/legacy.js';
import { sha256, sha512 } from '@noble/hashes/sha2.js';
import { bytesToHex } from '@noble/hashes/utils.js';
import { encodeBytes } from '../../../../../protocol/byte-text.ts';
import { withoutTrailing } from '../../../../../protocol/cut-text.ts';
import { parseDuration } from '../../../../../protocol/flags.ts';
import { archivePrograms } from './archive-programs.ts';
import { evaluateArithmetic } from './arithmetic.ts';
import {
  type CommandRun,
  failWithMessage,
  inputOf,
  isDirectory,
  noSuchFile,
  noteMissingFile,
  noteNotRun,
  operands,
  readFile,
  readInput,
  readLine,
  resolvePath,
  type ShellProgram,
  writeOutput,
} from './command-run.ts';
import { formatDate, plainFormat } from './date-format.ts';
import { filePrograms } from './file-programs.ts';
import { gpuPrograms } from './gpu-programs.ts';
import { largeFilePrograms } from './large-files.ts';
import { networkPrograms } from './network-programs.ts';
import { formatText, valueCount } from './printf.ts';
import { textPrograms } from './text-programs.ts';

/** Programs without a visible effect. They succeed at once. */
const silentPrograms = ['chmod', 'chown', 'mkdir', 'rmdir', 'sync', 'ulimit', 'umask', 'stty', 'clear', 'set'];
/** Programs whose effect is not simulated. They succeed at once too. */
const skippedPrograms = ['apk', 'apt-get', 'git', 'ln', 'sysctl', 'mount', 'trap', 'unset', 'alias', 'shift', 'local'];

const succeed: ShellProgram = (run) => {
  run.status = 0;
};
const fail: ShellProgram = (run) => {
  run.status = 1;
};

/** Waits for the commands in the background: for all, for the last one (`$!`), or for the one that ends first (`-n`). */
const wait: ShellProgram = (run, args) => {
  const jobs = [...run.jobEndsMs];
  if (args[0] === '-n') jobs.sort((a, b) => b - a);
  const awaited = jobs.splice(args.length === 1 ? -1 : 0);
  run.atMs = awaited.reduce((a, b) => Math.max(a, b), run.atMs);
  run.jobEndsMs = jobs;
};

function checksumProgram(name: string, hash: (bytes: Uint8Array) => Uint8Array): ShellProgram {
  const sumOf = (text: string) => bytesToHex(hash(encodeBytes(text)));
  const check: ShellProgram = (run, paths) => {
    for (const line of inputOf(run, name, paths).split('\n')) {
      const [, sum, path = ''] = /^([0-9a-f]+) [ *](.+)$/.exec(line) ?? [];
      if (sum === undefined) continue;
      const content = readFile(run, path);
      const isSame = content !== undefined && sumOf(content) === sum;
      writeOutput(run, `${path}: ${isSame ? 'OK' : 'FAILED'}\n`);
      if (!isSame) run.status = 1;
    }
  };
  return (run, args) => {
    const paths = operands(args);
    if (args.some((arg) => /^-[a-z]*c/.test(arg))) {
      check(run, paths);
      return;
    }
    for (const path of paths.length === 0 ? ['-'] : paths) {
      const text = path === '-' ? readInput(run) : readFile(run, path);
      if (run.end === 'reads') return;
      if (text === undefined) failWithMessage(run, noSuchFile(run, name, path));
      else writeOutput(run, `${sumOf(text)}  ${path}\n`);
    }
  };
}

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
  ...textPrograms,
  ...networkPrograms,
  ...archivePrograms,
  ...checksumPrograms,
  ...largeFilePrograms,
  ...gpuPrograms,
  true: succeed,
  ':': succeed,
  false: fail,
  exit: (run, args) => {
    run.status = args[0] === undefined ? run.status : Number(args[0]) & 255;
    run.end = 'exits';
  },
  break: (run) => {
    run.isBroken = true;
  },
  sleep,
  wait,
  echo: (run, args) => {
    const options = /^-[neE]+$/.exec(args[0] ?? '')?.[0] ?? '';
    const text = (options === '' ? args : args.slice(1)).join(' ');
    writeOutput(run, (options.includes('e') ? unescapeText(text) : text) + (options.includes('n') ? '' : '\n'));
  },
  printf: (run, [format = '', ...args]) => {
    const text = unescapeText(format);
    const count = valueCount(text);
    // The format is used again for further arguments.
    const turns = count === 0 ? 1 : Math.max(1, Math.ceil(args.length / count));
    for (let i = 0; i < turns; i++) writeOutput(run, formatText(text, args.slice(i * count, (i + 1) * count)));
  },
  test: (run, args) => {
    run.status = evaluateTest(run, args) ? 0 : 1;
  },
  '[': (run, args) => {
    run.status = evaluateTest(run, args.slice(0, -1)) ? 0 : 1;
  },
  '[[': (run, args) => {
    run.status = evaluateTest(run, args.slice(0, -1)) ? 0 : 1;
  },
  printenv: printVariables,
  export: (run, args) => {
    if (args.length === 0) {
      // As bash, which quotes the values.
      const names = Object.keys(run.variables).filter((name) => /^[A-Za-z_]/.test(name));
      for (const name of names.sort())
        writeOutput(run, `declare -x ${name}="${run.variables[name]?.replace(/["\\$`]/g, '\\$&')}"\n`);
    }
    for (const [, name = '', value = ''] of args.map((arg) => /^(\w+)=(.*)$/s.exec(arg) ?? [])) {
      if (name !== '') run.variables[name] = value;
    }
  },
  hostname: (run, args) => {
    const { ip = '' } = run.environment;
    writeOutput(run, `${args.some((arg) => /^-[iI]$/.test(arg)) ? ip : (run.variables.HOSTNAME ?? '')}\n`);
  },
  date: (run, args) => {
    const format = args.find((arg) => arg.startsWith('+'))?.slice(1);
    const { startedAt } = run.environment;
    if (startedAt === undefined) writeOutput(run, '\n');
    else writeOutput(run, `${formatDate(format ?? plainFormat, startedAt + run.atMs)}\n`);
  },
  pwd: (run) => writeOutput(run, `${run.cwd}\n`),
  cd: (run, [path = '/root']) => {
    if (isDirectory(run, path)) run.cwd = resolvePath(run, path);
    else failWithMessage(run, `sh: cd: can't cd to ${path}: No such file or directory`, 2);
  },
  seq: (run, args) => {
    const [from, to] = args.length > 1 ? [Number(args[0]), Number(args.at(-1))] : [1, Number(args[0])];
    let text = '';
    for (let i = from; i <= Math.min(to, from + 1000); i++) text += `${i}\n`;
    writeOutput(run, text);
  },
  expr: (run, args) => {
    const value = evaluateArithmetic(args.join(' '), {});
    if (Number.isNaN(value)) failWithMessage(run, 'expr: syntax error', 2);
    else writeOutput(run, `${value}\n`);
    if (value === 0) run.status = 1;
  },
  read: (run, args) => {
    const line = readLine(run);
    if (line === undefined) run.status = 1;
    const names = operands(args);
    const words = (line ?? '').split(/\s+/);
    names.forEach((name, i) => {
      run.variables[name] = i === names.length - 1 ? words.slice(i).join(' ') : (words[i] ?? '');
    });
  },
  id: (run, args) =>
    writeOutput(run, args.includes('-u') || args.includes('-g') ? '0\n' : 'uid=0(root) gid=0(root) groups=0(root)\n'),
  whoami: (run) => writeOutput(run, 'root\n'),
  tty: (run) => writeOutput(run, run.environment.hasTty ? '/dev/pts/0\n' : 'not a tty\n'),
  uname: (run, args) => {
    const host = run.variables.HOSTNAME ?? '';
    if (args.includes('-a')) writeOutput(run, `Linux ${host} 5.15.0 #1 SMP x86_64 GNU/Linux\n`);
    else writeOutput(run, `${{ '-n': host, '-r': '5.15.0', '-m': 'x86_64' }[args[0] ?? ''] ?? 'Linux'}\n`);
  },
  kill: (run, args) => {
    // Inside a container the kernel delivers only signals that the first process handles.
    const isTerm = !args.some((arg) => arg.startsWith('-')) || args.some((arg) => /^-(s?(SIG)?TERM|15)$/.test(arg));
    if (args.includes('1') && isTerm) run.terminatesAtMs ??= run.atMs;
  },
  nproc: (run) => writeOutput(run, '1\n'),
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

function unescapeText(text: string): string {
  return text.replaceAll('\\n', '\n').replaceAll('\\t', '\t').replaceAll('\\r', '\r').replaceAll('\\\\', '\\');
}

function sleep(run: CommandRun, args: readonly string[]): void {
  for (const arg of args) {
    if (arg === 'infinity' || arg === 'inf') {
      run.end = 'lasts';
      return;
    }
    const ms = parseDuration(
      /^[\d.]+$/.test(arg) ? `${arg}s` : arg.replace(/^(\d+)d$/, (_all, days) => `${days * 24}h`),
    );
    if (ms === undefined || ms < 0) {
      failWithMessage(run, `sleep: invalid number '${arg}'`);
      return;
    }
    run.atMs += ms;
  }
}

function printVariables(run: CommandRun, args: readonly string[]): void {
  const [name] = operands(args);
  if (name === undefined) writeOutput(run, allVariables(run));
  else if (run.variables[name] === undefined) run.status = 1;
  else writeOutput(run, `${run.variables[name]}\n`);
}

/** Returns all variables, formatted as `env` does. */
export function allVariables(run: CommandRun): string {
  return Object.entries(run.variables)
    .filter(([key]) => /^[a-z_]/i.test(key))
    .map(([key, value]) => `${key}=${value}\n`)
    .join('');
}

/** Evaluates the expression of `test`. */
function evaluateTest(run: CommandRun, args: readonly string[]): boolean {
  if (args[0] === '!') return !evaluateTest(run, args.slice(1));
  const [a = '', operator = '', b = ''] = args;
  if (args.length <= 1) return a !== '';
  if (args.length === 2) return evaluateUnaryTest(run, a, operator);
  if (operator === '=' || operator === '==') return a === b;
  if (operator === '!=') return a !== b;
  const [left, right] = [Number(a), Number(b)];
  const numeric: Record<string, boolean> = {
    '-eq': left === right,
    '-ne': left !== right,
    '-lt': left < right,
    '-le': left <= right,
    '-gt': left > right,
    '-ge': left >= right,
  };
  return numeric[operator] ?? false;
}

function evaluateUnaryTest(run: CommandRun, operator: string, operand: string): boolean {
  if (operator === '-z') return operand === '';
  if (operator === '-n') return operand !== '';
  if (readFile(run, operand) === undefined && !isDirectory(run, operand)) noteMissingFile(run, operand);
  if (operator === '-s') return (readFile(run, operand) ?? '') !== '';
  if (operator === '-d') return isDirectory(run, operand);
  if (operator === '-e' && isDirectory(run, operand)) return true;
  return readFile(run, operand) !== undefined;
}
