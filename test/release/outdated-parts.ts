/** The decision whether the last result of a part of `check:all` still holds for the files as they are now. */

import type { PartResult } from '../check-all/figures.ts';
import type { Part } from '../check-all/parts.ts';
import { isTest, type Source, targetOf } from '../tidy/sources.ts';

/** Why a release cannot rest on a result. */
export interface Objection {
  readonly what: string;
  /** Of a part that has passed: what has changed since, of all that it runs. */
  readonly files?: readonly string[];
}

/** What has changed since a commit; undefined if there is no such commit. */
export type ChangesSince = (commit: string) => readonly string[] | undefined;

/** Returns what is wrong with the last result of a part, if anything. */
export function findObjection(
  result: PartResult | undefined,
  runs: (file: string) => boolean,
  changesSince: ChangesSince,
): Objection | undefined {
  if (result === undefined) return { what: 'has not run' };
  const { commit, crashedAt, isPassed } = result;
  if (!isPassed) return { what: crashedAt === undefined ? `failed at ${commit}` : `crashed at ${crashedAt}` };
  if (commit.endsWith('+')) return { what: `ran with uncommitted changes, at ${commit}` };
  const files = changesSince(commit)?.filter(runs);
  if (files === undefined) return { what: `ran at ${commit}, which is not a commit of this repository` };
  const more = files.length > 1 ? ` and ${files.length - 1} more` : '';
  return files.length === 0 ? undefined : { what: `ran at ${commit}, before changes to ${files[0]}${more}`, files };
}

/**
 * Returns a function that tells the files that a part runs. It errs toward too many: every part runs the whole product,
 * with its examples and experiments. Of the rest it runs its own files, and all that they import.
 */
export function fileMatcherOf({ own }: Pick<Part, 'own'>, sources: readonly Source[]): (file: string) => boolean {
  const byPath = new Map(sources.map((source) => [source.path, source]));
  const reached = new Set(sources.filter(({ path }) => own?.test(path)).map(({ path }) => path));
  for (const path of reached) {
    const source = byPath.get(path);
    if (source !== undefined) for (const { from } of source.imports) reached.add(targetOf(source, from));
  }
  return (file) => isOfProduct(file) || reached.has(file) || own?.test(file) === true;
}

function isOfProduct(file: string): boolean {
  return !isTest(file) && !file.endsWith('.md') && !/^(bench|docs|\.ci|\.github)\//.test(file);
}
