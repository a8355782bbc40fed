/** The layout of an answer, for every command and the page. */

import { showControls } from '../text/control-characters.ts';
import { wrap } from '../text/text-output.ts';
import type { Cause, CauseChain } from './cause.ts';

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
    ['Only seen', seen],
    ['Reruns', reruns],
  ];
  return parts.filter(([, links]) => links.length > 0);
}

/** Returns the headline of an answer, and all its other sentences. */
export function sentencesOf(answer: CauseChain): string[] {
  return [answer.headline, ...labelledParts(answer).flatMap(([, links]) => links.map(({ text }) => text))];
}

/** Returns the parts of an answer that is final. They say so if it has no trigger. */
export function finalParts(answer: CauseChain): LabelledPart<Pick<Cause, 'text'>>[] {
  if (answer.trigger.length > 0) return labelledParts(answer);
  const why = answer.reruns?.length ? 'no rerun has proven one' : 'no chain leads here from a fault or a change';
  return [['Trigger', [{ text: `None found: ${why}.` }]], ...labelledParts(answer)];
}

/** Returns the headline of an answer and its parts, wrapped to a width. */
export function answerLines(
  answer: CauseChain,
  width = Number.POSITIVE_INFINITY,
  parts = finalParts(answer),
): string[] {
  return [...wrap(answer.headline, width).map(showControls), ...partLines(parts, width)];
}

/** Returns only the lines of some parts. */
export function partLines(parts: ReturnType<typeof finalParts>, width: number): string[] {
  const indent = '  Mechanism  '.length;
  return parts.flatMap(([label, links]) =>
    links
      .flatMap(({ text }) => wrap(text, Math.max(30, width - indent)))
      .map((line, i) => showControls(`  ${i === 0 ? label : ''}`.padEnd(indent) + line)),
  );
}
