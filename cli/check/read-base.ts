/** The base of `--base`: its manifests from git, and its reports from the cache. */

import { createHash } from 'node:crypto';
import { type CheckInput, checkApplication } from '../../check/check-application.ts';
import type { PullRequestBase } from '../../check/pull-request.ts';
import type { BaseCommit } from '../../check/report/base.ts';
import { TargetChoice, type TargetRead } from '../../check/targets/target-choice.ts';
import { currentFingerprint } from '../../engine/process/code-version.ts';
import { cachedBase } from './base-cache.ts';
import { type CheckCommandOptions, filesOfCheck } from './options.ts';
import type { CheckProgressBar } from './progress.ts';
import { EarlierCommit } from './repository.ts';

/** The same targets at an earlier commit. One that it does not have is undefined. */
export interface BaseReads {
  readonly commit: BaseCommit;
  readonly reads: readonly (TargetRead | undefined)[];
}

/** Reads targets at a commit, with what the team knows today. @throws InputError where git does not have it */
export function readBase(ref: string, heads: readonly TargetRead[], options: CheckCommandOptions): BaseReads {
  const { paths, values } = options;
  const earlier = new EarlierCommit(ref, paths[0] ?? '.');
  const reads = earlier.read([...paths, ...values], (pathAtBase) => {
    const atBase = (some: readonly string[]) => some.flatMap((path) => pathAtBase(path) ?? []);
    const former = atBase(paths);
    if (former.length === 0) return [];
    const files = filesOfCheck(options, former);
    const namedAs = paths.find((path) => files.kindOf(path) === 'folder');
    const choice = new TargetChoice(former, { ...options, files, values: atBase(values), namedAs });
    return heads.map(({ target }) => {
      const same = choice.targets.find(({ name }) => name === target?.name);
      // With one target on each side, it is the same one, whatever has been renamed.
      if (same === undefined && heads.length === 1 && choice.ofProduction.length <= 1)
        return choice.read(choice.ofProduction[0]);
      return same && choice.read(same);
    });
  });
  return { commit: { ref, commit: earlier.commit }, reads };
}

/** Returns whether a target has the same objects on both sides, and the same gaps. */
export function isUnchanged(head: TargetRead, base: TargetRead | undefined): boolean {
  // A chart generates other passwords each time, and with them other checksums.
  const withoutChecksums = (key: string, value: unknown) => (/^checksum[/.-]/.test(key) ? undefined : value);
  const textOf = ({ manifests, mistakes, gaps }: TargetRead) =>
    JSON.stringify([manifests.map(({ object }) => object), mistakes.length, gaps.unread.length], withoutChecksums);
  return base !== undefined && textOf(head) === textOf(base);
}

/** Returns the base of one target. */
export function baseOf(commit: BaseCommit, read: TargetRead | undefined, progress: CheckProgressBar): PullRequestBase {
  const [mistake] = read?.mistakes ?? [];
  const onProgress: CheckInput['onProgress'] = (one) =>
    progress.update({ ...one, stage: `${commit.ref}, ${one.stage}` });
  return {
    commit,
    content: mistake === undefined ? read : { obstacle: [mistake.field, mistake.what].filter(Boolean).join(': ') },
    check: (input) => cachedBase(hashOf(input), () => checkApplication({ ...input, onProgress })),
  };
}

/** Hashes all that a report depends on. The order of the objects counts, as it decides where pods are placed. */
function hashOf({ manifests, application, cluster, seed }: CheckInput): string {
  // The origin of a fact names a temporary file.
  const known = JSON.stringify(application, (key, value) => (key === 'detail' ? undefined : value));
  const inputs = [currentFingerprint('lab'), seed, cluster, known, manifests.map(({ object }) => object)];
  return createHash('sha256').update(JSON.stringify(inputs)).digest('hex').slice(0, 16);
}
