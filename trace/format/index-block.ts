/**
 * The index at the end of a trace: the position and time of each block, the actors in it, and counts of its records.
 */

import { recordKinds, type TraceRecord } from '../../protocol/trace/records.ts';
import { pack } from './plain-msgpack.ts';
import { decodeTables, isNumber, isText, isTexts, listOf, recordOf, tupleOf } from './tables.ts';
import type { BlockPlace, TraceIndex } from './trace-index.ts';

/** The block indices of each address, as the differences between them. */
type Steps = readonly (readonly [address: string, steps: readonly number[]])[];

/** Encodes an index. */
export function encodeIndex({ blocks, actors, saved, types, kinds, hosts }: TraceIndex): Buffer {
  return pack([blocks, stepsOf(actors), stepsOf(saved), [...types], [...kinds], hosts]);
}

const areSteps = listOf(tupleOf(isText, listOf(isNumber)));
const areTables = tupleOf(
  listOf(
    recordOf<BlockPlace>({
      number: isCount,
      at: isCount,
      end: isCount,
      records: isCount,
      fromMs: isNumber,
      toMs: isNumber,
      kinds: isNumber,
    }),
  ),
  areSteps,
  areSteps,
  listOf(tupleOf(isText, isNumber)),
  listOf(tupleOf(isRecordKind, isNumber)),
  isTexts,
);

/** Decodes an index. @throws MalformedError where it has another form, such as a block without a place in the file */
export function decodeIndex(content: Buffer): TraceIndex {
  const [blocks, actors, saved, types, kinds, hosts] = decodeTables(content, areTables);
  return {
    blocks,
    actors: placesOf(actors),
    saved: placesOf(saved),
    types: new Map(types),
    kinds: new Map(kinds),
    hosts,
  };
}

function stepsOf(places: ReadonlyMap<string, readonly number[]>): Steps {
  return [...places].map(([address, all]) => [address, all.map((place, i) => place - (all[i - 1] ?? 0))]);
}

function placesOf(steps: Steps): Map<string, number[]> {
  return new Map(steps.map(([address, all]) => [address, sumSteps(all)]));
}

function sumSteps(steps: readonly number[]): number[] {
  let place = 0;
  return steps.map((step) => {
    place += step;
    return place;
  });
}

function isCount(value: unknown): value is number {
  return Number.isSafeInteger(value) && (value as number) >= 0;
}

function isRecordKind(value: unknown): value is TraceRecord['what'] {
  return recordKinds.some((kind) => kind === value);
}
