/** What would reach the real machine is refused where it is used. The run names it even if the program goes on. */

import type { StackCall } from '../../preload/exceptions.ts';
import { omit } from './kernel.ts';
import { presentCalls } from './stacks.ts';

export const refusalCode = 'ERR_NOT_SIMULATED';

/** What a program uses, and what to do instead. */
export type Refusal = readonly [what: string, wayOut?: string];

/** Optional native add-ons, without which their users do the same in JavaScript. */
const accelerators = /node_modules\/(msgpackr-extract|cbor-extract|bufferutil|utf-8-validate|cpu-features)\//;

function placeOf({ path, line }: StackCall): string {
  return `${path}:${line}`;
}

export function refuse(...[what, wayOut]: Refusal): never {
  const calls = presentCalls();
  const own = calls.find(({ path }) => !path.includes('node_modules/'));
  const places = [...new Set([calls[0], own])].flatMap((call) => (call === undefined ? [] : placeOf(call)));
  const used = places.length === 0 ? what : `${what} (${places.join(', from ')})`;
  if (!calls.some(({ path }) => accelerators.test(path))) omit(used);
  const message = `Troupe does not simulate ${used}${wayOut === undefined ? '' : `: ${wayOut}`}`;
  throw Object.assign(new Error(message), { code: refusalCode });
}

/** Returns a function, which may also stand for a class. */
export function refusing(...refusal: Refusal): () => never {
  // biome-ignore lint/complexity/useArrowFunction: `new` must work on it.
  return function () {
    refuse(...refusal);
  };
}
