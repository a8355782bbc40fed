/** JSON objects that follow each other in one text, as `jq` and `kubectl get` loops write them. */

/** A part of a text. */
interface TextPart {
  /** The offset of its first character. */
  readonly start: number;
  readonly part: string;
}

/**
 * What matters of JSON's syntax here: strings, brackets, and what begins another document.
 *
 * A string that is cut off goes up to the end of the text. Otherwise each quote in it would be tried as a beginning.
 */
const token = /"[^"\\]*(?:\\[\s\S][^"\\]*)*(?:"|\\?$)|[{}[\]]|^---/gm;

/**
 * Splits a text that begins with a JSON object before each object that directly follows another. Any other text is one
 * part.
 */
export function splitJsonObjects(text: string): TextPart[] {
  const starts = [0];
  if (/^\s*\{/.test(text)) {
    let depth = 0;
    let isAfterObject = false;
    for (const match of text.matchAll(token)) {
      const [found] = match;
      if (found === '---') break;
      if (found === '{' && depth === 0 && isAfterObject) starts.push(match.index);
      if (found === '{' || found === '[') depth++;
      if (found === '}' || found === ']') depth--;
      isAfterObject = depth === 0 && found === '}';
    }
  }
  return starts.map((start, i) => ({ start, part: text.slice(start, starts[i + 1]) }));
}
