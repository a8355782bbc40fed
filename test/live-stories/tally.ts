/** The last line of `npm run check:hosts`. */

const lists = ['same verdict', 'differs', 'does not fit', 'not run'] as const;

/** How a story has compared. */
export type StoryComparison = readonly [list: (typeof lists)[number], detail: string];

/** Counts the stories of each list. */
export function formatTally(all: readonly StoryComparison[]): string {
  return lists.map((wanted) => `${all.filter(([list]) => list === wanted).length} ${wanted}`).join(', ');
}
