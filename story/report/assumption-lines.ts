/** Prints the assumptions of a run or a lab above its verdict. */

import { textOnly } from '../../engine/process/visible-text.ts';
import { type TextOutput, wrap } from '../../protocol/text/text-output.ts';
import type { AssumptionLine } from '../assumptions/assumption.ts';
import { assumptionsHeading, effectHeading } from '../assumptions/wording.ts';

/** The widest name that has its text beside it. */
const nameWidthMax = 24;

/** Prints assumptions, each after the name by which a story accepts it, and an empty line. */
export function printAssumptions(output: TextOutput, lines: readonly AssumptionLine[]): void {
  if (lines.length === 0) return;
  printNamedLines(output, assumptionsHeading, lines);
  output.print(output.colours.dim('  → docs/reference/assumptions.md explains how to resolve or accept each one'));
  output.print('');
}

/** Prints a heading, and below it texts after their names. */
export function printNamedLines(
  output: TextOutput,
  heading: string,
  lines: readonly (AssumptionLine & { readonly fix?: string })[],
): void {
  const { print, width, colours } = textOnly(output);
  const nameWidth = Math.min(nameWidthMax, Math.max(...lines.slice(0, 100).map(({ name }) => name.length)));
  const indent = ' '.repeat(nameWidth + 4);
  print(colours.yellow(heading));
  for (const { name, text, effect, fix } of lines) {
    const textWidth = Math.max(30, width - indent.length);
    const parts = wrap(text, textWidth);
    const beside = name.length > nameWidth ? '' : `${' '.repeat(nameWidth - name.length + 2)}${parts.shift()}`;
    print(`  ${colours.dim(name)}${beside}`);
    for (const part of parts) print(indent + part);
    if (effect !== undefined)
      for (const part of wrap(`${effectHeading} ${effect}`, textWidth)) print(indent + colours.yellow(part));
    if (fix !== undefined) for (const part of wrap(`fix: ${fix}`, textWidth)) print(indent + part);
  }
}
