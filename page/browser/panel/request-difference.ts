/** Compares the requests of two runs. */

import type { RunTrack, TrackPart } from '../../snapshot/run-track.ts';
import { formatCount } from '../words.ts';

/** The requests of a run, or of a part of it. */
export interface RequestSum {
  readonly all: number;
  readonly failed: number;
}

type RequestParts = Pick<RunTrack, 'parts' | 'partMs'>;

/** Adds up the requests of a run from a moment on. */
export function requestsFrom(atMs: number, { parts, partMs }: RequestParts): RequestSum {
  let all = 0;
  let failed = 0;
  for (const [answered, lost] of parts.slice(Math.floor(atMs / partMs))) {
    all += answered + lost;
    failed += lost;
  }
  return { all, failed };
}

/** Joins neighbours until there are no more parts than `most`. */
export function joinParts({ parts, partMs }: RequestParts, most: number): RequestParts {
  const joined = Math.max(1, Math.ceil(parts.length / most));
  const count = Math.ceil(parts.length / joined);
  const sums = Array.from({ length: count }, (_, i): TrackPart => {
    const { all, failed } = requestsFrom(0, { parts: parts.slice(i * joined, (i + 1) * joined), partMs });
    return [all - failed, failed];
  });
  return { parts: sums, partMs: partMs * joined };
}

interface RunDifference {
  readonly before: RequestSum;
  readonly after: RequestSum;
  /** How many other things happened at another time. */
  readonly moved: number;
  /** The option of `troupe trace whatif`. */
  readonly option: string;
}

/** Says in one sentence what is different: `12 of 4,310 requests fail; in the run as it was 412 did.` */
export function describeDifference({ before, after, moved, option }: RunDifference): string {
  if (before.all + after.all === 0) {
    if (moved === 0) return 'Nothing is different.';
    return `${moved === 1 ? 'One thing happens' : `${formatCount(moved)} things happen`} at a different time or in only one run.`;
  }
  const all = formatCount(after.all);
  const sum = `${formatCount(after.failed)} of ${all} requests ${after.failed === 1 ? 'fails' : 'fail'}`;
  // A setting is short, and says what it is about: `With node-monitor-grace-period=20s`.
  const [, setting] = /^--set [^.]+\.(\S+)$/.exec(option) ?? [];
  const text = setting === undefined ? sum : `With ${setting} ${sum}`;
  if (after.failed === before.failed) return `${text}, the same as in the original run.`;
  return `${text}; in the original run ${before.failed === 0 ? 'none' : formatCount(before.failed)} did.`;
}
