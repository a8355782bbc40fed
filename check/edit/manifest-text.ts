/** Applies the changes of fixes to the text of a manifest file. */

import { type FieldPath, fieldAt, withField } from '../../cluster/manifests/field-values.ts';
import { splitJsonObjects } from '../../cluster/manifests/json-objects.ts';
import { parseDocuments } from '../../cluster/manifests/yaml-parser.ts';
import { deepEqual } from '../../protocol/deep-equal.ts';
import { yamlOptions } from '../../protocol/yaml.ts';
import type { Change } from '../../story/application/remedies/changes.ts';
import { changedObject, findObject, newObjectBeside } from '../report/object-changes.ts';
import { applySplices, editDocument, type Splice } from './document-edit.ts';
import { formatBlock, formatInBrackets, lineStartOf, startOf, styleOf, type YamlStyle } from './yaml-style.ts';

/** A text with the changes that could be made. */
export interface EditedText {
  readonly text: string;
  /** The other changes, each with the reason. */
  readonly refused: ReadonlyMap<Change, string>;
}

/** A document of a file. Its range has neither the `---` before it nor the one after it. */
interface TextDocument {
  readonly start: number;
  readonly end: number;
  readonly value: unknown;
  readonly style: () => YamlStyle;
}

/** An object of a file. Its path in the document is empty, unless it is the item of a list. */
interface WrittenObject {
  readonly document: TextDocument;
  readonly path: FieldPath;
  readonly value: unknown;
}

const cannotEdit = 'this part of the file is shared through a YAML anchor, or cannot be edited safely';

/** Applies changes to a text. The result is parsed again: it has the intended objects, and all others are the same. */
export function editManifestText(text: string, changes: readonly Change[]): EditedText {
  const documents = documentsOf(text);
  const objects = documents.flatMap((document) => objectsIn(document, [], document.value));
  const refused = new Map<Change, string>();
  const refuse = (some: readonly Change[], reason: string) => {
    for (const change of some) if (!refused.has(change)) refused.set(change, reason);
  };
  const targets = new Map(changes.map((change) => [change, findObject(objects, change.object, ({ value }) => value)]));
  refuse(
    changes.filter((change) => targets.get(change) === undefined),
    'the object was not found in the file',
  );
  const splices: Splice[] = [];
  const intended: unknown[] = [];
  for (const document of documents) {
    let value = document.value;
    const following: unknown[] = [];
    // From the last object to the first, so that a new item of a list does not move those that are yet to change.
    for (const object of objects.filter((one) => one.document === document).reverse()) {
      const own = changes.filter((change) => targets.get(change) === object);
      if (own.length === 0) continue;
      const changed = changedObject(
        object.value,
        own.filter((change) => change.type === 'set'),
      );
      if (isDumped(object.value)) refuse(own, 'the file is a dump of a cluster');
      else if (changed === undefined) refuse(own, 'the object has no place for this change');
      else {
        const added = own.flatMap((change) => (change.type === 'add' ? [newObjectBeside(object.value, change)] : []));
        value = withField(value, object.path, changed);
        const list = object.path.slice(0, -1);
        if (list.length === 0 || fieldAt(value, [...list.slice(0, -1), 'kind']) !== 'List') following.unshift(...added);
        else
          value = withField(
            value,
            list,
            (fieldAt(value, list) as unknown[]).toSpliced(Number(object.path.at(-1)) + 1, 0, ...added),
          );
      }
    }
    const before = text.slice(document.start, document.end);
    const edited = value === document.value ? before : editDocument(before, value);
    if (edited === undefined) {
      refuse(
        changes.filter((change) => targets.get(change)?.document === document),
        cannotEdit,
      );
      intended.push(document.value);
      continue;
    }
    const after =
      following.length === 0 ? edited : withFollowing(edited, following, document.style(), documents.length === 1);
    splices.push({ start: document.start, end: document.end, text: after });
    intended.push(value, ...following);
  }
  const result = applySplices(text, splices);
  if (
    deepEqual(
      documentsOf(result).flatMap(({ value }) => itemsOf(value)),
      intended.flatMap(itemsOf),
    )
  )
    return { text: result, refused };
  refuse(changes, cannotEdit);
  return { text, refused };
}

function documentsOf(text: string): TextDocument[] {
  return splitJsonObjects(text).flatMap(({ start, part }) =>
    parseDocuments(part, yamlOptions).flatMap((document) => {
      const { contents, errors } = document;
      const value: unknown = errors.length === 0 ? document.toJS({ maxAliasCount: -1 }) : null;
      if (contents === null || value === null) return [];
      const marker = /^(---|\.\.\.)(?=\s|$)/gm;
      marker.lastIndex = startOf(contents);
      const end = marker.exec(part)?.index ?? part.length;
      const style = () => styleOf(part, contents);
      return [{ start: start + lineStartOf(part, startOf(contents)), end: start + end, value, style }];
    }),
  );
}

function objectsIn(document: TextDocument, path: FieldPath, value: unknown): WrittenObject[] {
  const items = fieldAt(value, ['items']);
  if (!Array.isArray(items) || !String(fieldAt(value, ['kind'])).endsWith('List')) return [{ document, path, value }];
  return items.flatMap((item, i) => objectsIn(document, [...path, 'items', i], item));
}

function itemsOf(value: unknown): unknown[] {
  const items = fieldAt(value, ['items']);
  return fieldAt(value, ['kind']) === 'List' && Array.isArray(items) ? items.flatMap(itemsOf) : [value];
}

function isDumped(object: unknown): boolean {
  return fieldAt(object, ['metadata', 'uid']) !== undefined && fieldAt(object, ['status']) !== undefined;
}

/** Returns a document's text with new objects after it. The only object of a JSON file becomes a List, to stay JSON. */
function withFollowing(text: string, objects: readonly unknown[], style: YamlStyle, isOnly: boolean): string {
  const { lineEnd, isJson } = style;
  if (!isJson || !text.trimEnd().endsWith('}')) {
    const added = objects.map((object) => `---${lineEnd}${formatBlock(object, style)}`).join(lineEnd);
    return text.endsWith('\n') ? text + added + lineEnd : text + lineEnd + added;
  }
  const own = text.trimEnd();
  const all = [own, ...objects.map((object) => formatInBrackets(object, style, own.includes('\n') ? '' : undefined))];
  const list = `{"apiVersion": "v1", "kind": "List", "items": [${lineEnd}${all.join(`,${lineEnd}`)}${lineEnd}]}`;
  return (isOnly ? list : all.join(lineEnd)) + text.slice(own.length);
}
