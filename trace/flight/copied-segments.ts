/** Copies the segments that a trace needs, since their host may delete them at any time. */

import { appendFileSync, mkdirSync, writeFileSync } from 'node:fs';
import type { SegmentDescription, TraceHeader } from '../format/header.ts';
import { TraceError } from '../format/trace-error.ts';
import { TraceReader } from '../trace-reader.ts';
import type { FlightSource } from './flight-sources.ts';
import { type ListedSegment, type SegmentPart, segmentParts, segmentPath } from './segment-files.ts';

/** The copy of a segment. Times are ms since the Unix epoch on its host's clock. */
export interface CopiedSegment {
  readonly header: TraceHeader & { readonly segment: SegmentDescription };
  readonly paths: Readonly<Record<SegmentPart, string>>;
  readonly fromMs: number;
  readonly toMs: number;
  /** Whether its host finished it. */
  readonly isComplete: boolean;
}

/** Returns whether the same process wrote two segments. While the cluster is paused, two processes begin at one time. */
export function isSameProcess({ header: { segment } }: CopiedSegment, later: CopiedSegment | undefined): boolean {
  return later?.header.segment.processEpochMs === segment.processEpochMs && later.header.segment.index > segment.index;
}

/** Copies the segments of one host, from the newest one back. */
export class SegmentCopier {
  readonly source: FlightSource;
  /** Oldest first. */
  readonly segments: CopiedSegment[] = [];
  /** Why it could not copy more. */
  failure: string | undefined;
  readonly #folder: string;
  readonly #left: ListedSegment[];

  /** Creates `folder` for the copies. @throws Error of the system */
  constructor(source: FlightSource, folder: string) {
    this.source = source;
    this.#folder = folder;
    this.#left = [...source.segments];
    mkdirSync(folder, { mode: 0o700 });
  }

  /** Copies segments until one begins at or before a time. @throws Error of the system; the signal's reason */
  async copyBackTo(atMs: number, signal: AbortSignal): Promise<void> {
    while (this.failure === undefined && !((this.segments[0]?.fromMs ?? Number.NaN) <= atMs)) {
      const listed = this.#left.pop();
      if (listed === undefined) return;
      for (const part of segmentParts) await this.#copy(listed, part, signal);
      const pathOf = (part: SegmentPart) => segmentPath(this.#folder, listed.number, part);
      const segment =
        this.failure === undefined && openSegment({ states: pathOf('states'), messages: pathOf('messages') });
      if (segment) this.segments.unshift(segment);
    }
  }

  async #copy({ number, bytes }: ListedSegment, part: SegmentPart, signal: AbortSignal): Promise<void> {
    const path = segmentPath(this.#folder, number, part);
    writeFileSync(path, '', { mode: 0o600 });
    for (let at = 0; at < bytes[part] && this.failure === undefined;) {
      signal.throwIfAborted();
      const chunk = await this.source.read({ number, part, at }).catch((error: Error) => error);
      if (chunk instanceof Error) this.failure = chunk.message;
      else if (chunk.length === 0) this.failure = 'it has just deleted its older records';
      else {
        appendFileSync(path, chunk);
        at += chunk.length;
      }
    }
  }
}

/** Opens a trace; undefined where the file does not even have the first bytes of one. */
export function openIfTrace(path: string): TraceReader | undefined {
  try {
    return new TraceReader(path);
  } catch (error) {
    if (error instanceof TraceError) return undefined;
    throw error;
  }
}

/** Returns undefined for a segment without a header, as when its host was killed while it created the files. */
function openSegment(paths: CopiedSegment['paths']): CopiedSegment | undefined {
  const [states, messages] = segmentParts.map((part) => openIfTrace(paths[part]));
  const header = messages?.header ?? states?.header;
  const toMs = messages?.span?.toMs;
  const isComplete = messages?.isComplete === true;
  states?.close();
  messages?.close();
  if (header?.segment === undefined) return undefined;
  const { epochMs, segment } = header;
  return { header: { ...header, segment }, paths, fromMs: epochMs, toMs: toMs ?? epochMs, isComplete };
}
