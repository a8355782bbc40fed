/**
 * The run in the address of a page that plays its cluster itself: the story, the seed, and all that was done by hand. It
 * stands in front of what `address-state.ts` writes, in the place where other pages have their token.
 */

import type { StoryFiles, ViewerInput } from '../../tab/tab-messages.ts';
import { packValue, unpackValue } from './packed-value.ts';

/** A run that an address names. */
export interface AddressedRun {
  /** The name of a shipped experiment, or a story with its files. */
  readonly story: string | StoryFiles;
  readonly seed?: string;
  readonly variant?: string;
  readonly inputs: readonly ViewerInput[];
  /** Where a cluster was that went on; absent for a moment that stands still. */
  readonly liveMs?: number;
}

/** An address that names no run, in words for people. */
export class AddressError extends Error {
  override readonly name = 'AddressError';
}

const wasCut = 'It was truncated or altered on the way. Ask for the link again, or for the run as a file.';

/** Writes the run. */
export async function formatRun({ story, seed, variant, inputs, liveMs }: AddressedRun): Promise<string> {
  const fields = new URLSearchParams();
  if (typeof story === 'string') fields.set('story', story);
  else fields.set('own', await packValue(story));
  if (seed !== undefined) fields.set('seed', seed);
  if (variant !== undefined) fields.set('variant', variant);
  if (inputs.length > 0) fields.set('done', await packValue(inputs));
  if (liveMs !== undefined) fields.set('live', String(Math.round(liveMs)));
  return fields.toString();
}

/** Reads what stands after `#`. Returns undefined where no run is named. @throws AddressError */
export async function parseRun(hash: string): Promise<AddressedRun | undefined> {
  const fields = new URLSearchParams(hash.replace(/^#/, ''));
  const { own, seed, variant, done, live } = Object.fromEntries(fields);
  const name = fields.get('story');
  if (!name && !own) return undefined;
  const story = own ? await unpack(own, isStoryFiles, 'The story in this link cannot be read.') : name!;
  const inputs = done ? await unpack(done, isInputs, 'The manual actions in this link cannot be read.') : [];
  const liveMs = Number(live ?? Number.NaN);
  return {
    story,
    inputs,
    ...(seed && { seed }),
    ...(variant && { variant }),
    ...(liveMs >= 0 && Number.isFinite(liveMs) && { liveMs }),
  };
}

async function unpack<Value>(
  packed: string,
  isRight: (value: unknown) => value is Value,
  what: string,
): Promise<Value> {
  const value = await unpackValue(packed).catch(() => undefined);
  if (!isRight(value)) throw new AddressError(`${what} ${wasCut}`);
  return value;
}

/** Returns whether a value is a story with its files. */
export function isStoryFiles(value: unknown): value is StoryFiles {
  if (typeof value !== 'object' || value === null) return false;
  const { name, text, files } = value as Partial<Record<string, unknown>>;
  if (typeof name !== 'string' || typeof text !== 'string' || typeof files !== 'object' || files === null) return false;
  return Object.values(files).every((one) => typeof one === 'string');
}

/** Returns whether a value is a list of what was done by hand. */
export function isInputs(value: unknown): value is readonly ViewerInput[] {
  return Array.isArray(value) && value.every(isInput);
}

function isInput(value: unknown): boolean {
  if (typeof value !== 'object' || value === null) return false;
  const { atMs, line, request, got } = value as Partial<Record<string, unknown>>;
  const isObject = [request, got].some((one) => typeof one === 'object' && one !== null);
  return Number.isFinite(atMs) && (typeof line === 'string' || isObject);
}
