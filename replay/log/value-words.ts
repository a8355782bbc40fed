/** Shows the values in calls on one line: without secrets, and cut if they are long. */

import { encodeBytes } from '../../protocol/byte-text.ts';
import { replaceUrlPasswords } from '../../protocol/text/url-passwords.ts';

export const masked = '(masked)';

export interface ValueOptions {
  /** Returns a text without the values of Secrets. It gets each value whole, before that is escaped or cut. */
  readonly hide?: (text: string) => string;
  /** The characters after which a value is cut. */
  readonly lengthMax?: number;
}

const escapes: Readonly<Record<string, string>> = { '\n': '\\n', '\r': '\\r', '\t': '\\t' };
/** Control characters, and those that stand for bytes in `byte-text.ts`. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: these are the ones meant.
const unprintable = /[\0-\x1f\x7f\uef80-\uefff]/g;

export class ValueWords {
  readonly hide: (text: string) => string;
  readonly #lengthMax: number;

  constructor({ hide = (text) => replaceUrlPasswords(text, masked), lengthMax = 200 }: ValueOptions = {}) {
    this.hide = hide;
    this.#lengthMax = lengthMax;
  }

  /** Shows a text as it is, with escapes for what cannot be printed. */
  text(value: string): string {
    return this.#cut(value, escapeUnprintable);
  }

  /** Shows a text whose line breaks and indentation mean nothing, such as a body of JSON. */
  prose(value: string): string {
    return this.#cut(value, (text) => escapeUnprintable(text.trim().replace(/\s+/g, joinLines)));
  }

  /** Shows one of several values, in quotes if it could be taken for more or fewer than one. */
  word(value: string): string {
    return this.#cut(value, (text) => (/^[^\s"]\S*$/.test(text) ? escapeUnprintable(text) : quote(text)));
  }

  quoted(value: string): string {
    return this.#cut(value, quote);
  }

  /** Shows a list. The items that no longer fit are only counted. */
  list<Item>(items: readonly Item[], show: (item: Item) => string, separator = ' '): string {
    const shown: string[] = [];
    let length = 0;
    for (const item of items) {
      if (length > this.#lengthMax) break;
      const text = show(item);
      shown.push(text);
      length += text.length + separator.length;
    }
    if (shown.length < items.length) shown.push(`… (${items.length - shown.length} more)`);
    return shown.join(separator);
  }

  #cut(value: string, show: (text: string) => string): string {
    const text = this.hide(value);
    if (text.length <= this.#lengthMax) return show(text);
    return `${show(text.slice(0, this.#lengthMax).toWellFormed())}… (${encodeBytes(value).length} bytes)`;
  }
}

function joinLines(space: string): string {
  return space.includes('\n') ? ' ' : space;
}

function quote(text: string): string {
  return `"${escapeUnprintable(text.replace(/["\\]/g, '\\$&'))}"`;
}

function escapeUnprintable(text: string): string {
  return text.replace(
    unprintable,
    (found) => escapes[found] ?? `\\x${(found.charCodeAt(0) & 0xff).toString(16).padStart(2, '0')}`,
  );
}
