/** Prints the answers of `troupe trace why`. */

import { answerLines, partLines, sentencesOf } from '../../protocol/reasons/answer-lines.ts';
import type { Cause, CauseChain } from '../../protocol/reasons/cause.ts';
import type { SettingsAnswer } from '../../replay/why/settings/setting-words.ts';
import { printLine, terminalOutput } from '../shared/terminal.ts';

export class AnswerPrinter {
  readonly #width = terminalOutput().width;
  readonly #printed = new Set<string>();

  /** Prints an answer, without the observations that an earlier one has. `finish` must follow. */
  print(answer: CauseChain): void {
    const isFresh = ({ text }: Cause) => !this.#printed.has(text);
    const { difference = [], seen = [] } = answer;
    const fresh = { ...answer, difference: difference.filter(isFresh), seen: seen.filter(isFresh) };
    for (const line of answerLines(fresh, this.#width)) printLine(line);
    for (const sentence of sentencesOf(answer)) this.#printed.add(sentence);
  }

  /** Ends an answer, with its settings if they were tried. */
  finish(settings: SettingsAnswer | undefined): void {
    const lines = settings ? partLines([['Settings', [...settings.found, settings]]], this.#width) : [];
    for (const line of [...lines, '']) printLine(line);
  }
}
