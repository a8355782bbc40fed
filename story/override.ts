/** Changes fields of a story, for an option of the command line or a variant: `--set cluster.nodes=20`. */

import { componentFlags } from '../cluster/components.ts';
import { parseSmallYaml } from '../cluster/manifests/yaml-parser.ts';
import { closestWord } from '../protocol/spelling.ts';
import { InputError } from '../protocol/text/input-error.ts';
import { fieldOf, pathOf, type YamlPath } from './field-path.ts';
import type { Override } from './object-overrides.ts';
import { storySchema } from './schema/story.ts';
import type { ChangePlace, YamlSource } from './yaml-source.ts';

const storyFields = Object.keys(storySchema.properties);
const builtIn = Object.keys(componentFlags);

/** Returns whether a change begins with a field of the story or with a component that every cluster has. */
export function isBuiltIn({ field }: Pick<Override, 'field'>): boolean {
  const first = String(pathOf(field)?.[0]);
  return storyFields.includes(first) || builtIn.includes(first);
}

/** Parses an option `path=value`. */
export function parseOverride(assignment: string): Override {
  const equals = Math.max(0, assignment.indexOf('='));
  const value = assignment.slice(equals + 1);
  const isNull = /^(?:~|null|Null|NULL)$/.test(value.trim());
  return {
    field: assignment.slice(0, equals),
    value: isNull ? null : fieldValueOf(value),
    place: { file: `--set ${assignment}` },
  };
}

/**
 * Changes a field of the story. Whether the field exists is checked later, by the schema.
 *
 * @throws InputError where the path is none, the parent of the field has no fields, or there is nothing to remove
 */
export function overrideField(
  source: YamlSource,
  { field, value, place }: Override,
  components?: readonly string[],
): void {
  const given = pathOf(field);
  if (given === undefined) {
    const fix = 'give a path, an equals sign and a value, such as --set cluster.nodes=20';
    throw new InputError([{ ...place, what: 'is not path=value', fix }], 'bad-usage');
  }
  const path = pathFromTop(given, place, components);
  source.expandAliases(path);
  if (value === null && !hasNull(path)) {
    if (source.removeField(path, place)) return;
    const fix = 'check the path: null removes an existing field of the story';
    throw new InputError([{ ...place, field: fieldOf(path), what: 'there is no such field to remove', fix }]);
  }
  for (const [depth, step] of path.entries()) {
    const count = source.countAt(path.slice(0, depth));
    const isGap = typeof step === 'number' ? count !== undefined && step > count : Boolean(count);
    if (!isGap) continue;
    const list = fieldOf(path.slice(0, depth));
    const what = `${list} has no item ${step}`;
    const fix = count === 0 ? `start with ${list}[0]` : `the next free index is ${list}[${count}]`;
    throw new InputError([{ ...place, field: fieldOf(path), what, fix }]);
  }
  if (source.setField(path, value, place)) return;
  const what = `${fieldOf(path.slice(0, source.depthOf(path)))} has no fields`;
  throw new InputError([{ ...place, field: fieldOf(path), what, fix: 'set the field itself' }]);
}

/** Returns whether null is a value of its own in a field: "none" at a point of the run, and "remove" in a patch. */
function hasNull(path: YamlPath): boolean {
  return (
    path[0] === 'story' &&
    (path.includes('patch') ||
      (path.includes('status') && typeof path[path.indexOf('status') - 1] === 'number') ||
      fieldOf(path).endsWith('.at.value'))
  );
}

/** Returns a path from the top of the story. A component stands for its settings. @throws InputError */
export function pathFromTop(path: YamlPath, place: ChangePlace, components: readonly string[] = builtIn): YamlPath {
  const first = String(path[0]);
  if (storyFields.includes(first)) return path;
  if (components.includes(first)) return ['cluster', 'settings', ...path];
  const close = closestWord(first, [...storyFields, ...components]);
  const all = `start with a field of the story (${storyFields.join(', ')}), a component (${components.join(', ')}) or an object such as deployment/web`;
  const what = `there is no field or component "${first}"`;
  throw new InputError([{ ...place, what, fix: close === undefined ? all : `did you mean "${close}"?` }]);
}

/** Parses a value as YAML; text that is not valid YAML is used as it is. */
export function fieldValueOf(text: string): unknown {
  try {
    return parseSmallYaml(text) ?? text;
  } catch {
    return text;
  }
}
