/** Quotes words of commands that are printed to be copied into a shell. */

/** Returns a word as a POSIX shell reads it: in quotes where it contains more than plain characters. */
export function shellQuote(word: string): string {
  return /^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
}
