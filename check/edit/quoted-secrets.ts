/** Quotes an edit without a value that may be confidential: for a reader, or for `patch`. */

import { deepEqual } from '../../protocol/deep-equal.ts';
import { shortHunks, unifiedDiff } from '../../protocol/text/line-diff.ts';
import { maskValues } from './masked-values.ts';

type Hunk = ReturnType<typeof shortHunks>[number];

/** Returns the hunks of an edit, with masked values. Undefined if a reader could not copy the new lines from them. */
export function quoteHunks(before: string, after: string): Hunk[] | undefined {
  const masked = maskValues(before, after);
  const hunks = shortHunks(masked.before, masked.after);
  const exact = shortHunks(before, after);
  const isWhole = deepEqual(addedLines(hunks), addedLines(exact));
  return isWhole && !exact.some((hunk) => mayRevealSecret(before, hunk)) ? hunks : undefined;
}

function addedLines(hunks: readonly Hunk[]): string[] {
  return hunks.flatMap(({ lines }) => lines.filter(({ sign }) => sign === '+').map(({ text }) => text));
}

/** Returns an exact diff with as much context as needs no mask. Undefined if a changed line needs one. */
export function quotePatch(before: string, after: string, from: string, to: string): string | undefined {
  const masked = maskValues(before, after);
  for (const contextLines of [3, 2, 1, 0]) {
    const exact = unifiedDiff(before, after, from, to, contextLines);
    if (exact === unifiedDiff(masked.before, masked.after, from, to, contextLines)) return exact;
  }
  return undefined;
}

/** A longer line may hold whole objects, as in JSON without line breaks. */
const quotedLineMax = 300;

/** Returns whether a hunk quotes a long line, or one of a document with a Secret. Its fix is then shown as fields. */
export function mayRevealSecret(text: string, { line, lines }: Hunk): boolean {
  const quoted = lines.filter(({ sign }) => sign !== '+');
  if (quoted.some((one) => one.text.length > quotedLineMax)) return true;
  let first = 1;
  return text.split(/\n(?=---)/).some((document) => {
    const from = first + Number(/^---\s*\n/.test(document));
    first += document.split('\n').length;
    return from < line + quoted.length && line < first && /\bkind["']?:\s*["']?Secret\b/.test(document);
  });
}
