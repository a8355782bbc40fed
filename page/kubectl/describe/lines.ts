/** The lines that all descriptions are made of. Their cells end with tabs, which `printing/tab-writer.ts` replaces. */

import { lastAppliedAnnotation } from '../../../protocol/kubernetes/apply/last-applied.ts';
import { timeOf } from '../../../protocol/kubernetes/tables/age.ts';
import type { ObjectMeta } from '../../../protocol/objects.ts';
import { toRfc1123 } from '../../../protocol/time.ts';

/** Labels, annotations, and other texts by name. */
export type TextMap = Readonly<Record<string, string>>;

/** Returns the spaces before a line. */
export function indentOf(level: number): string {
  return '  '.repeat(level);
}

/** Writes `Title:  value`. A value that is not set is empty. */
export function line(title: string, value: unknown, level = 0): string {
  return `${indentOf(level)}${title}:\t${goText(value)}\n`;
}

/** Writes a line only if its value is set and not empty. */
export function lineIf(title: string, value: unknown, level = 0): string {
  return value === undefined || value === null || value === '' ? '' : line(title, value, level);
}

/** Writes a line whose value is `<none>` if it is empty. */
export function lineOrNone(title: string, value: string | undefined, level = 0): string {
  return line(title, value || '<none>', level);
}

/** Formats a value as Go does: `[a b]` for a list, `map[a:1 b:2]` for an object. */
export function goText(value: unknown): string {
  if (value === undefined || value === null) return '';
  if (Array.isArray(value)) return `[${value.map(goText).join(' ')}]`;
  if (typeof value !== 'object') return String(value);
  const fields = sortBy(Object.entries(value), ([key]) => key);
  return `map[${fields.map(([key, item]) => `${key}:${goText(item)}`).join(' ')}]`;
}

/** Writes several values below each other, the first one beside the title; `<none>` without any. */
export function linesOf(title: string, values: readonly string[], level = 0): string {
  const rest = `\n${indentOf(level)}\t`;
  return `${indentOf(level)}${title}:\t${values.join(rest) || '<none>'}\n`;
}

/** Writes labels below each other, sorted by key. */
export function labelLines(title: string, labels: TextMap = {}, level = 0): string {
  return linesOf(
    title,
    keysOf(labels).map((key) => `${key}=${labels[key]}`),
    level,
  );
}

/** Longest annotation that is shown beside its key, and longest line of one, in characters. */
const annotationMax = 140;

/** Writes annotations below each other. A long one begins on its own line and is cut. */
export function annotationLines(title: string, annotations: TextMap = {}): string {
  const keys = keysOf(annotations).filter((key) => key !== lastAppliedAnnotation);
  return linesOf(
    title,
    keys.map((key) => annotationText(key, annotations[key]!.replace(/\n$/, ''))),
  );
}

function annotationText(key: string, value: string): string {
  if (value.length + key.length + 2 <= annotationMax && !value.includes('\n')) return `${key}: ${value}`;
  return [`${key}:`, ...value.split('\n').map((text) => `\t  ${cut(text, annotationMax - 2)}`)].join('\n');
}

function cut(text: string, length: number): string {
  return text.length > length ? `${text.slice(0, length)}...` : text;
}

/** Writes a table with a line under each title. */
export function tableLines(titles: readonly string[], rows: readonly (readonly unknown[])[], level = 1): string {
  const underlines = titles.map((title) => '-'.repeat(title.length));
  return rowLines([titles, underlines, ...rows], level);
}

/** Writes rows of cells. */
export function rowLines(rows: readonly (readonly unknown[])[], level = 1): string {
  return rows.map((row) => `${indentOf(level)}${row.map(goText).join('\t')}\n`).join('');
}

/** Writes name, namespace, labels and annotations, with which most descriptions begin. */
export function headLines(metadata: ObjectMeta): string {
  return line('Name', metadata.name) + line('Namespace', metadata.namespace) + markLines(metadata);
}

/** Writes labels and annotations. */
export function markLines({ labels, annotations }: ObjectMeta): string {
  return labelLines('Labels', labels) + annotationLines('Annotations', annotations);
}

/** Formats a time as `Wed, 01 May 2024 12:00:00 +0000`. */
export function timeText(time: string | undefined): string {
  return toRfc1123(timeOf(time) ?? firstYear);
}

/** How Go shows a time that is not set: the first of January of the year 1. */
const firstYear = -62_135_596_800_000;

/** Returns items in the order of their keys. Those with equal keys keep their order. */
export function sortBy<T>(items: readonly T[], keyOf: (item: T) => string | number | undefined): T[] {
  const keyed = items.map((item) => ({ item, key: keyOf(item) ?? '' }));
  return keyed.sort((a, b) => (a.key === b.key ? 0 : a.key < b.key ? -1 : 1)).map(({ item }) => item);
}

/** Returns the keys of an object in order. */
export function keysOf(object: object | undefined): string[] {
  return Object.keys(object ?? {}).sort();
}

/** Formats a flag that may not be set. */
export function flagText(flag: boolean | undefined): string {
  return flag === undefined ? '<unset>' : flag ? 'True' : 'False';
}
