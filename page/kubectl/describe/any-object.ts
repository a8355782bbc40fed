/** Objects of kinds without a description of their own, as custom resources: all their fields. */

import { isJsonObject, type JsonObject } from '../../../protocol/json-object.ts';
import type { KubernetesObject } from '../../../protocol/objects.ts';
import { capitalized } from '../../../protocol/texts.ts';
import { goText, headLines, indentOf, keysOf } from './lines.ts';

/** The fields that the first lines already show, and one that nobody reads. */
const shownFields = ['managedFields', 'name', 'namespace', 'labels', 'annotations'];

/** Describes an object of any kind. */
export function describeAnyObject(object: KubernetesObject): string {
  const others = Object.entries(object.metadata).filter(([key]) => !shownFields.includes(key));
  return headLines(object.metadata) + fieldLines({ ...object, metadata: Object.fromEntries(others) }, 0);
}

function fieldLines(fields: JsonObject, level: number): string {
  const texts = keysOf(fields).map((key) => {
    const title = `${indentOf(level)}${titleOf(key)}:`;
    const value = fields[key];
    if (Array.isArray(value)) return `${title}\n${value.map((item) => itemLines(item, level + 1)).join('')}`;
    if (isJsonObject(value)) return `${title}\n${fieldLines(value, level + 1)}`;
    return `${title}\t${valueText(value)}\n`;
  });
  return texts.join('');
}

function itemLines(item: unknown, level: number): string {
  return isJsonObject(item) ? fieldLines(item, level) : `${indentOf(level)}${valueText(item)}\n`;
}

function valueText(value: unknown): string {
  return value === null ? '<nil>' : goText(value);
}

/** Words that are written in capitals. */
const acronyms = ['API', 'URL', 'UID', 'OSB', 'GUID'];

/** Makes a title of a field's name: `apiVersion` becomes `API Version`. Names with signs stay as they are. */
function titleOf(field: string): string {
  if (!/^[\p{L}-]+$/u.test(field)) return field;
  const words = field.match(/\p{Lu}+(?!\p{Ll})|\p{Lu}?[^\p{Lu}-]+|-+/gu) ?? [];
  return words
    .map((word) => (acronyms.includes(word.toUpperCase()) ? word.toUpperCase() : capitalized(word)))
    .join(' ');
}
