/** Values in an address: JSON, compressed, in letters that need no quoting. */

/** The largest text that an address may stand for. A short one can be made to unpack to any size. */
const unpackedMax = 20_000_000;

/** Returns a value as it stands in an address. */
export async function packValue(value: unknown): Promise<string> {
  const stream = new Blob([JSON.stringify(value)]).stream().pipeThrough(new CompressionStream('deflate-raw'));
  const bytes = new Uint8Array(await new Response(stream).arrayBuffer());
  return bytes.toBase64({ alphabet: 'base64url', omitPadding: true });
}

/** Reads it again. @throws Error where a part is missing or was changed */
export async function unpackValue(packed: string): Promise<unknown> {
  const bytes = Uint8Array.fromBase64(packed, { alphabet: 'base64url' });
  const reader = new Blob([bytes]).stream().pipeThrough(new DecompressionStream('deflate-raw')).getReader();
  const decoder = new TextDecoder('utf-8', { fatal: true });
  let text = '';
  for (let part = await reader.read(); !part.done; part = await reader.read()) {
    text += decoder.decode(part.value, { stream: true });
    if (text.length > unpackedMax) throw new Error('the text is too long');
  }
  return JSON.parse(text + decoder.decode());
}
