/** Formats the lines of the timeline for a terminal: time, component, event. */

import { formatElapsed, type TextOutput, wrap } from '../../protocol/text/text-output.ts';
import type { LineCategory } from './timeline-event.ts';
import type { TimelineLine } from './timeline-grouping.ts';

const timeWidth = 8;
const whoWidth = 26;
const indent = timeWidth + 2 + whoWidth;

/** Formats a line of the timeline. A long text continues below its own beginning. */
export function formatLine(
  { atMs, who, weight, text }: TimelineLine,
  { width, colours }: Pick<TextOutput, 'width' | 'colours'>,
): string {
  const paint = painters(colours)[weight];
  const [first = '', ...rest] = wrap(text, Math.max(30, width - indent));
  const head = `${colours.dim(formatElapsed(atMs).padStart(timeWidth))}  ${colours.cyan(`${who} `.padEnd(whoWidth))}`;
  return [`${head}${paint(first)}`, ...rest.map((line) => `${' '.repeat(indent)}${paint(line)}`)].join('\n');
}

function painters(colours: TextOutput['colours']): Record<LineCategory, (text: string) => string> {
  return {
    act: colours.bold,
    fault: (text) => colours.bold(colours.red(text)),
    good: colours.green,
    bad: colours.yellow,
    plain: (text) => text,
  };
}
