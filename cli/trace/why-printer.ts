/** Prints the answers of `troupe trace why`. */

import { answerLines, claimLines, partLines, sentencesOf } from '../../protocol/reasons/answer-lines.ts';
import type { Cause, CauseChain, FailedClaim } from '../../protocol/reasons/cause.ts';
import { plural } from '../../protocol/text/counts.ts';
import { keepLines, withoutRepeatedQuotes } from '../../replay/why/answers.ts';
import type { SettingsAnswer } from '../../replay/why/settings/setting-words.ts';
import { printLine, terminalOutput } from '../shared/terminal.ts';

/** The most answers that are named without being printed. */
const headlinesMax = 3;

export class AnswerPrinter {
  readonly #width = terminalOutput().width;
  readonly #printed = new Set<string>();
  readonly #answers: CauseChain[] = [];

  /** Prints an answer below its claims, without the quotations and observations that an earlier one has. `finish` must follow. */
  print(answer: CauseChain, claims: readonly FailedClaim[] = []): void {
    for (const line of claims.flatMap((claim) => claimLines(claim, this.#width))) printLine(line);
    const isFresh = ({ text }: Cause) => !this.#printed.has(text);
    const { difference = [], seen = [] } = answer;
    const fresh = {
      ...withoutRepeatedQuotes(answer, this.#answers),
      difference: keepLines(difference, isFresh),
      seen: seen.filter(isFresh),
    };
    for (const line of answerLines(fresh, this.#width)) printLine(line);
    for (const sentence of sentencesOf(answer)) this.#printed.add(sentence);
    this.#answers.push(answer);
  }

  /** Ends an answer, with its settings if they were tried. */
  finish(settings: SettingsAnswer | undefined): void {
    const lines = settings ? partLines([['Settings', [...settings.found, settings]]], this.#width) : [];
    for (const line of [...lines, '']) printLine(line);
  }

  /** Names the answers that are left out. */
  printRest(answers: readonly CauseChain[]): void {
    if (answers.length === 0) return;
    const headlines = answers.slice(0, headlinesMax).map(({ headline }) => ({ text: headline }));
    const hint = { text: `--all prints ${plural(answers.length, 'more answer', 'more answers')}.` };
    for (const line of [...partLines([['Also', [...headlines, hint]]], this.#width), '']) printLine(line);
  }
}
