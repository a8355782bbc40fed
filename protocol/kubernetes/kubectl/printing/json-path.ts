/** Evaluates the JSONPath templates of `-o jsonpath`, `--sort-by`, custom columns and `wait`. */

import { textBefore } from '../../../cut-text.ts';
import { goJson, goSyntax } from '../../apply/go-json.ts';
import { quoted } from '../../field-errors.ts';
import { type JsonPath, parseAction } from '../../tables/json-path.ts';
import { findByPath } from '../../tables/json-path-walk.ts';
import { CommandError } from '../kubectl-errors.ts';

/** A part of a template: an expression, or a block that is repeated for each of its results. */
export interface TemplatePart {
  readonly path: JsonPath;
  readonly body?: readonly TemplatePart[];
}

/** Returns the results of each part of a template. Fields that do not exist are left out. @throws Error */
export function findResults(template: readonly TemplatePart[], data: unknown): unknown[][] {
  return template.flatMap(({ path, body }) => {
    const results = findByPath(path, data, Number.POSITIVE_INFINITY);
    return body === undefined ? [results] : results.flatMap((result) => findResults(body, result));
  });
}

/** Makes the printer of `-o jsonpath=...`. @throws CommandError for a template that is not valid */
export function jsonPathPrinter(text: string, asJson = false): (object: unknown) => string {
  const template = parse(text);
  return (object) => {
    try {
      const results = findResults(template, object);
      if (asJson) return results.map((part) => `${formatJson(part)}\n`).join('');
      return results.map((part) => part.map(formatResult).join(' ')).join('');
    } catch (error) {
      const { message } = error as Error;
      throw new CommandError(
        `error executing jsonpath ${quoted(text)}: Error executing template: ${message}. Printing more information ` +
          `for debugging the template:\n\ttemplate was:\n\t\t${text}\n` +
          `\tobject given to jsonpath engine was:\n\t\t${goSyntax(object)}\n\n\n`,
      );
    }
  };
}

/** Parses a template. @throws CommandError */
export function parse(text: string): TemplatePart[] {
  try {
    return parseTemplate(text);
  } catch (error) {
    throw new CommandError(`error parsing jsonpath ${text}, ${(error as Error).message}`);
  }
}

/** Splits a template into texts and paths, and nests what stands between `range` and `end`. */
function parseTemplate(text: string): TemplatePart[] {
  // A block without an end goes up to the end of the text.
  const blocks: TemplatePart[][] = [[]];
  for (let at = 0; at < text.length;) {
    const parts = blocks.at(-1)!;
    if (text[at] !== '{') {
      const value = textBefore(text.slice(at), '{');
      parts.push({ path: [{ kind: 'literal', value }] });
      at += value.length;
      continue;
    }
    const { path, end } = parseAction(text, at + 1);
    if (end >= text.length) throw new Error('unclosed action');
    at = end + 1;
    const [first, ...rest] = path;
    const word = first?.kind === 'identifier' ? first.name : undefined;
    if (word === 'range') {
      const body: TemplatePart[] = [];
      parts.push({ path: rest, body });
      blocks.push(body);
    } else if (word !== 'end') parts.push({ path });
    else if (blocks.length > 1) blocks.pop();
    else throw new Error('not in range, nothing to end');
  }
  return blocks[0]!;
}

/** Writes JSON as Go's encoder does with an indentation. */
export function formatJson(value: unknown, indent = '    ', outer = ''): string {
  if (typeof value !== 'object' || value === null) return goJson(value);
  const inner = outer + indent;
  const [open, close, lines] = Array.isArray(value)
    ? ['[', ']', value.map((item) => formatJson(item, indent, inner))]
    : ['{', '}', fieldLines(value as Record<string, unknown>, indent, inner)];
  return lines.length === 0 ? open + close : `${open}\n${inner}${lines.join(`,\n${inner}`)}\n${outer}${close}`;
}

function fieldLines(value: Readonly<Record<string, unknown>>, indent: string, inner: string): string[] {
  const names = Object.keys(value).filter((name) => value[name] !== undefined);
  return names.sort().map((name) => `${goJson(name)}: ${formatJson(value[name], indent, inner)}`);
}

function formatResult(value: unknown): string {
  return typeof value === 'object' && value !== null ? goJson(value) : String(value);
}

/** Turns `metadata.name`, `.metadata.name` or `{.metadata.name}` into a template. @throws CommandError */
export function relaxedPath(text: string): string {
  const [, inBraces, plain] = /^\{\.?([^{}]+)\}$|^\.?([^{}]+)$/.exec(text) ?? [];
  const path = inBraces ?? plain;
  if (path === undefined)
    throw new CommandError(
      "unexpected path string, expected a 'name1.name2' or '.name1.name2' or '{name1.name2}' or '{.name1.name2}'",
    );
  return `{.${path}}`;
}
