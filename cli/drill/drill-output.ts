/** Shows a drill in the terminal, the log and the page. What is hidden is kept, and shown at the end. */

import type { Log } from '../../deploy/log/log.ts';
import { version } from '../../engine/process/version.ts';
import { LiveStoryPage } from '../../page/live/live-story-page.ts';
import type { LiveStoryReporter } from '../../story/live/play-live.ts';
import type { BegunStory } from '../../story/live/story-protocol.ts';
import type { ClientChange, RunOutcome } from '../../story/outcome.ts';
import type { RunReporter } from '../../story/play/run-reporter.ts';
import type { PreparedStory } from '../../story/prepared-story.ts';
import type { TimelineLine } from '../../story/timeline/timeline-grouping.ts';
import { openPage, type PageAccess } from '../live/page-access.ts';

/** Where a drill is shown. */
export interface DrillOutputOptions {
  readonly isHidden: boolean;
  readonly reporter: RunReporter;
  readonly log: Log;
  readonly access: PageAccess | undefined;
  readonly print: (line: string) => void;
  readonly warn: (line: string) => void;
}

/** Who the lines are from that explain nothing. */
const openSources = ['alert', 'drill', 'you'];

/** Receives a drill from its runner, and the changes of its clients. */
export class DrillOutput implements LiveStoryReporter {
  page: LiveStoryPage | undefined;
  readonly warn: (line: string) => void;
  readonly #story: PreparedStory;
  readonly #options: DrillOutputOptions;
  #outcome: RunOutcome | undefined;
  #startMs: number | undefined;
  readonly #changes: ClientChange[] = [];
  /** What is shown at the end, each with its time. Undefined where nothing is hidden. */
  #held: { readonly atMs: number; readonly show: () => void }[] | undefined;
  #lastMs = 0;

  constructor(story: PreparedStory, options: DrillOutputOptions) {
    this.#story = story;
    this.#options = options;
    this.warn = options.warn;
    this.#held = options.isHidden ? [] : undefined;
  }

  /** Serves the page, unless it is hidden. */
  async openPage(): Promise<void> {
    const { access, print } = this.#options;
    if (access === undefined) return;
    if (this.#held !== undefined) return print('page  is served when the drill is over, since it explains the story');
    const { page, url } = await openPage(access.port, () => LiveStoryPage.start(this.#story, version(), access));
    this.page = page;
    print(`page  ${url}`);
  }

  begin(begun: BegunStory): void {
    this.#startMs = begun.startMs;
    this.#options.print('the story begins\n');
    this.#options.log.write('info', 'the story begins');
    this.#show(0, () => {
      this.page?.begin(begun);
      this.#options.reporter.begin(this.#story);
    });
  }

  readonly line = (line: TimelineLine): void => {
    const { reporter, log } = this.#options;
    const tell = () => log.write('info', line.text, { who: line.who, atMs: line.atMs });
    // An `always` claim that is violated says what is wrong, as an alert does.
    const isOpen = openSources.includes(line.who) || (line.who === 'story' && line.weight === 'bad');
    this.#lastMs = Math.max(this.#lastMs, line.atMs);
    if (isOpen) tell();
    if (isOpen && this.#held !== undefined) reporter.line(line);
    this.#show(line.atMs, () => {
      if (!isOpen) tell();
      this.page?.addLine(line);
      reporter.line(line);
    });
  };

  readonly table: LiveStoryReporter['table'] = (table) =>
    this.#show(this.#lastMs, () => this.#options.reporter.table(table));

  readonly block: LiveStoryReporter['block'] = (block) => this.#show(0, () => this.page?.addBlock(block));

  readonly loseHost: LiveStoryReporter['loseHost'] = (host) => this.#show(0, () => this.page?.loseHost(host));

  end(outcome: RunOutcome): void {
    this.#outcome = outcome;
  }

  /** Notes what a client has changed; `nowMs` is the cluster's time. */
  addChange(what: string, nowMs: number): void {
    if (this.#outcome !== undefined) return;
    const atMs = Math.max(0, nowMs - (this.#startMs ?? nowMs));
    this.#changes.push({ atMs, what });
    this.line({ atMs, who: 'you', weight: 'act', text: what, count: 1 });
  }

  /** Shows what was hidden, with `servesPage` in the page too. Returns the outcome; undefined if the story has none. */
  async reveal(servesPage: boolean): Promise<RunOutcome | undefined> {
    const held = this.#held;
    const played = this.#outcome;
    this.#held = undefined;
    if (played?.drill === undefined) return undefined;
    if (held !== undefined) {
      this.#options.print('The drill is over. This is what happened:\n');
      if (servesPage)
        await this.openPage().catch((error: Error) => this.warn(`the page cannot be served: ${error.message}`));
      for (const { show } of held.sort((a, b) => a.atMs - b.atMs)) show();
    }
    this.page?.end(played);
    const fix = this.#story.story.variants?.fixed?.about;
    return { ...played, drill: { ...played.drill, changes: this.#changes, ...(fix !== undefined && { fix }) } };
  }

  #show(atMs: number, show: () => void): void {
    if (this.#held === undefined) show();
    else this.#held.push({ atMs, show });
  }
}
