/** The arguments that name objects: `pods`, `pod web`, `pod/web svc/web`, `po,svc web`. */

import { CommandError } from './kubectl-errors.ts';

/** What the arguments name: whole types, or single objects, each with the type as written. */
export interface NamedResources {
  readonly types: readonly string[];
  /** Names without a type of their own; they belong to the only type. */
  readonly names: readonly string[];
  readonly tuples: readonly { readonly type: string; readonly name: string }[];
}

/** Reads arguments of the form `TYPE [NAME...]` or `TYPE/NAME...`. @throws CommandError in the words of kubectl */
export function readArguments(args: readonly string[]): NamedResources {
  const words = spreadTypes(args);
  const withSlash = words.filter((word) => word.includes('/'));
  if (withSlash.length > 0) {
    if (withSlash.length < words.length) throw new CommandError(mixedArguments);
    return { types: [], names: [], tuples: words.map(splitTuple) };
  }
  const [types, ...names] = words;
  return { types: types === undefined ? [] : splitTypes(types), names, tuples: [] };
}

const mixedArguments =
  'there is no need to specify a resource type as a separate argument when passing arguments in resource/name form ' +
  "(e.g. 'kubectl get resource/<resource_name>' instead of 'kubectl get resource resource/<resource_name>'";

/** Turns `po,svc web` into `po/web svc/web`. */
function spreadTypes(args: readonly string[]): readonly string[] {
  const [first, ...names] = args;
  const types = splitTypes(first ?? '');
  if (names.length === 0 || types.length < 2) return args;
  return types.flatMap((type) => names.map((name) => `${type}/${name}`));
}

function splitTypes(text: string): string[] {
  return [...new Set(text.split(','))];
}

function splitTuple(word: string): { type: string; name: string } {
  const [type = '', name = '', ...more] = word.split('/');
  if (more.length > 0) throw new CommandError('arguments in resource/name form may not have more than one slash');
  if (type === '' || name === '' || splitTypes(type).length !== 1)
    throw new CommandError('arguments in resource/name form must have a single resource and name');
  return { type, name };
}

/** Splits the arguments into those that name objects, and the `key=value` pairs after them. @throws CommandError */
export function splitPairs(
  words: readonly string[],
  kind: string,
  removes = false,
): { args: string[]; pairs: string[] } {
  const isPair = (word: string) => word.indexOf('=') > 0 || (removes && word.length > 1 && word.endsWith('-'));
  const first = words.findIndex(isPair);
  const pairs = first < 0 ? [] : words.slice(first);
  const stray = pairs.find((word) => !isPair(word));
  if (stray !== undefined) throw new CommandError(`all resources must be specified before ${kind} changes: ${stray}`);
  return { args: first < 0 ? [...words] : words.slice(0, first), pairs };
}
