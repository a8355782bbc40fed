/** Reads the data that a file of the page has in itself (`page/exported/data-elements.ts`). */

/** Returns the compressed data of a script element. */
export function bytesIn(element: Element): Uint8Array<ArrayBuffer> {
  return Uint8Array.fromBase64(element.textContent);
}

/** Returns the data of a script element. */
export async function inflate(element: Element): Promise<ArrayBuffer> {
  const stream = new Blob([bytesIn(element)]).stream().pipeThrough(new DecompressionStream('deflate-raw'));
  return new Response(stream).arrayBuffer();
}

/** Returns the value of the element with an attribute. @throws Error where the file has lost it */
export async function readEmbedded<Value>(attribute: string, value?: string | number): Promise<Value> {
  const element = document.querySelector(`script[data-${attribute}${value === undefined ? '' : `="${value}"`}]`);
  if (element === null) throw new Error(`this file has no ${attribute}: it was truncated`);
  return JSON.parse(new TextDecoder().decode(await inflate(element)));
}

/** Returns whether the page is a file with this kind of data. */
export function hasEmbedded(attribute: string): boolean {
  return document.querySelector(`script[data-${attribute}]`) !== null;
}

/** Whether the page has messages to look at: a file has, and a server tells only of what is selected. */
export const hasEvents = hasEmbedded('records');
