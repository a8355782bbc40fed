/** Reads the base of `--base` from git. */

import type { BaseCommit } from '../../check/report/base.ts';
import { type ChangedTargets, findChangedTargets } from '../../check/targets/changed-targets.ts';
import { repairsBase, withValidBases } from '../../check/targets/invalid-bases.ts';
import { TargetChoice, type TargetOptions } from '../../check/targets/target-choice.ts';
import { InputError } from '../../protocol/text/input-error.ts';
import { type CheckCommandOptions, filesOfCheck } from './options.ts';
import { EarlierCommit } from './repository.ts';

type BaseOptions = CheckCommandOptions & Pick<TargetOptions, 'checkout'>;

/** How many commits before an invalid base are tried. */
const ancestorsMax = 5;

/** Finds what has changed since a commit, which is read with what the team knows today. @throws InputError */
export function readChanges(
  ref: string,
  head: TargetChoice,
  options: BaseOptions,
): ChangedTargets & { commit: BaseCommit } {
  const [path = '.'] = options.paths;
  const base = new EarlierCommit(ref, path);
  let changes = changesSince(base, head, options);
  for (const ancestor of changes.sides.some(repairsBase) ? base.earlierVersions(ancestorsMax) : []) {
    try {
      changes = withValidBases(changes, changesSince(new EarlierCommit(ancestor, path), head, options), ancestor);
    } catch (error) {
      // A commit that cannot be read is no better than the base.
      if (!(error instanceof InputError)) throw error;
    }
    if (!changes.sides.some(repairsBase)) break;
  }
  return { ...changes, commit: { ref, commit: base.commit } };
}

function changesSince(earlier: EarlierCommit, head: TargetChoice, options: BaseOptions): ChangedTargets {
  const { paths, values } = options;
  return earlier.read([...paths, ...values], ({ pathAtBase, pathInWorkTree, changedBelow }) => {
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
}
