/** Stands for the run's log and its quotations in browsers, where no program of a user runs. */

import type * as Log from '../../log/run-log.ts';
import type * as Evidence from './program-evidence.ts';

export const RunLog = class {
  handleRecord(): void {}
} satisfies new (
  beginMs: number,
) => Pick<Log.RunLog, 'handleRecord'>;

export const findEvidence = (() => undefined) satisfies typeof Evidence.findEvidence;
export const quoteRequest = (() => []) satisfies typeof Evidence.quoteRequest;
