/** Reads the values of RESP 2 and 3, the protocol of Redis, and has the words for them. */

import type { ByteStream } from '../byte-stream.ts';
import type { ValueWords } from '../value-words.ts';
import type { ByteRange } from './decoder.ts';

/** `type` is its first character. An aggregate has items, and any other value a text. */
export interface RespValue extends ByteRange {
  readonly type: string;
  readonly text: string;
  readonly items?: readonly RespValue[];
}

const depthMax = 64;
const lineTypes = '+-:,(#_';
const blobTypes = '$!=';
const aggregateTypes = '*~>%|';

/** Returns the value at an offset; undefined if it is incomplete or malformed. */
export function readResp(stream: ByteStream, start: number, depth = 0): RespValue | undefined {
  const type = String.fromCharCode(stream.bytes[start] ?? 0);
  if (!(lineTypes + blobTypes + aggregateTypes).includes(type) || depth > depthMax) return undefined;
  const lineEnd = stream.afterLine(start);
  if (lineEnd < 0) return undefined;
  const line = stream.text(start + 1, lineEnd - 2);
  if (lineTypes.includes(type)) return { type, text: line, start, end: lineEnd };
  if (line === '-1') return { type: '_', text: '', start, end: lineEnd };
  if (!/^\d{1,10}$/.test(line)) return undefined;
  const count = Number(line);
  if (blobTypes.includes(type)) {
    const end = lineEnd + count;
    // A verbatim string begins with its format, such as `txt:`.
    const textStart = type === '=' ? lineEnd + 4 : lineEnd;
    return stream.hasLineEnd(end) ? { type, text: stream.text(textStart, end), start, end: end + 2 } : undefined;
  }
  const items: RespValue[] = [];
  let end = lineEnd;
  while (items.length < (type === '%' || type === '|' ? 2 * count : count)) {
    const item = readResp(stream, end, depth + 1);
    if (item === undefined) return undefined;
    items.push(item);
    end = item.end;
  }
  if (type !== '|') return { type, text: '', items, start, end };
  // Attributes only say something about the value after them.
  const value = readResp(stream, end, depth + 1);
  return value && { ...value, start };
}

export function isRespError({ type }: RespValue): boolean {
  return type === '-' || type === '!';
}

export function describeResp(words: ValueWords, value: RespValue): string {
  const { type, text, items } = value;
  if (items === undefined) {
    if (type === '_') return '(nil)';
    if (type === '#') return `${text === 't'}`;
    return type === '$' || type === '=' ? words.quoted(text) : words.text(text);
  }
  const describe = (item: RespValue) => describeResp(words, item);
  if (type !== '%') return `[${words.list(items, describe, ', ')}]`;
  const pairs = Array.from({ length: items.length / 2 }, (_, i) => items.slice(2 * i, 2 * i + 2));
  return `{${words.list(pairs, (pair) => pair.map(describe).join(': '), ', ')}}`;
}
