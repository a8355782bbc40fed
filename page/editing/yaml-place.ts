/** Finds out where in a YAML text the cursor stands, also while the text is half written and cannot be parsed. */

import { isInText, type TextIndent, textIndentAfter } from './block-text.ts';

/** The place of the cursor: in which map or list, and what is being written there. */
export interface YamlPlace {
  /** The fields that lead to the map with the cursor, from the root of its document; `[]` for an item of a list. */
  readonly path: readonly string[];
  /** The field whose value is being written; absent where a field itself is. */
  readonly field?: string;
  /** What stands before the cursor of the word. */
  readonly typed: string;
  /** Where that begins in the text. */
  readonly from: number;
  /** The fields that the same map has already. */
  readonly siblings: readonly string[];
  /** The fields at the root of the document that are written in one line, such as `kind`. */
  readonly root: Readonly<Record<string, string>>;
  /** How far the map is indented. */
  readonly indent: number;
  /** The object of the API around the cursor, as far as it stands above it: also one within a story. */
  readonly object?: PlacedObject;
}

/** An object of the API within a text. */
export interface PlacedObject {
  readonly apiVersion: string;
  readonly kind: string;
  /** The fields that lead from it to the map with the cursor. */
  readonly path: readonly string[];
}

/** A map around the cursor. */
interface OuterMap {
  /** Its fields above the cursor that are written in one line. */
  readonly fields: Record<string, string>;
  /** How many fields and items lead from it to the cursor. */
  readonly depth: number;
}

/** A line of block style: `  - key: value`. */
interface BlockLine {
  /** The columns of the signs of list items. */
  readonly dashes: readonly number[];
  /** Where the content begins. */
  readonly column: number;
  readonly key?: string;
  readonly value: string;
}

/** Returns the place of a position in a text; undefined within a comment or a text of several lines. */
export function placeAt(text: string, at: number): YamlPlace | undefined {
  const before = text.slice(0, at).split('\n');
  const after = text.slice(at).split('\n').slice(1);
  const current = before.pop() ?? '';
  const firstAt = before.findLastIndex((line) => /^(---|\.\.\.)/.test(line)) + 1;
  const lastAt = after.findIndex((line) => /^(---|\.\.\.)/.test(line));
  const above = before.slice(firstAt).map(readLine);
  const below = after.slice(0, lastAt < 0 ? undefined : lastAt).map(readLine);
  const begunText = before.slice(firstAt).reduce<TextIndent>((above, line) => textIndentAfter(line, above), undefined);
  if (/(^|\s)#/.test(withoutQuoted(current)) || isInText(current, begunText)) return undefined;

  const { dashes, column } = readLine(current) ?? { dashes: [], column: current.length };
  const flow = readFlow(current.slice(column));
  const outer = pathOf(above, column, dashes);
  const path = [...outer.path, ...flow.path];
  const map = outer.maps.find(({ fields }) => fields.apiVersion !== undefined && fields.kind !== undefined);
  const ownSiblings = [...siblingsAbove(above, column, dashes), ...siblingsBelow(below, column)];
  const isFlow = flow.path.length > 0;
  return {
    path,
    ...(flow.field !== undefined && { field: flow.field }),
    typed: flow.typed,
    from: at - flow.typed.length,
    siblings: isFlow ? flow.siblings : ownSiblings,
    root: Object.fromEntries(
      [...above, ...below].flatMap((line) =>
        line?.column === 0 && line.key !== undefined && line.value !== '' ? [[line.key, line.value]] : [],
      ),
    ),
    indent: column,
    ...(map !== undefined && {
      object: {
        apiVersion: map.fields.apiVersion ?? '',
        kind: map.fields.kind ?? '',
        path: path.slice(outer.path.length - map.depth),
      },
    }),
  };
}

/** Reads a line; undefined for an empty one or a comment. */
function readLine(line: string): BlockLine | undefined {
  const dashes: number[] = [];
  let column = line.search(/\S|$/);
  while (line[column] === '-' && /^(\s|$)/.test(line.slice(column + 1, column + 2))) {
    dashes.push(column);
    column += 1 + line.slice(column + 1).search(/\S|$/);
  }
  const content = line.slice(column);
  if (content.startsWith('#') || (content === '' && dashes.length === 0)) return undefined;
  const colon = /:(\s|$)/.exec(content)?.index;
  if (colon === undefined || /^["']?[[{]/.test(content)) return { dashes, column, value: content };
  const key = content.slice(0, colon).replace(/^["']|["']$/g, '');
  return {
    dashes,
    column,
    key,
    value: content
      .slice(colon + 1)
      .trim()
      .replace(/^["']|["']$/g, ''),
  };
}

/** Returns the fields and items around a line, by the columns at which they stand, and the maps, the innermost first. */
function pathOf(
  above: readonly (BlockLine | undefined)[],
  column: number,
  dashes: readonly number[],
): { path: string[]; maps: OuterMap[] } {
  const path: string[] = [];
  const maps: OuterMap[] = [{ fields: {}, depth: 0 }];
  // A list may stand as far left as the field that it belongs to.
  let limit = column;
  let isItem = false;
  const enter = (line: Pick<BlockLine, 'dashes'>) => {
    for (const dash of line.dashes.toReversed()) {
      if (dash >= limit) continue;
      path.unshift('[]');
      limit = dash;
      isItem = true;
    }
  };
  enter({ dashes });
  for (const line of above.toReversed()) {
    if (line === undefined) continue;
    if (line.key !== undefined && (line.column < limit || (isItem && line.column === limit))) {
      path.unshift(line.key);
      limit = line.column;
      isItem = false;
      maps.push({ fields: {}, depth: path.length });
    } else if (line.key !== undefined && line.column === limit) maps.at(-1)!.fields[line.key] ??= line.value;
    enter(line);
  }
  return { path, maps };
}

/** Returns the fields of the same map above the cursor. */
function siblingsAbove(above: readonly (BlockLine | undefined)[], column: number, dashes: readonly number[]): string[] {
  const names: string[] = [];
  if (dashes.length > 0) return names;
  for (const line of above.toReversed()) {
    if (line === undefined) continue;
    if (line.column < column) break;
    if (line.column === column && line.key !== undefined) names.push(line.key);
    if (line.dashes.some((dash) => dash < column)) break;
  }
  return names;
}

function siblingsBelow(below: readonly (BlockLine | undefined)[], column: number): string[] {
  const names: string[] = [];
  for (const line of below) {
    if (line === undefined) continue;
    if (line.column < column || line.dashes.some((dash) => dash < column)) break;
    if (line.column === column && line.key !== undefined) names.push(line.key);
  }
  return names;
}

function withoutQuoted(line: string): string {
  return line.replace(/"[^"]*"?|'[^']*'?/g, (quoted) => '_'.repeat(quoted.length));
}

/** What the part of a line says that may have maps and lists in braces: `crash: { node: node-1, fo`. */
function readFlow(text: string): Pick<YamlPlace, 'path' | 'field' | 'typed' | 'siblings'> {
  /** For each open brace: the field before it, and the fields in it. */
  const open: { isMap: boolean; field?: string; names: string[] }[] = [{ isMap: true, names: [] }];
  let typed = '';
  let quote = '';
  for (const [i, sign] of [...text].entries()) {
    const top = open.at(-1)!;
    if (quote !== '') {
      if (sign === quote) quote = '';
      typed += sign;
    } else if ((sign === '"' || sign === "'") && typed === '') {
      quote = sign;
      typed = sign;
    } else if (sign === ':' && /^(\s|$)/.test(text.slice(i + 1, i + 2)) && top.isMap && top.field === undefined) {
      top.field = typed.trim().replace(/^["']|["']$/g, '');
      top.names.push(top.field);
      typed = '';
    } else if ((sign === '{' || sign === '[') && typed === '') open.push({ isMap: sign === '{', names: [] });
    else if ((sign === '}' || sign === ']') && open.length > 1) {
      open.pop();
      typed = '';
    } else if (sign === ',' && open.length > 1) {
      delete top.field;
      typed = '';
    } else if (!(typed === '' && /\s/.test(sign))) typed += sign;
  }
  const { field, names, isMap } = open.at(-1)!;
  const path = open.slice(0, -1).flatMap((one) => (one.isMap ? (one.field === undefined ? [] : [one.field]) : ['[]']));
  return { path: isMap ? path : [...path, '[]'], ...(field !== undefined && { field }), typed, siblings: names };
}
