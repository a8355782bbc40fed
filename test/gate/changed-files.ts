/** Asks git which files the change under test has touched. */

import { spawnSync } from 'node:child_process';

/** Without a base, the commits of this many hours before the last one count as one change. */
const changeHours = 3;

export interface TestedChange {
  /** The commit before the change. */
  readonly base: string;
  /** With those that are not committed yet, and both names of a file that was moved. */
  readonly files: readonly string[];
}

/**
 * Returns the change since a base, or since the last commits began. It is undefined if the history is missing.
 *
 * @throws Error if the base is not a commit of the repository
 */
export function readChange(folder: string, givenBase?: string): TestedChange | undefined {
  const base = givenBase ? mergeBaseOf(folder, givenBase) : baseOfLastCommits(folder);
  if (base === '') return undefined;
  const edited = git(folder, 'diff', '--name-only', '--no-renames', '-z', base);
  const added = git(folder, 'ls-files', '--others', '--exclude-standard', '-z');
  return { base, files: (edited + added).split('\0').filter(Boolean) };
}

function mergeBaseOf(folder: string, ref: string): string {
  const base = git(folder, 'merge-base', '--end-of-options', ref, 'HEAD');
  if (base !== '') return base;
  throw new Error(`TROUPE_BASE is "${ref}", which this clone does not have. Fetch it, or unset TROUPE_BASE.`);
}

function baseOfLastCommits(folder: string): string {
  const lastSeconds = Number(git(folder, 'log', '-1', '--format=%ct'));
  return git(folder, 'rev-list', '-1', '--first-parent', `--min-age=${lastSeconds - changeHours * 3600}`, 'HEAD');
}

/** Returns what git prints; nothing if it fails. */
function git(cwd: string, ...args: string[]): string {
  const { status, stdout } = spawnSync('git', args, { cwd, encoding: 'utf8', maxBuffer: Infinity });
  return status === 0 ? stdout.trimEnd() : '';
}
