/**
 * The messages between the page and the worker that plays a cluster in the same tab: those of `page-messages.ts`, and what
 * only such a cluster has.
 */

import type { Mistake } from '../../protocol/text/input-error.ts';
import type { Outage } from '../../story/format/story.ts';
import type { RunOutcome } from '../../story/outcome.ts';
import type { StoryFiles } from '../editing/story-files.ts';
import type { OutputStream } from '../kubectl/kubectl-context.ts';
import type { PageMessage, ServerMessage } from '../snapshot/page-messages.ts';

export type { StoryFiles };

/** Something that the viewer has done to the cluster, and when: it can be done again in another tab. */
export type ViewerInput = { readonly atMs: number } & (
  | {
      /** A request that changes the cluster: a fault or its end, traffic, objects to apply. */
      readonly request: unknown;
    }
  | {
      /** A command of the terminal. */
      readonly line: string;
      /** The files that it could read, where there were any. */
      readonly files?: Readonly<Record<string, string>>;
    }
  | {
      /** What a command got while it ran; `to` is its number, the first command being 1. */
      readonly to: number;
      readonly got: CommandInput;
    }
);

/** What a running command gets: typed text, Ctrl-D, Ctrl-C, or the text that was saved in the editor; null for none. */
export type CommandInput =
  { readonly text: string } | { readonly is: 'end' | 'interrupt' } | { readonly edited: string | null };

/** Ends the present run, and begins another. */
export interface PlayRequest {
  readonly do: 'play';
  readonly story: StoryFiles;
  readonly seed?: number | string;
  /** A variant of the story; by default it is played as it is written. */
  readonly variant?: string;
  /** What was done by hand: it is done again at its times. */
  readonly inputs?: readonly ViewerInput[];
  /** Plays up to this moment as fast as it can, and stands still there. */
  readonly toMs?: number;
  /** 1 by default, and 10 for an outage, which takes minutes. */
  readonly speed?: number | 'max';
}

/** From the page. */
export type ToTabWorker =
  | PageMessage
  | PlayRequest
  /** Runs a line of the terminal. `id` is a new number. */
  | { readonly do: 'run'; readonly id: number; readonly line: string; readonly columns?: number }
  /** What the viewer types while the command runs; without a text, Ctrl-D. */
  | { readonly do: 'type'; readonly id: number; readonly text?: string }
  /** Ctrl-C. */
  | { readonly do: 'interrupt'; readonly id: number }
  /** What was saved in the editor that `edit` has opened; without a text, it was closed unsaved. */
  | { readonly do: 'edited'; readonly id: number; readonly text?: string }
  /** All files that commands can read: dropped into the window, or open in the editor. */
  | { readonly do: 'files'; readonly files: Readonly<Record<string, string>> }
  /** The tab was hidden, or is shown again. */
  | { readonly do: 'show'; readonly isShown: boolean };

/**
 * A request (`do: 'request'`) that only a tab answers, besides those of a live cluster and of a recording: completes what
 * stands before the cursor. The answer is a `Completion`.
 */
export interface CompleteRequest {
  readonly do: 'complete';
  readonly line: string;
}

/** What the page says about a story that begins. */
export interface StoryIntroduction {
  readonly about: string | undefined;
  readonly question: string | undefined;
  readonly outage: Outage | undefined;
  /** Whether its steps do something to the cluster. */
  readonly hasAction: boolean;
  readonly variants: readonly { readonly name: string; readonly about: string | undefined }[];
}

/** From the worker. */
export type FromTabWorker =
  | ServerMessage
  /** Another run begins: all that follows is about it. */
  | { readonly is: 'begun'; readonly story: StoryIntroduction }
  /** The story cannot be played. The run before it, if there is one, goes on. */
  | { readonly is: 'refused'; readonly mistakes: readonly Mistake[] }
  /** The steps of the story are over. The cluster lives on. Without any action, it was only the beginning for the viewer. */
  | { readonly is: 'outcome'; readonly outcome: RunOutcome }
  /** The viewer has done something: everything that was done by hand so far, and what a link has planned for later. */
  | { readonly is: 'inputs'; readonly inputs: readonly ViewerInput[] }
  /** The worker has failed: a bug of Troupe. Nothing follows. */
  | { readonly is: 'crashed'; readonly error: string }
  /** Output of a command, as it was printed. */
  | { readonly is: 'output'; readonly id: number; readonly text: string; readonly stream: OutputStream }
  | { readonly is: 'exited'; readonly id: number; readonly code: number }
  /** A command waits for the API server while the cluster's time stands still, or does so no longer. */
  | { readonly is: 'waiting'; readonly id: number; readonly isWaiting: boolean }
  /** A command wants a text to be edited, and waits for `edited`. */
  | { readonly is: 'edit'; readonly id: number; readonly name: string; readonly text: string };
