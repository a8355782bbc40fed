/** Stands for the writers and readers of trace files in browsers, where a trace is kept as its records. */

import type * as Writer from './block-writer.ts';
import type * as Msgpack from './plain-msgpack.ts';
import { TraceError } from './trace-error.ts';
import type * as Reader from './value-reader.ts';

function refuse(): never {
  throw new TraceError(
    'the trace',
    'cannot be written to a file in a browser',
    'record the run with "troupe run --record"',
  );
}

export const pack = refuse satisfies typeof Msgpack.pack;
export const unpack = refuse satisfies typeof Msgpack.unpack;
/** It is called with `new`. */
export const BlockWriter = refuse satisfies () => Writer.BlockWriter;
export const MalformedError = class extends Error {
  override readonly name = 'MalformedError';
} satisfies typeof Reader.MalformedError;
