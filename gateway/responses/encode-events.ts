/** Encoding of watch events. Events that several watches send in the same form are encoded once. */

import { getOrCreate } from '../../protocol/memoize.ts';
import type { ObjectChanged } from '../../protocol/messages/api.ts';
import type { MediaType } from '../../protocol/rest/negotiation.ts';
import { type Representation, type RepresentedEvent, representEvents } from '../../protocol/rest/representation.ts';
import { writeFrame } from '../protobuf/watch-frame.ts';

/** Encodes a watch event. */
export type EncodeEvent = (event: ObjectChanged['body']) => Uint8Array;

/** Makes the encoder for the events of one watch. `now` is the time for ages in tables. */
export function eventEncoder(
  representation: Representation,
  format: MediaType['format'],
  now: () => number,
): EncodeEvent {
  const isFramed = format === 'protobuf';
  if (representation.as === '') return isFramed ? frame : line;
  const represent = representEvents(representation);
  const write = isFramed ? writeEventFrame : writeLine;
  return (event) => write(represent(event, now()));
}

const line = memoizeByEvent(writeLine);
const frame = memoizeByEvent(writeEventFrame);

/** Caches the encoded bytes of an event. An API server sends the same event object to all its watches. */
function memoizeByEvent(write: EncodeEvent): EncodeEvent {
  const written = new WeakMap<object, Uint8Array>();
  return (event) => {
    return getOrCreate(written, event, () => write(event));
  };
}

const encoder = new TextEncoder();
const texts = new WeakMap<object, string>();

function writeLine({ type, object }: RepresentedEvent): Uint8Array {
  return encoder.encode(`{"type":"${type}","object":${textOf(object)}}\n`);
}

/** Returns the JSON of an object. After a reconnection watches get their own events, but the object is the same. */
function textOf(object: object): string {
  return getOrCreate(texts, object, () => JSON.stringify(object));
}

function writeEventFrame({ type, object }: RepresentedEvent): Uint8Array {
  return writeFrame(type, object);
}
