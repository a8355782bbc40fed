/** Unpacks the program of the site's worker, as `pack` in `cli/build/site.mjs` has packed it. */

import { decompress } from './block-sorting.ts';

/** Returns the text of the program. */
export function unpackProgram(packed: Uint8Array): string {
  const streams = new TextDecoder().decode(decompress(packed)).split('\uE000');
  const [code = '', texts = '', distances = '', ...columns] = streams;
  const quoted = texts === '' ? [] : texts.split('`');
  const parts = code.split('`').flatMap((part, i) => (i < quoted.length ? [part, quoted[i]] : [part]));
  /** The rare names, in the order of their last use. */
  const recent: string[] = [];
  let repeats = 0;
  // biome-ignore lint/suspicious/noControlCharactersInRegex: the marks of a new name and of a repeated one.
  return parts.join('`').replace(/[\x05\x06]/g, (mark) => {
    const letters =
      mark === '\x05'
        ? columns.map((column) => column[recent.length])
        : recent.splice(-distances.charCodeAt(repeats++), 1);
    const name = letters.join('').trimEnd();
    recent.push(name);
    return name;
  });
}
