/** How a container remembers for which of its programs it does something. */

/** Which program waits for something, and the note that it gets back. */
export interface Purpose {
  readonly program: string;
  readonly note: unknown;
}
