/** Keeps the telling part of what a controller prints: the head of a Go crash, and otherwise the last lines. */

/** A controller that ends by itself so often is not started again. */
export const endsMax = 5;
/** How many lines are kept. */
const keptLines = 12;
/** The first line of a crash whose cause comes first. Below it are the stacks of all goroutines or threads. */
const crashHead = /^(?:panic: |fatal error: |SIG[A-Z]+: |Exception in thread |thread '.*' panicked at )/;

/** The output of one process. */
export class ControllerOutput {
  #lines: string[] = [];
  #isCrash = false;
  /** The beginnings of lines whose ends have not come yet, by their stream. */
  readonly #rests = new Map<string, string>();

  get lines(): readonly string[] {
    return this.#lines;
  }

  /** Adds a part of a stream. Returns the lines that are complete now, without empty ones. */
  add(stream: string, text: string): readonly string[] {
    const parts = `${this.#rests.get(stream) ?? ''}${text}`.split('\n');
    this.#rests.set(stream, parts.pop() ?? '');
    return this.#keep(parts);
  }

  /** Adds what has come without the end of a line. */
  end(): readonly string[] {
    const rests = [...this.#rests.values()];
    this.#rests.clear();
    return this.#keep(rests);
  }

  #keep(parts: readonly string[]): readonly string[] {
    const lines = parts.filter((line) => line.trim() !== '');
    for (const line of lines) {
      if (!this.#isCrash && crashHead.test(line)) {
        this.#isCrash = true;
        this.#lines = [];
      }
      if (!this.#isCrash) this.#lines = [...this.#lines, line].slice(-keptLines);
      else if (this.#lines.length < keptLines) this.#lines.push(line);
    }
    return lines;
  }
}
