/** The layout of an answer, for every command and the page. */

import { showControls } from '../text/control-characters.ts';
import { formatElapsed, wrap } from '../text/text-output.ts';
import type { Cause, CauseChain, FailedClaim } from './cause.ts';
import { shortAnswerOf } from './short-answer.ts';

type LabelledPart<Link> = [label: string, links: readonly Link[]];

/** Returns the parts of an answer that have something to say, each with its label. */
export function labelledParts<Link extends Cause>(answer: CauseChain<Link>): LabelledPart<Link>[] {
  const parts: LabelledPart<Link>[] = [
    ['Trigger', answer.trigger],
    ['Enabled by', answer.enabledBy ?? []],
    ['Mechanism', answer.mechanism],
    ['History', answer.history ?? []],
    ['Exception', answer.exception ?? []],
    ['Request', answer.request ?? []],
    ['Lasted', answer.lasted],
    ['Log', answer.log ?? []],
    ['Difference', answer.difference ?? []],
    ['Observed', answer.seen ?? []],
    ['Reruns', answer.reruns ?? []],
  ];
  return parts.filter(([, links]) => links.length > 0);
}

/** Returns the headline of an answer, and all its other sentences. */
export function sentencesOf(answer: CauseChain): string[] {
  return [answer.headline, ...labelledParts(answer).flatMap(([, links]) => links.map(({ text }) => text))];
}

/** An answer as it is shown. */
export interface ShownAnswer {
  /** Empty if its claim says all that is known. */
  readonly headline: string;
  readonly parts: LabelledPart<Omit<Cause, 'code'>>[];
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
  return [...(headline === '' ? [] : wrap(headline, width).map(showControls)), ...partLines(parts, width)];
}

/** Returns the lines of a claim as a verdict has them. */
export function claimLines({ text, seen, atMs }: FailedClaim, width: number, mark = '✗'): string[] {
  const head = `${mark} ${formatElapsed(atMs)}  `;
  const lines = wrap(`${text}: ${seen}`, Math.max(30, width - head.length));
  return lines.map((line, i) => showControls((i === 0 ? head : ' '.repeat(head.length)) + line));
}

/** Returns the claims of each answer that no answer before it has. */
export function newClaimsOf(answers: readonly CauseChain[]): FailedClaim[][] {
  const told = new Set<string>();
  const isNew = ({ text, seen, atMs }: FailedClaim) => told.size < told.add(`${atMs} ${text} ${seen}`).size;
  return answers.map(({ claims = [] }) => claims.filter(isNew));
}

/** Returns only the lines of some parts. */
export function partLines(parts: ShownAnswer['parts'], width: number): string[] {
  const indent = '  Mechanism  '.length;
  return parts.flatMap(([label, links]) =>
    links
      .flatMap((link) => linkLines(link, Math.max(30, width - indent)))
      .map((line, i) => showControls(`  ${i === 0 ? label : ''}`.padEnd(indent) + line)),
  );
}

/** A quotation is indented by its depth, and further where it goes on. */
function linkLines({ text, depth }: Omit<Cause, 'code'>, width: number): string[] {
  if (depth === undefined) return wrap(text, width);
  const margin = '  '.repeat(depth);
  if (margin.length + text.length <= width) return [margin + text];
  return wrap(text, width - margin.length - 4).map((line, i) => `${margin}${i === 0 ? '' : '    '}${line}`);
}
