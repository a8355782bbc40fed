/** Edits the text of one YAML or JSON document until it has another value. All other characters stay as they are. */

import { isAlias, isMap, isScalar, isSeq, type Node, type Pair, type YAMLMap, type YAMLSeq } from 'yaml';
import { parseOnlyDocument } from '../../cluster/manifests/yaml-parser.ts';
import { deepEqual } from '../../protocol/deep-equal.ts';
import { isJsonObject, type JsonObject } from '../../protocol/json-object.ts';
import { yamlOptions } from '../../protocol/yaml.ts';
import {
  columnOf,
  formatBlock,
  formatFlow,
  formatInBrackets,
  indentBefore,
  lineStartOf,
  startOf,
  styleOf,
  type YamlStyle,
} from './yaml-style.ts';

/** Replaces a range of a text. */
export interface Splice {
  readonly start: number;
  readonly end: number;
  readonly text: string;
}

/** Applies splices that do not overlap. Those at the same offset keep their order. */
export function applySplices(text: string, splices: readonly Splice[]): string {
  let result = '';
  let at = 0;
  for (const splice of splices.toSorted((a, b) => a.start - b.start || a.end - b.end)) {
    result += text.slice(at, splice.start) + splice.text;
    at = Math.max(at, splice.end);
  }
  return result + text.slice(at);
}

/**
 * Returns the text of a document with the value `wanted`. An alias whose value changes is written out. Returns undefined
 * if the text would then have another value, as when an anchor changes that is used elsewhere.
 */
export function editDocument(text: string, wanted: unknown): string | undefined {
  const document = parseOnlyDocument(text, yamlOptions);
  if (document.contents === null) return undefined;
  const editor = new DocumentEditor(text, styleOf(text, document.contents));
  editor.change(document.contents, document.toJS({ maxAliasCount: -1 }), wanted, {});
  const edited = applySplices(text, editor.splices);
  const result = parseOnlyDocument(edited, yamlOptions);
  return result.errors.length === 0 && deepEqual(result.toJS({ maxAliasCount: -1 }), wanted) ? edited : undefined;
}

type Field = Pair<Node, Node | null>;
type Collection = YAMLMap<Node, Node | null> | YAMLSeq<Node>;

/** Where a node stands. */
interface Surrounding {
  /** Its key, unless it is the item of a list. */
  readonly key?: Node;
  readonly isInBrackets?: boolean;
}

/** Collects the splices for the differences between two values. */
class DocumentEditor {
  readonly splices: Splice[] = [];
  readonly #text: string;
  readonly #style: YamlStyle;

  constructor(text: string, style: YamlStyle) {
    this.#text = text;
    this.#style = style;
  }

  change(node: Node, before: unknown, after: unknown, around: Surrounding): void {
    if (deepEqual(before, after)) return;
    if (isMap(node) && isJsonObject(before) && isJsonObject(after) && Object.keys(before).some((key) => key in after)) {
      this.#changeMap(node as YAMLMap<Node, Node | null>, before, after);
    } else if (isSeq(node) && Array.isArray(before) && Array.isArray(after) && growsFrom(before, after)) {
      this.#changeList(node as YAMLSeq<Node>, before, after);
    } else this.#replace(node, after, around);
  }

  #changeMap(map: YAMLMap<Node, Node | null>, before: JsonObject, after: JsonObject): void {
    const fields = new Map(map.items.map((field) => [nameOf(field), field]));
    const isRemoved = (field: Field) => nameOf(field) in before && !(nameOf(field) in after);
    const kept = map.items.filter((field) => !isRemoved(field));
    for (const field of map.items) {
      const { key, value } = field;
      const name = nameOf(field);
      if (isRemoved(field)) this.#remove(map, field, kept);
      else if (value !== null) this.change(value, before[name], after[name], { key, isInBrackets: map.flow === true });
    }
    // A field that comes from a merge key is overridden by a new one.
    const added = Object.entries(after).filter(([name, value]) => !fields.has(name) && !deepEqual(before[name], value));
    // The few lines of a workload's own settings would be hard to find below its template.
    const last = kept[kept.findIndex((field) => nameOf(field) === 'template') - 1] ?? kept.at(-1);
    if (last === undefined) return;
    for (const [name, value] of added) this.#insertAfter(map, last.key, last.value ?? last.key, value, name);
  }

  #changeList(list: YAMLSeq<Node>, before: readonly unknown[], after: readonly unknown[]): void {
    let next = 0;
    for (const [i, item] of list.items.entries()) {
      this.change(item, before[i], after[next++], { isInBrackets: list.flow === true });
      const isLast = i === before.length - 1;
      const isNew = () =>
        isLast || (isOtherObject(after[next], before[i + 1]) && after.length - next >= before.length - i);
      while (next < after.length && isNew()) this.#insertAfter(list, item, item, after[next++]);
    }
  }

  /** Adds a field or an item after the one that goes from `first` to `last`. */
  #insertAfter(parent: Collection, first: Node, last: Node, value: unknown, name?: string): void {
    const { lineEnd, isJson } = this.#style;
    if (parent.flow) {
      const margin = indentBefore(this.#text, startOf(first));
      const space = margin !== undefined ? lineEnd + margin : isJson ? '' : ' ';
      const colon = isJson && margin === undefined ? ':' : ': ';
      const key = name === undefined ? '' : formatInBrackets(name, this.#style, undefined) + colon;
      const at = this.#endOf(last);
      this.#splice(at, at, `,${space}${key}${formatInBrackets(value, this.#style, margin)}`);
      return;
    }
    const margin = ' '.repeat(columnOf(this.#text, startOf(parent)));
    const lines =
      name === undefined
        ? `- ${formatBlock(value, this.#style, `${margin}  `)}`
        : formatBlock({ [name]: value }, this.#style, margin);
    const at = this.#lineEndAfter(this.#endOf(last));
    this.#splice(at, at, lineEnd + margin + lines);
  }

  #remove(map: YAMLMap<Node, Node | null>, field: Field, kept: readonly Field[]): void {
    const i = map.items.indexOf(field);
    const previous = map.items[i - 1];
    const next = map.items[i + 1];
    const start = startOf(field.key);
    const end = this.#endOf(field.value ?? field.key);
    const isLeading = !map.items.slice(0, i).some((one) => kept.includes(one));
    const followsBracketOrDash = map.flow || indentBefore(this.#text, startOf(map)) === undefined;
    if (isLeading && followsBracketOrDash && next !== undefined) this.#splice(start, startOf(next.key), '');
    else if (map.flow && previous !== undefined) this.#splice(this.#endOf(previous.value ?? previous.key), end, '');
    else {
      const from = Math.max(0, lineStartOf(this.#text, start) - this.#style.lineEnd.length);
      this.#splice(from, this.#lineEndAfter(end), '');
    }
  }

  #replace(node: Node, value: unknown, { key, isInBrackets }: Surrounding): void {
    const start = startOf(node);
    const end = this.#endOf(node);
    const isFilled = typeof value === 'object' && value !== null && Object.keys(value).length > 0;
    const hasBrackets = (isMap(node) || isSeq(node)) && node.flow === true && node.items.length > 0;
    if (isScalar(node) && typeof value === 'string' && node.type === 'QUOTE_DOUBLE') {
      this.#splice(start, end, JSON.stringify(value));
    } else if (isScalar(node) && typeof value === 'string' && node.type === 'QUOTE_SINGLE') {
      this.#splice(start, end, `'${value.replaceAll("'", "''")}'`);
    } else if (isInBrackets || hasBrackets) {
      this.#splice(start, end, formatInBrackets(value, this.#style, indentBefore(this.#text, startOf(key ?? node))));
    } else if (!isFilled && (isScalar(node) || isAlias(node)) && start < end) {
      this.#splice(start, end, formatFlow(value));
    } else if (key === undefined) {
      this.#splice(start, end, formatBlock(value, this.#style, ' '.repeat(columnOf(this.#text, start))));
    } else {
      const margin = ' '.repeat(columnOf(this.#text, startOf(key)));
      const afterColon = this.#text.indexOf(':', this.#endOf(key)) + 1;
      const lines = formatBlock({ k: value }, this.#style, margin).slice('k:'.length);
      // A comment behind the key, or behind a value in the key's line, stays in that line.
      const keyLineEnd = this.#lineEndAfter(afterColon);
      const comment = this.#text.slice(start < keyLineEnd ? Math.min(end, keyLineEnd) : afterColon, keyLineEnd);
      this.#splice(afterColon, this.#lineEndAfter(end), isFilled ? comment + lines : lines + comment);
    }
  }

  /** Returns the offset behind the last character of a node, without the comments and line ends that follow it. */
  #endOf(node: Node): number {
    if ((isMap(node) || isSeq(node)) && !node.flow) {
      const last = (node as Collection).items.at(-1) as Field | Node;
      return this.#endOf('key' in last ? (last.value ?? last.key) : last);
    }
    let end = node.range?.[1] ?? 0;
    const keepsLineEnds = isScalar(node) && /^[|>]\d?\+/.test(this.#text.slice(startOf(node), startOf(node) + 3));
    if (keepsLineEnds) return this.#text[end - 1] === '\n' ? end - this.#style.lineEnd.length : end;
    while (/\s/.test(this.#text[end - 1] ?? '')) end--;
    return end;
  }

  #lineEndAfter(offset: number): number {
    const end = this.#text.indexOf('\n', offset);
    return end < 0 ? this.#text.length : this.#text[end - 1] === '\r' ? end - 1 : end;
  }

  #splice(start: number, end: number, text: string): void {
    this.splices.push({ start, end, text });
  }
}

function nameOf({ key }: Field): string {
  return isScalar(key) && typeof key.value !== 'symbol' ? String(key.value) : '<<';
}

/** Returns whether a list can be edited item by item. */
function growsFrom(before: readonly unknown[], after: readonly unknown[]): boolean {
  return before.length > 0 && after.length >= before.length;
}

/** Returns whether two items of a List are different objects. */
function isOtherObject(one: unknown, other: unknown): boolean {
  return (
    isJsonObject(one) && isJsonObject(other) && (one.kind !== other.kind || !deepEqual(one.metadata, other.metadata))
  );
}
