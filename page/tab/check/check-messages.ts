/** The messages between the page and the worker that checks an application. */

import type { CheckProgress } from '../../../check/scenarios/scenario-player.ts';
import type { Mistake } from '../../../protocol/text/input-error.ts';
import type { CheckContents } from '../../exported/check-contents.ts';

/** From the page. A worker does one check. */
export interface CheckRequest {
  /** By their paths. */
  readonly files: Readonly<Record<string, Uint8Array | string>>;
  /** What the report is called. */
  readonly name: string;
  /** As `--entry`. */
  readonly entry: readonly string[];
  /** The number of workers that play scenarios. */
  readonly parallel: number;
}

/** A file that the page offers to save. */
export interface CheckDownload {
  readonly label: string;
  readonly name: string;
  readonly content: Uint8Array | string;
}

/** From the worker. Nothing follows any message but progress. */
export type FromCheckWorker =
  | ({ readonly is: 'progress' } & CheckProgress)
  | { readonly is: 'refused'; readonly mistakes: readonly Mistake[] }
  | { readonly is: 'crashed'; readonly error: string }
  | { readonly is: 'report'; readonly report: CheckContents; readonly downloads: readonly CheckDownload[] };
