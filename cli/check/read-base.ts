/** The base of `--base`: its manifests from git, and its reports from the cache. */

import { createHash } from 'node:crypto';
import { type CheckInput, checkApplication } from '../../check/check-application.ts';
import type { PullRequestBase } from '../../check/pull-request.ts';
import { currentFingerprint } from '../../engine/process/code-version.ts';
import { readApplication } from '../../lab/sources/read-application.ts';
import { cachedBase } from './base-cache.ts';
import { type CheckCommandOptions, filesOfCheck } from './options.ts';
import type { CheckProgressBar } from './progress.ts';
import { EarlierCommit } from './repository.ts';

/** Reads the manifests of a commit, with what the team knows today. @throws InputError where git does not have it */
export function readBase(ref: string, options: CheckCommandOptions, progress: CheckProgressBar): PullRequestBase {
  const { paths, values, applicationFile, entry, isOffline } = options;
  const earlier = new EarlierCommit(ref, paths[0] ?? '.');
  const read = earlier.read([...paths, ...values], (pathAtBase) => {
    const atBase = (some: readonly string[]) => some.flatMap((path) => pathAtBase(path) ?? []);
    const former = atBase(paths);
    return former.length === 0
      ? undefined
      : readApplication(former, {
          files: filesOfCheck(options, former),
          applicationFile,
          entry,
          values: atBase(values),
          isOffline,
        });
  });
  const [mistake] = read?.mistakes ?? [];
  const onProgress: CheckInput['onProgress'] = (one) => progress.update({ ...one, stage: `${ref}, ${one.stage}` });
  return {
    commit: { ref, commit: earlier.commit },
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
