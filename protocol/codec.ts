/** The wire format of envelopes: msgpack with the fields in a fixed order, so that their names are not written. */

import { DecodedBodyCache, EncodedBodyCache } from './body-cache.ts';
import {
  type EncodedBodies,
  encodedBodyFlag,
  fieldCount,
  flatten,
  optionsFlag,
  repeatedBodyFlag,
  unchanged,
} from './flat-messages.ts';
import type { SendOptions, WireMessage } from './message.ts';
import { MessagePack } from './msgpack.ts';

/** Thrown for bytes that are not a frame of envelopes. */
export class CodecError extends Error {
  override readonly name = 'CodecError';
}

/**
 * Encodes envelopes into frames and decodes them.
 *
 * Every frame can be decoded alone. Repeated shapes of bodies and repeated fields are written once in a frame, but
 * never shared across frames, since frames can get lost. Undefined and absent differ; Maps, Sets and big integers are
 * kept.
 */
export class Codec {
  readonly #packr = new MessagePack();
  readonly #written = new EncodedBodyCache((body) => this.#packr.pack(body));
  readonly #repeated = new WeakMap<object, Uint8Array>();
  readonly #read = new DecodedBodyCache((bytes) => this.#packr.unpack(bytes));

  /**
   * Encodes envelopes that leave together. The caller owns the bytes.
   * The first `room` of them (at most 255) are free for a header. `note` is not encoded.
   * With `sharesBodies`, a body that several streams carry is written once; Troupe 0.4 cannot read that.
   */
  encodeFrame(messages: readonly WireMessage[], room = 0, sharesBodies = false): Uint8Array {
    const written = sharesBodies ? this.#encodeRepeated(messages) : this.#written;
    return this.#packr.pack(flatten(messages, written, sharesBodies), room);
  }

  /** Encodes each body that several streams of a frame carry. The frames to other hosts are likely to have it too. */
  #encodeRepeated(messages: readonly WireMessage[]): EncodedBodies {
    const seen = new Set<object>();
    for (const { body, place } of messages) {
      if (place <= 0 || typeof body !== 'object' || body === null || this.#repeated.has(body)) continue;
      if (seen.has(body)) this.#repeated.set(body, this.#packr.pack(body));
      else seen.add(body);
    }
    return { find: (body) => this.#repeated.get(body) };
  }

  /** Decodes a frame. @throws CodecError if it is damaged */
  decodeFrame(bytes: Uint8Array): WireMessage[] {
    const values = this.#unpack(bytes);
    if (!Array.isArray(values) || values.length % fieldCount !== 0) throw new CodecError('not a frame of envelopes');
    try {
      return unflatten(values, (bytes) => this.#decodeBody(bytes));
    } catch (error) {
      // A field of another type, such as a big integer, cannot be used as a number.
      throw error instanceof CodecError ? error : new CodecError(`not an envelope: ${(error as Error).message}`);
    }
  }

  /** Encodes one envelope. The caller owns the bytes. */
  encode(message: WireMessage): Uint8Array {
    return this.encodeFrame([message]);
  }

  /** Decodes one envelope. @throws CodecError if the bytes are damaged, or not exactly one envelope */
  decode(bytes: Uint8Array): WireMessage {
    const [message, ...rest] = this.decodeFrame(bytes);
    if (message === undefined || rest.length > 0) throw new CodecError('not one envelope');
    return message;
  }

  #decodeBody(bytes: unknown): unknown {
    if (!(bytes instanceof Uint8Array)) throw new CodecError('not an envelope: its body is not there');
    try {
      return this.#read.decode(bytes);
    } catch (error) {
      throw new CodecError(`not a body: ${error instanceof Error ? error.message : String(error)}`);
    }
  }

  #unpack(bytes: Uint8Array): unknown {
    try {
      return this.#packr.unpack(bytes);
    } catch (error) {
      throw new CodecError(`not a frame of envelopes: ${error instanceof Error ? error.message : String(error)}`);
    }
  }
}

function unflatten(values: readonly unknown[], decodeBody: (bytes: unknown) => unknown): WireMessage[] {
  const messages: WireMessage[] = [];
  let before: WireMessage | undefined;
  for (let at = 0; at < values.length; at += fieldCount) {
    const role = values[at + 11] as number;
    const [body, options] =
      (role & optionsFlag) !== 0 ? readOptions(values[at + 1], before) : [values[at + 1], undefined];
    before = {
      type: (values[at] === unchanged ? before?.type : values[at]) as string,
      body:
        role >= repeatedBodyFlag
          ? earlierBody(messages, body)
          : (role & encodedBodyFlag) === 0
            ? body
            : decodeBody(body),
      from: (values[at + 2] === unchanged ? before?.from : values[at + 2]) as string,
      to: (values[at + 3] === unchanged ? before?.to : values[at + 3]) as string,
      seq: values[at + 4] as number,
      causeFrom: (values[at + 5] === unchanged ? before?.causeFrom : values[at + 5]) as string,
      causeSeq: (values[at + 6] === unchanged ? before?.causeSeq : values[at + 6]) as number,
      sentAt: (values[at + 7] === unchanged ? before?.sentAt : values[at + 7]) as number,
      request: values[at + 8] as number,
      stream: values[at + 9] as number,
      place: values[at + 10] as number,
      // A role that is no number stays what it is, and is refused below.
      role: role >= encodedBodyFlag ? role % encodedBodyFlag : role,
      note: undefined,
      options,
    };
    checkEnvelope(before);
    messages.push(before);
  }
  return messages;
}

/** @throws CodecError */
function earlierBody(messages: readonly WireMessage[], index: unknown): unknown {
  const earlier = typeof index === 'number' ? messages[index] : undefined;
  if (earlier === undefined) throw new CodecError('not an envelope: its body is not there');
  return earlier.body;
}

/** Reads a body that is in a list with the options of its envelope. @throws CodecError */
function readOptions(value: unknown, before: WireMessage | undefined): [body: unknown, options: SendOptions] {
  const [body, written] = Array.isArray(value) ? value : [];
  const options = written === unchanged ? before?.options : written;
  if (!isOptions(options)) throw new CodecError('not an envelope: its options have a form that no host sends');
  return [body, options];
}

function isOptions(value: unknown): value is SendOptions {
  if (typeof value !== 'object' || value === null) return false;
  const { via = [], resends = 'data', connection = '' } = value as { [Name in keyof SendOptions]: unknown };
  const isWay = Array.isArray(via) && via.every((address) => typeof address === 'string');
  return isWay && (resends === 'data' || resends === 'opening') && typeof connection === 'string';
}

/** Checks the types of the fields. @throws CodecError */
function checkEnvelope(one: WireMessage): void {
  const { type, from, to, causeFrom } = one;
  if (typeof type !== 'string' || typeof from !== 'string' || typeof to !== 'string' || typeof causeFrom !== 'string') {
    throw new CodecError('not an envelope: it has no type, sender, receiver or cause');
  }
  // The sum of numbers is a number. With any other value it is not.
  const sum = one.seq + one.causeSeq + one.sentAt + one.request + one.stream + one.place + one.role;
  if (typeof sum !== 'number' || Number.isNaN(sum)) throw new CodecError('not an envelope: a count of it is no number');
}
