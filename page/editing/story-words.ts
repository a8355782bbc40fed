/** The fields and values that a story may have at a place, by its schema. */

import { type SchemaPart, schemaOfStories } from '../../story/schema/validator.ts';
import type { SuggestedWord } from './manifest-words.ts';

/** Follows a reference. What stands beside it describes the place better. */
function resolved(part: SchemaPart | undefined): SchemaPart | undefined {
  if (part?.$ref === undefined) return part;
  const { $ref, ...own } = part;
  return { ...resolved(schemaOfStories.definitions?.[$ref.slice('#/definitions/'.length)]), ...own };
}

/** Returns the schema at a path; undefined where anything may stand. */
function partAt(path: readonly string[]): SchemaPart | undefined {
  return path.reduce<SchemaPart | undefined>((part, step) => {
    const { items, properties, additionalProperties } = part ?? {};
    if (step === '[]') return resolved(items);
    const others = typeof additionalProperties === 'object' ? additionalProperties : undefined;
    return resolved(properties?.[step] ?? others);
  }, schemaOfStories);
}

/** Returns the fields of the map at a path. */
export function storyFields(path: readonly string[]): SuggestedWord[] {
  return Object.entries(partAt(path)?.properties ?? {}).map(([name, part]) => {
    const { description, type, properties, items } = resolved(part) ?? {};
    const types = typeof type === 'string' ? [type] : (type ?? []);
    // What can also be written in one line begins there.
    const isMap = types.length === 1 && types[0] === 'object' && properties !== undefined;
    const isList = types.length === 1 && types[0] === 'array' && items !== undefined;
    return { text: name, ...(description && { about: description }), opens: isMap ? 'map' : isList ? 'list' : 'value' };
  });
}

/** Returns the values of a field that are known. */
export function storyValues(path: readonly string[], field: string): SuggestedWord[] {
  const { enum: allowed, examples = [], type = [] } = partAt([...path, field]) ?? {};
  const values = allowed ?? (type.includes('boolean') ? [true, false] : examples);
  return values.filter((value) => typeof value !== 'object').map((value) => ({ text: String(value) }));
}
