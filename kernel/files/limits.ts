/** How much of a container's files Troupe simulates, and the error for whatever is too much. */

/** The most text in the files that a container's programs have written whole, and in the variables of a script. */
export const keptBytesMax = 64 * 1024 * 1024;
export const filesMax = 20_000;
/** The most data, and the most files, that are written through descriptors. The data is in Troupe's own heap. */
export const pagedBytesMax = 1024 * 1024 * 1024;
export const pagedFilesMax = 200_000;

/** Something is more than Troupe simulates. The message names it, and the call or command that asked for it fails. */
export class LimitError extends Error {}

/** @throws LimitError if there are too many of something */
export function checkCount(count: number, countMax: number, things: string): void {
  if (count > countMax) throw new LimitError(`more than ${formatCount(countMax)} ${things}`);
}

/** Writes a whole number with commas between its thousands. */
export function formatCount(count: number): string {
  const rest = Math.floor(count / 1000);
  return rest === 0 ? `${count}` : `${formatCount(rest)},${`${count % 1000}`.padStart(3, '0')}`;
}
