/** Base64, as Secrets use it. */

const alphabet = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/';

/** Encodes the UTF-8 bytes of a string in base64. */
export function encodeBase64(text: string): string {
  return new TextEncoder().encode(text).toBase64();
}

/** Returns the number of bytes that a base64 string encodes. */
export function base64Length(encoded: string): number {
  return Math.floor((encoded.replace(/[=\s]/g, '').length * 3) / 4);
}

/** Decodes a base64 string. Returns undefined if it is not valid. */
export function decodeBase64(encoded: string): Uint8Array | undefined {
  const text = encoded.replace(/[\r\n]/g, '');
  if (text.length % 4 !== 0 || !/^[A-Za-z0-9+/]*={0,2}$/.test(text)) return undefined;
  return Uint8Array.fromBase64(text);
}

/** Decodes base64 of UTF-8 text, as in a Secret's `data`. Invalid bytes become U+FFFD. */
export function decodeBase64Text(encoded: string): string {
  const letters = encoded.replace(/[^A-Za-z0-9+/]/g, '');
  // One letter is less than a byte.
  return new TextDecoder().decode(Uint8Array.fromBase64(letters.length % 4 === 1 ? letters.slice(0, -1) : letters));
}

const isLetter: readonly boolean[] = Array.from({ length: 128 }, (_, code) =>
  alphabet.includes(String.fromCharCode(code)),
);

/**
 * Returns where a text stops to be base64, as Go's decoder counts it, or undefined if all of it is. Line breaks may
 * stand anywhere.
 */
export function findBase64Error(text: string): number | undefined {
  let letters = 0;
  for (let i = 0; i < text.length; i++) {
    if (isLetter[text.charCodeAt(i)] === true) letters++;
    else if (text[i] === '=' && letters % 4 >= 2) return findPaddingError(text, i, letters % 4);
    else if (!isLineBreak(text[i])) return i;
  }
  return letters % 4 === 0 ? undefined : text.length - (letters % 4);
}

/** Checks the padding after two or three letters, and that nothing follows it. */
function findPaddingError(text: string, at: number, letters: number): number | undefined {
  let next = skipLineBreaks(text, at + 1);
  if (letters === 2) {
    if (next === text.length) return next;
    if (text[next] !== '=') return next - 1;
    next = skipLineBreaks(text, next + 1);
  }
  return next === text.length ? undefined : next;
}

function skipLineBreaks(text: string, from: number): number {
  let at = from;
  while (isLineBreak(text[at])) at++;
  return at;
}

function isLineBreak(char: string | undefined): boolean {
  return char === '\n' || char === '\r';
}

/** Matches the end of a text whose last bytes could be encoded in another way, and line breaks anywhere. */
const unusual = /[\r\n]|[^AQgw]==$|[^=AEIMQUYcgkosw048]=$/;

/** Returns valid base64 as the API server writes it: in one line, and without unused bits. */
export function canonicalBase64(text: string): string {
  return unusual.test(text) ? (decodeBase64(text)?.toBase64() ?? '') : text;
}
