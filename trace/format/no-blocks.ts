/** Stands for the writers and readers of trace files in browsers, where a trace is kept as its records. */

import { TraceError } from './trace-error.ts';

function refuse(): never {
  throw new TraceError(
    'the trace',
    'cannot be written to a file in a browser',
    'record the run with "troupe run --record"',
  );
}

export const pack = refuse;
export const unpack = refuse;

export class BlockWriter {
  constructor() {
    refuse();
  }
}

export class MalformedError extends Error {}
