/** The builtins that change the shell itself: its variables, options, folder and traps. */

import { missing } from '../../../kernel/files/file-system.ts';
import { evaluateArithmetic } from './arithmetic.ts';
import { type CommandRun, isDash, noteNotRun, operands, type ShellProgram, setVariable, spend } from './command-run.ts';
import { compileScript, failShell, separatorOf } from './expansion.ts';
import { accessError, isDirectory, noteMissingFile, resolvePath, statFile } from './file-access.ts';
import { type ShellProcess, unwind } from './script.ts';
import { checkNesting } from './script-limits.ts';
import { signalName, signalNumbers } from './signals.ts';
import { collect, failWithMessage, readPiece, readWholeFile, takeCollected, writeLines } from './standard-streams.ts';
import {
  exportedVariables,
  parametersOf,
  saveVariable,
  setExported,
  setParameters,
  shellName,
  storeVariable,
} from './variables.ts';

const optionLetters: ReadonlyMap<string, string> = new Map(
  Object.entries({ errexit: 'e', nounset: 'u', xtrace: 'x', pipefail: 'p', noglob: 'f', allexport: 'a' }),
);

/** Applies options such as `-eu`, `+x` and `-o pipefail`. Returns the arguments after them, if those are parameters. */
export function applyOptions(proc: ShellProcess, args: readonly string[]): readonly string[] | undefined {
  for (let at = 0; at < args.length; at++) {
    const arg = args[at] ?? '';
    if (arg === '--' || !/^[-+]/.test(arg)) return args.slice(arg === '--' ? at + 1 : at);
    for (const written of arg.startsWith('--') ? '' : arg.replace(/[^euxfao]/g, '')) {
      const letter = written === 'o' ? (optionLetters.get(args[++at] ?? '') ?? '') : written;
      proc.options = (proc.options ?? '').replace(letter, '') + (arg.startsWith('-') ? letter : '');
    }
  }
  return undefined;
}

/** The program `printenv`. */
export function printVariables(run: CommandRun, args: readonly string[]): void {
  const names = operands(args);
  const all = environmentOf(run);
  const values = names.flatMap((name) => all.find((one) => one[0] === name)?.[1] ?? []);
  writeLines(run, names.length > 0 ? values : all.map((one) => one.join('=')));
  if (values.length < names.length) run.status = 1;
}

function environmentOf(run: CommandRun): [string, string][] {
  spend(run, run.proc.variables.size + Math.max(0, run.proc.variableBytes) / 200);
  return exportedVariables(run.proc);
}

/** Runs `export`, `local`, `readonly` or `declare`. */
const declare: ShellProgram = (run, args) => {
  const { proc, call } = run;
  const [builtin] = call.argv;
  const scope = proc.frames.findLast((frame) => frame.kind === 'scope' && frame.of === 'function');
  if (builtin === 'export' && operands(args).length === 0) {
    // As bash, which quotes the values.
    const all = environmentOf(run).sort(([a], [b]) => (a < b ? -1 : 1));
    writeLines(
      run,
      all.map(([name, value]) => `declare -x ${name}="${value.replace(/["\\$`]/g, '\\$&')}"`),
    );
  }
  for (const arg of operands(args)) {
    const [name = ''] = arg.split('=', 1);
    if (
      scope?.kind === 'scope' &&
      (builtin === 'local' || builtin === 'declare') &&
      !scope.saved.some(([one]) => one === name)
    )
      scope.saved.push(saveVariable(proc, name));
    if (name !== arg) setVariable(run, name, arg.slice(name.length + 1));
    else if (builtin === 'local') setVariable(run, name, '');
    if (builtin === 'export' || args.includes('-x')) setExported(proc, name, true);
  }
};

const read: ShellProgram = (run, args) => {
  const { buffer } = run.call;
  const piece = readPiece(run, [], true);
  buffer.isHeld = true;
  collect(run, buffer, piece);
  if (piece.endsWith('\n')) run.isUnfinished = false;
  else if (run.isUnfinished) return;
  else run.status = 1;
  let rest = takeCollected(buffer).replace(/\n$/, '');
  if (!args.some((arg) => /^-\w*r/.test(arg))) rest = rest.replace(/\\(.)/g, '$1');
  if (run.proc.variables.get('IFS')?.includes(' ') !== false) rest = rest.trim();
  const names = operands(args);
  for (const [i, name] of (names.length > 0 ? names : ['REPLY']).entries()) {
    const found = i < names.length - 1 ? separatorOf(run).exec(rest) : null;
    setVariable(run, name, rest.slice(0, found?.index));
    rest = found === null ? '' : rest.slice(found.index + found[0].length);
  }
};

/** Returns whether a missing file may be one of the image, and notes that. */
function mayBeInImage(run: CommandRun, path: string): boolean {
  const { guesses } = run.script;
  noteMissingFile(run, path, 'succeeds');
  return guesses !== run.script.guesses;
}

const source: ShellProgram = (run, [path = '']) => {
  const text = readWholeFile(run, path);
  checkNesting(run.proc.frames.length);
  if (text !== undefined) run.proc.frames.push({ kind: 'scope', saved: [], of: 'file' }, compileScript(run, text));
  else if (mayBeInImage(run, path)) return;
  else if (run.proc.options?.includes('B')) failWithMessage(run, `bash: ${path}: No such file or directory`);
  else failShell(run, `.: can't open '${path}': No such file or directory`);
};

const trap: ShellProgram = (run, args) => {
  const { proc } = run;
  const [command = '', ...signals] = args[0] === '--' ? args.slice(1) : args;
  proc.traps ??= new Map();
  for (const name of (signals.length === 0 ? [command] : signals).map(signalName)) {
    if (command === '-' || signals.length === 0) proc.traps.delete(name);
    else if (signalNumbers.has(name)) proc.traps.set(name, command);
    else noteNotRun(run, `trap ${name}`, 'succeeds');
  }
};

/** The builtins that change the shell, by name. */
export const builtins: Readonly<Record<string, ShellProgram>> = {
  export: declare,
  local: declare,
  readonly: declare,
  declare,
  read,
  trap,
  source: (run, args) =>
    isDash(run) ? failWithMessage(run, `${shellName(run.proc)}: source: not found`, 127) : source(run, args),
  '.': source,
  printenv: printVariables,
  set: ({ proc }, args) => {
    const parameters = applyOptions(proc, args);
    if (parameters !== undefined) setParameters(proc, parameters);
  },
  shift: (run, [count = '1']) => {
    const parameters = parametersOf(run.proc);
    spend(run, parameters.length / 4, 0);
    if (Number(count) <= parameters.length) setParameters(run.proc, parameters.slice(Number(count)));
    else run.status = 1;
  },
  unset: ({ proc }, args) => {
    if (args[0] === '-f')
      proc.functions = new Map([...(proc.functions ?? [])].filter(([name]) => !args.includes(name)));
    else for (const name of operands(args)) storeVariable(proc, name, undefined);
  },
  return: ({ script, proc }, [code]) => {
    const index = proc.frames.findLastIndex((frame) => frame.kind === 'scope' && frame.of !== undefined);
    unwind(script, proc, Math.max(0, index));
    if (code !== undefined) proc.status = Number(code) & 255;
  },
  let: (run, args) => {
    for (const arg of args) {
      spend(run, arg.length / 8);
      const value = evaluateArithmetic(arg, run.proc.variables, (name, one) => setVariable(run, name, `${one}`));
      if (Number.isNaN(value)) noteNotRun(run, arg, 'fails');
      run.status = value ? 0 : 1;
    }
  },
  cd: (run, [path = run.proc.variables.get('HOME') ?? '/root']) => {
    const error = statFile(run, path) && !isDirectory(run, path) ? 'Not a directory' : accessError(run, path, 'x');
    if (error === undefined || (error === missing && mayBeInImage(run, `${path}/*`)))
      run.proc.cwd = resolvePath(run, path);
    else failWithMessage(run, `${shellName(run.proc)}: cd: can't cd to ${path}: ${error}`, 2);
  },
};
