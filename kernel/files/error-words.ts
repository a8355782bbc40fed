/** How the errors of programs say that a call to the disk has failed, or that a file is damaged. */

/** The errors that a fault of the disk causes, by their numbers in Linux. */
const diskErrors = [
  [5, /\bEIO\b|input\/output error|i\/o error/i],
  [28, /\bENOSPC\b|no space left|disk (is )?full/i],
] as const;

/** Returns whether the number of an error is one of these. */
export function isDiskErrno(errno: number): boolean {
  return diskErrors.some(([number]) => number === errno);
}

/** Returns the numbers of those that a text names. */
export function diskErrorsIn(words: string): number[] {
  return diskErrors.flatMap(([errno, pattern]) => (pattern.test(words) ? errno : []));
}

export function speaksOfDamage(words: string): boolean {
  return /corrupt|damaged|checksum|\bcrc|truncated|malformed/i.test(words);
}
