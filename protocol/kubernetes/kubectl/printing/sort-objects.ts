/** `--sort-by`: orders objects by a field, with quantities by their size. */

import { compareQuantities, isQuantity, parseQuantity } from '../../quantity.ts';
import { CommandError } from '../kubectl-errors.ts';
import { findResults, parse, relaxedPath } from './json-path.ts';

/** Sorts items by a field of their objects; those without it come first. @throws CommandError where none has it */
export function sortByField<T>(items: readonly T[], field: string, objectOf: (item: T) => unknown): T[] {
  const path = relaxedPath(field);
  const template = parse(path);
  const keyed = items.map((item) => ({ item, key: findResults(template, objectOf(item))[0]?.[0] }));
  if (items.length > 0 && keyed.every(({ key }) => key === undefined))
    throw new CommandError(`couldn't find any field with path ${JSON.stringify(path)} in the list of objects`);
  return keyed.sort((a, b) => compareValues(a.key, b.key)).map(({ item }) => item);
}

function compareValues(a: unknown, b: unknown): number {
  if (a === undefined || b === undefined) return Number(a !== undefined) - Number(b !== undefined);
  if (typeof a === 'string' && typeof b === 'string' && isQuantity(a) && isQuantity(b))
    return compareQuantities(parseQuantity(a), parseQuantity(b));
  return (a as string) < (b as string) ? -1 : (a as string) > (b as string) ? 1 : 0;
}
