/** The input and output of simulated programs. Input comes in pieces, so that no call takes long, whatever its size. */

import { keptBytesMax } from '../../../kernel/files/limits.ts';
import { countLines } from '../../../protocol/texts.ts';
import {
  blocked,
  brokenPipe,
  type CommandRun,
  noteNotRun,
  type ProcessTurn,
  type ShellEnvironment,
  spend,
} from './command-run.ts';
import { appendFile, noSuchFile, openFile, pieceBytes, zeroPiece } from './file-access.ts';
import type { InputBuffer, Pipe } from './script.ts';
import { byteCpuMs, checkSize, textBytesMax } from './script-limits.ts';

/** Writes to the standard output, or to the standard error. After that, the process waits if a pipe is full. */
export function writeOutput(turn: ProcessTurn, text: string, stream: 'stdout' | 'stderr' = 'stdout'): void {
  const { proc, script } = turn;
  const target = stream === 'stdout' ? proc.stdio.output : proc.stdio.errors;
  if (text === '' || target === 'null') return;
  checkSize(text.length, keptBytesMax);
  spend(turn, text.length / 16_384, text.length * byteCpuMs);
  proc.changes++;
  if (typeof target === 'object' && 'log' in target) print(turn, target.log, text, turn.environment.printToLog);
  else if (typeof target === 'object') appendFile(turn, target.path, text);
  else if (typeof target === 'string') print(turn, target, text);
  else {
    const pipe = script.pipes.get(target);
    if (pipe === undefined) throw brokenPipe;
    pipe.text += text;
    if (pipe.text.length >= pieceBytes) proc.wait ??= { for: 'room', pipe: target };
  }
}

function print(
  { outcome }: ProcessTurn,
  stream: 'stdout' | 'stderr',
  text: string,
  toLog?: ShellEnvironment['printToLog'],
): void {
  // Each line becomes an entry of a log, and each byte is sent to somebody.
  outcome.work += text.length / 200 + countLines(text) / 2;
  const last = outcome.printed.at(-1);
  if (toLog !== undefined) toLog(stream, text);
  else if (last?.stream === stream) last.text += text;
  else outcome.printed.push({ stream, text });
}

/** Prints an error message and sets the exit status. */
export function failWithMessage(run: CommandRun, message: string, status = 1): void {
  writeOutput(run, `${message}\n`, 'stderr');
  run.status = status;
}

/** Takes the next piece out of a pipe, up to the end of a line if `isOneLine`. @throws blocked if it has to wait */
export function takePiece(turn: ProcessTurn, pipe: Pipe, id: number, isOneLine = false): string {
  const { text, zeros, isOpen } = pipe;
  if (text === '' && zeros === 0 && isOpen) {
    turn.proc.wait = { for: 'input', pipe: id };
    throw blocked;
  }
  let piece = text === '' ? zeroPiece.slice(0, Math.min(zeros, pieceBytes)) : text.slice(0, pieceBytes);
  if (isOneLine) piece = piece.slice(0, piece.indexOf('\n') + 1 || undefined);
  if (text === '') pipe.zeros -= piece.length;
  else pipe.text = text.slice(piece.length);
  spend(turn, piece.length / 16_384, 0);
  turn.proc.changes++;
  return piece;
}

/** Returns whether everything in a pipe has been read, and nothing more will come. */
export function isAtEnd({ text, zeros, isOpen }: Pipe): boolean {
  return text === '' && zeros === 0 && !isOpen;
}

/** Adds to collected input. What is more than Troupe keeps is still counted, since it may fill the container's memory. */
export function collect(turn: ProcessTurn, buffer: InputBuffer, text: string, bytesMax = textBytesMax): void {
  buffer.bytes += text.length;
  buffer.text = buffer.bytes > bytesMax ? '' : buffer.text + text;
  if (buffer.bytes > bytesMax && !buffer.isHeld)
    noteNotRun(turn, `an input of more than ${bytesMax / 1024 / 1024} MiB`, 'fails');
}

/** Empties a buffer and returns its text. @throws LimitError if that was too long to be kept */
export function takeCollected(buffer: InputBuffer, bytesMax = textBytesMax): string {
  const { text, bytes } = buffer;
  checkSize(bytes, bytesMax);
  buffer.text = '';
  buffer.bytes = 0;
  return text;
}

/**
 * Returns the next piece of a filter's input: the files in `paths`, or the standard input. The program is unfinished
 * until it has got the last piece.
 */
export function readPiece(run: CommandRun, paths: readonly string[] = [], isOneLine = false): string {
  const { call, proc, script } = run;
  const path = paths[call.operand] ?? '-';
  if (path !== '-') call.file ??= openFile(run, path);
  const pipe = path === '-' ? script.pipes.get(proc.stdio.input) : call.file;
  if (pipe === undefined && path !== '-') failWithMessage(run, noSuchFile(run, programName(run), path));
  const text = pipe === undefined ? '' : takePiece(run, pipe, proc.stdio.input, isOneLine);
  if (pipe === undefined || isAtEnd(pipe)) {
    call.operand++;
    call.file = undefined;
  }
  run.isUnfinished = call.operand < Math.max(1, paths.length);
  return text;
}

/** Returns the next whole lines of a filter's input, without their ends. The rest of a line waits in its memory. */
export function readLines(run: CommandRun, paths: readonly string[] = []): string[] {
  const { buffer } = run.call;
  const piece = readPiece(run, paths);
  // `includes` is far faster on a piece without any line end.
  const end = !run.isUnfinished ? piece.length : piece.includes('\n') ? piece.lastIndexOf('\n') + 1 : 0;
  buffer.isHeld = true;
  collect(run, buffer, piece.slice(0, end));
  const lines = end === 0 && run.isUnfinished ? [] : splitLines(run, takeCollected(buffer));
  collect(run, buffer, piece.slice(end));
  return lines;
}

/** Splits a text into its lines. */
export function splitLines(turn: ProcessTurn, text: string): string[] {
  if (text === '') return [];
  spend(turn, countLines(text) / 4);
  return (text.endsWith('\n') ? text.slice(0, -1) : text).split('\n');
}

/** Writes lines, each with its end. */
export function writeLines(run: CommandRun, lines: readonly string[]): void {
  if (lines.length === 0) return;
  checkSize(
    lines.reduce((sum, line) => sum + line.length + 1, 0),
    keptBytesMax,
  );
  writeOutput(run, `${lines.join('\n')}\n`);
}

/** Returns the whole input of a program. @throws blocked until all of it has come */
export function readAll(
  run: CommandRun,
  paths: readonly string[] = [],
  { isHeld = false, bytesMax = textBytesMax } = {},
): string {
  const { buffer } = run.call;
  buffer.isHeld = isHeld;
  collect(run, buffer, readPiece(run, paths), bytesMax);
  if (run.isUnfinished) throw blocked;
  return takeCollected(buffer, bytesMax);
}

/** Returns the whole content of a file. @throws LimitError */
export function readWholeFile(run: CommandRun, path: string, bytesMax = textBytesMax): string | undefined {
  const file = openFile(run, path);
  if (file === undefined) return undefined;
  checkSize(file.text.length + file.zeros, bytesMax);
  return file.text + '\0'.repeat(file.zeros);
}

/** Returns the name of the program that runs, without its folder. */
export function programName({ call }: CommandRun): string {
  return baseName(call.argv[0] ?? '');
}

/** Returns the last part of a path. */
export function baseName(path: string): string {
  return path.slice(path.lastIndexOf('/') + 1);
}
