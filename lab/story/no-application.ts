/** Stands for `story-application.ts` in browsers. The site loads the code that learns an application only for a check. */

import type { Mistake } from '../../protocol/text/input-error.ts';
import type { Story } from './format/story.ts';
import type { StoryManifests } from './story-manifests.ts';
import type { YamlSource } from './yaml-source.ts';

/** Refuses a story with an application file. */
export function withStoryApplication(
  source: YamlSource,
  manifests: StoryManifests,
  { application }: Story,
  _place: unknown,
  mistakes: Mistake[],
): { manifests: StoryManifests; warnings: readonly Mistake[] } {
  if (application !== undefined)
    mistakes.push(source.mistake(['application'], 'cannot be used in a browser', 'use troupe run STORY --page'));
  return { manifests, warnings: [] };
}
