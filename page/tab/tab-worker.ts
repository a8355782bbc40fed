/** Plays one story after the other for the page of the same tab. */

import { InputError } from '../../protocol/text/input-error.ts';
import type { PreparedStory } from '../../story/prepared-story.ts';
import { actionNamesIn, allActions } from '../../story/story-actions.ts';
import { answerEditing } from '../editing/answer-editing.ts';
import { prepareStory } from './chosen-story.ts';
import { PlayedRun, type RunSurroundings } from './played-run.ts';
import type { PlayRequest, StoryIntroduction, ToTabWorker } from './tab-messages.ts';

/** Handles the messages of the page. */
export class TabWorker {
  readonly #surroundings: RunSurroundings;
  #run: PlayedRun | undefined;

  constructor(surroundings: RunSurroundings) {
    this.#surroundings = surroundings;
  }

  /** Handles a message. Never throws: what went wrong is told to the page. */
  handle(message: ToTabWorker): void {
    try {
      if (message.do === 'play') this.#play(message);
      else if (!this.#answerEditing(message)) this.#run?.handle(message);
    } catch (error) {
      this.#reportCrash(error);
    }
  }

  /** Answers what the editor asks, also while no story is played. Returns whether it was that. */
  #answerEditing(message: ToTabWorker): boolean {
    if (message.do !== 'request') return false;
    const answer = answerEditing(message.request);
    if (answer !== undefined) this.#surroundings.tell({ is: 'answer', id: message.id, answer });
    return answer !== undefined;
  }

  /** Ends the present run. */
  close(): void {
    this.#run?.close();
    this.#run = undefined;
  }

  /** Ends the present run and begins another, if its story can be played. */
  #play(request: PlayRequest): void {
    const story = this.#prepare(request);
    if (story === undefined) return;
    this.close();
    this.#surroundings.tell({ is: 'begun', story: introductionOf(story) });
    const run = new PlayedRun(story, request, this.#surroundings);
    this.#run = run;
    run.play().catch((error: unknown) => {
      if (this.#run === run) this.#reportCrash(error);
    });
  }

  #prepare(request: PlayRequest): PreparedStory | undefined {
    try {
      return prepareStory(request);
    } catch (error) {
      if (!(error instanceof InputError)) throw error;
      this.#surroundings.tell({ is: 'refused', mistakes: error.mistakes });
      return undefined;
    }
  }

  #reportCrash(error: unknown): void {
    this.close();
    this.#surroundings.tell({ is: 'crashed', error: error instanceof Error ? error.message : String(error) });
  }
}

function introductionOf(story: PreparedStory): StoryIntroduction {
  const { about, question, outage } = story.story;
  const variants = Object.entries(story.story.variants ?? {}).map(([name, one]) => ({ name, about: one.about }));
  return { about, question, outage, variants, hasAction: hasAction(story) };
}

/** Returns whether the story does something, besides showing tables. */
function hasAction({ story }: PreparedStory): boolean {
  return allActions(story).some(([, action]) => actionNamesIn(action).some((name) => name !== 'show'));
}
