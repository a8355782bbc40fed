/** Finds and removes parts of a story, level by level: whole steps and objects first, then their fields. */

import { fieldOf, type YamlPath } from '../../../story/field-path.ts';
import type { Story } from '../../../story/format/story.ts';
import { isFault } from '../../../story/validation/step-times.ts';

/** Fields for names and texts. Removing them makes nothing simpler. */
const requiredFields = new Set(['name', 'about', 'seed', 'say', 'apiVersion', 'kind']);
/** Fields of a story with removable parts. Fewer expectations would be a different test. */
export const removablePaths = new Set(['cluster', 'manifests', 'traffic', 'story']);
/** Fields that control the run. */
const runFields = new Set(['name', 'about', 'seed', 'date', 'end']);
/** Removable fields of a step: its time and its objects. Fewer parameters of a fault would make it stronger. */
const removableStepFields = new Set(['at', 'after', 'apply', 'place']);

/** Returns the paths of a story's steps. */
export function stepsOf({ story = [] }: Story): YamlPath[] {
  return story.map((_, i) => ['story', i]);
}

/** Removes all claims of a story. Invariants are checked without them. */
export function withoutClaims(story: Story): Story {
  const fields = Object.entries(story).filter(([field]) => removablePaths.has(field) || runFields.has(field));
  return Object.fromEntries(fields) as unknown as Story;
}

/** Removes all faults. */
export function withoutFaults(story: Story): Story {
  const { story: _, ...rest } = story;
  const remaining = story.story?.filter((step) => !isFault(step)) ?? [];
  return remaining.length === 0 ? rest : { ...story, story: remaining };
}

/** Returns the removable parts at a depth; none where the story is not that deep. */
export function partsAt(story: Story, depth: number): YamlPath[] {
  const found: YamlPath[] = [];
  const visit = (value: unknown, path: YamlPath) => {
    if (path.length === depth) found.push(path);
    else for (const key of keysOf(value)) if (isRemovable([...path, key])) visit(at(value, key), [...path, key]);
  };
  visit(story, []);
  return found.filter((path) => !isRequired(path));
}

/**
 * Returns whether a path is a field of an object. A Service without its selector is a different test, not a smaller
 * one.
 */
export function isWithinObject(path: YamlPath): boolean {
  const top = path[0] === 'manifests' ? 0 : path.findIndex((key) => key === 'apply' || key === 'place');
  return top >= 0 && path.slice(top + 1).some((key) => typeof key === 'string');
}

/** Removes parts, and everything that becomes empty. */
export function withoutParts(story: Story, parts: readonly YamlPath[]): Story {
  const removed = new Set(parts.map(fieldOf));
  const copyWithout = (value: unknown, path: YamlPath): unknown => {
    const keys = keysOf(value);
    if (keys.length === 0) return value;
    const remaining = keys.flatMap((key) => {
      const below = [...path, key];
      const copy = removed.has(fieldOf(below)) ? undefined : copyWithout(at(value, key), below);
      return copy === undefined ? [] : [[key, copy] as const];
    });
    if (remaining.length === 0 && path.length > 0) return undefined;
    return Array.isArray(value) ? remaining.map(([, copy]) => copy) : Object.fromEntries(remaining);
  };
  return copyWithout(story, []) as Story;
}

/** Returns whether a path or something below it may be removable. */
function isRemovable(path: YamlPath): boolean {
  const [top, , field] = path;
  if (requiredFields.has(String(path.at(-1))) || (path.length > 2 && !removablePaths.has(String(top)))) return false;
  return top !== 'story' || field === undefined || removableStepFields.has(String(field));
}

/** Returns whether a part is required. The number of nodes stays, since the default may be larger. */
function isRequired(path: YamlPath): boolean {
  return path[0] === 'cluster' && path.length <= 2 && (path.length === 1 || path[1] === 'nodes');
}

function keysOf(value: unknown): (string | number)[] {
  if (Array.isArray(value)) return [...value.keys()];
  return typeof value === 'object' && value !== null ? Object.keys(value) : [];
}

function at(value: unknown, key: string | number): unknown {
  return (value as Record<string | number, unknown>)[key];
}
