/**
 * The files of a flight recorder. A segment is a few minutes of one host, in two trace files: `17.states.troupe` has the
 * state of every actor at its beginning, and `17.messages.troupe` what happened from then on.
 */

import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';

/** The two files of a segment, in the order in which they are read. */
export const segmentParts = ['states', 'messages'] as const;
export type SegmentPart = (typeof segmentParts)[number];

/** A segment in a folder. */
export interface ListedSegment {
  /** Counts the segments of the folder, over all processes of the host. */
  readonly number: number;
  /** The size of each file; 0 where it is missing. */
  readonly bytes: Readonly<Record<SegmentPart, number>>;
  /** The ms between the last writes to its two files, which is about how long it lasts. */
  readonly lastsMs: number;
}

/** Returns the path of a segment's file. */
export function segmentPath(folder: string, number: number, part: SegmentPart): string {
  return join(folder, `${number}.${part}.troupe`);
}

/** Returns the segments in a folder, oldest first; none where it does not exist. @throws Error of the system */
export function listSegments(folder: string): ListedSegment[] {
  if (statSync(folder, { throwIfNoEntry: false })?.isDirectory() !== true) return [];
  const numbers = readdirSync(folder).flatMap(
    (name) => /^([1-9]\d*)\.(?:states|messages)\.troupe$/.exec(name)?.[1] ?? [],
  );
  return [...new Set(numbers.map(Number))]
    .sort((a, b) => a - b)
    .map((number) => {
      const [states, messages] = segmentParts.map((part) =>
        statSync(segmentPath(folder, number, part), { throwIfNoEntry: false }),
      );
      const lastsMs = states && messages ? Math.max(0, messages.mtimeMs - states.mtimeMs) : 0;
      return { number, bytes: { states: states?.size ?? 0, messages: messages?.size ?? 0 }, lastsMs };
    });
}
