/** Data inside an HTML file: compressed text that only the page's own script reads (`page/browser/data-elements.ts`). */

import { deflateRawSync } from 'node:zlib';
import { showControls } from '../../protocol/text/control-characters.ts';

/** Returns a script element with compressed data. The attributes identify it. */
export function embedData(about: Readonly<Record<string, string | number>>, bytes: Uint8Array | string): string {
  const attributes = Object.entries(about).map(([name, value]) => ` data-${name}="${value}"`);
  return `<script type="text/plain"${attributes.join('')}>${deflateRawSync(bytes).toString('base64')}</script>\n`;
}

/** Returns a script element with a value as JSON. Its texts are for people: control characters are shown in them. */
export function embedJson(about: Readonly<Record<string, string | number>>, value: unknown): string {
  const text = JSON.stringify(value, (_, inner: unknown) => (typeof inner === 'string' ? showControls(inner) : inner));
  return embedData(about, text);
}
