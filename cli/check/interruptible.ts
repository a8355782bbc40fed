/** Lets Ctrl-C end synchronous work, during which Node calls no signal handler. */

import { runInNewContext } from 'node:vm';
import { inTemporaryFolder } from '../../cluster/manifests/render/tool-process.ts';

/**
 * Returns the result of a task. At SIGINT it stops the task, calls the handlers of that signal, and throws. The task's
 * `finally` blocks do not run then, so its temporary files are in a folder that is removed here.
 */
export function interruptible<Result>(task: () => Result): Result {
  const { TMPDIR } = process.env;
  return inTemporaryFolder([], (folder) => {
    process.env.TMPDIR = folder;
    try {
      return runInNewContext('task()', { task }, { breakOnSigint: true, displayErrors: false });
    } catch (error) {
      if (Object(error).code === 'ERR_SCRIPT_EXECUTION_INTERRUPTED') process.emit('SIGINT', 'SIGINT');
      throw error;
    } finally {
      if (TMPDIR === undefined) delete process.env.TMPDIR;
      else process.env.TMPDIR = TMPDIR;
    }
  });
}
