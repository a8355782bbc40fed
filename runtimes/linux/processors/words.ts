/** Numbers of 64 bits in the registers and the memory of a program. */

/** Reads and writes a whole number of 64 bits, by its place among such numbers. */
export function getWord(ints: Int32Array, place: number): number {
  return ((ints[2 * place] as number) >>> 0) + (ints[2 * place + 1] as number) * 2 ** 32;
}
export function setWord(ints: Int32Array, place: number, value: number): void {
  ints[2 * place] = value;
  ints[2 * place + 1] = Math.floor(value / 2 ** 32);
}

/** Reads the argument of a call. An `int` may have garbage above its 32 bits, so a huge one keeps those, and stays huge. */
export function getArgument(ints: Int32Array, place: number): number {
  const highMax = 2 ** 21 - 1;
  const high = Math.max(-highMax, Math.min(highMax, ints[2 * place + 1] as number));
  return ((ints[2 * place] as number) >>> 0) + high * 2 ** 32;
}

/** Copies such a number with all its bits, which a double cannot hold. */
export function copyWord(from: Int32Array, fromPlace: number, to: Int32Array, toPlace: number): void {
  to.set(from.subarray(2 * fromPlace, 2 * fromPlace + 2), 2 * toPlace);
}

export const hex = (...lines: string[]) => Buffer.from(lines.join('').replaceAll(' ', ''), 'hex');
export const words = (...values: number[]) => Buffer.from(BigInt64Array.from(values, BigInt).buffer);
export const ints = (...values: number[]) => Buffer.from(Int32Array.from(values).buffer);
