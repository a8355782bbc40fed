/** Loads the module of an add-on, with the checks of its source. */

import { createRequire } from 'node:module';
import { InputError, type Mistake } from '../../../protocol/text/input-error.ts';
import { wrapSyncIo } from './escapes.ts';
import * as runningChecks from './running-checks.ts';
import { runningChecksModule, sourceChecks } from './source-checks.ts';
import { type AddonFiles, blame, loadWithTraps, shownPath } from './user-code.ts';

const require = createRequire(import.meta.url);

/** A module that has run. */
export interface LoadedModule {
  readonly exports: Readonly<Record<string, unknown>>;
  readonly files: AddonFiles;
}

/**
 * Runs a module and all its own files anew. `provided` are the packages that it gets from Troupe.
 *
 * @throws InputError if it cannot be read, throws, or uses what would make its runs differ
 */
export function loadGuarded(
  file: string,
  provided: Readonly<Record<string, unknown>>,
  isProgram = false,
): LoadedModule {
  const isOwn = (one: string) => packageOf(one) === packageOf(file);
  const mistakes: Mistake[] = [];
  const checkedFiles = new Set<string>();
  const report = (found: Mistake[]) => {
    mistakes.push(...found);
    if (found.length > 0) throw new InputError(mistakes);
  };
  wrapSyncIo();
  // Loaded only now: it would slow down the start of every command.
  const { createJiti } = require('jiti') as typeof import('jiti');
  const options = { fsCache: false, interopDefault: true };
  const compiler = createJiti(import.meta.url, options);
  const load = createJiti(import.meta.url, {
    ...options,
    virtualModules: { ...provided, [runningChecksModule]: runningChecks },
    transform(source) {
      const { filename = file } = source;
      if (isOwn(filename)) checkedFiles.add(filename);
      const plugins = isOwn(filename) ? [sourceChecks(shownPath(filename), report, isProgram)] : [];
      return { code: compiler.transform({ ...source, babel: { plugins } }) };
    },
  });
  // The cache is Node's own. Without the user's files in it, it shows afterwards which of them this module imports.
  const ownFiles = () => Object.keys(load.cache).filter(isOwn);
  const cached = ownFiles().map((one) => [one, load.cache[one]] as const);
  for (const [one] of cached) delete load.cache[one];
  const filesNow = () => [...new Set([file, ...ownFiles().sort()])];
  try {
    return {
      exports: runningChecks.whileLoading(() => loadWithTraps(checkedFiles, () => load(file))),
      files: filesNow(),
    };
  } catch (error) {
    throw new InputError(mistakes.length > 0 ? mistakes : [mistakeOf(filesNow(), error)]);
  } finally {
    for (const one of ownFiles()) delete load.cache[one];
    Object.assign(load.cache, Object.fromEntries(cached));
  }
}

/** Returns the folder of the installed package that a file is in; empty if it is in none. */
function packageOf(file: string): string {
  const parts = file.split(/[\\/]/);
  const at = parts.lastIndexOf('node_modules');
  return at < 0 ? '' : parts.slice(0, at + (parts[at + 1]?.startsWith('@') ? 3 : 2)).join('/');
}

function mistakeOf(files: AddonFiles, error: unknown): Mistake {
  const { place, what } = blame(files, error);
  const [first = '', where = ''] = what.split('\n').map((line) => line.trim());
  // The loader names the place of a syntax error in a second line.
  if (first.startsWith('ParseError: ') && where !== '')
    return { file: shownPath(where), what: first.slice('ParseError: '.length), fix: 'correct the syntax' };
  const isMissing = first.startsWith('Cannot find module');
  const fix = isMissing ? 'check the path, or install the package beside the add-on' : 'correct the module';
  return { file: place, what: isMissing ? first : what, fix };
}
