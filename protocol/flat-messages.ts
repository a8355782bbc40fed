/** Envelopes as lists of their fields, which is what is written of them. */

import type { WireMessage } from './message.ts';

/** The number of encoded fields. A change of them, or of their order below, changes the wire format. */
export const fieldCount = 12;

/** Stands for a field with the same value as in the envelope before. The fields that use it are never null. */
export const unchanged = null;
/** Added to the role of an envelope with a separately encoded body, which several envelopes can share. */
export const encodedBodyFlag = 16;
/** Added to the role of an envelope with options. In place of its body, it has a list of the body and the options. */
export const optionsFlag = 32;
/** Added to the role of an envelope that has, in place of its body, the index of an earlier one with the same. */
export const repeatedBodyFlag = 64;

/** Bodies that were encoded before; undefined for another one. */
export interface EncodedBodies {
  find(body: object): unknown;
}

/** Writes all envelopes into one flat list, which is faster than a list of lists. */
export function flatten(messages: readonly WireMessage[], written: EncodedBodies, sharesBodies = false): unknown[] {
  const firstWith = sharesBodies ? new Map<object, number>() : undefined;
  const values = new Array<unknown>(messages.length * fieldCount);
  let at = 0;
  let before: WireMessage | undefined;
  for (const one of messages) {
    const { body, options } = one;
    const hasOptions = options !== undefined;
    // Only bodies in streams have several readers.
    const isShared = one.place > 0 && !hasOptions && typeof body === 'object' && body !== null;
    const earlier = isShared ? firstWith?.get(body) : undefined;
    if (isShared && earlier === undefined) firstWith?.set(body, at / fieldCount);
    const encodedBody = earlier ?? (isShared ? written.find(body) : undefined);
    const bodyFlag = earlier === undefined ? encodedBodyFlag : repeatedBodyFlag;
    values[at++] = one.type === before?.type ? unchanged : one.type;
    values[at++] = hasOptions ? [body, options === before?.options ? unchanged : options] : (encodedBody ?? body);
    values[at++] = one.from === before?.from ? unchanged : one.from;
    values[at++] = one.to === before?.to ? unchanged : one.to;
    values[at++] = one.seq;
    values[at++] = one.causeFrom === before?.causeFrom ? unchanged : one.causeFrom;
    values[at++] = one.causeSeq === before?.causeSeq ? unchanged : one.causeSeq;
    values[at++] = one.sentAt === before?.sentAt ? unchanged : one.sentAt;
    values[at++] = one.request;
    values[at++] = one.stream;
    values[at++] = one.place;
    values[at++] = one.role + (hasOptions ? optionsFlag : encodedBody === undefined ? 0 : bodyFlag);
    before = one;
  }
  return values;
}
