/** The text of a value: its number, and letters that depend on it. They fill the server's files, and show damage. */

const filler = lettersWithoutPattern(8191);

/** Returns letters that hardly compress, from Lehmer's generator. */
function lettersWithoutPattern(length: number): string {
  let state = 1;
  const next = () => {
    state = (state * 48_271) % 2_147_483_647;
    return 'abcdefghijklmnopqrstuvwxyz'[state % 26];
  };
  return Array.from({ length }, next).join('');
}

/** Returns the text of a value, with at most `bytesMax` bytes after its number. */
export function formatValue(value: number, bytesMax: number): string {
  const mixed = Math.imul(value, 0x9e37_79b1) >>> 0;
  const length = Math.floor((mixed / 2 ** 32) * bytesMax);
  if (length === 0) return String(value);
  const start = mixed % filler.length;
  const text = filler.repeat(Math.ceil((start + length) / filler.length));
  return `${value}-${text.slice(start, start + length - 1)}`;
}

/** Returns the number of a value; undefined unless the text is exactly that of one. */
export function parseValue(text: string, bytesMax: number): number | undefined {
  const value = Number.parseInt(text.slice(0, 16), 10);
  return value > 0 && text === formatValue(value, bytesMax) ? value : undefined;
}
