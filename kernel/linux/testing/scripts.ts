/**
 * A script is a list of system calls, one on each line. In a transcript, each is followed by an arrow and its answer.
 * `sleep` lets timeouts of one second end, and `repeat` before a call makes it until it fails.
 */

import { numbersOf } from '../abi.ts';
import { x86Abi } from '../x86-64-abi.ts';
import { type Argument, argumentKinds, numberOf } from './call-arguments.ts';
import { errorNames } from './x86-64.ts';

const x86Numbers = numbersOf(x86Abi);

/** Where the memory of a script begins. */
export const memoryStart = 0x1000_0000;
const arrow = ' → ';

export interface ScriptCall {
  /** Undefined for `sleep`. */
  readonly number: number | undefined;
  readonly args: readonly number[];
  readonly repeats: boolean;
}

/** How a call has ended. Without a result it still waits. */
export interface CallAnswer {
  result?: number;
  /** How many later calls were made before it ended. */
  delay?: number;
  hasSigpipe?: boolean;
}

/** The calls of a script, and the memory that their arguments point to. */
export class Script {
  readonly calls: ScriptCall[] = [];
  readonly memory: Buffer;
  readonly #lines: readonly string[];
  readonly #arguments: Argument[][] = [];

  /** Takes the lines of a script or of a transcript. */
  constructor(lines: readonly string[]) {
    const contents: Buffer[] = [];
    let end = memoryStart;
    const allocate = (content: Buffer) => {
      contents.push(content);
      end += content.length;
      return end - content.length;
    };
    this.#lines = lines.map((line) => line.split(arrow)[0] ?? '');
    for (const line of this.#lines) {
      const [name = '', ...words] = line.replace(/^repeat /, '').split(' ');
      if (name !== 'sleep' && !x86Numbers.has(name)) throw new Error(`a script has the unknown call ${name}`);
      const parsed = words.map((word) => {
        const [, kind = '', text = ''] = /^(\w+)\((.*)\)$/.exec(word) ?? [];
        return argumentKinds[kind]?.(text, allocate) ?? { values: [numberOf(word)] };
      });
      const args = [...parsed.flatMap(({ values }) => values), 0, 0, 0, 0, 0, 0].slice(0, 6);
      this.calls.push({ number: x86Numbers.get(name), args, repeats: line.startsWith('repeat ') });
      this.#arguments.push(parsed);
    }
    this.memory = Buffer.concat(contents);
  }

  /** Returns the transcript of some answers, and of the memory after them. */
  transcribe(answers: readonly CallAnswer[], memory: Buffer): string[] {
    const peek = (at: number, size: number) => memory.subarray(at - memoryStart, at - memoryStart + size);
    return this.#lines.map((line, i) => {
      const { result, delay = 0, hasSigpipe } = answers[i] ?? {};
      if (line === 'sleep') return line;
      if (result === undefined) return `${line}${arrow}waits`;
      const shown = result < 0 ? [] : (this.#arguments[i] ?? []).map(({ show }) => show?.(peek, result));
      const words = [delay > 0 && `after ${delay} more:`, errorNames.get(result) ?? `${result}`, ...shown];
      return line + arrow + [...words, hasSigpipe && 'SIGPIPE'].filter(Boolean).join(' ');
    });
  }
}

/** Returns the lines of each script in a file, by the title above it. */
export function parseScripts(text: string): Map<string, string[]> {
  const sections = text.split(/^# /m).filter(Boolean);
  const lists = sections.map((section) => section.split('\n').filter(Boolean));
  return new Map(lists.map(([title = '', ...lines]) => [title, lines]));
}

export function formatScripts(scripts: ReadonlyMap<string, readonly string[]>): string {
  return [...scripts].map(([title, lines]) => `# ${title}\n${lines.join('\n')}\n`).join('\n');
}
