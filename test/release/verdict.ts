/** The decision whether a commit can be released: which results of `check:all` hold for it, and which are refused. */

import type { PartResult } from '../check-all/figures.ts';

/** What git knows about the commit of a result. */
export interface CommitHistory {
  /** Whether it has the version of this release: it is the frozen commit, or a later one. */
  readonly isOfRelease: boolean;
  /** The files that differ between it and the current commit. */
  readonly changedFiles: readonly string[];
}

/** All that the verdict on a part depends on. */
export interface PartEvidence {
  readonly name: string;
  readonly result: PartResult | undefined;
  /** Undefined if the repository does not have the result's commit. */
  readonly history: CommitHistory | undefined;
  /** Tells whether the part runs a file. */
  runs(file: string): boolean;
}

/** Whether a release can rest on the last result of a part. */
export type PartVerdict = { readonly name: string } & (
  | { readonly status: 'current' }
  | { readonly status: 'not passed' | 'outdated'; readonly why: string }
  | { readonly status: 'accepted'; readonly why: string; readonly commit: string; readonly files: readonly string[] }
);

/** Judges a part. Naming it in `accepted` helps only if it has passed on a commit of this release. */
export function judgePart({ name, result, history, runs }: PartEvidence, accepted: readonly string[]): PartVerdict {
  if (result === undefined) return { name, status: 'not passed', why: 'has not run' };
  const { commit, crashedAt, isPassed } = result;
  if (crashedAt !== undefined) return { name, status: 'not passed', why: `crashed at ${crashedAt}` };
  if (!isPassed) return { name, status: 'not passed', why: `failed at ${commit}` };

  const outdated = (why: string): PartVerdict => ({ name, status: 'outdated', why });
  if (commit.endsWith('+')) return outdated(`ran with uncommitted changes, at ${commit}`);
  if (history === undefined) return outdated(`ran at ${commit}, which is not a commit of this repository`);
  if (!history.isOfRelease) return outdated(`ran at ${commit}, before this release was frozen`);

  const files = history.changedFiles.filter(runs);
  if (files.length === 0) return { name, status: 'current' };
  const more = files.length > 1 ? ` and ${files.length - 1} more` : '';
  const why = `ran at ${commit}, before changes to ${files[0]}${more}`;
  return accepted.includes(name) ? { name, status: 'accepted', why, commit, files } : outdated(why);
}

/** What the command does after it has judged all parts. */
export interface ReleaseDecision {
  readonly action: 'release' | 'run parts' | 'wait';
  /** Those that have not passed come first, since their repair may outdate the others. */
  readonly refused: readonly string[];
  readonly exitCode: number;
}

/** Decides on the release. After running parts it is not ready yet, because their figures must be committed. */
export function decideRelease(verdicts: readonly PartVerdict[], mayRunParts: boolean): ReleaseDecision {
  const namesWith = (wanted: PartVerdict['status']) =>
    verdicts.filter(({ status }) => status === wanted).map(({ name }) => name);
  const refused = [...namesWith('not passed'), ...namesWith('outdated')];
  if (refused.length === 0) return { action: 'release', refused, exitCode: 0 };
  return { action: mayRunParts ? 'run parts' : 'wait', refused, exitCode: 1 };
}
