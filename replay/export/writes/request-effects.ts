/** Says what the requests of a period have done to objects. It reads all records, whichever of them are exported. */

import { REPLY } from '../../../engine/core/envelope.ts';
import { messageId } from '../../../protocol/message.ts';
import { isWrite } from '../../../protocol/text/api-writes.ts';
import type { RecordedMessage } from '../../../protocol/trace/records.ts';
import { outlineOf } from '../../../trace/outline/trace-outline.ts';
import type { TraceReader } from '../../../trace/trace-reader.ts';
import { RecentMap } from '../recent-map.ts';
import { ObjectWrites } from './object-writes.ts';
import { phraseOfEffect } from './write-words.ts';

/** A write that arrives at the end of the period is answered within this many ms. */
const answerMs = 1_000;

/** Returns the phrases by the IDs of the requests. */
export function effectsOfRequests(reader: TraceReader, fromMs: number, toMs: number): Map<string, string> {
  const phrases = new Map<string, string>();
  const writes = new ObjectWrites(outlineOf(reader).openingObjects);
  const open = new RecentMap<string, { readonly message: RecordedMessage; readonly position: number }>();
  let position = 0;
  for (const record of reader.records({ toMs: toMs + answerMs })) {
    position++;
    if (record.what === 'message.delivered' && isWrite(record.message.type) && record.clockMs >= fromMs)
      open.set(`${record.message.from} ${record.message.request}`, { message: record.message, position });
    if (record.what !== 'message.sent') continue;
    const { message } = record;
    writes.handleSent(message, position);
    const request = message.role === REPLY ? open.get(`${message.to} ${message.request}`) : undefined;
    if (request === undefined) continue;
    const phrase = phraseOfEffect(request.message, writes.madeBy(request.message, request.position, message));
    if (phrase !== undefined) phrases.set(messageId(request.message), phrase);
  }
  return phrases;
}
