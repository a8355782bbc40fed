/** Checks the open files while they are written: the worker says what `troupe run` and `kubectl apply` would say. */

import { effect, signal } from '@preact/signals';
import type { CheckedTexts, EditingRequest, FoundMistake } from '../../editing/editing-requests.ts';
import type { Suggestions } from '../../editing/suggested-words.ts';
import { request } from '../viewer.ts';
import { type OpenFile, openFiles } from './open-files.ts';
import { partsOf } from './story-parts.ts';

/** How long nothing must be typed before the texts are checked, in ms. */
const restMs = 400;

/** The mistakes of all open files. */
export const mistakes = signal<readonly FoundMistake[]>([]);

/** Checks the files from now on, whenever one of them has changed. Returns a function that ends it. */
export function beginChecks(): () => void {
  let timer: ReturnType<typeof setTimeout> | undefined;
  const end = effect(() => {
    const files = openFiles.value;
    clearTimeout(timer);
    timer = setTimeout(async () => {
      const checked = await checkFiles(files);
      if (openFiles.value === files) mistakes.value = checked.mistakes;
    }, restMs);
  });
  return () => {
    clearTimeout(timer);
    end();
  };
}

/** Returns what is wrong with files, and which objects are in the manifests among them. */
export async function checkFiles(files: readonly Pick<OpenFile, 'name' | 'text' | 'role'>[]): Promise<CheckedTexts> {
  const story = files.find(({ role }) => role === 'story');
  const parts = partsOf(story?.text ?? '', files);
  const others = files.filter(({ name, role }) => role !== 'story' && !Object.hasOwn(parts, name));
  const wanted: EditingRequest = {
    do: 'check',
    ...(story !== undefined && { story: { name: story.name, text: story.text, files: parts } }),
    manifests: Object.fromEntries(others.map(({ name, text }) => [name, text])),
  };
  return (await request(wanted)) as CheckedTexts;
}

export async function suggest(text: string, at: number): Promise<Suggestions> {
  return (await request({ do: 'suggest', text, at } satisfies EditingRequest)) as Suggestions;
}
