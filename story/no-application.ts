/** Stands for `story-application.ts` in browsers. The site loads the code that learns an application only for a check. */

import type * as Original from './story-application.ts';

/** Refuses a story with an application file. */
export const withStoryApplication = ((source, manifests, { application }, _place, mistakes) => {
  if (application !== undefined)
    mistakes.push(source.mistake(['application'], 'cannot be used in a browser', 'use troupe run STORY --page'));
  return { manifests, warnings: [] };
}) satisfies typeof Original.withStoryApplication;
