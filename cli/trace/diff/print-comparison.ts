/** Compares two traces and prints the result. */

import { formatElapsed } from '../../../protocol/text/text-output.ts';
import { asJson } from '../../../protocol/trace/as-json.ts';
import { compareTraces, type TraceDifference } from '../../../replay/diff/compare.ts';
import { describeRerun } from '../../../replay/rerun/other-troupe.ts';
import { TraceError } from '../../../trace/format/trace-error.ts';
import { TraceReader } from '../../../trace/trace-reader.ts';
import { printJson, terminalOutput } from '../../shared/terminal.ts';
import { missingLinesUntil } from '../damage.ts';
import { type SecretsArgs, TraceMask } from '../secrets.ts';
import { type DiffOutput, printDifferences } from './report.ts';

/** Options of a comparison. */
export interface DiffOptions {
  /** The names of the two runs in the output. */
  readonly names: DiffOutput['names'];
  /** Compares the runs up to this time, in ms after their beginning; by default up to the end. */
  readonly toMs?: number | undefined;
  /** Prints one JSON object instead of text. */
  readonly isJson: boolean;
  /** What is missing of the trace that these were made from, if that has shortened the comparison. */
  readonly missing?: readonly string[];
  /** Times count from this many ms after the beginning of the runs. */
  readonly leadMs?: number;
  readonly secrets: SecretsArgs;
  /** Further fields of the JSON object. */
  readonly more?: object;
}

/** The verdict of a comparison. `INCOMPLETE`: the runs are the same up to where records are missing. */
export type DiffVerdict = 'SAME' | 'DIFFERENT' | 'INCOMPLETE';

/** Records have whole µs. Of the last moment before a loss, some may be there and others not. */
export const beforeLossMs = 0.0005;

/**
 * Prints the differences between two traces, and returns the verdict.
 *
 * @throws TraceError if a trace cannot be compared
 */
export function printComparison([a, b]: readonly [string, string], options: DiffOptions): DiffVerdict {
  const { names, toMs = Number.POSITIVE_INFINITY, isJson, leadMs, more } = options;
  const opened: TraceReader[] = [];
  try {
    const readers = [openTrace(a, opened, leadMs), openTrace(b, opened, leadMs)] as const;
    const missing = [...(options.missing ?? []), ...readers.flatMap((reader) => missingLinesUntil(reader, toMs))];
    const wholeMs = Math.min(toMs, ...readers.map(({ wholeForMs }) => wholeForMs - beforeLossMs));
    let difference = compareTraces(...readers, { toMs: wholeMs });
    const verdict = !difference.isSame ? 'DIFFERENT' : missing.length > 0 ? 'INCOMPLETE' : 'SAME';
    // Runs that differ anyway are compared beyond their gaps, but not beyond where one was cut off.
    const cutMs = Math.min(toMs, ...readers.map(cutAfterMs));
    if (verdict === 'DIFFERENT' && cutMs > wholeMs) difference = compareTraces(...readers, { toMs: cutMs });
    if (!difference.isSame) difference = withoutSecrets(difference, new TraceMask(options.secrets, [a, b]));
    if (isJson)
      printJson(asJson({ ...difference, isSame: verdict === 'SAME', ...(missing.length > 0 && { missing }), ...more }));
    else {
      const { print, colours } = terminalOutput();
      for (const line of missing) print(line);
      const from = formatElapsed(Math.max(0, wholeMs));
      if (verdict === 'DIFFERENT' && cutMs > wholeMs)
        print(`from ${from} on, missing records may look like differences`);
      const word = colours.bold(verdict === 'SAME' ? colours.green(verdict) : verdict);
      print(
        `${word}   ${verdict === 'INCOMPLETE' ? `no difference up to ${from}; the rest is unknown` : summaryOf(difference)}`,
      );
      printDifferences(difference, { print, colours, names, beginMs: [readers[0].beginMs, readers[1].beginMs] });
    }
    return verdict;
  } finally {
    for (const reader of opened) reader.close();
  }
}

function withoutSecrets(difference: TraceDifference, mask: TraceMask): TraceDifference {
  const { setUp, first, happened, objects } = difference;
  return {
    ...difference,
    setUp: setUp.map((one) => ({ ...one, values: mask.hideLoose(one.values) })),
    first: mask.hide(first),
    happened: mask.hide(happened),
    objects: objects.map((one) => ({ ...one, fields: mask.hideLoose(one.fields) })),
  };
}

function summaryOf({ isSame, sameUntilMs = 0, first, messages }: TraceDifference): string {
  if (isSame) return `${messages[0].toLocaleString('en-US')} messages, each at the same time`;
  if (first !== undefined) return `from ${formatElapsed(first.atMs)} on`;
  return `only in timing, from ${formatElapsed(sameUntilMs)} on`;
}

/** Returns the ms since its beginning after which a trace was cut off; Infinity if it was not. */
function cutAfterMs({ isComplete, span, beginMs }: TraceReader): number {
  return isComplete ? Number.POSITIVE_INFINITY : (span?.toMs ?? beginMs) - beginMs - beforeLossMs;
}

/** Opens a trace, which must contain messages. @throws TraceError */
function openTrace(path: string, readers: TraceReader[], leadMs?: number): TraceReader {
  const reader = new TraceReader(path, leadMs);
  readers.push(reader);
  const { header } = reader;
  if (header?.level !== 'inputs') return reader;
  throw new TraceError(path, 'has no messages, only outside inputs', describeRerun(path, header, 'messages'));
}
