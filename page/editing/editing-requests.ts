/** What the page's editor asks the worker, which has all schemas: to check texts, to complete them, and to read files. */

import type { Mistake } from '../../protocol/text/input-error.ts';
import type { StoryFiles } from './story-files.ts';
import type { Suggestions } from './suggested-words.ts';

/** A request of the editor. */
export type EditingRequest =
  /** Checks a story with its files, and manifests for a cluster that runs. Answered by `CheckedTexts`. */
  | { readonly do: 'check'; readonly story?: StoryFiles; readonly manifests?: Readonly<Record<string, string>> }
  /** Answered by `Suggestions`. */
  | { readonly do: 'suggest'; readonly text: string; readonly at: number }
  /** Reads files as they were saved. Answered by `ReadFiles`. */
  | { readonly do: 'read-files'; readonly files: Readonly<Record<string, Uint8Array>> };

/** A mistake, or a warning about something that can be played all the same. */
export interface FoundMistake extends Mistake {
  readonly isWarning?: true;
}

/** What was found in texts. */
export interface CheckedTexts {
  readonly mistakes: readonly FoundMistake[];
  /** The objects of the manifests: `Deployment "web"`. */
  readonly objects: readonly string[];
}

/** Files that were read. */
export interface ReadFiles {
  readonly files: readonly ReadTextFile[];
  /** The files that are no text. */
  readonly mistakes: readonly Mistake[];
}

/** A text file, and what it is. */
export interface ReadTextFile {
  readonly name: string;
  readonly text: string;
  readonly isStory: boolean;
}

/** The answers to these requests. */
export type EditingAnswer = CheckedTexts | Suggestions | ReadFiles;
