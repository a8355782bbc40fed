/** Reads YAML as Kubernetes does, and keeps the position of every field. */

import {
  type Document,
  isAlias,
  isMap,
  isPair,
  isScalar,
  isSeq,
  LineCounter,
  type Node,
  type Pair,
  type ScalarTag,
  type Tags,
  type YAMLMap,
  type YAMLParseError,
} from 'yaml';
import { restAfterIndex, restAfterKey } from './field-path.ts';
import { splitJsonObjects } from './json-objects.ts';
import type { FilePosition, ManifestProblem } from './problem.ts';
import { parseDocuments } from './yaml-parser.ts';

/** The place of a text in a file: the position of its first character, if it does not begin the file. */
export interface TextPosition {
  readonly file: string;
  readonly line?: number;
  /** How far all its lines are indented in the file, as in a block of another YAML text. */
  readonly indent?: number;
}

/** A value of a YAML text, with the positions of all its fields. */
export interface LocatedValue {
  readonly value: unknown;
  readonly position: FilePosition;
  /**
   * Returns the position of a field by its path as Kubernetes writes it (`spec.containers[0].image`,
   * `metadata.labels[a/b]`). Where the field does not exist, returns that of the innermost existing field on the way.
   */
  readonly locate: (field: string) => FilePosition;
}

/**
 * The options with which Kubernetes reads YAML: version 1.1 (`yes` is true, `0644` is octal, `<<` merges), but without
 * its times and with other numbers, so that `80:80` and `2024-05-01` are strings.
 */
export const yamlOptions = {
  version: '1.1',
  strict: true,
  uniqueKeys: true,
  prettyErrors: false,
  customTags: (tags: Tags) => [
    ...tags.filter((tag) => typeof tag === 'string' || !foreignTags.includes(tag.tag)),
    ...numberTags,
  ],
} as const;

const foreignTags = ['int', 'float', 'timestamp', 'binary', 'omap', 'pairs', 'set'].map(
  (name) => `tag:yaml.org,2002:${name}`,
);

/** Reads all documents of a text. Empty documents, and those with errors, have no value. */
export function readYaml(
  text: string,
  textPlace: TextPosition,
): { values: LocatedValue[]; problems: ManifestProblem[] } {
  const lines = lineStartsOf(text);
  const placeAt = (offset: number): FilePosition => {
    const { line, col } = lines.linePos(offset);
    return { file: textPlace.file, line: line + (textPlace.line ?? 1) - 1, column: col + (textPlace.indent ?? 0) };
  };
  const values: LocatedValue[] = [];
  const problems: ManifestProblem[] = [];
  for (const { start, part } of splitJsonObjects(text)) {
    const placeInPart = (offset: number) => placeAt(start + offset);
    for (const document of parseDocuments(part, yamlOptions)) {
      for (const error of document.errors) problems.push(problemOf(error, placeInPart));
      if (document.errors.length > 0) continue;
      if (document.contents !== null && !isEmpty(document.contents)) {
        values.push(locateIn(document, document.contents, placeInPart));
      }
    }
  }
  return { values, problems };
}

function lineStartsOf(text: string): LineCounter {
  const lines = new LineCounter();
  for (let start = 0; start >= 0; start = text.indexOf('\n', start) + 1 || -1) lines.addNewLine(start);
  return lines;
}

function isEmpty(node: Node): boolean {
  return isScalar(node) && node.value === null;
}

/**
 * Returns a part of a parsed document with the positions of its fields. `placeAt` returns the position of an offset.
 */
export function locateIn(document: Document, node: Node, placeAt: (offset: number) => FilePosition): LocatedValue {
  const start = (node: Node | Pair): FilePosition => placeAt(offsetOf(node));
  return {
    value: node.toJS(document),
    position: start(node),
    locate: (field) => start(findField(document, node, field)),
  };
}

function offsetOf(found: Node | Pair): number {
  const node = isPair(found) ? (found.key as Node) : found;
  return node.range?.[0] ?? 0;
}

/** Follows a path as far as it exists. */
function findField(document: Document, root: Node, path: string): Node | Pair {
  let found: Node | Pair = root;
  let rest = path;
  while (rest !== '') {
    const value: unknown = isPair(found) ? found.value : found;
    const node = isAlias(value) ? value.resolve(document) : value;
    const step = isMap(node)
      ? stepIntoMap(document, node, rest)
      : isSeq(node)
        ? stepIntoList(node.items, rest)
        : undefined;
    if (step === undefined) break;
    [found, rest] = step;
  }
  return found;
}

type Step = [found: Node | Pair, rest: string] | undefined;

function stepIntoMap(document: Document, map: YAMLMap, path: string): Step {
  let best: Step;
  let longest = -1;
  for (const pair of map.items) {
    const key = isScalar(pair.key) ? String(pair.key.value) : '';
    const rest = restAfterKey(path, key);
    if (rest === undefined || key.length <= longest) continue;
    longest = key.length;
    best = [pair, rest];
  }
  return best ?? stepIntoMerged(document, map, path);
}

/** Searches a field in the maps that a map merges by `<<`. */
function stepIntoMerged(document: Document, map: YAMLMap, path: string): Step {
  const merged = map.items.filter(({ key }) => isScalar(key) && key.source === '<<').map(({ value }) => value);
  for (const item of merged.flatMap((value) => (isSeq(value) ? value.items : [value]))) {
    const node = isAlias(item) ? item.resolve(document) : item;
    const step = isMap(node) ? stepIntoMap(document, node, path) : undefined;
    if (step !== undefined) return step;
  }
  return undefined;
}

function stepIntoList(items: readonly unknown[], path: string): Step {
  const step = restAfterIndex(path);
  const item = step && items[step.index];
  return step === undefined || item === undefined ? undefined : [item as Node, step.rest];
}

function problemOf(error: YAMLParseError, placeAt: (offset: number) => FilePosition): ManifestProblem {
  if (error.code === 'TAG_RESOLVE_FAILED')
    return { ...placeAt(error.pos[0]), object: '', field: '', what: error.message, fix: 'quote it if it is a string' };
  const { what, fix } = explainParserError(error);
  return { ...placeAt(error.pos[0]), object: '', field: '', what: `not valid YAML: ${what}`, fix };
}

/** Returns what is wrong in a text, and the usual fix. */
export function explainParserError({ code, message }: YAMLParseError): { what: string; fix: string } {
  const [what, fix] = parserErrors[code] ?? [message, 'fix the YAML here'];
  return { what, fix };
}

/** Explanations of the parser's error codes, each with the usual fix. */
const parserErrors: Readonly<Partial<Record<YAMLParseError['code'], readonly [what: string, fix: string]>>> = {
  ALIAS_PROPS: ['an alias has an anchor or a tag', 'remove the anchor or the tag'],
  BAD_ALIAS: ['an alias has no name', 'put the name of an anchor after the "*", or quote the string'],
  BAD_INDENT: ['this line is indented differently from the lines around it', 'indent all fields of a map equally'],
  BAD_SCALAR_START: ['an unquoted string cannot start with this character', 'quote the string'],
  BLOCK_AS_IMPLICIT_KEY: [
    'a map begins in the middle of a line',
    'quote a string that contains ": ", or start a new line',
  ],
  BLOCK_IN_FLOW: ['a block begins inside brackets', 'inside brackets, nested lists and maps need brackets too'],
  DUPLICATE_KEY: ['duplicate key', 'remove one of the two'],
  MISSING_CHAR: ['a character is missing', 'look for a ":" without a space after it, or an unclosed quote or bracket'],
  MULTILINE_IMPLICIT_KEY: ['a key spans several lines', 'look for a missing ":" or a line that is not indented enough'],
  NON_STRING_KEY: [
    'a map or a list is used as a key',
    'quote a string that starts with "{" or "[", and render templates ({{ … }}) first',
  ],
  TAB_AS_INDENT: ['a tab is used for indentation', 'indent with spaces'],
  UNEXPECTED_TOKEN: ['unexpected text', 'look for a missing ":", "-", quote or space'],
};

const decimal = /^[-+]?(\.[0-9]+|[0-9]+(\.[0-9]*)?)([eE][-+]?[0-9]+)?$/;
/** One that begins with its point; underscores may only stand between its digits. */
const fraction = /^\.[0-9](_?[0-9])*([eE][-+]?[0-9]+)?$/;
/** The forms of integers that are not decimal. A leading 0 alone means octal, as in YAML 1.1. */
const basePrefixes: readonly [form: RegExp, prefix: string][] = [
  [/^0[xX](?=[0-9a-fA-F]+$)/, '0x'],
  [/^0[oO]?(?=[0-7]+$)/, '0o'],
  [/^0[bB](?=[01]+$)/, '0b'],
];

const int64Limit = 2n ** 63n;
const uint64Limit = 2n ** 64n;

/**
 * Reads a plain scalar as a number. One that is none, such as `.`, `1e400` and `12:30`, stays text; there is no JSON for
 * infinity, and no exact JavaScript number for large integers, so that both are refused.
 */
function resolveNumber(text: string, refuse: (message: string) => void): number | string {
  if (/^([-+]?\.(inf|Inf|INF)|\.(nan|NaN|NAN))$/.test(text)) {
    refuse(`${text} is not a valid JSON number`);
    return text;
  }
  if (text.startsWith('.') && !fraction.test(text)) return text;
  const plain = text.replaceAll('_', '');
  const integer = parseInteger(plain);
  if (integer !== undefined) {
    const isExact = String(Number(integer)) === String(integer) || integer >= int64Limit;
    if (!isExact) refuse(`${text} is too large to be stored exactly (the maximum is ${Number.MAX_SAFE_INTEGER})`);
    return Number(integer);
  }
  const number = decimal.test(plain) ? Number(plain) : Number.NaN;
  return Number.isFinite(number) ? number + 0 : text;
}

/** Parses an integer of any base; undefined for one that does not fit into 64 bits, and for anything else. */
function parseInteger(text: string): bigint | undefined {
  const digits = text.replace(/^[-+]/, '');
  const [form, prefix] = basePrefixes.find(([form]) => form.test(digits)) ?? [/^/, ''];
  if (prefix === '' && !/^(0|[1-9][0-9]*)$/.test(digits)) return undefined;
  const size = BigInt(digits.replace(form, prefix));
  if (text.startsWith('-')) return size <= int64Limit ? -size : undefined;
  return size < uint64Limit ? size : undefined;
}

/** Matches what may be a number, by its characters. Writers of YAML quote such texts, so it must not match `30s`. */
const numberLike = /^[-+]?(\.(inf|Inf|INF|nan|NaN|NAN)|[.0-9][-+.0-9a-fA-FxXoO_]*)$/;

/** The tags of numbers, read as kubectl reads them. Plain scalars that look like a number are read by the first of them. */
const numberTags: readonly ScalarTag[] = ['int', 'float'].map((name) => ({
  tag: `tag:yaml.org,2002:${name}`,
  default: true,
  test: numberLike,
  identify: (value) => typeof value === 'number',
  resolve: resolveNumber,
}));
