/**
 * Bytes as text. Valid UTF-8 is read as usual. Every other byte becomes a character of its own, from U+EF80 to U+EFFF
 * (as MirBSD does), so that archives and pictures survive on their way through texts. The bytes of these characters
 * themselves are read in the same way, so nothing is lost.
 */

const encoder = new TextEncoder();
const decoder = new TextDecoder('utf-8', { ignoreBOM: true });
/** A character that stands for a byte from 0x80 on. */
const byteCharacter = /[\uef80-\uefff]/g;
const firstByteCharacter = 0xef00;
/** What the decoder makes of a byte that is no UTF-8, and the characters that stand for bytes. */
const unclearCharacter = /[\uef80-\uefff\ufffd]/;
/** Up to this length a loop is faster than a call of the decoder. */
const shortBytes = 256;

/** Returns the bytes of a text. */
export function encodeBytes(text: string): Uint8Array {
  if (text.search(byteCharacter) < 0) return encoder.encode(text);
  const bytes = new Uint8Array(3 * text.length);
  return bytes.slice(0, writeBytes(text, bytes, 0));
}

/** Writes the bytes of a text, which are at most three for each of its units. Returns where they end. */
export function writeBytes(text: string, bytes: Uint8Array, start: number): number {
  if (text.length > shortBytes && text.search(byteCharacter) < 0)
    return start + encoder.encodeInto(text, bytes.subarray(start)).written;
  let end = start;
  for (let at = 0; at < text.length; at++) {
    const code = text.charCodeAt(at);
    if (code < 0x80) bytes[end++] = code;
    else if (code >= firstByteCharacter + 0x80 && code < firstByteCharacter + 0x100) {
      bytes[end++] = code - firstByteCharacter;
    } else {
      const character = String.fromCodePoint(text.codePointAt(at) ?? 0);
      end += encoder.encodeInto(character, bytes.subarray(end)).written;
      at += character.length - 1;
    }
  }
  return end;
}

/** Joins pieces of bytes. */
export function joinBytes(parts: readonly Uint8Array[]): Uint8Array {
  const all = new Uint8Array(parts.reduce((sum, part) => sum + part.length, 0));
  let at = 0;
  for (const part of parts) {
    all.set(part, at);
    at += part.length;
  }
  return all;
}

/** Returns the text of bytes. */
export function decodeBytes(bytes: Uint8Array): string {
  if (bytes.length > shortBytes) {
    const text = decoder.decode(bytes);
    if (!unclearCharacter.test(text)) return text;
  }
  let text = '';
  let units: number[] = [];
  for (let at = 0; at < bytes.length;) {
    // A call takes only so many arguments.
    if (units.length >= 8192) {
      text += String.fromCharCode(...units);
      units = [];
    }
    const first = bytes[at] ?? 0;
    if (first < 0xc2) {
      units.push(first < 0x80 ? first : firstByteCharacter + first);
      at++;
      continue;
    }
    const length = sequenceLength(bytes, at);
    let code = length === 0 ? firstByteCharacter + first : first & (0x7f >> length);
    for (let i = 1; i < length; i++) code = (code << 6) | ((bytes[at + i] ?? 0) & 0x3f);
    if (code > 0xffff) {
      units.push(0xd800 + ((code - 0x10000) >> 10));
      code = 0xdc00 + (code & 0x3ff);
    }
    units.push(code);
    at += Math.max(1, length);
  }
  return text + String.fromCharCode(...units);
}

/** Returns how many bytes at a place are one character beyond ASCII, or 0 if they are none. */
function sequenceLength(bytes: Uint8Array, at: number): number {
  const first = bytes[at] ?? 0;
  const second = bytes[at + 1] ?? 0;
  const length =
    first >= 0xc2 && first < 0xe0 ? 2 : first >= 0xe0 && first < 0xf0 ? 3 : first >= 0xf0 && first < 0xf5 ? 4 : 0;
  if (length === 0 || at + length > bytes.length) return 0;
  for (let i = 1; i < length; i++) if (((bytes[at + i] ?? 0) & 0xc0) !== 0x80) return 0;
  // Overlong forms, surrogates, the characters that stand for bytes, and values beyond the last one are no characters.
  const isWrong =
    (first === 0xee && second >= 0xbe) ||
    (first === 0xe0 && second < 0xa0) ||
    (first === 0xed && second >= 0xa0) ||
    (first === 0xf0 && second < 0x90) ||
    (first === 0xf4 && second >= 0x90);
  return isWrong ? 0 : length;
}

/** Returns how many bytes at the end are the beginning of a character that is not complete yet. */
export function openLength(bytes: Uint8Array): number {
  for (let back = 1; back <= Math.min(3, bytes.length); back++) {
    const byte = bytes[bytes.length - back] ?? 0;
    if (byte < 0x80) return 0;
    if (byte >= 0xc0) return back < (byte >= 0xf0 ? 4 : byte >= 0xe0 ? 3 : 2) ? back : 0;
  }
  return 0;
}
