/** Reads the base of `--base` from git. */

import type { BaseCommit } from '../../check/report/base.ts';
import { type ChangedTargets, findChangedTargets } from '../../check/targets/changed-targets.ts';
import { TargetChoice, type TargetOptions } from '../../check/targets/target-choice.ts';
import { type CheckCommandOptions, filesOfCheck } from './options.ts';
import { EarlierCommit } from './repository.ts';

/** Finds what has changed since a commit, which is read with what the team knows today. @throws InputError */
export function readChanges(
  ref: string,
  head: TargetChoice,
  options: CheckCommandOptions & Pick<TargetOptions, 'checkout'>,
): ChangedTargets & { commit: BaseCommit } {
  const { paths, values } = options;
  const earlier = new EarlierCommit(ref, paths[0] ?? '.');
  const changes = earlier.read([...paths, ...values], ({ pathAtBase, pathInWorkTree, changedBelow }) => {
    const atBase = (some: readonly string[]) => some.flatMap((path) => pathAtBase(path) ?? []);
    const former = atBase(paths);
    const files = filesOfCheck(options, former);
    const namedAs = paths.find((path) => files.kindOf(path) === 'folder');
    const base =
      former.length === 0
        ? undefined
        : new TargetChoice(former, { ...options, files, values: atBase(values), namedAs });
    return findChangedTargets(
      head,
      base,
      head.index === undefined ? [] : changedBelow(head.index.root),
      pathInWorkTree,
    );
  });
  return { ...changes, commit: { ref, commit: earlier.commit } };
}
