/** A YAML file that knows the position of each field, for error messages. */

import {
  type Alias,
  type Document,
  isAlias,
  isMap,
  isNode,
  isPair,
  isScalar,
  isSeq,
  LineCounter,
  type Node,
  type Pair,
  type Scalar,
  visit,
  type YAMLMap,
  type YAMLSeq,
} from 'yaml';
import { type LocatedValue, locateIn, yamlOptions } from '../cluster/manifests/manifests.ts';
import { parseOnlyDocument } from '../cluster/manifests/yaml-parser.ts';
import { explainParserError } from '../cluster/manifests/yaml-text.ts';
import type { Mistake } from '../protocol/text/input-error.ts';
import { fieldOf, type YamlPath } from './field-path.ts';

/** Where a change is written: an option, or a line of the story. Mistakes in its value are there. */
export type ChangePlace = Pick<Mistake, 'file' | 'line' | 'column'>;

/** A YAML document with positions. */
export class YamlSource {
  /** The path as the user wrote it. */
  readonly file: string;
  readonly document: Document;
  readonly #text: string;
  readonly #lines = new LineCounter();
  readonly #pairs = new WeakMap<YAMLMap, ReadonlyMap<string, Pair>>();
  /** Fields that were changed, by their paths, with where the change is written. */
  readonly #changes = new Map<string, ChangePlace>();
  /** Removed items of lists. They stay until `closeGaps`, so that the numbers of the others do not change. */
  readonly #gaps: { readonly field: string; readonly list: YAMLSeq; readonly item: Node }[] = [];

  constructor(file: string, text: string) {
    this.file = file;
    this.#text = text;
    this.document = parseOnlyDocument(text, { ...yamlOptions, lineCounter: this.#lines });
  }

  /** Errors in the YAML syntax, and what keeps the document from being data: an alias without its anchor. */
  get mistakes(): Mistake[] {
    if (this.document.errors.length === 0) {
      try {
        this.document.toJS();
      } catch (error) {
        const what = lowered((error as Error).message);
        const place = [...this.#changes.values()].at(-1) ?? { file: this.file };
        return [{ ...place, what, fix: 'write the value in full' }];
      }
    }
    return this.document.errors.map((error) => {
      const { line, col } = this.#lines.linePos(error.pos[0]);
      const { what, fix } = explainParserError(error);
      return { file: this.file, line, column: col, what: lowered(what), fix };
    });
  }

  /** Returns the document as it was written, without changes. */
  original(): YamlSource {
    return new YamlSource(this.file, this.#text);
  }

  /** The document as plain data. */
  get value(): unknown {
    return this.document.toJS();
  }

  /** Replaces the aliases and merges on a path by copies. Then the path leads on, and a change there stays there. */
  expandAliases(path: YamlPath): void {
    let node: unknown = this.document.contents;
    for (const step of path) {
      if (!isMap(node) && !isSeq(node)) return;
      if (isMap(node)) this.#expandMerges(node);
      const next = node.get(step, true);
      if (isAlias(next)) node.set(step, this.#copyOf(next));
      node = node.get(step, true);
    }
  }

  /** Gives a map the fields that it merges by `<<` as its own. */
  #expandMerges(map: YAMLMap): void {
    const merges = map.items.filter(({ key }) => isScalar(key) && key.source === '<<');
    if (merges.length === 0) return;
    const fields = Object.entries(map.toJS(this.document) as object);
    map.items = map.items.filter((pair) => !merges.includes(pair));
    for (const [key, value] of fields) {
      if (map.has(key)) continue;
      const pair = this.document.createPair(key, value, { aliasDuplicateObjects: false });
      for (const part of [pair.key, pair.value]) {
        visit(part as Node, { Node: (_, node) => void Object.assign(node, { range: map.range }) });
      }
      map.items.push(pair);
    }
  }

  /** Returns a copy of what an alias stands for, with the same positions and without anchors. */
  #copyOf(alias: Alias): Node {
    const copy = (alias.resolve(this.document) ?? alias).clone() as Node;
    visit(copy, { Value: (_, value) => void delete value.anchor });
    return copy;
  }

  /** Sets a field; `place` is where that is written. Returns false where its parent has no fields. */
  setField(path: YamlPath, value: unknown, place: ChangePlace): boolean {
    if (this.depthOf(path) < path.length) return false;
    // The parents that come with the field are written there, too.
    for (let depth = 1; depth < path.length; depth++) {
      const parent = path.slice(0, depth);
      if (!this.document.hasIn(parent)) this.#changes.set(fieldOf(parent), place);
    }
    this.document.setIn(path, this.document.createNode(value));
    this.#changes.set(fieldOf(path), place);
    return true;
  }

  /** Removes a field; `place` is where that is written. Returns false where there is none. */
  removeField(path: YamlPath, place: ChangePlace): boolean {
    if (!this.document.hasIn(path)) return false;
    const list = path.length === 1 ? undefined : this.document.getIn(path.slice(0, -1), true);
    if (isSeq(list)) {
      const item = this.document.createNode(null);
      list.set(path.at(-1), item);
      this.#gaps.push({ field: fieldOf(path.slice(0, -1)), list, item });
    } else this.document.deleteIn(path);
    this.#changes.set(fieldOf(path), place);
    return true;
  }

  /** Takes the removed items out of their lists. The numbers of the others in paths change by that. */
  closeGaps(): void {
    for (const { field, list, item } of this.#gaps.splice(0)) {
      const number = list.items.indexOf(item);
      if (number < 0) continue;
      list.items.splice(number, 1);
      this.#renumberChanges(field, number);
    }
  }

  /** Corrects the paths of changes in a list without the item that had this number. */
  #renumberChanges(list: string, removed: number): void {
    const changes = [...this.#changes];
    this.#changes.clear();
    for (const [field, place] of changes) {
      const rest = field.startsWith(`${list}[`) ? field.slice(list.length + 1) : '';
      const number = Number.parseInt(rest, 10);
      const isLater = number > removed;
      if (number !== removed) {
        this.#changes.set(isLater ? `${list}[${number - 1}${rest.slice(String(number).length)}` : field, place);
      }
    }
  }

  /** Returns where the change of a field is written; undefined where the field is as in the file. */
  changeOf(path: YamlPath): ChangePlace | undefined {
    return this.#changes.get(fieldOf(path));
  }

  /** Returns how many items a list has, or would have if it is absent; undefined for other values. */
  countAt(path: YamlPath): number | undefined {
    const node = path.length === 0 ? this.document.contents : this.document.getIn(path, true);
    if (isSeq(node)) return node.items.length;
    return isMap(node) ? undefined : 0;
  }

  /** Returns how deep a path can lead: to its end, or to the first existing value without fields. */
  depthOf(path: YamlPath): number {
    const end = path.findIndex((_, depth) => {
      const node = depth === 0 ? this.document.contents : this.document.getIn(path.slice(0, depth), true);
      return isNode(node) && !isMap(node) && !isSeq(node) && !(isScalar(node) && node.value === null);
    });
    return end < 0 ? path.length : end;
  }

  /** Returns a mistake at the value or the key of a field. */
  mistake(path: YamlPath, what: string, fix?: string, at: 'value' | 'key' = 'value'): Mistake {
    const rest = { field: fieldOf(path), what, ...(fix !== undefined && { fix }) };
    for (let length = path.length; length > 0; length--) {
      const place = this.changeOf(path.slice(0, length));
      if (place !== undefined) return { ...place, ...rest };
    }
    return { file: this.file, ...this.place(path, at), ...rest };
  }

  /** Returns a mistake within a field's text; `at` is the offset in characters. */
  mistakeWithin(path: YamlPath, at: number, what: string, fix: string): Mistake {
    const mistake = this.mistake(path, what, fix);
    const node = this.document.getIn(path, true);
    if (mistake.line === undefined || !isScalar(node) || !isNode(node)) return mistake;
    const value = String(node.value);
    const offset = this.#offsetWithin(node, value, at);
    if (offset < 0) return mistake;
    const { line, col } = this.#lines.linePos(offset);
    return { ...mistake, line, column: col };
  }

  /** Returns where a character of a text is in the source; negative where it is not found. */
  #offsetWithin(node: Scalar, value: string, at: number): number {
    const found = /\S+/.exec(value.slice(at));
    // Something is missing at the end of the text.
    if (found === null) return (node.range?.[1] ?? 0) - (node.type?.startsWith('QUOTE_') ? 1 : 0);
    // Quoting, line breaks and indentation do not change the order of words, so the word is found by its number.
    const [word] = found;
    let offset = startOf(node) - 1;
    for (let i = value.indexOf(word); i >= 0 && i <= at + found.index; i = value.indexOf(word, i + 1)) {
      offset = this.#text.indexOf(word, offset + 1);
    }
    return offset;
  }

  /** Returns a part of the document that can find the positions of its own fields; undefined where there is none. */
  located(path: YamlPath): LocatedValue | undefined {
    this.expandAliases(path);
    const node = this.document.getIn(path, true);
    if (!isNode(node)) return undefined;
    const { file, line, column } = this.mistake(path, '');
    const isChanged = path.some((_, depth) => this.changeOf(path.slice(0, depth + 1)) !== undefined);
    return locateIn(this.document, node, (offset) => {
      if (isChanged) return { file, ...(line && { line }), ...(column && { column }) };
      const position = this.#lines.linePos(offset);
      return { file, line: position.line, column: position.col };
    });
  }

  /** Returns the fields of a map by name. They are listed once, as a map may have thousands of mistakes. */
  #pairsOf(map: YAMLMap): ReadonlyMap<string, Pair> {
    const known = this.#pairs.get(map);
    if (known !== undefined) return known;
    const pairs = new Map<string, Pair>();
    for (const pair of map.items.toReversed()) if (isScalar(pair.key)) pairs.set(String(pair.key.value), pair);
    this.#pairs.set(map, pairs);
    return pairs;
  }

  /** Returns the position of a field, or of its nearest existing parent. */
  place(path: YamlPath, at: 'value' | 'key' = 'value'): { line: number; column: number } {
    let node: unknown = this.document.contents;
    let offset = isNode(node) ? startOf(node) : 0;
    for (const [depth, step] of path.entries()) {
      const pair = isMap(node) ? this.#pairsOf(node).get(String(step)) : undefined;
      const next = isPair(pair) ? pair.value : isSeq(node) ? node.items[Number(step)] : undefined;
      const isLast = depth === path.length - 1;
      if (isPair(pair) && isNode(pair.key)) offset = startOf(pair.key);
      if (isNode(next) && !(isLast && at === 'key' && isPair(pair)) && !(isPair(pair) && !isScalar(next))) {
        offset = startOf(next);
      }
      if (next === undefined || next === null) break;
      node = next;
    }
    const { line, col } = this.#lines.linePos(offset);
    return { line, column: col };
  }
}

function startOf(node: Node): number {
  return node.range?.[0] ?? 0;
}

function lowered(message: string): string {
  return message.charAt(0).toLowerCase() + message.slice(1);
}
