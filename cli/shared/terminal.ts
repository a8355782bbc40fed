/** Prints for all commands. A text cannot control the terminal, and only a terminal gets colours. */

import pc from 'picocolors';
import { textOnly, visibleText } from '../../engine/process/visible-text.ts';
import { escapeJsonControls, showControls } from '../../protocol/text/control-characters.ts';
import type { TextOutput } from '../../protocol/text/text-output.ts';

/**
 * Returns whether a stream gets colours: a terminal does, a file or a pipe does not. `NO_COLOR` and `FORCE_COLOR`
 * change that.
 */
export function hasColours({ isTTY }: { readonly isTTY?: boolean }, env: NodeJS.ProcessEnv = process.env): boolean {
  const { NO_COLOR, FORCE_COLOR, TERM } = env;
  if (NO_COLOR) return false;
  if (FORCE_COLOR) return FORCE_COLOR !== '0' && FORCE_COLOR !== 'false';
  return isTTY === true && TERM !== 'dumb';
}

/** Returns standard output or standard error as an output for texts, with its width and colours. */
export function terminalOutput(stream: NodeJS.WriteStream = process.stdout): TextOutput {
  return textOnly({
    print: (text) => void stream.write(`${text}\n`),
    // A terminal of unknown width reports 0.
    width: stream.columns || 120,
    colours: pc.createColors(hasColours(stream)),
  });
}

/** Prints a line to standard output. */
export function printLine(line: string): void {
  process.stdout.write(`${visibleText(line)}\n`);
}

/** Prints a part of a file's text. On a terminal its control characters are shown; a pipe gets it as it is. */
export function printFileText(text: string): void {
  process.stdout.write(process.stdout.isTTY ? showControls(text) : text);
}

/** Prints a JSON text to standard output. */
export function printJson(json: string): void {
  process.stdout.write(`${escapeJsonControls(json)}\n`);
}

/** Prints a line about a problem, or about what is being done, to standard error. */
export function printNote(line: string): void {
  process.stderr.write(`${visibleText(line)}\n`);
}

/** Prints a warning to standard error. */
export function printWarning(line: string): void {
  printNote(`warning: ${line}`);
}

/** Shows on a terminal what is being done, until the next call. An empty text clears the line. */
export function printProgress(text: string): void {
  const { isTTY, columns } = process.stderr;
  if (isTTY) process.stderr.write(`\r\x1b[K${visibleText(text).slice(0, (columns || 120) - 1)}`);
}
