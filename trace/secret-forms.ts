/** The forms in which the value of a Secret can appear in a text: whole, in its parts, and in the usual encodings. */

/** A shorter form is too likely to be something else. */
export const formLengthMin = 6;
/** Where `base64` and PEM break their lines. */
const base64Columns = [76, 64];
/** A password within a value, which a program uses on its own: after its name in quotes or without, and in a URL. */
const passwordPatterns = [
  /(?:pass(?:word|wd)?|pwd|secret|token|[_.-]key|apikey)["']?[ \t]*[=:][ \t]*(?:"([^"\n]+)|'([^'\n]+)|([^\s;&]+))/gi,
  /:\/\/[^\s/:@]*:([^\s/@]+)@/g,
];

/** Returns the forms of a value, given as its bytes with one character for each. */
export function formsOf(bytes: string): Set<string> {
  const whole = trimAscii(bytes);
  const lines = bytes.split('\n').map(trimAscii);
  const matches = passwordPatterns.flatMap((pattern) => [...bytes.matchAll(pattern)]);
  const passwords = matches.map((match) => match.slice(1).join(''));
  const pieces = [...new Set([whole, ...lines, ...passwords])].filter((piece) => piece.length >= formLengthMin);
  const forms = pieces.flatMap((piece) => [
    piece,
    ...quotedForms(textOf(piece)),
    ...urlForms(piece),
    ...base64Forms(piece),
  ]);
  const wrapped = pieces.length === 0 ? [] : [bytes, `${bytes}\n`].flatMap(base64Lines);
  return new Set([...forms, ...wrapped]);
}

/** Returns the UTF-8 bytes of a text, with one character for each. */
export function bytesOf(text: string): string {
  if (!/[\u0080-\uffff]/.test(text)) return text;
  return Array.from(new TextEncoder().encode(text), (byte) => String.fromCharCode(byte)).join('');
}

/** Returns the text that some UTF-8 bytes stand for. */
export function textOf(bytes: string): string {
  if (!/[\u0080-\u00ff]/.test(bytes)) return bytes;
  return new TextDecoder().decode(Uint8Array.from(bytes, (byte) => byte.charCodeAt(0)));
}

/** `trim` would take the byte 0xa0 for a space, and cut a character that ends with it. */
function trimAscii(bytes: string): string {
  let from = 0;
  let to = bytes.length;
  while (from < to && bytes.charCodeAt(from) <= 0x20) from++;
  while (from < to && bytes.charCodeAt(to - 1) <= 0x20) to--;
  return bytes.slice(from, to);
}

/** As it is, in a string of JSON or YAML, in JSON as Go and Python escape it, and in YAML's single quotes. */
function quotedForms(text: string): string[] {
  const json = JSON.stringify(text).slice(1, -1);
  const escaped = (character: string) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
  return [
    text,
    json,
    json.replace(/[<>&]/g, escaped),
    json.replace(/[\u0080-\uffff]/g, escaped),
    text.replaceAll("'", "''"),
  ];
}

/** As `encodeURIComponent`, as RFC 3986, and as a query of Go or Python, with `+` for a space. */
function urlForms(bytes: string): string[] {
  const escaped = (byte: string) => `%${byte.charCodeAt(0).toString(16).toUpperCase().padStart(2, '0')}`;
  const strict = bytes.replace(/[^\w.~-]/g, escaped);
  return [bytes.replace(/[^\w.~!*'()-]/g, escaped), strict, strict.replaceAll('%20', '+')];
}

/**
 * In both alphabets: alone, and within a longer text such as `user:password`. There it can begin at any of three places
 * in a group of bytes, and its first and last characters also depend on its neighbours.
 */
function base64Forms(bytes: string): string[] {
  const within = [0, 1, 2].map((before) =>
    btoa('\0'.repeat(before) + bytes).slice(Math.ceil((before * 4) / 3), Math.floor(((before + bytes.length) * 4) / 3)),
  );
  return [btoa(bytes), ...within].flatMap((form) => [form, form.replaceAll('+', '-').replaceAll('/', '_')]);
}

function base64Lines(bytes: string): string[] {
  const encoded = btoa(bytes);
  return base64Columns.flatMap((columns) => encoded.match(new RegExp(`.{1,${columns}}`, 'g')) ?? []);
}
