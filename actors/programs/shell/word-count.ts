/** `wc`, with the columns of BusyBox. */

import { encodeBytes } from '../../../protocol/byte-text.ts';
import { isSizeOnly, sizeOfContent } from '../../../protocol/files/file-content.ts';
import { countLines } from '../../../protocol/texts.ts';
import { type CommandRun, memoOf, type ShellProgram, spend } from './command-run.ts';
import { readFile } from './file-access.ts';
import { readPiece, writeOutput } from './standard-streams.ts';

/** What can be counted, in the order in which it is printed, with its long option. */
const units = { l: '--lines', w: '--words', m: '--chars', c: '--bytes' } as const;
type Unit = keyof typeof units;
type Counts = Record<Unit, number>;

const allUnits = Object.keys(units) as Unit[];
const noCounts = (): Counts => ({ l: 0, w: 0, m: 0, c: 0 });

/** Prints a line for each file, and their total if there are several. */
export const wc: ShellProgram = (run, args) => {
  const paths = args.filter((arg) => arg === '-' || !arg.startsWith('-'));
  const isAsked = (unit: Unit) => args.some((arg) => arg === units[unit] || (/^-\w/.test(arg) && arg.includes(unit)));
  const columns = allUnits.some(isAsked) ? allUnits.filter(isAsked) : (['l', 'w', 'c'] as const);
  const memo = memoOf(run, () => ({ file: noCounts(), total: noCounts(), isInWord: false }));
  const { operand } = run.call;
  const path = paths[operand];
  const content = path === undefined || path === '-' ? '' : readFile(run, path);
  if (content !== undefined && isSizeOnly(content)) {
    // Such a file has only zeros, and can have gigabytes of them.
    memo.file.c = memo.file.m = sizeOfContent(content);
    run.call.operand++;
    run.isUnfinished = run.call.operand < paths.length;
  } else memo.isInWord = count(run, readPiece(run, paths), columns, memo.file, memo.isInWord);
  if (run.call.operand === operand) return;
  const width = columns.length > 1 || paths.length > 1 ? 9 : 0;
  const print = (counts: Counts, name: string | undefined) => {
    const numbers = columns.map((unit) => `${counts[unit]}`.padStart(width));
    writeOutput(run, `${[...numbers, ...(name === undefined ? [] : [name])].join(' ')}\n`);
  };
  if (content !== undefined || path === '/dev/null') print(memo.file, path);
  for (const unit of allUnits) memo.total[unit] += memo.file[unit];
  memo.file = noCounts();
  memo.isInWord = false;
  if (!run.isUnfinished && paths.length > 1) print(memo.total, 'total');
};

/** Adds a piece of the input to the counts. Returns whether it ends within a word. */
function count(run: CommandRun, piece: string, columns: readonly Unit[], counts: Counts, isInWord: boolean): boolean {
  const lines = columns.includes('l') ? countLines(piece) : 0;
  spend(run, lines / 50);
  counts.l += lines;
  if (columns.includes('m')) counts.m += piece.length - (piece.match(/[\udc00-\udfff]/g)?.length ?? 0);
  if (columns.includes('c')) counts.c += bytesOf(piece);
  if (!columns.includes('w') || piece === '') return isInWord;
  spend(run, piece.length / 50);
  counts.w += (piece.match(/\S+/g)?.length ?? 0) - Number(isInWord && /^\S/.test(piece));
  return /\S/.test(piece.slice(-1));
}

/** A piece can begin or end within a character of four bytes. Each half then counts for two, and is encoded as three. */
function bytesOf(piece: string): number {
  const halves = Number(/[\udc00-\udfff]/.test(piece.charAt(0))) + Number(/[\ud800-\udbff]/.test(piece.slice(-1)));
  return encodeBytes(piece).length - halves;
}
