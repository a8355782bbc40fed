/** The response to a watch, and the encoding of its events. Events that several watches send in the same form are encoded once. */

import { failure } from '../kubernetes/status.ts';
import type { Message } from '../message.ts';
import type { ObjectChanged } from '../messages/api.ts';
import type { Status } from '../objects.ts';
import { type ResponseForm, warningsOf } from './api-core.ts';
import type { HttpResponse } from './http.ts';
import type { MediaType } from './negotiation.ts';
import { writeFrame } from './protobuf/watch-frame.ts';
import { type Representation, type RepresentedEvent, representEvents } from './representation.ts';
import { commonHeaders, contentTypes, withWarnings } from './responses.ts';
import { StatusError } from './status-error.ts';

/**
 * Returns the beginning of the response to a watch, by the first message of its stream, or by why that ended without one.
 *
 * If the requested version is too old, the first event of the response says so, as in kube-apiserver. Every other
 * refusal is the response itself.
 *
 * @throws StatusError if the watch is refused
 */
export function watchHead(first: Message | undefined, form: ResponseForm, endReason?: string): HttpResponse {
  if (first === undefined)
    throw new StatusError(failure.serviceUnavailable(`the watch could not be opened: ${endReason}`));
  const { type, object } = (first.body ?? {}) as { type?: string; object: Status };
  if (type === 'ERROR' && object.reason !== 'Expired') throw new StatusError(object);
  // As in kube-apiserver, which adds `stream=watch` to all formats except JSON.
  const contentType = `${contentTypes[form.format]}${form.format === 'json' ? '' : ';stream=watch'}`;
  const headers = { ...commonHeaders, 'content-type': contentType };
  return withWarnings({ status: 200, headers, body: '' }, warningsOf(form));
}

/** Encodes a watch event. */
export type EncodeEvent = (event: ObjectChanged['body']) => Uint8Array;

/** Makes the encoder for the events of one watch. `now` is the time for ages in tables. `isNew`: it has sent none yet. */
export function eventEncoder(
  representation: Representation,
  format: MediaType['format'],
  now: () => number,
  isNew = true,
): EncodeEvent {
  const isFramed = format === 'protobuf';
  if (representation.as === '') return isFramed ? frame : line;
  const represent = representEvents(representation, isNew);
  const write = isFramed ? writeEventFrame : writeLine;
  return (event) => write(represent(event, now()));
}

const line = memoizeByEvent(writeLine);
const frame = memoizeByEvent(writeEventFrame);

/** Caches the encoded bytes of an event. An API server sends the same event object to all its watches. */
function memoizeByEvent(write: EncodeEvent): EncodeEvent {
  const written = new WeakMap<object, Uint8Array>();
  return (event) => {
    return written.getOrInsertComputed(event, () => write(event));
  };
}

const encoder = new TextEncoder();
const texts = new WeakMap<object, string>();

function writeLine({ type, object }: RepresentedEvent): Uint8Array {
  return encoder.encode(`{"type":"${type}","object":${textOf(object)}}\n`);
}

/** Returns the JSON of an object. After a reconnection watches get their own events, but the object is the same. */
function textOf(object: object): string {
  return texts.getOrInsertComputed(object, () => JSON.stringify(object));
}

function writeEventFrame({ type, object }: RepresentedEvent): Uint8Array {
  return writeFrame(type, object);
}
