/** Reads what a study varies: fields of a story, each with the values to try, and the combinations of these. */

import { parseOnlyDocument } from '../../../cluster/manifests/yaml-parser.ts';
import { InputError } from '../../../protocol/text/input-error.ts';
import { pathOf } from '../../../story/field-path.ts';
import { loadStory } from '../../../story/load-story.ts';
import { isBuiltIn, pathFromTop } from '../../../story/override.ts';
import type { PreparedStory } from '../../../story/prepared-story.ts';
import { choiceOf, isVariantChoice } from '../../../story/variant-choice.ts';
import { variantNames } from '../../../story/variants.ts';

/** A field with the values to try. */
export interface VariedField {
  /** The path as the user wrote it. */
  readonly path: string;
  /** The path from the top of the story, as `--set` takes it. */
  readonly field: string;
  /** A short name for tables and plots: the last part of the path where no other field ends like it. */
  readonly name: string;
  readonly values: readonly string[];
}

/** One combination of values, with its story. */
export interface Combination {
  /** The value of each field, in the order of the fields. */
  readonly values: readonly string[];
  readonly story: PreparedStory;
}

/** The most combinations of one study. Nobody can read more of them, and each plays all seeds. */
export const combinationsMax = 100;

/** Reads options such as `cluster.nodes=5,50`. @throws InputError */
export function parseVariedFields(options: readonly string[]): VariedField[] {
  const fields = options.map(parseVariedField);
  for (const [i, { field, path }] of fields.entries()) {
    if (fields.findIndex((other) => other.field === field) < i)
      refuse(`--vary ${path}`, 'is given twice', 'put all values of a field in one option');
  }
  const count = fields.reduce((product, { values }) => product * values.length, 1);
  if (count > combinationsMax) {
    const what = `makes ${count.toLocaleString('en-US')} combinations, more than ${combinationsMax}`;
    refuse('--vary', what, 'use fewer values, or vary one field at a time');
  }
  const lastOf = ({ path }: { path: string }) => String(pathOf(path)?.at(-1));
  return fields.map((field) => {
    const name = lastOf(field);
    const isClear = !/^\d+$/.test(name) && fields.filter((other) => lastOf(other) === name).length === 1;
    return { ...field, name: isClear ? name : field.path };
  });
}

/** Returns the field that varies the variants of a story: `variant=original,fixed`. @throws InputError without any */
export function variedVariants(files: readonly string[]): string {
  const { story, file } = loadStory(files);
  const names = variantNames(story);
  if (names.length === 1) refuse('--vary variants', `${file} has no variants`, 'give a field and its values');
  return choiceOf(names.join(','));
}

function parseVariedField(option: string): Omit<VariedField, 'name'> {
  const equals = option.indexOf('=');
  const path = option.slice(0, Math.max(0, equals));
  const steps = pathOf(path);
  if (steps === undefined)
    refuse(`--vary ${option}`, 'is not path=value,value', 'for example, --vary cluster.nodes=5,50');
  const values = splitValues(option.slice(equals + 1));
  if (values.length === 0 || values.includes('')) {
    refuse(`--vary ${option}`, 'has an empty value', 'write "" for an empty string');
  }
  const twice = values.find((value, i) => values.indexOf(value) < i);
  if (twice !== undefined) refuse(`--vary ${option}`, `has the value ${twice} twice`, 'list each value once');
  const isComponent =
    !isVariantChoice(option) &&
    // Whether another name is that of an add-on shows when the story is loaded.
    isBuiltIn({ field: path }) &&
    pathFromTop(steps, { file: `--vary ${option}` }) !== steps;
  return { path, field: isComponent ? `cluster.settings.${path}` : path, values };
}

/** Splits values at the commas that are not within quotes, brackets or braces. */
function splitValues(text: string): string[] {
  const parts: string[] = [];
  let part = '';
  for (const piece of text.split(',')) {
    part = part === '' ? piece : `${part},${piece}`;
    // A value whose bracket or quote is still open goes on after the comma.
    if (/["'[{]/.test(part) && parseOnlyDocument(part).errors.length > 0) continue;
    parts.push(part.trim());
    part = '';
  }
  return part === '' ? parts : [...parts, part.trim()];
}

/** Loads the story of each combination; the first has the first value of each field. @throws InputError */
export function loadCombinations(
  files: readonly string[],
  fields: readonly VariedField[],
  set: readonly string[],
): Combination[] {
  return combine(fields.map(({ values }) => values)).map((values) => {
    const own = fields.map(({ field }, i) => `${field}=${values[i]}`);
    try {
      return { values, story: loadStory(files, { set: [...set, ...own] }) };
    } catch (error) {
      throw error instanceof InputError ? nameOption(error, own) : error;
    }
  });
}

/** Returns all combinations of one item from each list. The last list changes fastest. */
function combine(lists: readonly (readonly string[])[]): string[][] {
  return lists.reduce<string[][]>((all, list) => all.flatMap((some) => list.map((item) => [...some, item])), [[]]);
}

/** Names the option that the user wrote where a mistake is in a field that it has set. */
function nameOption({ mistakes, code }: InputError, own: readonly string[]): InputError {
  const named = mistakes.map((one) => {
    const isOwn = own.some((assignment) => one.file === `--set ${assignment}`);
    return isOwn ? { ...one, file: one.file.replace('--set', '--vary') } : one;
  });
  return new InputError(named, code);
}

function refuse(file: string, what: string, fix: string): never {
  throw new InputError([{ file, what, fix }], 'bad-usage');
}
