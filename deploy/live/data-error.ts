/** The error for data on a disk that cannot be used, for people. */

import { isFullDiskError } from '../../engine/disk/file-operations.ts';
import { FileError } from '../../protocol/text/file-error.ts';

/** Thrown when data cannot be used. */
export class DataError extends FileError {
  override readonly name = 'DataError';
}

/** Calls a function that writes below a path. @throws DataError with the fix instead of the system's error */
export function writeBelow<Result>(path: string, write: () => Result): Result {
  try {
    return write();
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code === undefined) throw error;
    if (!isFullDiskError(error)) {
      throw new DataError(path, `cannot be written: ${message}`, 'choose a folder that you can write to');
    }
    throw new DataError(
      path,
      'cannot be written: its disk is full',
      'free up disk space, or choose a folder on another disk',
    );
  }
}
