/** The variants of a story: changes of it that have a name, such as the fix of an outage. */

import { isMap, isScalar } from 'yaml';
import { closestWord } from '../protocol/spelling.ts';
import { InputError } from '../protocol/text/input-error.ts';
import type { Story } from './format/story.ts';
import { isObjectOverride, type Override } from './object-overrides.ts';
import { isBuiltIn, overrideField, parseOverride } from './override.ts';
import type { StoryValidator } from './validation/story-validator.ts';
import { choiceOf, isVariantChoice, optionOf, originalVariant, variantIn } from './variant-choice.ts';
import type { YamlSource } from './yaml-source.ts';

/** Checks the names of a story's variants. What they change is checked by applying it. */
export function checkVariantNames(validator: StoryValidator): void {
  for (const name of Object.keys(validator.story.variants ?? {})) {
    const path = ['variants', name];
    if (name === originalVariant)
      validator.refuse(path, 'this name is reserved for the unmodified story', 'choose another', 'key');
    else if (!/^[\w-]+$/.test(name))
      validator.refuse(path, 'is not a valid name', 'use letters, digits and hyphens, such as fixed', 'key');
  }
}

/** Returns the names of all ways to play a story: first as it is written. */
export function variantNames({ variants = {} }: Pick<Story, 'variants'>): string[] {
  return [originalVariant, ...Object.keys(variants)];
}

/**
 * Changes a story as its variant and the command line say, in this order. Returns the changes of objects, which come
 * later. `componentsIn` returns the names of the components with flags, for a story that may have add-ons.
 *
 * @throws InputError
 */
export function applyOverrides(
  source: YamlSource,
  set: readonly string[],
  componentsIn: (source: YamlSource) => readonly string[],
): readonly Override[] {
  const variant = variantIn(set);
  const overrides = [
    ...(variant === undefined ? [] : overridesOfVariant(source, variant)),
    ...set.filter((one) => !isVariantChoice(one)).map(parseOverride),
  ];
  const ofFields = overrides.filter((one) => !isObjectOverride(one));
  // A change of an add-on's flag may come before the change that brings the add-on.
  const ofAddons = ofFields.filter(({ field }) => /^cluster($|\.addons)/.test(field));
  const components = ofFields.every(isBuiltIn) ? undefined : componentsIn(changeFields(source.original(), ofAddons));
  changeFields(source, ofFields, components);
  return overrides.filter(isObjectOverride);
}

function changeFields(source: YamlSource, overrides: readonly Override[], components?: readonly string[]): YamlSource {
  for (const override of overrides) {
    overrideField(source, override, components);
    if (source.mistakes.length > 0) throw new InputError(source.mistakes);
  }
  source.closeGaps();
  return source;
}

/** Reads the changes of a variant. Where they are no map, the schema says so. @throws InputError for an unknown name */
function overridesOfVariant(source: YamlSource, variant: string): Override[] {
  const variants = source.document.getIn(['variants'], true);
  const names = isMap(variants) ? variants.items.map(({ key }) => String(isScalar(key) ? key.value : key)) : [];
  if (!names.includes(variant)) throw unknownVariant(source.file, variant, names);
  const set = source.document.getIn(['variants', variant, 'set'], true);
  if (!isMap(set)) return [];
  const values = set.toJS(source.document) as Record<string, unknown>;
  return Object.entries(values).map(([field, value]) => {
    const place = { file: source.file, ...source.place(['variants', variant, 'set', field], 'key') };
    return { field, value, place };
  });
}

function unknownVariant(file: string, variant: string, names: readonly string[]): InputError {
  const close = closestWord(variant, names);
  const list = `its variants are ${names.join(', ')}`;
  const fix =
    names.length === 0
      ? 'omit --variant, or add "variants: { fixed: { set: { cluster.nodes: 5 } } }" to the story'
      : close === undefined
        ? list
        : `did you mean "${close}"? ${list}`;
  return new InputError([{ file: optionOf(choiceOf(variant)), what: `${file} has no variant "${variant}"`, fix }]);
}
