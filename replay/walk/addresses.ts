/** The search for an actor of a trace by a part of its address. */

import { closestWord } from '../../protocol/spelling.ts';
import { isAddress } from '../../protocol/subjects.ts';
import type { TraceHeader } from '../../trace/format/header.ts';
import type { TraceCursor } from './trace-cursor.ts';
import { WalkError } from './walk-error.ts';

/** How many actors an error lists at most, where several match. */
const listedMax = 5;

/**
 * Finds an actor by its address, or by some successive words of it: `scheduler`, `node-1.kubelet`. Where several actors
 * match, the highest one in the hierarchy is returned, not the helpers below it.
 * @throws WalkError where no actor matches, or more than one
 */
export function findActor(addresses: Iterable<string>, text: string): string {
  // The index has subjects of groups too, which have no state.
  const all = [...addresses].filter(isAddress);
  if (all.includes(text)) return text;
  const matches = all.filter((address) => hasWords(address, text));
  const depth = Math.min(...matches.map(depthOf));
  const found = matches.filter((address) => depthOf(address) === depth);
  if (found.length === 1) return found[0] as string;
  if (found.length === 0) throw unknownActorError(all, text);
  const more = found.length > listedMax ? ` and ${found.length - listedMax} more` : '';
  throw new WalkError(
    `"${text}" could mean ${found.slice(0, listedMax).join(', ')}${more}`,
    'give more of its address',
  );
}

/** Writes the name of an add-on as addresses do: one that replaces a component has that component's token. */
export function withAddonTokens({ cluster }: TraceHeader, text: string): string {
  const components = (cluster?.addons ?? []).flatMap((module) => module.components);
  return text.replace(/^[^.]+/, (word) => components.find(({ name }) => name === word)?.token ?? word);
}

/** Finds an actor of the trace that a cursor is in, also by the name of its add-on. @throws WalkError */
export function findActorIn({ records, header }: TraceCursor, text: string): string {
  return findActor(records.reader.index.actors.keys(), withAddonTokens(header, text));
}

/** Returns whether an address contains the given successive words. */
export function hasWords(address: string, text: string): boolean {
  return `.${address}.`.includes(`.${text}.`);
}

/** Returns the words of an address that were most likely meant; undefined where none are similar. */
export function closestAddress(addresses: readonly string[], text: string): string | undefined {
  const length = depthOf(text);
  const words = addresses.flatMap((address) => {
    const tokens = address.split('.');
    return tokens.map((_, i) => tokens.slice(i, i + length).join('.'));
  });
  return closestWord(text, new Set(words));
}

function unknownActorError(all: readonly string[], text: string): WalkError {
  const close = closestAddress(all, text);
  return new WalkError(
    `no actor in this trace is called "${text}"`,
    close === undefined ? '"actors" lists the running actors' : `did you mean "${close}"?`,
  );
}

function depthOf(address: string): number {
  return address.split('.').length;
}
