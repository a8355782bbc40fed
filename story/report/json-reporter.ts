/** Prints a run for programs: one JSON object a line, the last with the outcome. */

import { escapeJsonControls } from '../../protocol/text/control-characters.ts';
import type { RunReporter } from '../play/run-reporter.ts';
import { optionOf } from '../variant-choice.ts';
import { verdictOf } from '../verdict.ts';

/** Returns a reporter that prints JSON lines: `begin`, then `line` and `table` as they come, and `end`. */
export function jsonReporter(print: (text: string) => void): RunReporter {
  const say = (type: string, body: object) => print(escapeJsonControls(JSON.stringify({ type, ...body })));
  return {
    begin: ({ story, file, seed, set }) => {
      say('begin', {
        story: story.name,
        ...(story.about !== undefined && { about: story.about }),
        file,
        seed,
        options: set.map((one) => optionOf(one)),
      });
    },
    line: (line) => say('line', line),
    table: (table) => say('table', table),
    end: ({ stop, ...outcome }) =>
      say('end', { verdict: verdictOf(outcome), ...outcome, ...(stop !== undefined && { stop }) }),
  };
}
