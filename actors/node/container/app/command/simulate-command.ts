/** The simulation of a command: when and how it ends, what it prints and which files it writes. Nothing really runs. */

import type { CommandReply } from '../../../../../protocol/container-program.ts';
import { withoutTrailing } from '../../../../../protocol/cut-text.ts';
import { evaluateArithmetic } from './arithmetic.ts';
import {
  type CommandOutcome,
  type CommandRun,
  captureOutput,
  failWithMessage,
  makeRun,
  noteNotRun,
  readFile,
  readInput,
  type ShellEnvironment,
  type ShellProgram,
  type ShellState,
  writeFile,
  writeOutput,
} from './command-run.ts';
import { findIgnoredOption } from './ignored-options.ts';
import { allVariables, shellPrograms } from './programs.ts';
import { findUnknownSyntax, parseScript, type ShellScript } from './shell.ts';
import { parameterVariables, parseShellArguments } from './shell-arguments.ts';
import { runForWords } from './xargs.ts';

/** The most loop iterations that are simulated. A loop that takes longer is assumed to be endless. */
const maxIterations = 10_000;
/** The limit for a command whose output somebody watches. */
const maxIterationsWatched = 100_000;

/** Simulates a command. */
export function simulateCommand(argv: readonly string[], surroundings: ShellEnvironment): CommandOutcome {
  const run = makeRun(surroundings);
  runProgram(run, argv);
  return outcomeOf(run);
}

/** Simulates a line that is typed into a shell, and returns the shell's state after it. */
export function simulateLine(line: string, state: ShellState, surroundings: ShellEnvironment): CommandOutcome {
  const run = makeRun({ ...surroundings, env: state.variables, cwd: state.cwd });
  run.status = state.status;
  runText(run, line);
  const { variables, cwd, status } = run;
  const shell = { variables, cwd, status, hasExited: run.end === 'exits', unread: run.stdin.text };
  return { ...outcomeOf(run), shell };
}

function outcomeOf(run: CommandRun): CommandOutcome {
  const { end = 'exits', atMs, status, printed, effects, notRun, query, terminatesAtMs } = run;
  const output = printed.map((piece) => piece.text).join('');
  const outcome: CommandOutcome = { end, atMs, exitCode: status, output, printed, effects, notRun };
  if (query !== undefined) outcome.inquiry = query;
  if (terminatesAtMs !== undefined) outcome.terminatesAtMs = terminatesAtMs;
  return outcome;
}

const shell: ShellProgram = (run, args) => {
  const { script, file, parameters } = parseShellArguments(args);
  Object.assign(run.variables, parameterVariables(parameters));
  // A mounted script file is simulated. One of the image itself counts as the image's program.
  if (file !== undefined) runFile(run, file);
  else {
    const text = script ?? readInput(run);
    if (run.end !== 'reads') runText(run, text);
  }
  if (run.end === 'exits') run.end = undefined;
};

/** The simulated programs, including those that run other programs. */
const knownPrograms: Readonly<Record<string, ShellProgram>> = {
  ...shellPrograms,
  sh: shell,
  bash: shell,
  ash: shell,
  dash: shell,
  exec: (run, args) => {
    if (args.length === 0) return;
    runProgram(run, args);
    run.end ??= 'exits';
  },
  env: (run, args) => {
    const words = [...args];
    for (let word = words[0]; word !== undefined && /^\w+=/.test(word); word = words[0]) {
      run.variables[word.slice(0, word.indexOf('='))] = word.slice(word.indexOf('=') + 1);
      words.shift();
    }
    if (words.length > 0) runProgram(run, words);
    else writeOutput(run, allVariables(run));
  },
  timeout: (run, args) =>
    runProgram(
      run,
      args.filter((arg, i) => i > 0 || !/^\d/.test(arg)),
    ),
  xargs: (run, args) => runForWords(run, args, (argv) => runProgram(run, argv)),
  which: findPrograms,
  command: (run, args) => (args[0] === '-v' ? findPrograms(run, args.slice(1)) : runProgram(run, args)),
  type: findPrograms,
};

/** Builtins of the shell, which do not exist as files. */
const builtIns: ReadonlySet<string> = new Set([
  ...[
    'cd',
    'export',
    'exit',
    'read',
    'set',
    'trap',
    ':',
    'break',
    'umask',
    'ulimit',
    'wait',
    'unset',
    'alias',
    'shift',
  ],
  ...['local', 'exec', 'command', 'type'],
  ...['.', 'source', 'eval', 'case', 'esac', 'continue', 'return', 'function', 'readonly', 'getopts', 'let', 'hash'],
]);

/** Returns whether a command is simulated, and not a program of an image. */
export function isKnownCommand(argv: readonly string[]): boolean {
  return argv[0] !== undefined && Object.hasOwn(knownPrograms, baseName(argv[0]));
}

/** Returns whether a command exists as a file, so that it runs without a shell. */
export function isFile(name: string): boolean {
  return Object.hasOwn(knownPrograms, baseName(name)) && !builtIns.has(baseName(name));
}

function findPrograms(run: CommandRun, names: readonly string[]): void {
  for (const name of names) {
    if (isFile(name)) writeOutput(run, `/bin/${baseName(name)}\n`);
    else if (run.environment.hasProgram?.(name)) writeOutput(run, `/usr/local/bin/${name}\n`);
    else if (isKnownCommand([name])) writeOutput(run, `${name}\n`);
    else run.status = 1;
  }
}

/** Runs one program. Its arguments are already expanded. */
function runProgram(run: CommandRun, argv: readonly string[]): void {
  const [name = '', ...args] = argv;
  const program = Object.hasOwn(knownPrograms, baseName(name)) ? knownPrograms[baseName(name)] : undefined;
  const { replyOf } = run.environment;
  // What a shell runs is asked for by itself.
  const reply = program === shell ? undefined : replyOf?.(argv);
  if (reply !== undefined) answer(run, reply);
  else if (program === undefined) runUnknown(run, argv);
  else {
    program(run, args);
    const option = findIgnoredOption(baseName(name), args);
    if (option !== undefined) noteNotRun(run, `${baseName(name)} ${option}`, 'succeeds');
  }
}

/** Guesses what a program does that is not simulated. */
function runUnknown(run: CommandRun, argv: readonly string[]): void {
  const [name = ''] = argv;
  const { hasProgram, lacksProgram } = run.environment;
  const option = codeOptionOf(argv);
  const what = option === undefined ? name : `${baseName(name)} ${option}`;
  if (!builtIns.has(name) && run.variables.PATH === run.environment.env.PATH && lacksProgram?.(name))
    failWithMessage(run, `sh: ${name}: not found`, 127);
  else if (hasProgram === undefined) serve(run, what);
  else if (option === undefined && hasProgram(name)) noteNotRun(run, what, 'succeeds');
  else {
    const code = `Troupe runs no ${baseName(name)} code; say what it answers with "commands" of the image`;
    failWithMessage(run, option === undefined ? `sh: ${name}: not found` : `${baseName(name)}: ${code}`, 127);
    noteNotRun(run, what, 'fails');
  }
}

function serve(run: CommandRun, what: string): void {
  run.end = 'serves';
  noteNotRun(run, what, 'serves');
}

/** Does what the image says that a command answers. */
function answer(run: CommandRun, { output = '', errors = '', exitCode = 0, afterMs = 0 }: CommandReply): void {
  run.atMs += afterMs;
  writeOutput(run, output);
  writeOutput(run, errors, 'stderr');
  run.status = exitCode;
}

/** Returns the option with which a command has code of a programming language in its arguments. */
function codeOptionOf([name = '', ...args]: readonly string[]): string | undefined {
  const isLanguage = /^(python[\d.]*|perl|ruby|node|php)$/.test(baseName(name));
  return isLanguage ? args.find((arg) => /^-(c|e|r|pe|ne)$/.test(arg)) : undefined;
}

/** Runs a script, as `sh -c` does. */
function runText(run: CommandRun, text: string): void {
  for (const syntax of findUnknownSyntax(text)) noteNotRun(run, syntax, 'succeeds');
  runScript(run, parseScript(text));
}

function runFile(run: CommandRun, path: string): void {
  const text = readFile(run, path);
  if (text !== undefined) runText(run, text);
  else if (run.environment.hasProgram === undefined) serve(run, path);
  else {
    failWithMessage(run, `sh: can't open '${path}': No such file or directory`, 2);
    noteNotRun(run, path, 'fails');
  }
}

function baseName(path: string): string {
  return path.slice(path.lastIndexOf('/') + 1);
}

function hasStopped(run: CommandRun): boolean {
  return run.end !== undefined || run.isBroken;
}

function runScript(run: CommandRun, script: ShellScript): void {
  if (hasStopped(run)) return;
  if (script.kind === 'run') runWords(run, script);
  else if (script.kind === 'list') runList(run, script);
  else if (script.kind === 'while') runWhile(run, script);
  else if (script.kind === 'for') runFor(run, script);
  else {
    runScript(run, script.test);
    if (run.status === 0) runScript(run, script.then);
    else if (script.otherwise !== undefined) runScript(run, script.otherwise);
    else run.status = 0;
  }
}

function runList(run: CommandRun, { items }: Extract<ShellScript, { kind: 'list' }>): void {
  let before: string = ';';
  let { stdin } = run;
  for (const { script, link } of items) {
    const isSkipped = (before === '&&' && run.status !== 0) || (before === '||' && run.status === 0);
    const { atMs } = run;
    if (before !== '|') stdin = run.stdin;
    if (isSkipped) before = link;
    else {
      if (link === '|') run.stdin = { text: captureOutput(run, () => runScript(run, script)), isOpen: false };
      else runScript(run, script);
      if (before === '|' && link !== '|') run.stdin = stdin;
      if (hasStopped(run)) return;
      if (link === '&') [run.jobEndsMs, run.atMs] = [[...run.jobEndsMs, run.atMs], atMs];
      before = link;
    }
  }
}

function runWhile(run: CommandRun, { until, test, body }: Extract<ShellScript, { kind: 'while' }>): void {
  const { untilMs } = run.environment;
  const maxTurns = untilMs === undefined ? maxIterations : maxIterationsWatched;
  for (; run.iterations < maxTurns; run.iterations++) {
    if (untilMs !== undefined && run.atMs > untilMs) break;
    const { atMs } = run;
    runScript(run, test);
    if (hasStopped(run)) return;
    if ((run.status === 0) === until) {
      run.status = 0;
      return;
    }
    runScript(run, body);
    if (run.isBroken) {
      run.isBroken = false;
      return;
    }
    if (hasStopped(run)) return;
    // The loop is endless if it is `while true` without an exit, or if its iterations take no time.
    const isEndless = untilMs === undefined && isTruth(test, until) && !hasExit(body);
    if (isEndless && run.atMs === atMs) noteNotRun(run, 'the CPU use of an endless loop', 'succeeds');
    if (isEndless || (run.atMs === atMs && run.stdin.text === '' && run.iterations > maxIdleIterations)) break;
  }
  run.end = 'lasts';
}

/** The number of iterations without any delay after which a loop is assumed to be endless. */
const maxIdleIterations = 1000;

function isTruth(test: ShellScript, until: boolean): boolean {
  return test.kind === 'run' && (until ? ['false'] : ['true', ':']).includes(test.words.join(' '));
}

function hasExit(script: ShellScript): boolean {
  if (script.kind === 'run') return ['exit', 'break', 'exec'].includes(script.words[0] ?? '');
  if (script.kind === 'list') return script.items.some((item) => hasExit(item.script));
  if (script.kind === 'if') return [script.then, script.otherwise].some((part) => part !== undefined && hasExit(part));
  return hasExit(script.body);
}

function runFor(run: CommandRun, { name, words, body }: Extract<ShellScript, { kind: 'for' }>): void {
  for (const word of words.flatMap((one) => expandToWords(run, one))) {
    run.variables[name] = word;
    runScript(run, body);
    if (run.isBroken) break;
    if (hasStopped(run)) return;
  }
  run.isBroken = false;
}

function runWords(run: CommandRun, { words, into, errors, from }: Extract<ShellScript, { kind: 'run' }>): void {
  let first = 0;
  for (; first < words.length; first++) {
    const assignment = /^([A-Za-z_]\w*)=(.*)$/s.exec(words[first] ?? '');
    if (assignment === null) break;
    run.variables[assignment[1] ?? ''] = expand(run, assignment[2] ?? '');
  }
  const argv = words.slice(first).flatMap((word) => expandToWords(run, word));
  const isNegated = argv[0] === '!';
  if (isNegated) argv.shift();
  if (argv.length > 0 || first === 0) run.status = 0;
  const { stdin, printed } = run;
  if (from !== undefined) run.stdin = { text: readFile(run, expand(run, from)) ?? '', isOpen: false };
  run.printed = [];
  if (argv.length > 0) runProgram(run, argv);
  if (isNegated) run.status = run.status === 0 ? 1 : 0;
  if (from !== undefined) run.stdin = stdin;
  const pieces = run.printed;
  run.printed = printed;
  let output = '';
  const path = into === undefined ? undefined : expand(run, into.path);
  for (const piece of pieces) {
    const isError = piece.stream === 'stderr' && errors !== '&1';
    if (isError && errors === undefined) printed.push(piece);
    else if (isError) continue;
    else if (path === '/dev/stderr') printed.push({ ...piece, stream: 'stderr' });
    else if (path === undefined || isOutput(path)) printed.push({ ...piece, stream: 'stdout' });
    else output += piece.text;
  }
  if (path === undefined || into === undefined) return;
  if (path.startsWith('/dev/') && path !== '/dev/termination-log') return;
  if (!isOutput(path)) writeFile(run, path, into.append ? (readFile(run, path) ?? '') + output : output);
}

function isOutput(path: string): boolean {
  return path === '/dev/stdout' || path === '/proc/1/fd/1' || path === '/proc/self/fd/1' || path === '/dev/tty';
}

function expandToWords(run: CommandRun, raw: string): string[] {
  if (raw === '"$@"')
    return Array.from({ length: Number(run.variables['#'] ?? 0) }, (_, i) => run.variables[i + 1] ?? '');
  const text = expand(run, raw);
  return raw.startsWith('$') && !/["']/.test(raw) ? text.split(/\s+/).filter((word) => word !== '') : [text];
}

/** Removes quotes, and inserts variables and the output of `$(...)`. */
function expand(run: CommandRun, raw: string): string {
  return raw.replace(
    /'([^']*)'|"((?:\\.|[^"\\])*)"|\\(.)|\$\(((?:[^()]|\([^()]*\))*)\)|\$\{(\w+)(?::-([^}]*))?\}|\$(\w+|[?#@*])/gs,
    (_all, single, double, escaped, inner, braced, fallback, name) => {
      if (single !== undefined) return single;
      if (double !== undefined) return expandDouble(run, double);
      if (escaped !== undefined) return escaped;
      if (inner !== undefined) return outputOf(run, inner);
      if (name === '?') return String(run.status);
      if (name === '$') return '1';
      return run.variables[braced ?? name] ?? fallback ?? '';
    },
  );
}

function expandDouble(run: CommandRun, text: string): string {
  return text.replace(/\\(["\\$`])|\$\((?:[^()]|\([^()]*\))*\)|\$\{[^}]*\}|\$(?:\w+|\?)/g, (all, escaped) =>
    escaped === undefined ? expand(run, all) : escaped,
  );
}

function outputOf(run: CommandRun, script: string): string {
  const sum = /^\((.*)\)$/s.exec(script);
  if (sum !== null) return `${evaluateArithmetic(expand(run, sum[1] ?? ''), run.variables)}`;
  const inner: CommandRun = { ...run, variables: { ...run.variables }, notRun: [] };
  const output = captureOutput(inner, () => runText(inner, script));
  for (const { what, taken } of inner.notRun) noteNotRun(run, what, taken === 'serves' ? 'succeeds' : taken);
  run.status = inner.status;
  run.atMs = inner.atMs;
  run.usedAnswers = inner.usedAnswers;
  if (inner.end === 'asks') {
    run.end = inner.end;
    run.query = inner.query;
  }
  return withoutTrailing(output, '\n');
}
