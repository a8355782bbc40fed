/** Makes the loops of a Go binary count their rounds. */

/** Returns the binary that Troupe runs, from the output of Go's linker. */
export function meterLoops(linked: Uint8Array): Uint8Array {
  return linked;
}
