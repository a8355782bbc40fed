/** Parses and formats the small languages inside a story: durations, rates, shares, comparisons, object names. */

import { formatDuration, parseDuration } from '../protocol/flags.ts';
import { KindLookup } from '../protocol/kubernetes/custom-resources/kind-lookup.ts';
import type { ResourceKind } from '../protocol/kubernetes/resources.ts';

/** The regular expressions of these languages, for the schema and the parsers below. */
export const valuePatterns = {
  duration: '^(?:0|(?:(?:\\d+(?:\\.\\d*)?|\\.\\d+)(?:ms|s|m|h))+)$',
  interval: '^(?:about )?(?:0|(?:(?:\\d+(?:\\.\\d*)?|\\.\\d+)(?:ms|s|m|h))+)$',
  instant: '^\\d{4}-\\d{2}-\\d{2}T\\d{2}:\\d{2}:\\d{2}(?:\\.\\d+)?(?:Z|[+-]\\d{2}:\\d{2})$',
  rate: '^(?:\\d+(?:\\.\\d*)?|\\.\\d+)/(?:s|m|h)$',
  share: '^(?:(?:>=|<=|>|<|==) *)?\\d+(?:\\.\\d+)?%$',
  count: '^(?:>=|<=|>|<|==) *\\d+$',
  percent: '^(?:100|\\d{1,2}(?:\\.\\d+)?)%$',
  pick: '^(?:first|oldest|newest|random|all|(?:at most )?(?:100|\\d{1,2}(?:\\.\\d+)?)%)$',
  drift: '^-?\\d+(?:\\.\\d+)?ppm$',
  latency: '^(?:>=|<=|>|<|==) *(?:(?:\\d+(?:\\.\\d*)?|\\.\\d+)(?:ms|s|m|h))+$',
  reference: '^(?:[^/\\s]+/)?[a-zA-Z][a-zA-Z0-9.-]*/[^/\\s]+$',
} as const;

/** Parses a duration that matches its pattern. Returns ms. */
export function parseMs(text: string): number {
  return parseDuration(text) ?? 0;
}

/** Formats a duration: `1m30s`, `2m`. It is rounded to µs, as the engine counts. */
export function formatMs(ms: number): string {
  const rounded = Math.round(ms * 1000) / 1000;
  if (rounded > 0 && rounded < 1) return `${rounded}ms`;
  return formatDuration(rounded)
    .replace(/(?<=[hm])0s$/, '')
    .replace(/(?<=h)0m$/, '');
}

/** Parses a rate such as `50/s` or `300/m`. Returns it per second. */
export function parseRate(text: string): number {
  const [count, unit] = text.split('/');
  return Number(count) / (unit === 'h' ? 3600 : unit === 'm' ? 60 : 1);
}

/** Parses a percentage such as `5%`. Returns a share from 0 to 1. */
export function parseShare(text: string): number {
  return Number(text.slice(0, -1)) / 100;
}

/** A comparison with a number: `>= 3`, `3`, `< 0.5`. */
export interface NumberComparison {
  operator: '>=' | '<=' | '>' | '<' | '==';
  value: number;
}

/** Parses a comparison of counts (`3`, `>= 3`), shares (`>= 99.9%`, as 0 to 1) or latencies (`< 100ms`, in ms). */
export function parseComparison(comparison: string | number): NumberComparison {
  if (typeof comparison === 'number') return { operator: '==', value: comparison };
  const [, operator = '==', rest = ''] = /^(>=|<=|>|<|==)? *(.*)/s.exec(comparison) ?? [];
  const value = rest.endsWith('%') ? Number(rest.slice(0, -1)) / 100 : Number(rest);
  return { operator: operator as NumberComparison['operator'], value: Number.isNaN(value) ? parseMs(rest) : value };
}

/** Returns whether a number satisfies a comparison. */
export function satisfies({ operator, value }: NumberComparison, actual: number): boolean {
  if (operator === '>=') return actual >= value;
  if (operator === '<=') return actual <= value;
  if (operator === '>') return actual > value;
  if (operator === '<') return actual < value;
  return actual === value;
}

/** Describes a comparison of counts: `at least 3`, `3`, `fewer than 2`. */
export function describeComparison(comparison: string | number): string {
  const { operator, value } = parseComparison(comparison);
  const operatorText = { '>=': 'at least ', '<=': 'at most ', '>': 'more than ', '<': 'fewer than ', '==': '' };
  return value === 0 && operator === '==' ? 'no' : `${operatorText[operator]}${value}`;
}

/** An object's kind, namespace and name. */
export interface ObjectName {
  kind: ResourceKind;
  /** Empty for a cluster-scoped object. */
  namespace: string;
  name: string;
}

const builtInKinds = new KindLookup();

/** Parses the name of an object as `findObjectName` does, for built-in kinds only. */
export function parseObjectName(text: string): ObjectName | undefined {
  return findObjectName(builtInKinds, text);
}

/**
 * Parses `rc/frontend` or `shop/rc/frontend` (the namespace is `default` if absent). Returns undefined for an unknown
 * kind.
 */
export function findObjectName(kinds: Pick<KindLookup, 'findByName'>, text: string): ObjectName | undefined {
  const parts = text.split('/');
  const [kindName = '', name = ''] = parts.slice(-2);
  const kind = kinds.findByName(kindName);
  if (kind === undefined) return undefined;
  return { kind, namespace: kind.namespaced ? (parts.length === 3 ? String(parts[0]) : 'default') : '', name };
}

/** Returns the kind in an object name, even if it is unknown. */
export function kindWordOf(text: string): string {
  return text.split('/').at(-2) ?? text;
}

/** Says that a cluster has no such kind, as kubectl does. */
export function describeUnknownKind(word: string): string {
  return `the server doesn't have a resource type "${word}"`;
}

/** More than a year, so that the certificates of a cluster can expire. */
export const maxStoryMs = 10_000 * 3_600_000;
