/** The tar format (POSIX ustar): a header of 512 bytes before each file, and two empty blocks at the end. */

import { decodeBytes, encodeBytes, joinBytes } from '../../../protocol/byte-text.ts';
import { textBefore } from '../../../protocol/cut-text.ts';

/** A file in an archive. */
export interface TarFile {
  readonly name: string;
  readonly content: Uint8Array;
}

const block = 512;

/** Returns an archive with files. */
export function writeTar(files: readonly TarFile[]): Uint8Array {
  const parts = files.flatMap(({ name, content }) => {
    const long = encodeBytes(name).length > 100 ? longName(name) : [];
    return [...long, header(name.slice(0, 100), content.length, '0'), content, padding(content.length)];
  });
  return joinBytes([...parts, new Uint8Array(2 * block)]);
}

/** Returns the entry before a file whose name is too long for a header. Its record begins with its own length. */
function longName(name: string): Uint8Array[] {
  const rest = encodeBytes(` path=${name}\n`);
  let length = rest.length + 1;
  while (String(length).length + rest.length !== length) length = String(length).length + rest.length;
  const content = joinBytes([encodeBytes(String(length)), rest]);
  return [header('PaxHeader', content.length, 'x'), content, padding(content.length)];
}

function padding(length: number): Uint8Array {
  return new Uint8Array((block - (length % block)) % block);
}

function header(name: string, size: number, type: string): Uint8Array {
  const bytes = new Uint8Array(block);
  const put = (at: number, text: string) => bytes.set(encodeBytes(text), at);
  const octal = (value: number, digits: number) => `${value.toString(8).padStart(digits, '0')}\0`;
  put(0, name);
  put(100, octal(0o644, 7));
  put(108, octal(0, 7));
  put(116, octal(0, 7));
  put(124, octal(size, 11));
  put(136, octal(0, 11));
  put(148, '        ');
  put(156, type);
  put(257, 'ustar\x0000');
  put(
    148,
    `${octal(
      bytes.reduce((sum, byte) => sum + byte, 0),
      6,
    )} `,
  );
  return bytes;
}

/** Returns the files of an archive without its folders, or undefined if it is none. */
export function readTar(bytes: Uint8Array): TarFile[] | undefined {
  const files: TarFile[] = [];
  let name = '';
  for (let at = 0; at + block <= bytes.length;) {
    const text = (from: number, length: number) =>
      textBefore(decodeBytes(bytes.subarray(at + from, at + from + length)), '\0');
    const own = text(0, 100);
    const folder = text(345, 155);
    if (own === '') break;
    if (text(257, 5) !== 'ustar') return undefined;
    const size = Math.max(0, Number.parseInt(text(124, 12), 8) || 0);
    const type = text(156, 1);
    const content = bytes.slice(at + block, at + block + size);
    at += block + size + padding(size).length;
    if (type === 'L') name = textBefore(decodeBytes(content), '\0');
    else if (type === 'x') name = /^\d+ path=(.*)/m.exec(decodeBytes(content))?.[1] ?? name;
    else {
      const short = folder === '' ? own : `${folder}/${own}`;
      if (type === '0' || type === '') files.push({ name: name || short, content });
      name = '';
    }
  }
  return files;
}
