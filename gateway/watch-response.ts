/** Watches over HTTP: the events of a watch in the cluster, sent as they arrive. */

import { joinBytes } from '../protocol/byte-text.ts';
import type { Message } from '../protocol/message.ts';
import type { ObjectChanged } from '../protocol/messages/api.ts';
import type { ResponseForm } from '../protocol/rest/api-core.ts';
import type { HttpResponse } from '../protocol/rest/http.ts';
import { type EncodeEvent, watchHead } from '../protocol/rest/watch-events.ts';
import type { IncomingStream } from './cluster/cluster-client.ts';
import { nextTurn } from './json/next-turn.ts';

/** Returns the response to a watch, once the API server has opened it. @throws StatusError if the watch is refused */
export async function watchResponse(
  stream: IncomingStream,
  form: ResponseForm,
  write: EncodeEvent,
  /** Called with the message that confirms the watch. */
  opened?: (message: Message) => void,
): Promise<HttpResponse> {
  const messages = await stream.next();
  const [first] = messages;
  try {
    const head = watchHead(first, form, stream.endReason);
    if (first?.type === 'watch.opened') opened?.(first);
    return { ...head, body: encodeChunks(stream, messages, write) };
  } catch (error) {
    stream.close();
    throw error;
  }
}

/**
 * The number of events, and the size in bytes, from which on a chunk is sent. A watch may begin with thousands of
 * objects, or with large ones.
 */
const eventsPerChunk = 50;
const bytesPerChunk = 64 * 1024;

async function* encodeChunks(
  stream: IncomingStream,
  first: readonly Message[],
  write: EncodeEvent,
): AsyncGenerator<Uint8Array> {
  try {
    // The first chunk is written even if it is empty, so that the headers are sent at once.
    for (let messages = first; messages.length > 0; messages = await stream.next()) {
      let events: Uint8Array[] = [];
      let bytes = 0;
      for (const { type, body } of messages) {
        if (type !== 'object.changed') continue;
        if (events.length >= eventsPerChunk || bytes >= bytesPerChunk) {
          yield joinChunks(events);
          await nextTurn();
          events = [];
          bytes = 0;
        }
        const event = write(body as ObjectChanged['body']);
        events.push(event);
        bytes += event.length;
      }
      yield joinChunks(events);
    }
  } finally {
    stream.close();
  }
}

/** The chunks that were joined last, and the result. */
let lastChunks: readonly Uint8Array[] = [];
let lastJoined: Uint8Array = new Uint8Array();

/** Joins chunks that are sent together. Slow watches of one kind mostly send the same, so the last result is reused. */
function joinChunks(chunks: readonly Uint8Array[]): Uint8Array {
  const [only] = chunks;
  if (chunks.length === 1 && only !== undefined) return only;
  if (chunks.length === lastChunks.length && chunks.every((chunk, i) => chunk === lastChunks[i])) return lastJoined;
  lastChunks = chunks;
  lastJoined = joinBytes(chunks);
  return lastJoined;
}
