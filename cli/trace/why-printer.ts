/** Prints the answers of `troupe trace why`. The first can begin with what the trace shows, before reruns add to it. */

import { answerLines, finalParts, labelledParts, partLines, sentencesOf } from '../../protocol/reasons/answer-lines.ts';
import type { Cause, CauseChain } from '../../protocol/reasons/cause.ts';
import type { SettingsAnswer } from '../../replay/why/settings/setting-words.ts';
import { printLine, terminalOutput } from '../shared/terminal.ts';

export class AnswerPrinter {
  readonly #width = terminalOutput().width;
  readonly #printed = new Set<string>();
  #hasDraft = false;

  /** Prints the beginning of the first answer. */
  printDraft(answer: CauseChain): void {
    this.#printLines(answer, answerLines(answer, this.#width, labelledParts(answer)));
    this.#hasDraft = true;
  }

  /** Prints an answer, or the rest of its draft. It leaves out the observations that an earlier answer has. `finish` must follow. */
  print(answer: CauseChain): void {
    const isFresh = ({ text }: Pick<Cause, 'text'>) => !this.#printed.has(text);
    const { difference = [], seen = [] } = answer;
    const parts = finalParts({ ...answer, difference: difference.filter(isFresh), seen: seen.filter(isFresh) });
    const rest = parts.map(([label, links]): (typeof parts)[number] => [label, links.filter(isFresh)]);
    const lines = this.#hasDraft ? partLines(rest, this.#width) : answerLines(answer, this.#width, parts);
    this.#printLines(answer, lines);
    this.#hasDraft = false;
  }

  /** Ends an answer, with its settings if they were tried. */
  finish(settings: SettingsAnswer | undefined): void {
    const lines = settings ? partLines([['Settings', [...settings.found, settings]]], this.#width) : [];
    for (const line of [...lines, '']) printLine(line);
  }

  #printLines(answer: CauseChain, lines: readonly string[]): void {
    for (const line of lines) printLine(line);
    for (const sentence of sentencesOf(answer)) this.#printed.add(sentence);
  }
}
