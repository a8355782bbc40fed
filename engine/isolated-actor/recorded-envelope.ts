/** Turns a message of a trace into one of a run. */

import type { RecordedMessage } from '../../protocol/trace/records.ts';
import { Envelope, type EnvelopeRole } from '../core/envelope.ts';

/** Makes an envelope, the class that all messages have in a run, so that the actor's code sees no other. */
export function envelopeOf(message: RecordedMessage): Envelope {
  const { type, body, from, to, seq, causeFrom, causeSeq, sentAt, request, stream, place, role } = message;
  return new Envelope(
    type,
    body,
    from,
    to,
    seq,
    causeFrom,
    causeSeq,
    sentAt,
    request,
    stream,
    place,
    role as EnvelopeRole,
  );
}
