/** Opens the file of a trace, for its readers. */

import { checkPreamble, preambleBytes } from './format/preamble.ts';
import { TraceError } from './format/trace-error.ts';
import { RandomAccessFile } from './random-access-file.ts';

/** Opens the file of a trace. @throws TraceError where it is not a trace, or has another format */
export function openTrace(path: string): RandomAccessFile {
  let file: RandomAccessFile | undefined;
  try {
    file = new RandomAccessFile(path);
    checkPreamble(path, file.read(0, preambleBytes));
    return file;
  } catch (error) {
    file?.close();
    if (error instanceof TraceError) throw error;
    const { code, message } = error as NodeJS.ErrnoException;
    const what = code === 'ENOENT' ? 'does not exist' : `cannot be read: ${message}`;
    throw new TraceError(path, what, 'pass a file written by --record or troupe trace record');
  }
}
