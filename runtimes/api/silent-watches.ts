/**
 * The watches of a client that sends no pings, as over HTTP/1.1. When its server falls silent, nothing tells it so.
 *
 * A server that is heard from again ends the watch, which the client then resumes. But one that has started anew knows
 * nothing of the connection. The watch then hangs, until TCP's keep-alives find that out, if the program has any.
 */

import { pingTimeoutMs, readIdleTimeoutMs } from '../../actors/client-go/connection.ts';
import type { Message } from '../../protocol/message.ts';
import type { PathCheck, RequestSucceeded } from '../../protocol/messages/api.ts';
import { type ClientStep, type Exchange, end, resendMs, type StageOf } from './exchange.ts';

/** The note of the timer of a silent watch, and of a question for the incarnation of its server. */
export interface WatchNote {
  readonly watch: number;
}

/** A stream counts as silent this long after its server was last heard from, in ms. */
const silenceMs = readIdleTimeoutMs + pingTimeoutMs;
/** The time between two checks of a silent watch, in ms. */
const checkMs = 5000;

/** Asks the server of a watch how often it has started. */
export function askForIncarnation({ process }: ClientStep, exchange: Exchange): void {
  const body = { verb: 'get', path: '/livez/ping', wantsIncarnation: true } as const;
  const options = { note: { watch: exchange.id }, deadlineMs: checkMs, retries: 2, retryMs: resendMs };
  process.actor.request<PathCheck>(exchange.connection.server, 'path.check', body, options);
}

/** Handles the answer to that. Without one, nothing is known. */
export function handleIncarnation(step: ClientStep, exchange: Exchange, reply: Message): void {
  const { stage } = exchange;
  if (reply.type !== 'request.succeeded') return;
  const { incarnation } = (reply as RequestSucceeded).body;
  if (stage.is === 'watching') stage.incarnation = incarnation;
  else if (stage.is !== 'silent') return;
  else if (stage.incarnation === undefined || stage.incarnation === incarnation) end(step, exchange);
  else stage.isForgotten = true;
}

/** Keeps a watch open whose server has fallen silent. */
export function fallSilent(step: ClientStep, exchange: Exchange, { incarnation }: StageOf<'watching'>): void {
  exchange.stage = { is: 'silent', incarnation, heardMs: step.process.monotonic() - silenceMs, isForgotten: false };
  checkSilence(step, exchange);
}

/** Ends a silent watch if its keep-alives have failed by now. A server that has forgotten it resets the first one. */
export function checkSilence(step: ClientStep, exchange: Exchange): void {
  const { stage, options } = exchange;
  if (stage.is !== 'silent') return;
  const probingSeconds = stage.isForgotten ? 0 : options.keepInterval * options.keepCount;
  const overMs = stage.heardMs + 1000 * (options.keepIdle + probingSeconds);
  if (options.keepAlive !== 0 && step.process.monotonic() >= overMs) {
    end(step, exchange, stage.isForgotten ? 'reset' : 'timeout');
    return;
  }
  if (!stage.isForgotten) askForIncarnation(step, exchange);
  step.process.setTimer(checkMs, { watch: exchange.id } satisfies WatchNote);
}
