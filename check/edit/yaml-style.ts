/** How a YAML text is laid out, and new values written in the same way. */

import { isMap, isScalar, isSeq, type Node, stringify, visit } from 'yaml';
import { isJsonObject } from '../../protocol/json-object.ts';
import { yamlOptions } from '../../protocol/yaml.ts';

/** The layout of a document. */
export interface YamlStyle {
  readonly lineEnd: string;
  /** The spaces by which a map is indented below its key. */
  readonly indent: number;
  /** Whether the dashes of a list are indented below its key. kubectl does not indent them. */
  readonly indentSeq: boolean;
  readonly isJson: boolean;
  /** One level of indentation in JSON, which may be a tab. */
  readonly jsonIndent: string;
}

/** The layout of what Troupe prints. */
export const plainStyle: YamlStyle = { lineEnd: '\n', indent: 2, indentSeq: true, isJson: false, jsonIndent: '  ' };

/** Returns the layout of a document, by its first nested map and list. */
export function styleOf(text: string, root: Node): YamlStyle {
  let indent: number | undefined;
  let indentSeq: boolean | undefined;
  visit(root, {
    Pair(_, { key, value }) {
      if (!isScalar(key) || !(isMap(value) || isSeq(value)) || value.flow) return;
      const step = columnOf(text, startOf(value)) - columnOf(text, startOf(key));
      if (isSeq(value)) indentSeq ??= step > 0;
      else if (step > 0) indent ??= step;
    },
  });
  const firstKey = isMap(root) && root.flow ? root.items[0]?.key : undefined;
  return {
    lineEnd: text.includes('\r\n') ? '\r\n' : '\n',
    indent: indent ?? 2,
    indentSeq: indentSeq ?? true,
    isJson: isScalar(firstKey) && firstKey.type === 'QUOTE_DOUBLE',
    jsonIndent: (isScalar(firstKey) && indentBefore(text, startOf(firstKey))) || '  ',
  };
}

/** Returns the offset at which a node begins. */
export function startOf(node: Node): number {
  return node.range?.[0] ?? 0;
}

/** Returns the offset of the line in which an offset is. */
export function lineStartOf(text: string, offset: number): number {
  return offset === 0 ? 0 : text.lastIndexOf('\n', offset - 1) + 1;
}

/** Returns the column of an offset, from 0. */
export function columnOf(text: string, offset: number): number {
  return offset - lineStartOf(text, offset);
}

/** Returns the indentation before an offset; undefined if something else is before it in its line. */
export function indentBefore(text: string, offset: number): string | undefined {
  const before = text.slice(lineStartOf(text, offset), offset);
  return before.trim() === '' ? before : undefined;
}

const writing = { ...yamlOptions, lineWidth: 0, aliasDuplicateObjects: false } as const;

/** Formats a value in block style. All lines but the first get `margin`; the last has no line end. */
export function formatBlock(value: unknown, { indent, indentSeq, lineEnd } = plainStyle, margin = ''): string {
  return stringify(value, { ...writing, indent, indentSeq })
    .trimEnd()
    .replaceAll('\n', lineEnd + margin);
}

/** Formats a value in one line, to stand between brackets. */
export function formatFlow(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(formatFlow).join(', ')}]`;
  if (isJsonObject(value)) {
    const fields = Object.entries(value).map(([key, inner]) => `${formatFlow(key)}: ${formatFlow(inner)}`);
    return fields.length === 0 ? '{}' : `{ ${fields.join(', ')} }`;
  }
  const needsQuotes = typeof value === 'string' && /[\n,:?[\]{}]/.test(value);
  return needsQuotes ? JSON.stringify(value) : formatBlock(value);
}

/** Formats a value for a place between brackets. JSON takes several lines if the place has a `margin`. */
export function formatInBrackets(value: unknown, style: YamlStyle, margin: string | undefined): string {
  if (!style.isJson) return formatFlow(value);
  if (margin === undefined) return JSON.stringify(value);
  return JSON.stringify(value, null, style.jsonIndent).replaceAll('\n', style.lineEnd + margin);
}
