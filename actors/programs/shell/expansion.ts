/** The expansion of words: quotes, parameters, arithmetic, globs, and the output of `$(…)`, for which the process waits. */

import { checkCount, keptBytesMax } from '../../../kernel/files/limits.ts';
import { withoutTrailing } from '../../../protocol/cut-text.ts';
import { evaluateArithmetic } from './arithmetic.ts';
import {
  blocked,
  checkMemory,
  fork,
  noteNotRun,
  type ProcessTurn,
  setVariable,
  shellFailed,
  spend,
} from './command-run.ts';
import { editParameter } from './parameter-edits.ts';
import { unescapeText } from './printf.ts';
import { addPipe, type Expansion, leaveShell, type Pipe, type ScriptFrame, scriptFrame } from './script.ts';
import { checkNesting, checkSize, wordsMax } from './script-limits.ts';
import { parseScript } from './shell.ts';
import { collect, isAtEnd, takeCollected, takePiece, writeOutput } from './standard-streams.ts';
import { endOfPart } from './tokens.ts';
import { parametersOf, saveVariable, setExported, shellName } from './variables.ts';
import { escapePattern, expandBraces, findPaths } from './wildcards.ts';

/** The memory of a word besides its text. */
const wordOverheadBytes = 24;

/** Parses a script for a process to run, and notes what is not understood. */
export function compileScript(turn: ProcessTurn, text: string): ScriptFrame {
  spend(turn, 2 + text.length / 10, 0);
  const { script, unknownSyntax, error } = parseScript(text);
  for (const syntax of unknownSyntax) noteNotRun(turn, syntax, 'succeeds');
  // These may be valid in ways that the parser does not know.
  if (error !== undefined && /\$\(|[?*+@!]\(|;&|\|&/.test(text)) noteNotRun(turn, `the syntax (${error})`, 'fails');
  return scriptFrame(script);
}

/** Ends a shell after an error in its script. An interactive one goes on with its next line. @throws shellFailed */
export function failShell(turn: ProcessTurn, message: string): never {
  const { proc, script } = turn;
  const { hasExited } = proc;
  writeOutput(turn, `${shellName(turn.proc)}: ${message}\n`, 'stderr');
  leaveShell(proc, proc.options?.includes('B') && !message.startsWith('syntax') ? 1 : 2);
  if (proc === script.shell) proc.hasExited = hasExited;
  throw shellFailed;
}

const assignmentForm = /^([A-Za-z_]\w*)(\+?)=/;
const specialForm = /["'\\$`*?[{~]/;

/**
 * Expands the words of a frame, from where it has got to. `command` performs the assignments before a command's name.
 * `whole` and `patterns` split no word, and `patterns` puts a backslash before each special character that was quoted.
 *
 * @throws blocked while a `$(…)` runs
 */
export function expandWords(
  turn: ProcessTurn,
  frame: ScriptFrame,
  written: readonly string[],
  mode: 'command' | 'list' | 'whole' | 'patterns',
): Expansion {
  frame.expansion ??= { at: 0, words: [], bytes: 0, outputs: [], running: undefined, status: 0 };
  const { expansion } = frame;
  const isSplit = mode === 'command' || mode === 'list';
  const raws = isSplit && turn.proc.options?.includes('B') ? written.flatMap(expandBraces) : written;
  // A command's words do not see the assignments in front of it, so those come last.
  const found = mode === 'command' ? raws.findIndex((raw) => !assignmentForm.test(raw)) : 0;
  const first = Math.max(0, found);
  for (; expansion.at < raws.length; expansion.at++) {
    const index = (first + expansion.at) % raws.length;
    const raw = raws[index] ?? '';
    if (expansion.running !== undefined) finishSubstitution(turn, expansion, expansion.running);
    const word: WordExpansion = { turn, expansion, usedOutputs: 0, depth: 0 };
    if (found < 0 || index < first) assign(word, raw);
    else if (!specialForm.test(raw) || raw === '[') addWord(turn, expansion, raw);
    else if (mode === 'patterns') addWord(turn, expansion, patternOf(expand(word, raw)));
    else if (!isSplit || (assignmentForm.test(raw) && /^(export|local|readonly|declare)$/.test(raws[first] ?? '')))
      addWord(turn, expansion, textOf(expand(word, raw)));
    else addFields(word, expand(word, raw));
    if (expansion.outputs.length > 0) expansion.outputs = [];
  }
  return expansion;
}

function assign(word: WordExpansion, raw: string): void {
  const { turn, expansion } = word;
  const [all = '', name = '', plus] = assignmentForm.exec(raw) ?? [];
  const value = (plus ? (turn.proc.variables.get(name) ?? '') : '') + textOf(expand(word, raw.slice(all.length)));
  const isForCommand = expansion.words.length > 0;
  if (isForCommand) expansion.saved = [...(expansion.saved ?? []), saveVariable(turn.proc, name)];
  checkMemory(turn, value.length);
  setVariable(turn, name, value);
  if (isForCommand) setExported(turn.proc, name, true);
}

/** A piece of an expanded word. A `result` of an expansion outside quotes is split, and a `gap` is between two of `$@`. */
interface Piece {
  readonly text: string;
  readonly kind: 'plain' | 'quoted' | 'result' | 'gap';
}

const textOf = (pieces: readonly Piece[]) => pieces.reduce((all, { text }) => all + text, '');
const patternOf = (pieces: readonly Piece[]) =>
  pieces.map(({ text, kind }) => (kind === 'quoted' ? escapePattern(text) : text)).join('');

/** Returns the regular expression for what separates fields: the characters of `IFS`. */
export function separatorOf({ proc }: ProcessTurn): RegExp {
  const all = proc.variables.get('IFS') ?? ' \t\n';
  const blank = `[${all.replace(/[^ \t\n]/g, '')}]`;
  return new RegExp(
    `${blank}+([${escapePattern(all.replace(/[ \t\n]/g, ''))}]${blank}*)?|([${escapePattern(all)}])${blank}*`,
    'g',
  );
}

/** Splits a word into fields, and replaces those with wildcards by the paths that match. */
function addFields({ turn, expansion }: WordExpansion, pieces: readonly Piece[]): void {
  let field: Piece[] = [];
  const endField = (mayBeEmpty = false) => {
    const isGlob = field.some(({ text, kind }) => kind !== 'quoted' && /[*?[]/.test(text));
    const paths = isGlob && !turn.proc.options?.includes('f') ? findPaths(turn, patternOf(field)) : [];
    for (const path of paths) addWord(turn, expansion, path);
    if (paths.length === 0 && (field.length > 0 || mayBeEmpty)) addWord(turn, expansion, textOf(field));
    field = [];
  };
  for (const piece of pieces) {
    const { text, kind } = piece;
    if (kind === 'gap') endField();
    else if (kind !== 'result') field.push(piece);
    else {
      let from = 0;
      for (const found of /^\w*$/.test(text) && !turn.proc.variables.has('IFS')
        ? []
        : text.matchAll(separatorOf(turn))) {
        if (found.index > from) field.push({ text: text.slice(from, found.index), kind });
        endField((found[1] ?? found[2] ?? '').trim() !== '');
        from = found.index + found[0].length;
      }
      if (from < text.length) field.push({ text: text.slice(from), kind });
    }
  }
  endField();
}

function addWord(turn: ProcessTurn, expansion: Expansion, word: string): void {
  spend(turn, 0.125);
  expansion.bytes += word.length + wordOverheadBytes;
  checkCount(expansion.words.push(word), wordsMax, 'words');
  checkSize(expansion.bytes, keptBytesMax);
}

/** One attempt to expand a word. It is repeated after each `$(…)` in it. */
interface WordExpansion {
  readonly turn: ProcessTurn;
  readonly expansion: Expansion;
  usedOutputs: number;
  depth: number;
}

const plainForm = /[^"'\\$`]+/y;
const nameForm = /\$([A-Za-z_]\w*|[\d?#@*!$-])/y;

/** Removes quotes, and inserts variables and the output of `$(...)`. It stops as soon as the result is too long. */
function expand(word: WordExpansion, written: string, isQuoted = false): Piece[] {
  checkNesting(++word.depth);
  const raw = !isQuoted && /^~(\/|$)/.test(written) ? `"$HOME"${written.slice(1)}` : written;
  const pieces: Piece[] = [];
  let length = 0;
  for (let at = 0; at < raw.length;) {
    plainForm.lastIndex = at;
    nameForm.lastIndex = at;
    let end = at + 1;
    if (plainForm.test(raw)) end = plainForm.lastIndex;
    else if (nameForm.test(raw)) end = nameForm.lastIndex;
    else if (!isQuoted || (raw[at] !== "'" && !raw.startsWith("$'", at))) end = endOfPart(raw, at);
    for (const piece of expandPart(word, raw.slice(at, end), isQuoted)) {
      pieces.push(piece);
      length += piece.text.length;
    }
    at = end;
    checkMemory(word.turn, length);
    spend(word.turn, 0.05);
  }
  spend(word.turn, raw.length / 200 + length / 2000);
  word.depth--;
  return pieces;
}

function expandPart(word: WordExpansion, part: string, isQuoted: boolean): Piece[] {
  const [first = '', second] = part;
  const inner = part.slice(1, -1);
  const quoted = (text: string): Piece[] => [{ text, kind: 'quoted' }];
  const result = (text: string): Piece[] => [{ text, kind: isQuoted ? 'quoted' : 'result' }];
  if (second === undefined || !'"\'\\$`'.includes(first)) return [{ text: part, kind: isQuoted ? 'quoted' : 'plain' }];
  if (first === '\\') return second === '\n' ? [] : quoted(isQuoted && !'"\\$`'.includes(second) ? part : second);
  if (first === "'" || part === '""') return quoted(inner);
  if (first === '"') return expand(word, inner, true);
  if (first === '`') return result(outputOf(word, inner.replace(isQuoted ? /\\([$`\\"])/g : /\\([$`\\])/g, '$1')));
  if (second === "'") return quoted(unescapeText(inner.slice(1).replaceAll("\\'", "'")));
  if (part.startsWith('$((') && part.endsWith('))')) return result(calculate(word, part.slice(3, -2)));
  if (second === '(') return result(outputOf(word, inner.slice(1)));
  const found = expandParameter(word, second === '{' ? inner.slice(1) : part.slice(1), isQuoted);
  return typeof found === 'string' ? result(found) : found;
}

const parameterForm = /^([#!](?=[\w@*]))?(\w+(?:\[\d+\])?|[?#@*!$-])(:?[-=?+])?/;

/** Expands what stands between `${` and `}`. */
function expandParameter(word: WordExpansion, text: string, isQuoted: boolean): string | Piece[] {
  const { turn } = word;
  const { proc, environment } = turn;
  const [head = '', prefix, written = '', operator] = parameterForm.exec(text) ?? [];
  const rest = head === '' ? '' : text.slice(head.length);
  const name = prefix === '!' ? (proc.variables.get(written) ?? '') : written;
  const value = lookUp(turn, name);
  if (operator !== undefined) {
    const isSet = value !== undefined && (value !== '' || !operator.startsWith(':'));
    const expandRest = () =>
      expand(word, rest, isQuoted).map((one): Piece => (one.kind === 'plain' ? { ...one, kind: 'result' } : one));
    if (operator.endsWith('+')) return isSet && rest !== '' ? expandRest() : '';
    if (!isSet && operator.endsWith('-')) return rest === '' ? '' : expandRest();
    if (!isSet && operator.endsWith('=')) setVariable(turn, name, textOf(expandRest()));
    else if (!isSet) {
      if (value === undefined && !environment.knowsVariables) noteNotRun(turn, `the image's variable ${name}`, 'fails');
      failShell(turn, `${name}: ${textOf(expandRest()) || `parameter not set${operator === '?' ? '' : ' or null'}`}`);
    }
    return lookUp(turn, name) ?? '';
  }
  if (value === undefined && /^(RANDOM|SECONDS)$/.test(name)) noteNotRun(turn, `$${name}`, 'succeeds');
  else if (value === undefined && name !== '' && proc.options?.includes('u')) {
    if (environment.knowsVariables || !/^[A-Z]/.test(name)) failShell(turn, `${name}: parameter not set`);
    noteNotRun(turn, `the image's variable ${name}`, 'succeeds');
  }
  if (rest === '' && name !== '') {
    if (prefix === '#') return `${(value ?? '').length}`;
    if (name !== '@') return value ?? '';
    const kind = isQuoted ? 'quoted' : 'result';
    return parametersOf(proc)
      .flatMap((one): Piece[] => [
        { text: ' ', kind: 'gap' },
        { text: one, kind },
      ])
      .slice(1);
  }
  const edited = editParameter(turn, value ?? '', rest, {
    pattern: (raw) => patternOf(expand(word, raw)),
    text: (raw) => textOf(expand(word, raw)),
    number: (raw) => Number(calculate(word, raw)),
  });
  if (edited === undefined) noteNotRun(turn, `\${${text}}`, 'succeeds');
  return edited ?? '';
}

function lookUp({ proc }: ProcessTurn, name: string): string | undefined {
  if (name === '?') return `${proc.status}`;
  if (name === '@' || name === '*') return parametersOf(proc).join(proc.variables.get('IFS')?.charAt(0) ?? ' ');
  return proc.variables.get(name) ?? (name === 'PWD' ? proc.cwd : presets.get(name));
}

const presets: ReadonlyMap<string, string> = new Map(
  Object.entries({ $: '1', '#': '0', 0: 'sh', '-': '', IFS: ' \t\n' }),
);

function calculate(word: WordExpansion, text: string): string {
  const { turn } = word;
  const expression = textOf(expand(word, text, true));
  spend(turn, expression.length / 8);
  const value = evaluateArithmetic(expression, turn.proc.variables, (name, one) => setVariable(turn, name, `${one}`));
  if (Number.isNaN(value)) noteNotRun(turn, `$((${text}))`, 'succeeds');
  return `${value || 0}`;
}

function outputOf(word: WordExpansion, text: string): string {
  const { turn, expansion } = word;
  const output = expansion.outputs[word.usedOutputs++];
  if (output !== undefined) return output;
  const child = fork(turn, compileScript(turn, text.replace(/^\s*<(?!<)/, 'cat <')));
  child.writes = addPipe(turn.script);
  child.stdio = { ...child.stdio, output: child.writes };
  child.isSubstitution = true;
  // As in BusyBox and bash.
  child.options = child.options?.replace('e', '');
  expansion.running = { pid: child.pid, pipe: child.writes, buffer: { text: '', bytes: 0, isHeld: true } };
  turn.proc.wait = { for: 'input', pipe: child.writes };
  throw blocked;
}

/** Reads the output of a `$(…)`. @throws blocked until it has ended */
function finishSubstitution(turn: ProcessTurn, expansion: Expansion, running: NonNullable<Expansion['running']>): void {
  const { script, proc } = turn;
  const pipe = script.pipes.get(running.pipe) as Pipe;
  collect(turn, running.buffer, takePiece(turn, pipe, running.pipe));
  if (!isAtEnd(pipe)) throw blocked;
  expansion.outputs.push(withoutTrailing(takeCollected(running.buffer), '\n'));
  expansion.status = proc.children.get(running.pid) ?? 0;
  expansion.running = undefined;
  proc.children.delete(running.pid);
  script.pipes.delete(running.pipe);
}
