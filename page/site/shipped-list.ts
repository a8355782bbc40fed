/** The experiments of the site: their stories with the files that these name, and what the start page says about each. */

import { readFileSync } from 'node:fs';
import { dirname, relative, sep } from 'node:path';
import { parse } from 'yaml';
import { filesOf } from '../../cluster/manifests/files.ts';
import { readTextFile } from '../../cluster/manifests/manifests.ts';
import type { ManifestSources } from '../../story/format/basic-values.ts';
import type { Story } from '../../story/format/story.ts';
import { experimentNames, shippedFile } from '../../story/shipped-experiments.ts';
import { allActions } from '../../story/story-actions.ts';
import { startStory } from './site-release.ts';

/** All experiments of the site. Several have the same manifests. */
export interface ShippedList {
  readonly stories: readonly ShippedStory[];
  /** By their paths, relative to the stories. */
  readonly files: Readonly<Record<string, string>>;
}

/** What every visit loads: the titles of all experiments, and the whole of the one that plays below the start page. */
export interface StartList extends ShippedList {
  readonly titles: readonly StoryTitle[];
}

/** What the start page says about an experiment. */
export interface StoryTitle {
  /** As in the address of the page, and as `troupe run` takes it. */
  readonly name: string;
  readonly title: string;
  readonly question: string;
  readonly theme: string;
}

/** An experiment of the site. */
export interface ShippedStory extends StoryTitle {
  readonly text: string;
  /** The paths of the files that it names. */
  readonly files: readonly string[];
}

/** Returns all experiments of the package. `own` has the files of further stories by name, which take precedence. */
export function shippedExperiments(own: Readonly<Record<string, string>> = {}): ShippedList {
  const shipped = Object.fromEntries(experimentNames().map((name) => [name, shippedFile(name)]));
  const files: Record<string, string> = {};
  const stories = Object.entries({ ...shipped, ...own }).map(([name, file]) => {
    const text = readTextFile(file);
    const story = parse(text) as Story;
    const { question = '', outage } = story;
    const theme = outage === undefined ? (story.theme ?? 'Others') : 'Published outages';
    const title = story.name.charAt(0).toUpperCase() + story.name.slice(1);
    const named = filesNamedBy(story, dirname(file));
    Object.assign(files, named);
    return { name, title, question, theme, text, files: Object.keys(named) };
  });
  return { stories, files };
}

/** Returns the part of the experiments that every visit loads. */
export function startListOf({ stories, files }: ShippedList): StartList {
  const first = stories.filter(({ name }) => name === startStory);
  return {
    titles: stories.map(({ name, title, question, theme }) => ({ name, title, question, theme })),
    stories: first,
    files: Object.fromEntries(first.flatMap((story) => story.files).map((path) => [path, files[path]!])),
  };
}

/** Returns the files with manifests that a story names. */
function filesNamedBy(story: Story, folder: string): Record<string, string> {
  const manifests: readonly (ManifestSources | undefined)[] = [
    story.manifests,
    ...allActions(story).flatMap(([, { apply, place }]) => [apply, place?.manifest]),
  ];
  const paths = manifests.flat().filter((one) => typeof one === 'string');
  const files = paths.flatMap((path) => filesOf(path, folder).files);
  return Object.fromEntries(
    files.map((file) => [relative(folder, file).split(sep).join('/'), readFileSync(file, 'utf8')]),
  );
}
