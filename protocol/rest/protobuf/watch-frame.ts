/** Watch events in protobuf: each is a `metav1.WatchEvent` after its length in four bytes. */

import protobuf from 'protobufjs';
import { writeEnvelope } from './envelope.ts';
import { lengthDelimited } from './wire-tags.ts';

const envelopes = new WeakMap<object, Uint8Array>();

/** Encodes an event. An object that several watches send is encoded once, since objects never change. */
export function writeFrame(type: string, object: object): Uint8Array {
  const event = protobuf.Writer.create().uint32(lengthDelimited(1)).string(type);
  event.uint32(lengthDelimited(2)).fork();
  event.uint32(lengthDelimited(1)).bytes(sharedEnvelope(object)).ldelim();
  const bytes = event.finish();
  const length = Buffer.alloc(4);
  length.writeUInt32BE(bytes.length);
  return Buffer.concat([length, bytes]);
}

/** Encodes an object. One without a message becomes an empty object. */
function sharedEnvelope(object: object): Uint8Array {
  return envelopes.getOrInsertComputed(object, () => writeEnvelope(object) ?? new Uint8Array());
}
