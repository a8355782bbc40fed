/** The story that this tab plays, and how another one begins in its place. */

import { signal } from '@preact/signals';
import type { ShippedList, StoryTitle } from '../../site/shipped-list.ts';
import type { StoryFiles } from '../../tab/tab-messages.ts';
import { formatRun } from './run-address.ts';

/** A story with the seed and the variant that it is played with. */
export interface PlayedStory extends StoryFiles {
  readonly seed: string;
  /** Whether it is one of the site's experiments, unedited. */
  readonly isShipped?: boolean;
  /** Undefined for the story as it is written. */
  readonly variant?: string | undefined;
}

/** The story that is played; undefined on live clusters and in files. */
export const playedStory = signal<PlayedStory | undefined>(undefined);
/** The experiments of the site. */
export const experiments = signal<readonly StoryTitle[]>([]);
/** Those whose texts have been loaded. */
export const loadedExperiments = signal<ShippedList>({ stories: [], files: {} });

/** Plays a story from its beginning, in the place of the one that is played now. The address names it from then on. */
export async function playStory(played: Omit<PlayedStory, 'seed' | 'files'> & Partial<PlayedStory>): Promise<void> {
  const { name, text, files = {}, seed, variant } = played;
  const { stories, files: shippedFiles } = loadedExperiments.value;
  const isUnedited = (path: string) => (files[path] ?? shippedFiles[path]) === shippedFiles[path];
  const shipped = stories.find((one) => fileOf(one.name) === name && one.text === text && one.files.every(isUnedited));
  const story = shipped?.name ?? { name, text, files };
  location.hash = await formatRun({
    story,
    inputs: [],
    ...(seed !== undefined && { seed }),
    ...(variant !== undefined && { variant }),
  });
}

/** Returns the name of the file of a shipped experiment. */
export function fileOf(name: string): string {
  return `${name}.yaml`;
}
