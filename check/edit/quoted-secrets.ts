/** Decides whether a report may quote the lines around an edit. */

import type { shortHunks } from '../../protocol/text/line-diff.ts';

/** A longer line may hold whole objects, as in JSON without line breaks. */
const quotedLineMax = 300;

/** Returns whether a hunk quotes a long line, or one of a document with a Secret. Its fix is then shown as fields. */
export function mayRevealSecret(text: string, { line, lines }: ReturnType<typeof shortHunks>[number]): boolean {
  const quoted = lines.filter(({ sign }) => sign !== '+');
  if (quoted.some((one) => one.text.length > quotedLineMax)) return true;
  let first = 1;
  return text.split(/\n(?=---)/).some((document) => {
    const from = first + Number(/^---\s*\n/.test(document));
    first += document.split('\n').length;
    return from < line + quoted.length && line < first && /\bkind["']?:\s*["']?Secret\b/.test(document);
  });
}
