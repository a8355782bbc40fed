/** Notes failed requests, and finds out what those without an answer wait for, so that the verdict can name it. */

import type { FailureKind, RequestAbandon } from '../../../protocol/messages/traffic.ts';
import { noteRequest } from '../../../protocol/trace/request-notes.ts';
import type { ClientConnection } from '../../network/http/balanced-way.ts';
import { failedTryOf } from '../../network/http/try-notes.ts';
import type { AbandonedRequest, TrafficRequest, TrafficSelf } from './state.ts';

/** How many of the unanswered requests of a second are explained: enough to tell what most of them wait for. */
export const explainedPerSecond = 20;

/** Asks the server of an unanswered request what it waits for. */
export function askWhy(
  self: TrafficSelf,
  { number, sentAt }: TrafficRequest,
  connection: ClientConnection | undefined,
): void {
  const payload = connection?.accepted?.payload;
  if (connection === undefined || payload?.kind !== 'accepted') return;
  const note: AbandonedRequest = { sentAt };
  const body = { flow: connection.flow, exchange: number };
  self.request<RequestAbandon>(payload.connection.server, 'request.abandon', body, { deadlineMs: 2000, note });
}

/** Returns a function that notes a failed try as it is now, once it is known whether another follows. Tests get no note. */
export function prepareNote(
  self: TrafficSelf,
  request: TrafficRequest,
  failure: FailureKind,
  status: number,
): (isLast: boolean) => void {
  const tried = failedTryOf(request, request.destination.host);
  const tookMs = self.monotonic() - request.sentMs;
  return (isLast) => {
    if (request.question === undefined)
      noteRequest(self, 'request failed', { ...tried, failure, status, tookMs, isLast });
  };
}
