/** Prints how many states and transitions of the statecharts were exercised, and which were never seen. */

import { componentsOf } from '../../cluster/components.ts';
import {
  type ComponentCoverage,
  type CoverageCount,
  describeTransition,
} from '../../lab/runs/coverage/component-coverage.ts';
import { closestWord } from '../../protocol/spelling.ts';
import type { TextOutput } from '../../protocol/text/text-output.ts';
import type { Story } from '../../story/format/story.ts';
import { formatTable } from '../../story/tables/table.ts';
import { UsageError } from '../shared/arguments.ts';
import { flag, option, under } from '../shared/cli-command.ts';

/** The options that ask for coverage. */
export const coverageArgs = under('output', {
  coverage: flag('Prints how much of each statechart was exercised'),
  'never-seen': option(
    'COMPONENT',
    'Lists the transitions that a component never took, or those of all; may be repeated',
  ),
});

/** Reads the components of `--never-seen`; `all` stands for every component. @throws UsageError */
export function parseGapComponents(names: readonly string[], { cluster }: Story): string[] {
  const { definitions, addons } = componentsOf(cluster?.addons);
  const kinds = definitions.map(({ kind }) => kind);
  return names.flatMap((given) => {
    const name = addons.find((addon) => addon.name === given)?.actor?.kind ?? given;
    if (name === 'all') return kinds;
    if (kinds.includes(name)) return name;
    const close = closestWord(name, kinds);
    const fix = close === undefined ? `write all, or one of ${kinds.join(', ')}` : `did you mean "${close}"?`;
    throw new UsageError(`--never-seen: there is no component "${name}"`, fix);
  });
}

/** Prints a table of all components that ran. Below it stand the unseen states and transitions of those in `gaps`. */
export function printCoverage(
  { print, colours }: TextOutput,
  exercises: readonly ComponentCoverage[],
  { gaps }: { readonly gaps: readonly string[] },
): void {
  const there = exercises.filter(({ actors }) => actors > 0);
  const absent = exercises.filter(({ actors }) => actors === 0);
  const total = {
    component: 'all',
    actors: there.reduce((sum, { actors }) => sum + actors, 0),
    states: there.flatMap(({ states }) => states),
    transitions: there.flatMap(({ transitions }) => transitions),
  };
  const [header = '', ...lines] = formatTable([
    ['STATECHART', 'ACTORS', 'STATES', 'TRANSITIONS'],
    ...[...there, total].map(({ component, actors, states, transitions }) => {
      return [component, actors.toLocaleString('en-US'), describeShare(states), describeShare(transitions)];
    }),
  ]);
  print('');
  print(colours.bold(header));
  for (const line of lines) print(line);
  if (absent.length > 0) print(colours.dim(`not there: ${absent.map(({ component }) => component).join(', ')}`));
  for (const exercise of exercises) if (gaps.includes(exercise.component)) printGaps({ print, colours }, exercise);
}

function describeShare(all: readonly CoverageCount<unknown>[]): string {
  const seen = all.filter(({ times }) => times > 0).length;
  return `${seen} of ${all.length}`.padEnd(12) + `${Math.floor((100 * seen) / Math.max(1, all.length))}%`.padStart(4);
}

function printGaps({ print, colours }: Pick<TextOutput, 'print' | 'colours'>, exercise: ComponentCoverage): void {
  const { component, states, transitions } = exercise;
  const never = [
    ...states.filter(({ times }) => times === 0).map(({ what }) => what),
    ...transitions.filter(({ times }) => times === 0).map(({ what }) => describeTransition(what)),
  ];
  print('');
  print(colours.bold(`${component}: ${never.length === 0 ? 'all was seen' : 'never seen'}`));
  for (const line of never) print(`  ${line}`);
}
