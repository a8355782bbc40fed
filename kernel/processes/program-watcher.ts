/** How a runtime looks inside the programs that it knows: it gives them an argument, and they report to it. */

/** A `write` to this descriptor, which is above every limit, is a report. It is taken whole, and never waits. */
export const reportDescriptor = 0x7472_6f75;

export interface ProgramWatcher {
  /** Returns an argument that goes before the others of a program that begins. `/proc` does not show it. */
  addedArgument(): string | undefined;
  /** Takes a report of the present thread. */
  onReport(text: string): void;
}
