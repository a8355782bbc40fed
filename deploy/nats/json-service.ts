/** Answers requests on a NATS subject in JSON, and only to the inbox of a client. */

import type { NatsConnection, Subscription } from 'nats';
import { isInbox } from '../../engine/nats/inboxes.ts';

/** Carries out each request on a subject. What `answer` throws is sent as `{ error }`. */
export function serveJson(nats: NatsConnection, subject: string, answer: (text: string) => unknown): Subscription {
  return nats.subscribe(subject, {
    callback: (error, message) => {
      if (error !== null) return;
      const respond = async () => {
        const result = await answerOrError(() => answer(message.string()));
        if (isInbox(message.reply)) message.respond(JSON.stringify(result));
      };
      // The connection may have closed meanwhile. The client then gets no answer.
      respond().catch(() => {});
    },
  });
}

async function answerOrError(answer: () => unknown): Promise<unknown> {
  try {
    return await answer();
  } catch (error) {
    return { error: error instanceof Error ? error.message : String(error) };
  }
}
