/** The story that is played, in the editor: opened with its manifests, and played anew once they were changed. */

import { playedStory, playStory } from '../share/played-story.ts';
import { type OpenFile, openFiles } from './open-files.ts';
import { partsOf } from './story-parts.ts';

/** Opens the story that is played, with its files, now and whenever another one is. Returns a function that ends it. */
export function openStory(): () => void {
  return playedStory.subscribe((story) => {
    if (story === undefined) return;
    const before = openFiles.peek();
    const texts = [[story.name, story.text], ...Object.entries(story.files)] as const;
    const played = texts.map(([name, text], i): OpenFile => {
      const edited = before.find((file) => file.name === name && file.isEdited);
      return { name, text, ...edited, role: i === 0 ? 'story' : 'part', usedText: text };
    });
    const others = before.filter(({ name }) => !played.some((file) => file.name === name));
    const isOwn = ({ role, isEdited }: OpenFile) => isEdited || role === 'manifest' || role === 'answer';
    openFiles.value = [...played, ...others.filter(isOwn)];
  });
}

/** Starts the story of a file anew, with all files that belong to it. */
export function playFiles(shown: Pick<OpenFile, 'name'>): void {
  const stories = openFiles.value.filter(({ role }) => role === 'story');
  const story = stories.find(({ name }) => name === shown.name) ?? stories[0];
  if (story === undefined) return;
  const { name, text } = story;
  const files = partsOf(text, openFiles.value);
  const { seed, variant } = playedStory.value ?? {};
  // The variant may have been deleted, and another story has its own.
  const keepsVariant = name === playedStory.value?.name && text.includes(`${variant}:`);
  void playStory({ name, text, files, ...(seed !== undefined && { seed }), ...(keepsVariant && { variant }) });
}
