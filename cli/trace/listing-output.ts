/** Prints long listings: coloured and cut to the width on a terminal, and complete elsewhere. */

import pc from 'picocolors';
import { showControls } from '../../protocol/text/control-characters.ts';
import { hasColours } from '../shared/terminal.ts';

/** A text style on a terminal. */
export type TextStyle = 'dim' | 'bold' | 'cyan' | 'yellow' | 'red';

/** A part of a line, with or without a style. */
export type StyledText = string | readonly [ink: TextStyle, text: string];

/** A line of a listing. */
export type Line = readonly StyledText[];

/** Characters that are written at once. */
const chunkMax = 64 * 1024;

/** Options of the output. */
export interface ListingOutputOptions {
  /** Lines are not cut, even on a terminal. */
  readonly isUncut?: boolean;
  /** Text that is highlighted wherever it occurs. */
  readonly marked?: RegExp;
  /** Changes each piece of a line before it is printed. */
  readonly rewrite?: (text: string) => string;
}

/** Writes a listing to standard output, in large chunks. */
export class ListingOutput {
  readonly isTerminal: boolean;
  /** The number of characters in a line. */
  readonly columns: number;
  readonly #isCut: boolean;
  readonly #marked: RegExp | undefined;
  readonly #rewrite: (text: string) => string;
  readonly #colours: ReturnType<typeof pc.createColors>;
  #waiting: string[] = [];
  #characters = 0;

  constructor({ isUncut = false, marked, rewrite = (text) => text }: ListingOutputOptions = {}) {
    const { isTTY = false, columns } = process.stdout;
    this.isTerminal = isTTY;
    // A terminal of unknown width reports 0.
    this.columns = columns || 120;
    this.#isCut = isTTY && !isUncut;
    this.#marked = marked;
    this.#rewrite = rewrite;
    this.#colours = pc.createColors(hasColours(process.stdout));
  }

  print(line: Line): void {
    const show = (text: string) => showControls(this.#rewrite(text));
    const shown = line.map(
      (piece): StyledText => (typeof piece === 'string' ? show(piece) : [piece[0], show(piece[1])]),
    );
    const pieces = this.#isCut ? cutToWidth(shown, this.columns) : shown;
    const text = pieces.map((piece) => this.#paint(piece)).join('');
    this.#waiting.push(text, '\n');
    this.#characters += text.length;
  }

  #paint(piece: StyledText): string {
    const [ink, text] = typeof piece === 'string' ? [undefined, piece] : piece;
    const marked =
      this.#marked && this.#colours.isColorSupported
        ? text.replace(this.#marked, (found) => (found === '' ? '' : this.#colours.inverse(found)))
        : text;
    return ink === undefined ? marked : this.#colours[ink](marked);
  }

  /** Writes the collected lines if there are many by now. */
  async flushIfFull(): Promise<void> {
    if (this.#characters >= chunkMax) await this.flush();
  }

  /** Writes all collected lines. */
  async flush(): Promise<void> {
    if (this.#waiting.length === 0) return;
    const text = this.#waiting.join('');
    this.#waiting = [];
    this.#characters = 0;
    if (!process.stdout.write(text)) await new Promise((resolve) => process.stdout.once('drain', resolve));
    // A closed pipe is reported as an event, which needs a turn of the event loop.
    await new Promise((resolve) => setImmediate(resolve));
  }
}

/** Returns the text of a line without its styles. */
export function plainText(line: Line): string {
  return line.map((piece) => (typeof piece === 'string' ? piece : piece[1])).join('');
}

function cutToWidth(line: Line, width: number): Line {
  if (plainText(line).length <= width) return line;
  const kept: StyledText[] = [];
  let left = width - 1;
  for (const piece of line) {
    const text = typeof piece === 'string' ? piece : piece[1];
    const part = text.slice(0, left);
    kept.push(typeof piece === 'string' ? part : [piece[0], part]);
    left -= part.length;
    if (left === 0) break;
  }
  return [...kept, '…'];
}
