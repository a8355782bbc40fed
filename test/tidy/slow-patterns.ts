/**
 * Finds regular expressions whose time grows faster than the text, such as `/0+$/`. A long text from a user would hold up
 * everybody else.
 */

import { parseAst } from 'rolldown/parseAst';
import { analyse } from 'scslre';
import type { Source } from './sources.ts';

/** Returns the slow regular expressions of a source, with their lines. */
export function slowPatterns({ path, text }: Source): { pattern: string; line: number }[] {
  if (path.endsWith('.css') || !mayHavePattern(text)) return [];
  return patternsIn(parseAst(text, { lang: path.endsWith('.tsx') ? 'tsx' : 'ts' })).flatMap(({ regex, start }) => {
    const { pattern, flags } = regex;
    if (analyse({ source: pattern, flags }).reports.length === 0) return [];
    return [{ pattern: `/${pattern}/${flags}`, line: text.slice(0, start).split('\n').length }];
  });
}

/** A line that is only a comment, or that ends an import. */
const lineWithoutPattern = /^ *(?:\/\/.*|\/\*\*(?:(?!\*\/).)*\*\/|(?:import [\w ,{}*]+|\}) from '[^']*';)$/gm;

/** Returns whether a line of code has two slashes. Most files have none, and parsing takes nearly all of the time. */
function mayHavePattern(text: string): boolean {
  return /\/.+\//.test(text.replace(lineWithoutPattern, ''));
}

/** A regular expression in the syntax tree of a source. */
interface PatternNode {
  readonly regex: { readonly pattern: string; readonly flags: string };
  readonly start: number;
}

function patternsIn(node: object, found: PatternNode[] = []): PatternNode[] {
  if ('regex' in node) found.push(node as PatternNode);
  else for (const part of Object.values(node)) if (typeof part === 'object' && part !== null) patternsIn(part, found);
  return found;
}
