/** The totals of `npm run check:hosts`. */

/** How a story has compared. */
export type StoryComparison = readonly [list: 'same verdict' | 'differs' | 'does not fit' | 'not run', detail: string];

/** Counts the stories of each list. */
export function tallyOf(all: readonly StoryComparison[]) {
  const count = (wanted: StoryComparison[0]) => all.filter(([list]) => list === wanted).length;
  return {
    same: count('same verdict'),
    differ: count('differs'),
    unfit: count('does not fit'),
    notRun: count('not run'),
  };
}

/** Writes the counts as the last line of the command. */
export function formatTally(all: readonly StoryComparison[]): string {
  const { same, differ, unfit, notRun } = tallyOf(all);
  return `${same} same verdict, ${differ} differs, ${unfit} does not fit, ${notRun} not run`;
}
