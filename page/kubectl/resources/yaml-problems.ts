/** Reads YAML, and words its errors as Go's YAML package does. */

import type { Document, YAMLParseError } from 'yaml';
import { splitJsonObjects } from '../../../cluster/manifests/json-objects.ts';
import { parseDocuments } from '../../../cluster/manifests/yaml-parser.ts';
import { yamlOptions } from '../../../protocol/yaml.ts';

/** An error of the scanner names the line it stands on, one of the parser the line before. */
type Problem = readonly [message: string, by: 'scanner' | 'parser'];

const problems: Partial<Record<YAMLParseError['code'], Problem>> = {
  BAD_INDENT: ['did not find expected key', 'parser'],
  BAD_SCALAR_START: ['found character that cannot start any token', 'scanner'],
  BLOCK_AS_IMPLICIT_KEY: ['mapping values are not allowed in this context', 'scanner'],
  MISSING_CHAR: ["could not find expected ':'", 'scanner'],
  MULTILINE_IMPLICIT_KEY: ['mapping values are not allowed in this context', 'scanner'],
  TAB_AS_INDENT: ['found character that cannot start any token', 'scanner'],
  UNEXPECTED_TOKEN: ['did not find expected key', 'parser'],
};

/** Reads all documents of a text, without empty ones. The error of one that is not valid stands in its place. */
export function readYamlDocuments(text: string): { readonly value?: unknown; readonly error?: string }[] {
  const read: { value?: unknown; error?: string }[] = [];
  for (const { start, part } of splitJsonObjects(text)) {
    // As in Go, the last of two equal keys counts.
    for (const document of parseDocuments(part, { ...yamlOptions, uniqueKeys: false })) {
      if (document.errors.length > 0) {
        read.push({ error: wordError(text, document, start) });
        return read;
      }
      const value: unknown = document.toJS({ maxAliasCount: 1_000 });
      if (value !== null && value !== undefined) read.push({ value });
    }
  }
  return read;
}

function wordError(text: string, { errors }: Document, start: number): string {
  const { code, message, pos } = errors[0]!;
  const line = text.slice(0, start + pos[0]).split('\n').length;
  const [words, by] = problemOf(code, message);
  const isOnNextLine = errors.some((error) => error.code === 'MULTILINE_IMPLICIT_KEY') || words.includes("':'");
  const shown = by === 'parser' ? line - 1 : line + Number(isOnNextLine);
  const isOmitted = by === 'parser' ? shown === 0 : shown === 1;
  return `yaml: ${isOmitted ? '' : `line ${shown}: `}${words}`;
}

function problemOf(code: YAMLParseError['code'], message: string): Problem {
  if (code === 'MISSING_CHAR' && message.includes('quote')) return ['found unexpected end of stream', 'scanner'];
  if (message.startsWith('Flow map')) return ["did not find expected ',' or '}'", 'parser'];
  if (message.startsWith('Flow sequence')) return ["did not find expected ',' or ']'", 'parser'];
  if (message.includes('flow-')) return ['did not find expected node content', 'parser'];
  return problems[code] ?? [message, 'scanner'];
}
