/** The memory of a program, wherever its runtime keeps that. All methods throw a `CallFailure` for a bad address. */

export interface Memory {
  /** Returns some bytes. They may be a view, so do not change or keep them. */
  read(at: number, size: number): Buffer;
  /** Returns a text that ends with a zero. It is read with `decodeBytes`, so that a name need not be UTF-8. */
  readText(at: number): string;
  /** Lets `produce` write to the start of a range. That returns how many bytes it has written, and so does this. */
  fill(at: number, size: number, produce: (into: Buffer) => number): number;
}
