/** A run inside an HTML file: what a server would tell the page of it. */

import type { FailedRequests } from '../../replay/why/failed-requests.ts';
import type { RequestMessages } from '../../replay/why/request-way.ts';
import type { RunOutcome } from '../../story/outcome.ts';
import { answerFailures } from '../rerun/shown-failures.ts';
import type { ChunkPlace, RunDescription } from '../snapshot/page-messages.ts';
import type { RunHistory } from '../snapshot/run-history.ts';
import type { TrackContent } from '../snapshot/run-track.ts';
import { embedJson } from './data-elements.ts';

/** What the page must know of a run at first. */
export interface EmbeddedRunHead {
  readonly run: RunDescription;
  readonly track: TrackContent;
  readonly chunks: readonly ChunkPlace[];
  /** Absent unless the whole story was played for this file. */
  readonly outcome?: RunOutcome | undefined;
}

/** Returns the text of a run, piece by piece. A file can have several runs, by their numbers. */
export function* embedRun(
  number: number,
  run: RunDescription,
  history: RunHistory,
  outcome?: RunOutcome,
): Generator<string> {
  const chunks = history.places;
  const head: EmbeddedRunHead = { run, track: history.track.content(), chunks, outcome };
  yield embedJson({ run: number }, head);
  for (const chunk of chunks)
    yield embedJson({ 'run-chunk': `${number}/${chunk.number}` }, history.chunk(chunk.number));
}

/** The subjects of diagrams that a file has for its failures, by their numbers. */
export type EmbeddedFailureMessages = Record<'incident' | 'request', Record<number, RequestMessages | undefined>>;

/** The requests of each group that a file can show. */
const requestsPerGroup = 10;

/** Returns the groups of failed requests under the number 0, and the first requests of each under their own. */
export function* embedFailures(failed: FailedRequests, hideSecrets: (value: object) => object): Generator<string> {
  const answer = answerFailures(failed, { do: 'failures' }, requestsPerGroup);
  yield embedJson({ failures: 0 }, hideSecrets(answer));
  const groups = 'groups' in answer ? answer.groups : [];
  const numbers = groups.flatMap(({ requests }) => requests);
  for (const number of numbers)
    yield embedJson({ failures: number }, hideSecrets(answerFailures(failed, { do: 'failures', number })));
  const messages: EmbeddedFailureMessages = {
    incident: Object.fromEntries(groups.map((_, i) => [i + 1, failed.messagesOf('incident', i + 1)])),
    request: Object.fromEntries(numbers.map((number) => [number, failed.messagesOf('request', number)])),
  };
  yield embedJson({ 'failure-messages': '' }, hideSecrets(messages));
}
