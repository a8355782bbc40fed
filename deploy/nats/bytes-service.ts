/** Requests and answers of bytes over NATS. An answer begins with a zero byte; any other one is the text of an error. */

import type { Msg, NatsConnection, Subscription } from 'nats';
import { isInbox } from '../../engine/nats/inboxes.ts';

/** Carries out each request on a subject, and answers only to the inbox of a client. */
export function serveBytes(
  nats: NatsConnection,
  subject: string,
  answer: (data: Uint8Array) => Promise<Uint8Array>,
): Subscription {
  const respond = async (message: Msg) => {
    if (!isInbox(message.reply)) return;
    const result = await answer(message.data).then(
      (bytes) => Buffer.concat([Buffer.of(0), bytes]),
      (error: Error) => Buffer.from(error.message),
    );
    if (!nats.isClosed()) message.respond(result);
  };
  return nats.subscribe(subject, { callback: (error, message) => void (error ?? respond(message)) });
}

/** Sends a request. Returns undefined where no answer comes. @throws Error with the text of a refusal */
export async function askForBytes(
  nats: NatsConnection,
  subject: string,
  request: string | Uint8Array,
  timeoutMs: number,
): Promise<Uint8Array | undefined> {
  const answer = await nats.request(subject, request, { timeout: timeoutMs }).catch(() => undefined);
  if (answer !== undefined && answer.data[0] !== 0) throw new Error(answer.string());
  return answer?.data.subarray(1);
}
