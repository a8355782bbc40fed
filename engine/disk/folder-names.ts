/** The names of the journals and blobs in an actor's folder. */

export function journalName(number: number): string {
  return `journal-${String(number).padStart(8, '0')}`;
}

export function blobName(number: number): string {
  return `blob-${String(number).padStart(8, '0')}`;
}

/** Returns the numbers of the journals or blobs among the names in a folder. */
export function numbersOf(names: readonly string[], kind: 'journal' | 'blob'): number[] {
  return names.flatMap((name) => (name.startsWith(`${kind}-`) ? [Number(name.slice(kind.length + 1))] : []));
}
