/** Converts the expected errors of a live cluster to messages with a fix for the command line. */

import { ManifestError } from '../../cluster/manifests/manifests.ts';
import { InUseError } from '../../deploy/live/run-file.ts';
import { HostsError } from '../../deploy/nats/hosts-error.ts';
import { FolderError } from '../../engine/disk/folder.ts';
import { NatsConnectionError } from '../../engine/nats/connection-error.ts';
import { FileError } from '../../protocol/text/file-error.ts';
import { InputError, type Mistake } from '../../protocol/text/input-error.ts';
import { shellQuote } from '../../protocol/text/shell-quote.ts';
import { mistakeOfProblem } from '../../story/story-manifests.ts';

/** Returns an `InputError` for an expected error, and any other error unchanged. */
export function explainError(error: unknown): unknown {
  const mistakes = toMistakes(error);
  return mistakes === undefined ? error : new InputError(mistakes);
}

function toMistakes(error: unknown): Mistake[] | undefined {
  if (error instanceof ManifestError) return error.problems.map(mistakeOfProblem);
  if (error instanceof InUseError) {
    const { dataDir = '', pid, server } = error.state;
    const where = server === '' ? '' : `, which serves ${server}`;
    return [
      {
        file: dataDir,
        what: `is in use by process ${pid}${where}`,
        fix: `stop it first: troupe down --data-dir ${shellQuote(dataDir)}`,
      },
    ];
  }
  if (error instanceof FolderError) {
    const what = error.message.slice(error.path.length + 1);
    return [{ file: error.path, what, fix: 'restore the folder from a backup' }];
  }
  if (error instanceof FileError) {
    const { path, what, fix } = error;
    return [{ file: path, what, fix }];
  }
  if (error instanceof HostsError) return [{ file: error.subject, what: error.what, fix: error.fix }];
  if (error instanceof NatsConnectionError) {
    return [{ file: '--nats', what: error.message.slice(0, -error.fix.length - 2), fix: error.fix }];
  }
  return undefined;
}

/** Runs a function, and explains what it throws. */
export function explainErrors<Result>(read: () => Result): Result {
  try {
    return read();
  } catch (error) {
    throw explainError(error);
  }
}
