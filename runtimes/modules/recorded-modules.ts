/**
 * Finds the modules that a trace names. A trace may come from a stranger, so it can only name code that is the reader's
 * own: files below the working folder, outside node_modules, and Troupe's examples.
 */

import { existsSync, realpathSync, statSync } from 'node:fs';
import { createRequire } from 'node:module';
import { basename, dirname, isAbsolute, join, relative, sep } from 'node:path';
import { InputError } from '../../protocol/text/input-error.ts';
import { shellQuote } from '../../protocol/text/shell-quote.ts';
import { type AddonModule, describeModule } from './addon-module.ts';

/**
 * Returns the file that has a recorded module's code. It is where it was, or at the same path in a project that was moved
 * to the working folder.
 *
 * @throws InputError where there is none that may be run
 */
export function findRecordedModule(module: AddonModule, hasCode: (file: string) => boolean): string {
  const refuse = (what: string, fix: string) => new InputError([{ file: describeModule(module), what, fix }]);
  const name = basename(module.file);
  // The hash must cover the file that is run.
  if (!module.sources.includes(name))
    throw refuse(
      'the trace has no file for this add-on, because a test imported it',
      'pass its module with --addon FILE',
    );
  const files = recordedPathsOf(module)
    .filter(isFile)
    .map((path) => realpathSync(path));
  const same = files.filter((file) => basename(file) === name && hasCode(file));
  const own = same.find(isOwnFile);
  if (own !== undefined) return own;
  if (same[0] !== undefined) {
    const what = 'the trace needs this add-on, which is not part of the project in the working folder';
    throw refuse(what, `if you trust its code, add --addon ${shellQuote(same[0])}`);
  }
  const changed = files.find(isOwnFile);
  if (changed === undefined)
    throw refuse(`the trace needs this add-on, which was at ${module.file}`, 'pass its path with --addon FILE');
  const path = shellQuote(relative('.', changed));
  throw refuse(
    'this add-on or a file that it imports has changed since the trace was recorded',
    `pass the recorded version with --addon FILE, or try the new one with troupe trace replay TRACE --addon ${path}`,
  );
}

/** Returns the paths at which a recorded module may be. */
export function recordedPathsOf({ file }: AddonModule): string[] {
  const parts = file.split(/[\\/]/);
  return [file, ...parts.map((_, i) => join('.', ...parts.slice(i)))];
}

export function isFile(path: string): boolean {
  return existsSync(path) && statSync(path).isFile();
}

/** Returns whether a file is one that a trace may have run. */
export function isOwnFile(file: string): boolean {
  const troupe = dirname(createRequire(import.meta.url).resolve('troupe/package.json'));
  return [process.cwd(), join(troupe, 'examples'), join(troupe, 'experiments')].some((folder) => {
    const path = relative(folder, file);
    return !isAbsolute(path) && !path.split(sep).some((part) => part === '..' || part === 'node_modules');
  });
}
