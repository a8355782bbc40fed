/** Parses the JSON of files. Recursive functions use the result, so a text that is nested too deeply is refused. */

/** As in requests to the API server. */
const depthMax = 1_000;

/** Parses a text like `JSON.parse`. @throws SyntaxError also for one that is nested too deeply */
export function parseJson(text: string): unknown {
  if (text.length > 2 * depthMax && depthOf(text) > depthMax) throw new SyntaxError('the text is nested too deeply');
  return JSON.parse(text);
}

const quote = 0x22;
const backslash = 0x5c;
const openList = 0x5b;
const closeList = 0x5d;
const openMap = 0x7b;
const closeMap = 0x7d;

/** Returns how many lists and maps are open at once. */
function depthOf(text: string): number {
  let depth = 0;
  let deepest = 0;
  for (let at = 0; at < text.length; at++) {
    const code = text.charCodeAt(at);
    if (code === quote) at = endOfText(text, at);
    else if (code === openList || code === openMap) deepest = Math.max(deepest, ++depth);
    else if (code === closeList || code === closeMap) depth--;
  }
  return deepest;
}

/** Returns the position of the quote that ends the one at `start`; the text's length if there is none. */
function endOfText(text: string, start: number): number {
  for (let end = text.indexOf('"', start + 1); end >= 0; end = text.indexOf('"', end + 1)) {
    let escapes = 0;
    while (text.charCodeAt(end - 1 - escapes) === backslash) escapes++;
    if (escapes % 2 === 0) return end;
  }
  return text.length;
}
