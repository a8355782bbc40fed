/** YAML bodies: reads a text as Kubernetes does, and finds the keys that a map has twice. */

import { Composer, type CST, type Document, isPair, isScalar, isSeq, Lexer, type Node, Parser, visit } from 'yaml';
import { findDataErrors, isTooDeep } from '../../cluster/manifests/yaml-parser.ts';
import type { ParsedText } from '../../protocol/rest/json/parse-json.ts';
import { yamlOptions } from '../../protocol/yaml.ts';
import { nextTurn } from './next-turn.ts';

/** The parser's own check for duplicates compares each key with all others of its map, so it is off. */
const options = { ...yamlOptions, uniqueKeys: false, logLevel: 'silent' } as const;

/** The number of lexemes that are read at once: a field has about six. */
const lexemesPerPart = 10_000;

/** Reads the first document of a text. Other requests are served while a long text is read. */
export async function parseYaml(text: string): Promise<ParsedText> {
  try {
    const tokens = await tokensOf(text);
    const [document] = new Composer(options).compose(tokens, true, text.length);
    if (document === undefined) return { value: null, duplicates: [], problem: undefined };
    const [error] = [...document.errors, ...findDataErrors(document as Document<Node>, options)];
    if (error !== undefined) return { value: undefined, duplicates: [], problem: error.message };
    if (text.length > lexemesPerPart) await nextTurn();
    const value: unknown = document.toJS({ maxAliasCount: 1_000 });
    const duplicates = duplicateKeys(document);
    if (duplicates.length === 0) return { value, duplicates: [], problem: undefined };
    const offsets = duplicates.map(({ offset }) => offset);
    const duplicateLines = linesOf(text, offsets);
    return { value, duplicates: duplicates.map(({ path }) => path), duplicateLines, problem: undefined };
  } catch {
    return { value: undefined, duplicates: [], problem: 'the text is nested too deeply, or expands too far' };
  }
}

async function tokensOf(text: string): Promise<CST.Token[]> {
  const parser = new Parser();
  const tokens: CST.Token[] = [];
  let count = 0;
  for (const lexeme of new Lexer().lex(text)) {
    tokens.push(...parser.next(lexeme));
    if (isTooDeep(parser)) throw new RangeError('too deep');
    if (++count % lexemesPerPart === 0) await nextTurn();
  }
  tokens.push(...parser.end());
  return tokens;
}

/** Returns the number of the line at each offset. The offsets ascend. */
function linesOf(text: string, offsets: readonly number[]): number[] {
  let line = 1;
  let at = 0;
  return offsets.map((offset) => {
    for (let end = text.indexOf('\n', at); end >= 0 && end < offset; end = text.indexOf('\n', at)) {
      line++;
      at = end + 1;
    }
    return line;
  });
}

/** Returns the duplicate keys in the order of the text, with their paths. */
function duplicateKeys(document: Document): { path: string; offset: number }[] {
  const duplicates: { path: string; offset: number }[] = [];
  visit(document, {
    Map: (_, map, ancestors) => {
      const names = new Set<string>();
      for (const { key } of map.items) {
        // A map may merge several others.
        if (!isScalar(key) || key.source === '<<') continue;
        const name = String(key.value);
        if (names.has(name)) {
          duplicates.push({ path: pathTo([...ancestors, map], name), offset: key.range?.[0] ?? 0 });
        }
        names.add(name);
      }
    },
  });
  return duplicates.sort((a, b) => a.offset - b.offset);
}

function pathTo(nodes: readonly unknown[], name: string): string {
  const steps = nodes.map((node, i) => {
    if (isPair(node)) return `.${isScalar(node.key) ? node.key.value : ''}`;
    return isSeq(node) ? `[${node.items.indexOf(nodes[i + 1] as Node)}]` : '';
  });
  return `${steps.join('')}.${name}`.slice(1);
}
