/** Decides which targets a command checks, reads them, and says so. */

import { printTargets } from '../../check/output/terminal.ts';
import type { BaseCommit } from '../../check/report/base.ts';
import type { ListedTarget } from '../../check/report/check-report.ts';
import { TargetChoice, type TargetRead } from '../../check/targets/target-choice.ts';
import { throwMistakes } from '../../lab/story/prepared-story.ts';
import { terminalOutput } from '../shared/terminal.ts';
import { type CheckCommandOptions, filesOfCheck, standardInput } from './options.ts';
import { isUnchanged, readBase } from './read-base.ts';

/** What is to be played. */
export interface ChosenTargets {
  readonly sides: readonly { readonly head: TargetRead; readonly base?: TargetRead | undefined }[];
  readonly commit?: BaseCommit;
  readonly targets: readonly ListedTarget[];
}

/** Returns the best target, or for a pull request each one of production that it changes. @throws InputError */
export function chooseTargets(options: CheckCommandOptions): ChosenTargets {
  const choice = new TargetChoice(options.paths, { ...options, files: filesOfCheck(options) });
  const isOfAll = options.base !== undefined && options.target === undefined && choice.targets.length > 1;
  const production = isOfAll ? choice.ofProduction : [];
  const heads = production.length > 0 ? production.map((target) => choice.read(target)) : [choice.readBest()];
  for (const { gaps } of heads) gaps.templates.add(standardInput);
  const isPlayable = production.length > 0 || heads[0]?.mistakes.length === 0;
  const { commit, reads = [] } = options.base !== undefined && isPlayable ? readBase(options.base, heads, options) : {};
  const sides = heads
    .map((head, i) => ({ head, base: reads[i] }))
    .filter(({ head, base }) => production.length === 0 || !isUnchanged(head, base));
  const checked = sides.flatMap(({ head }) => head.target ?? []);
  const targets = choice.list(checked, production.length > 0 ? `since it differs from ${options.base}` : undefined);
  printTargets(terminalOutput(options.asJson ? process.stderr : process.stdout), targets, options);
  throwMistakes(sides.flatMap(({ head }) => head.mistakes));
  return { sides, targets, ...(commit && { commit }) };
}
