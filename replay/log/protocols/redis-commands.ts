/** Reads the commands of a Redis client, and shows them without their passwords. */

import type { ByteStream } from '../byte-stream.ts';
import { masked, type ValueWords } from '../value-words.ts';
import type { ByteRange } from './decoder.ts';
import { type RespValue, readResp } from './resp.ts';

export interface RedisCommand extends ByteRange {
  /** Its name in capitals. */
  readonly name: string;
  readonly words: readonly string[];
}

/** The settings whose values are passwords. */
const passwordSetting = /^(requirepass|masterauth|primaryauth|auth-pass|sentinel-pass|tls-[a-z-]{1,20}-pass)$/i;

/** Returns the command at an offset: an array of strings, or a line of words as people type it. */
export function readCommand(stream: ByteStream, start: number): RedisCommand | undefined {
  const value = readResp(stream, start);
  if (value !== undefined) return commandOf(value);
  const end = stream.afterLine(start);
  const line = end < 0 ? '' : stream.text(start, end - 2);
  return /^[a-z]+( |$)/i.test(line) ? namedCommand(line.trim().split(/ +/), start, end) : undefined;
}

/** Returns the command that a value is, if it is one. */
export function commandOf({ type, items = [], start, end }: RespValue): RedisCommand | undefined {
  if (type !== '*' || items.length === 0 || items.some((item) => item.type !== '$')) return undefined;
  const words = items.map(({ text }) => text);
  return namedCommand(words, start, end);
}

function namedCommand(words: readonly string[], start: number, end: number): RedisCommand {
  return { name: (words[0] ?? '').toUpperCase(), words, start, end };
}

export function describeCommand(words: ValueWords, command: RedisCommand): string {
  const shown = command.words.map((word, index) =>
    index === 0 ? command.name : isPassword(command, index) ? masked : word,
  );
  return words.list(shown, (word) => words.word(word));
}

function isPassword({ name, words }: RedisCommand, index: number): boolean {
  const before = (count: number) => (words[index - count] ?? '').toUpperCase();
  switch (name) {
    case 'AUTH':
      return index > 1 || words.length === 2;
    case 'HELLO':
      return before(2) === 'AUTH';
    case 'MIGRATE':
      return before(1) === 'AUTH' || before(2) === 'AUTH2';
    case 'ACL':
      return /^[<>#!]/.test(words[index] ?? '');
    case 'CONFIG':
    case 'SENTINEL':
      return passwordSetting.test(before(1));
    default:
      return false;
  }
}

/** Returns the reply to `CONFIG GET` without the values of passwords. */
export function withoutPasswords({ name }: RedisCommand, reply: RespValue): RespValue {
  const { items } = reply;
  if ((name !== 'CONFIG' && name !== 'SENTINEL') || items === undefined) return reply;
  const isSecret = (index: number) => passwordSetting.test(items[index - 1]?.text ?? '');
  return { ...reply, items: items.map((item, index) => (isSecret(index) ? { ...item, text: masked } : item)) };
}
