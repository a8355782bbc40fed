/** The decision whether a commit can be released: which results of `check:all` hold for it, and which are refused. */

import { figuresBlock, type PartResult } from '../check-all/figures.ts';
import { type Part, releaseSteps } from '../check-all/parts.ts';

/** A file that differs between two commits. */
export interface FileChange {
  readonly file: string;
  readonly kind: 'figures' | 'prose' | 'code';
}

/** What git knows about the commit of a result. */
export interface CommitHistory {
  /** Whether it has the version of this release, which is set after the last feature. */
  readonly isOfRelease: boolean;
  /** What has changed from it to the current commit, apart from the version. */
  readonly changes: readonly FileChange[];
}

/** All that the verdict on a part depends on. */
export interface PartEvidence extends Pick<Part, 'step' | 'folders'> {
  readonly name: string;
  readonly result: PartResult | undefined;
  /** Undefined if the result's commit is not in the history of the current one. */
  readonly history: CommitHistory | undefined;
}

/** Whether a release can rest on the last result of a part. */
export type PartVerdict = Pick<PartEvidence, 'name' | 'step'> &
  ({ readonly status: 'current' } | { readonly status: 'not passed' | 'outdated'; readonly why: string });

const codeBlock = /^ *```[\s\S]*?^ *```$/gm;

/** Tells what a change of a file is. The code blocks of a page count as code, since the long tiers run them. */
export function kindOfChange(file: string, readTexts: () => [before: string, after: string]): FileChange['kind'] {
  if (!file.endsWith('.md')) return 'code';
  const [before = '', after = ''] = readTexts().map((text) => text.replace(figuresBlock, ''));
  if (before === after) return 'figures';
  return String(before.match(codeBlock)) === String(after.match(codeBlock)) ? 'prose' : 'code';
}

/** Tells whether a file can change the result of a comparison that uses some folders. */
function isCodeOf(folders: Part['folders'], file: string): boolean {
  if (/\.(md|test\.tsx?)$/.test(file)) return false;
  return folders === undefined || !file.includes('/') || folders.some((folder) => file.startsWith(`${folder}/`));
}

/**
 * Judges a part. A final check holds until any code changes. A comparison holds until its own code changes, and for all
 * later commits if it has run with the version of this release.
 */
export function judgePart({ name, step, folders, result, history }: PartEvidence): PartVerdict {
  const notPassed = (why: string): PartVerdict => ({ name, step, status: 'not passed', why });
  if (result === undefined) return notPassed('has not run');
  const { commit, crashedAt, isPassed } = result;
  if (crashedAt !== undefined) return notPassed(`crashed at ${crashedAt}`);
  if (!isPassed) return notPassed(`failed at ${commit}`);

  const outdated = (why: string): PartVerdict => ({ name, step, status: 'outdated', why });
  if (commit.endsWith('+')) return outdated(`ran with uncommitted changes, at ${commit}`);
  if (history === undefined) return outdated(`ran at ${commit}, which is not in the history of this commit`);
  if (step === 'final' && !history.isOfRelease) return outdated(`ran at ${commit}, before the version was set`);

  const [first, ...others] = history.changes.filter(({ file, kind }) => {
    if (step === 'comparison') return !history.isOfRelease && kind === 'code' && isCodeOf(folders, file);
    // `npm test` also checks the links and paths of the pages.
    return kind === 'code' || (kind === 'prose' && name === 'test');
  });
  if (first === undefined) return { name, step, status: 'current' };
  const more = others.length > 0 ? ` and ${others.length} more` : '';
  return outdated(`ran at ${commit}, before changes to ${first.file}${more}`);
}

/** What the command does after it has judged all parts. */
export interface ReleaseDecision {
  readonly action: 'release' | 'run parts' | 'wait';
  /** The refused parts of the first step that has any. Those that have not passed come first: they may need a repair. */
  readonly next: readonly string[];
  readonly exitCode: number;
}

/** Decides on the release. After running parts it is not ready yet, because their figures must be committed. */
export function decideRelease(verdicts: readonly PartVerdict[], mayRunParts: boolean): ReleaseDecision {
  const refused = (['not passed', 'outdated'] as const).flatMap((status) =>
    verdicts.filter((one) => one.status === status),
  );
  const step = releaseSteps.find((wanted) => refused.some((one) => one.step === wanted));
  const next = refused.filter((one) => one.step === step).map(({ name }) => name);
  if (next.length === 0) return { action: 'release', next, exitCode: 0 };
  return { action: mayRunParts ? 'run parts' : 'wait', next, exitCode: 1 };
}
