/** The error for a trace that cannot be read, for people: which file, what is wrong, and how to fix it. */

import { FileError } from '../../protocol/text/file-error.ts';

/** Thrown for a file that is not a trace, or that this Troupe cannot read. */
export class TraceError extends FileError {
  override readonly name = 'TraceError';
}
