/** The fingerprint of a run: a number that changes as soon as any message in the run changes. */

import type { SendOptions } from '../../protocol/message.ts';
import { contentHash, textHash } from '../hash/content-hash.ts';
import { finalizeHash, mixHash } from '../hash/hash.ts';
import type { ActorSlot, AddressLink, ForwardingPath } from './actor-slot.ts';
import type { Envelope } from './envelope.ts';

/** Distinguishes sent messages from received ones, and both from texts. */
const sentTag = 0x5e47;
const receivedTag = 0x2ece;
const textTag = 0x7e47;

/** The body that was hashed last, with its hash: a message that is sent to many or passed on is not hashed again. */
let lastBody: unknown;
let lastHash = contentHash(undefined);

function bodyHash(body: unknown): number {
  if (body === lastBody) return lastHash;
  lastHash = contentHash(body);
  lastBody = body;
  return lastHash;
}

/**
 * Adds a message to its sender's hash chain. Its contents are hashed once: the receiver finds the digest in the
 * envelope.
 */
export function hashSent(slot: ActorSlot, envelope: Envelope, link: AddressLink, nowUs: number): void {
  if (envelope.digest === 0) hashEnvelope(slot, envelope, link);
  addToChain(slot, sentTag, envelope.digest, nowUs);
}

/** Sets an envelope's hashes: that of its body, and that of the whole message with sender and receiver. */
export function hashEnvelope(slot: ActorSlot, envelope: Envelope, link: AddressLink): void {
  const { body, options } = envelope;
  envelope.bodyHash = bodyHash(body);
  const contentAndReceiver = mixHash(envelope.bodyHash ^ textHash(envelope.type), link.to.low);
  const withNumbers = mixHash(mixHash(mixHash(contentAndReceiver, envelope.request), envelope.stream), envelope.place);
  const withSender = mixHash(mixHash(withNumbers, slot.low), envelope.seq);
  const digest = options === undefined ? withSender : mixHash(withSender, optionsHash(options, link.way));
  envelope.digest = digest | 1;
}

function optionsHash({ resends, via }: SendOptions, last: ForwardingPath | undefined): number {
  const carrier = resends === undefined ? 0 : textHash(resends);
  if (via === undefined) return carrier;
  if (last?.via !== via) return mixHash(carrier, contentHash(via));
  last.hash ||= contentHash(via);
  return mixHash(carrier, last.hash);
}

/** Adds a message to its receiver's hash chain. */
export function hashReceived(slot: ActorSlot, envelope: Envelope, nowUs: number): void {
  addToChain(slot, receivedTag, envelope.digest, nowUs);
  lastBody = envelope.body;
  lastHash = envelope.bodyHash;
}

/** Adds a text that is in no message to an actor's hash chain. */
export function hashText(slot: ActorSlot, text: string, nowUs: number): void {
  addToChain(slot, textTag, textHash(text), nowUs);
}

function addToChain(slot: ActorSlot, directionTag: number, digest: number, nowUs: number): void {
  const low = nowUs | 0;
  const high = (nowUs / 4294967296) | 0;
  const event = mixHash(directionTag, digest);
  slot.hashA = mixHash(mixHash(slot.hashA, event), low);
  slot.hashB = mixHash(mixHash(slot.hashB, Math.imul(event, 0x2545f491) ^ high), low);
}

/**
 * Combines the hash chains of all addresses that ever sent or received, in order of address, to 16 hexadecimal digits.
 */
export function combineHashes(slots: Iterable<ActorSlot>): string {
  const sorted = [...slots].filter((slot) => slot.hashA !== slot.low || slot.hashB !== slot.high);
  sorted.sort((a, b) => (a.address < b.address ? -1 : 1));
  let a = 0x13579bdf;
  let b = 0x2468ace0;
  for (const slot of sorted) {
    a = mixHash(mixHash(a, slot.low), slot.hashA);
    b = mixHash(mixHash(b, slot.high), slot.hashB);
  }
  return toHex(finalizeHash(a)) + toHex(finalizeHash(b));
}

function toHex(bits: number): string {
  return (bits >>> 0).toString(16).padStart(8, '0');
}
