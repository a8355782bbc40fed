/** The layout of an answer, for every command and the page. */

import { showControls } from '../text/control-characters.ts';
import { wrap } from '../text/text-output.ts';
import type { Cause, CauseChain } from './cause.ts';
import { shortAnswerOf } from './short-answer.ts';

type LabelledPart<Link> = [label: string, links: readonly Link[]];

/** Returns the parts of an answer that have something to say, each with its label. */
export function labelledParts<Link extends Cause>(answer: CauseChain<Link>): LabelledPart<Link>[] {
  const { trigger, enabledBy = [], mechanism, difference = [], lasted, seen = [], reruns = [] } = answer;
  const parts: LabelledPart<Link>[] = [
    ['Trigger', trigger],
    ['Enabled by', enabledBy],
    ['Mechanism', mechanism],
    ['Lasted', lasted],
    ['Difference', difference],
    ['Observed', seen],
    ['Reruns', reruns],
  ];
  return parts.filter(([, links]) => links.length > 0);
}

/** Returns the headline of an answer, and all its other sentences. */
export function sentencesOf(answer: CauseChain): string[] {
  return [answer.headline, ...labelledParts(answer).flatMap(([, links]) => links.map(({ text }) => text))];
}

/** An answer as it is shown. */
export interface ShownAnswer {
  readonly headline: string;
  readonly parts: LabelledPart<Pick<Cause, 'text' | 'event'>>[];
}

/** Shortens an answer. A final one says so if it has no trigger; for another, reruns may still find one. */
export function showAnswer(answer: CauseChain, isFinal = true): ShownAnswer {
  const short = shortAnswerOf(answer);
  const parts: ShownAnswer['parts'] = labelledParts(short);
  const why = answer.reruns?.length ? 'no rerun has proven one' : 'the trace shows no chain from a fault or a change';
  if (isFinal && answer.trigger.length === 0) parts.unshift(['Trigger', [{ text: `None found: ${why}.` }]]);
  return { headline: short.headline, parts };
}

/** Returns the lines of an answer, wrapped to a width. */
export function answerLines(answer: CauseChain, width = Number.POSITIVE_INFINITY, isFinal = true): string[] {
  const { headline, parts } = showAnswer(answer, isFinal);
  return [...wrap(headline, width).map(showControls), ...partLines(parts, width)];
}

/** Returns only the lines of some parts. */
export function partLines(parts: ShownAnswer['parts'], width: number): string[] {
  const indent = '  Mechanism  '.length;
  return parts.flatMap(([label, links]) =>
    links
      .flatMap(({ text }) => wrap(text, Math.max(30, width - indent)))
      .map((line, i) => showControls(`  ${i === 0 ? label : ''}`.padEnd(indent) + line)),
  );
}
