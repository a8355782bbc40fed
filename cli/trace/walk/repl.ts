/** Reads and runs the commands of a walk: with a prompt on a terminal, and without one from a pipe. */

import { createInterface } from 'node:readline/promises';
import { ActorNames, UnknownNameError } from '../../../replay/actor-names.ts';
import { isOwnTrace, recorderOf } from '../../../replay/rerun/other-troupe.ts';
import { WalkError } from '../../../replay/walk/walk-error.ts';
import { printNote } from '../../shared/terminal.ts';
import { ListingOutput } from '../listing-output.ts';
import { formatRecordTime } from '../record-line.ts';
import { commandNames, runWalkCommand } from './commands.ts';
import type { MaskedCursor } from './masked-cursor.ts';

/** Runs commands and prints their output. Stops at the first one that fails, and then returns false. */
export async function runWalkScript(cursor: MaskedCursor, lines: readonly string[]): Promise<boolean> {
  for (const line of lines) if (!(await runLine(cursor, line))) return false;
  return true;
}

/** Reads commands until `quit` or the end of the input. Returns the exit code. */
export async function startRepl(cursor: MaskedCursor): Promise<number> {
  const isInteractive = process.stdin.isTTY === true;
  const completer = (line: string): [string[], string] => [completionsOf(cursor, line), line.split(' ').at(-1) ?? ''];
  const lines = createInterface({ input: process.stdin, ...(isInteractive && { output: process.stdout, completer }) });
  const showPrompt = () => {
    if (!isInteractive) return;
    lines.setPrompt(`${formatRecordTime({ clockMs: cursor.nowMs }, cursor.beginMs).trimStart()}> `);
    lines.prompt();
  };
  try {
    showPrompt();
    for await (const line of lines) {
      if (/^\s*(q|quit|exit)\s*$/.test(line)) break;
      // At a terminal the user can try again. A script would continue at a wrong position, so it stops.
      if (!(await runLine(cursor, line)) && !isInteractive) return 1;
      showPrompt();
    }
    return 0;
  } finally {
    lines.close();
  }
}

async function runLine(cursor: MaskedCursor, line: string): Promise<boolean> {
  try {
    const { lines, isUncut } = runWalkCommand(cursor, line);
    const paper = new ListingOutput({ isUncut: isUncut });
    for (const text of lines) paper.print([text]);
    await paper.flush();
    return true;
  } catch (error) {
    const { message, fix } = explainWalkError(error, cursor);
    printNote(ActorNames.of(cursor.records.reader).withNames(`${message}\n    fix: ${fix}`));
    return false;
  }
}

/** Returns an expected error. The data of another version may have any shape. @throws any other error */
function explainWalkError(error: unknown, { header }: MaskedCursor): WalkError | UnknownNameError {
  if (error instanceof WalkError || error instanceof UnknownNameError) return error;
  if (!(error instanceof TypeError) || isOwnTrace(header)) throw error;
  return new WalkError(`this version cannot show that: ${error.message}`, `use Troupe ${recorderOf(header)}`);
}

/** Returns the completions of a line: command names for the first word, then addresses of actors. */
function completionsOf({ records }: MaskedCursor, line: string): string[] {
  const words = line.split(' ');
  const last = words.at(-1) ?? '';
  const candidates =
    words.length === 1
      ? commandNames
      : [...records.reader.index.actors.keys()].map(ActorNames.of(records.reader).withNames);
  return candidates.filter((one) => one.startsWith(last));
}
