/** Shows the bytes that no decoder has read as text, without what looks like a password. Of TLS it shows only the size. */

import type { ByteStream } from '../byte-stream.ts';
import { masked, type ValueWords } from '../value-words.ts';
import type { ByteRange, DecodedRequest } from './decoder.ts';

/** Packets that a side sends within this time are one line. */
const burstMs = 2;
/** How far around the border of two packets a secret is looked for. */
const borderBytes = 4096;

/** What comes before a password in HTTP, Redis, NATS and PostgreSQL, and the password with all that may belong to it. */
const credentials = [
  /((?:authorization|cookie|api-key|auth-token): ?)[^\r\n]+/gi,
  /(\r\n(?:auth|requirepass|masterauth|auth-pass)\r\n)(?:\$\d{1,9}\r\n[^\r\n]*(?:\r\n)?){1,2}/gi,
  /((?:^|\n)auth |(?:^|\n)hello \d auth )[^\r\n]+/gi,
  /("(?:pass|auth_token|jwt|sig)": ?)"(?:[^"\\]|\\.){0,4096}"?/g,
  /(p\0\0..)[^\0]+/gs,
];

/** Returns whether a record of TLS begins at a place: a type, and a version from SSL 3 to TLS 1.3. */
export function isTls({ bytes }: ByteStream, at: number): boolean {
  const [type = 0, major, minor = 0] = bytes.subarray(at, at + 3);
  return type >= 20 && type <= 23 && major === 3 && minor <= 4;
}

/** Returns a line for each burst of a stream from an offset on. `other` is the stream of its peer. */
export function describeBytes(
  stream: ByteStream,
  start: number,
  other: ByteStream,
  words: ValueWords,
): readonly DecodedRequest[] {
  if (start >= stream.length) return [];
  const bursts = burstsOf(stream, start, other);
  if (isTls(stream, start))
    return bursts.map((burst) => ({ ...burst, text: `(${burst.end - burst.start} bytes, encrypted with TLS)` }));
  const hide = (from: number, to: number) => words.hide(hideCredentials(stream.text(from, to)));
  const joined: ByteRange[] = [];
  for (const burst of bursts) {
    const last = joined.at(-1);
    // The halves of a secret would not be recognised.
    const from = Math.max(last?.start ?? 0, burst.start - borderBytes);
    const to = Math.min(burst.end, burst.start + borderBytes);
    const cutsSecret = last !== undefined && hide(from, to) !== hide(from, burst.start) + hide(burst.start, to);
    if (cutsSecret) joined[joined.length - 1] = { start: last.start, end: burst.end };
    else joined.push(burst);
  }
  return joined.map((range) => ({ ...range, text: words.text(hideCredentials(stream.text(range.start, range.end))) }));
}

export function hideCredentials(text: string): string {
  return credentials.reduce((shown, pattern) => shown.replace(pattern, `$1${masked}`), text);
}

/** A burst also ends when the peer sends something. Each datagram is one. */
function burstsOf({ packets, ends }: ByteStream, start: number, other: ByteStream): readonly ByteRange[] {
  const bursts: { start: number; end: number }[] = [];
  const isUdp = [packets[0], other.packets[0]].some((first) => first?.payload.kind === 'datagram');
  let beginMs = 0;
  let otherCount = 0;
  for (const [index, { sent }] of packets.entries()) {
    const end = ends[index] as number;
    const earlierCount = otherCount;
    while ((other.packets[otherCount]?.sent.order ?? sent.order) < sent.order) otherCount++;
    if (end <= start) continue;
    const last = bursts.at(-1);
    if (last !== undefined && !isUdp && otherCount === earlierCount && sent.atMs - beginMs <= burstMs) last.end = end;
    else {
      bursts.push({ start: last?.end ?? start, end });
      beginMs = sent.atMs;
    }
  }
  return bursts;
}
