/** Runs commands that are joined by pipes: kubectl at any place, and filters after it. */

import { CommandError } from '../../../protocol/kubernetes/kubectl/kubectl-errors.ts';
import type { CommandTerminal } from '../kubectl-context.ts';
import type { Pipeline } from './command-line.ts';
import { filterNames, makeFilter, type TextFilter } from './text-filters.ts';

/** Runs one program, and returns its exit code. */
export type RunProgram = (
  words: readonly string[],
  stdin: string | undefined,
  terminal: CommandTerminal,
) => Promise<number>;

/** Runs a pipeline, and returns the exit code of its last command. @throws CommandError for an unknown filter */
export async function runPipeline(
  { commands }: Pipeline,
  input: string | undefined,
  terminal: CommandTerminal,
  run: RunProgram,
): Promise<number> {
  let stdin = input;
  let exitCode = 0;
  for (let next = 0; next < commands.length;) {
    const program = commands[next++]!;
    const filters: TextFilter[] = [];
    while (next < commands.length && isFilter(commands[next]!.words)) filters.push(makeFilter(commands[next++]!.words));
    let collected = '';
    const collect = (text: string) => {
      collected += text;
    };
    const isLast = next === commands.length;
    const output = new FilteredOutput(filters, isLast ? (text) => terminal.write(text, 'stdout') : collect);
    const code = await run(
      program.words,
      stdin,
      redirect(terminal, (text) => output.write(text), output.done),
    );
    exitCode = filters.length > 0 ? output.end() : code;
    if (terminal.signal.aborted) return code;
    stdin = collected;
  }
  return exitCode;
}

/** kubectl may stand after a pipe too; anything else has to be a filter. */
function isFilter([name = '']: readonly string[]): boolean {
  return name !== 'kubectl' && name !== 'k';
}

/** Returns a terminal whose standard output goes elsewhere. Its command also ends when `done` is aborted. */
export function redirect(
  terminal: CommandTerminal,
  write: (text: string) => void,
  done?: AbortSignal,
): CommandTerminal {
  return {
    input: terminal.input,
    columns: terminal.columns,
    signal: done === undefined ? terminal.signal : AbortSignal.any([terminal.signal, done]),
    write: (text, stream) => (stream === 'stdout' ? write(text) : terminal.write(text, stream)),
  };
}

/** Sends output through filters, line by line as it arrives. */
class FilteredOutput {
  readonly #filters: readonly TextFilter[];
  readonly #write: (text: string) => void;
  readonly #enough = new AbortController();
  #rest = '';

  constructor(filters: readonly TextFilter[], write: (text: string) => void) {
    this.#filters = filters;
    this.#write = write;
  }

  /** Aborted when a filter needs no more lines. */
  get done(): AbortSignal {
    return this.#enough.signal;
  }

  write(text: string): void {
    if (this.#filters.length === 0) this.#write(text);
    else this.#rest = this.#filter(0, this.#rest + text);
  }

  /** Sends the complete lines of a text into a filter, and returns what follows them. */
  #filter(index: number, text: string): string {
    const filter = this.#filters[index];
    if (filter === undefined) {
      if (text !== '') this.#write(text);
      return '';
    }
    const lines = text.split('\n');
    const rest = lines.pop() ?? '';
    for (const line of lines) this.#filter(index + 1, filter.line(line));
    if (filter.isDone) this.#enough.abort();
    return rest;
  }

  /** Ends all filters in their order. Returns the exit code of the last. */
  end(): number {
    if (this.#rest !== '') this.#filter(0, `${this.#rest}\n`);
    let exitCode = 0;
    for (const [index, filter] of this.#filters.entries()) {
      const ended = filter.end();
      this.#filter(index + 1, ended.text);
      exitCode = ended.exitCode;
    }
    return exitCode;
  }
}

/** Returns the error for a program that is not here. */
export function unknownProgram(name: string, isVerb: boolean): CommandError {
  if (name === 'troupe') return new CommandError('troupe stands on a line of its own here, without pipes', 2);
  const hint = isVerb
    ? `write kubectl ${name}, or k ${name}`
    : `this terminal has kubectl (also as k), troupe, cat, echo and ls, and after a pipe ${filterNames.join(', ')}`;
  return new CommandError(`${name}: command not found: ${hint}`, 127);
}
