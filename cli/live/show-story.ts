/** `troupe run --page`: plays a story while its page is served, and goes on serving until Ctrl-C. */

import { version } from '../../engine/process/version.ts';
import { StoryPage } from '../../page/recorded/story-page.ts';
import type { PreparedStory } from '../../story/prepared-story.ts';
import { printLine } from '../shared/terminal.ts';
import { openPage, type PageAccess } from './page-access.ts';
import { whenAborted } from './start-up.ts';
import { runUnlessInterrupted, untilSignal } from './until-signal.ts';

/** Serves the page around a run. `play` returns the exit code. */
export async function showStory(
  story: PreparedStory,
  access: PageAccess,
  play: (page: StoryPage) => number,
): Promise<number> {
  const { page, url } = await openPage(access.port, () => StoryPage.start(story, version(), access));
  printLine(`page  ${url}\n`);
  const code = play(page);
  if (runUnlessInterrupted(() => page.explain(story))) {
    await untilSignal((signal) => {
      printLine('\nThe page is served until Ctrl-C.');
      return whenAborted(signal);
    });
  }
  await page.close();
  return code;
}
