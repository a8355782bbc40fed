/** The words that fit where the cursor stands in a story or a manifest. */

import { manifestFields, manifestValues, type SuggestedWord } from './manifest-words.ts';
import { storyFields, storyValues } from './story-words.ts';
import { placeAt, type YamlPlace } from './yaml-place.ts';

/** The words for a place. */
export interface Suggestions {
  /** Where the word begins that they stand for. */
  readonly from: number;
  /** How far the fields of the same map are indented. */
  readonly indent: number;
  readonly words: readonly SuggestedWord[];
}

/** The fields by which a story can be told from a manifest. */
const storyOnly = ['name', 'about', 'cluster', 'manifests', 'traffic', 'story', 'expect', 'seed'];

/** From so many letters on, they may stand anywhere in a word. */
const containedMin = 3;

/** Returns what can be written at a position of a text. The best words come first. */
export function suggestWords(text: string, at: number): Suggestions {
  const place = placeAt(text, at);
  if (place === undefined) return { from: at, indent: 0, words: [] };
  const { typed, from, indent, siblings } = place;
  const wanted = typed.replace(/^["']/, '').toLowerCase();
  const words = wordsFor(place).filter((word) => !siblings.includes(word.text) || place.field !== undefined);
  const starting = words.filter((word) => word.text.toLowerCase().startsWith(wanted));
  const isLong = wanted.length >= containedMin;
  const containing = words.filter(
    (word) => isLong && !starting.includes(word) && word.text.toLowerCase().includes(wanted),
  );
  return { from, indent, words: [...starting, ...containing] };
}

function wordsFor({ path, field, root, siblings, object }: YamlPlace): SuggestedWord[] {
  if (object !== undefined) {
    return field === undefined
      ? manifestFields(object.path, object.apiVersion, object.kind)
      : manifestValues(object.path, field, object.apiVersion, object.kind);
  }
  const fields = [...Object.keys(root), ...(path.length === 0 ? siblings : [path[0]!])];
  const isManifest = fields.some((name) => ['apiVersion', 'kind', 'metadata', 'spec'].includes(name));
  const { apiVersion = '', kind = '' } = root;
  if (isManifest)
    return field === undefined ? manifestFields(path, apiVersion, kind) : manifestValues(path, field, apiVersion, kind);
  if (fields.some((name) => storyOnly.includes(name)) || path.length > 0)
    return field === undefined ? storyFields(path) : storyValues(path, field);
  // An empty text may become either.
  return field === undefined ? [...manifestFields([], '', ''), ...storyFields([])] : manifestValues([], field, '', '');
}
