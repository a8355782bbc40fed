/** Reduces the numbers in a story: replicas, nodes, requests, and the duration and strength of faults. */

import { fieldOf, type YamlPath } from '../../../story/field-path.ts';
import type { Story } from '../../../story/format/story.ts';
import { formatMs, parseMs, valuePatterns } from '../../../story/value-formats.ts';
import { removablePaths } from './removal.ts';

/** A number in a story, with its simpler values, the simplest first. */
export interface ShrinkableNumber {
  readonly path: YamlPath;
  readonly simpler: readonly unknown[];
}

/** Fields whose numbers make a story larger. For others, such as ports, a lower value is not simpler. */
const countFields = /^(replicas|count|times|completions|parallelism|minReplicas|maxReplicas|clients|pick)$/;
const countParents = /^(scale|controlPlane)$/;
/** Durations and strengths of faults. The times of steps are handled separately. */
const durationFields = /^(for|every|after|by|ahead|behind|fsync|jitter)$/;

const roundCounts = [1, 2, 3, 5, 10, 20, 30, 50, 100, 200, 500, 1000, 2000, 5000];
/** In seconds. */
const roundSeconds = [1, 2, 5, 10, 15, 20, 30, 45, 60, 90, 120, 180, 300, 600, 900, 1200, 1800, 3600, 7200];

/** Returns all numbers that can be reduced. */
export function shrinkableNumbersOf(story: Story): ShrinkableNumber[] {
  const found: ShrinkableNumber[] = [];
  const visit = (value: unknown, path: YamlPath) => {
    const simpler = simplerValues(value, path);
    if (simpler.length > 0) found.push({ path, simpler });
    if (typeof value !== 'object' || value === null) return;
    for (const [key, one] of Object.entries(value)) visit(one, [...path, Array.isArray(value) ? Number(key) : key]);
  };
  visit(story, []);
  return found.filter(({ path }) => removablePaths.has(String(path[0])) && !path.includes('when'));
}

/** Sets the values of numbers. */
export function withNumbers(story: Story, set: readonly { path: YamlPath; value: unknown }[]): Story {
  const values = new Map(set.map(({ path, value }) => [fieldOf(path), value]));
  const write = (value: unknown, path: YamlPath): unknown => {
    const field = fieldOf(path);
    if (values.has(field)) return values.get(field);
    if (Array.isArray(value)) return value.map((one, i) => write(one, [...path, i]));
    if (typeof value !== 'object' || value === null) return value;
    return Object.fromEntries(Object.entries(value).map(([key, one]) => [key, write(one, [...path, key])]));
  };
  return write(story, []) as Story;
}

/** Returns simpler durations in ms: shorter round ones, then the duration itself rounded. The simplest come first. */
export function simplerSpans(ms: number): number[] {
  const round = roundSeconds.map((seconds) => seconds * 1000).filter((one) => one < ms);
  const whole = [1000, 100, 10, 1].flatMap((unit) => [Math.floor(ms / unit) * unit, Math.ceil(ms / unit) * unit]);
  const isRounder = (one: number, i: number) => one > (round.at(-1) ?? 0) && whole.indexOf(one) === i;
  // Values that are no rounder than the duration itself are left out.
  const last = whole.indexOf(ms);
  return [...round, ...whole.slice(0, last < 0 ? whole.length : last - (last % 2)).filter(isRounder)];
}

function simplerValues(value: unknown, path: YamlPath): unknown[] {
  const above = String(path.at(-2));
  const key = String(path.at(-1));
  if (typeof value === 'number' && (countFields.test(key) || countParents.test(above)))
    return roundCounts.filter((one) => one < value);
  if (typeof value !== 'string') return [];
  if (durationFields.test(key) && new RegExp(valuePatterns.duration).test(value))
    return simplerSpans(parseMs(value)).map(formatMs);
  if (key === 'rate' && new RegExp(valuePatterns.rate).test(value))
    return roundCounts.filter((one) => one < Number.parseFloat(value)).map((one) => value.replace(/^[\d.]+/, `${one}`));
  return [];
}
