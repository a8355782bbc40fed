/** Reads what a user types or pastes: quotes, pipes, here-documents, prompts and several lines at once. */

import { CommandError } from '../../../protocol/kubernetes/kubectl/kubectl-errors.ts';

/** A program with its arguments. */
export interface ShellCommand {
  readonly words: readonly string[];
}

/** Commands joined by `|`, with their input and the file of their output. */
export interface Pipeline {
  readonly commands: readonly ShellCommand[];
  /** The here-document, or the text of `<<<`. */
  readonly input?: string;
  /** The file of `< FILE`. */
  readonly inputFile?: string;
  readonly outputFile?: { readonly path: string; readonly appends: boolean };
  /** When it runs: always, or only after a success or a failure of the one before. */
  readonly condition: ';' | '&&' | '||';
}

type Token = { readonly kind: 'word'; readonly text: string } | { readonly kind: 'operator'; readonly text: string };

const operators = ['&&', '||', '<<<', '<<-', '<<', '>>', '2>&1', '2>', '>', '<', '|', ';', '&', '\n'];

/** What a shell would do and this page does not, with the words for it. */
const refusedOperators: Partial<Record<string, string>> = {
  '&': 'commands cannot run in the background here: stop one with Ctrl-C',
  '2>': 'only the standard output goes into a file here: use > FILE',
};

/**
 * Splits a text into the pipelines that a shell would run. As in a shell, those before an error are run.
 *
 * @throws CommandError for what is not closed or not known
 */
export function parseCommandLine(text: string): Generator<Pipeline, void> {
  return new Reader(withoutPrompts(text)).read();
}

/** Removes the `$` prompts that are copied with commands. */
function withoutPrompts(text: string): string {
  return text.replaceAll(/^[ \t]*\$[ \t]+/gm, '');
}

class Reader {
  readonly #text: string;
  #at = 0;
  /** The here-documents that begin on the next line. */
  #awaited: { readonly end: string; readonly isIndented: boolean; readonly take: (text: string) => void }[] = [];

  constructor(text: string) {
    this.#text = text.replaceAll('\r\n', '\n');
  }

  *read(): Generator<Pipeline, void> {
    let condition: Pipeline['condition'] = ';';
    while (this.#at < this.#text.length) {
      const { pipeline, end } = this.#pipeline(condition);
      if (pipeline !== undefined) yield pipeline;
      condition = end === '&&' || end === '||' ? end : ';';
    }
  }

  #pipeline(condition: Pipeline['condition']): { pipeline: Pipeline | undefined; end: string } {
    const commands: { words: string[] }[] = [{ words: [] }];
    const parts: { -readonly [K in keyof Pipeline]?: Pipeline[K] } = {};
    let end = '\n';
    for (let token = this.#token(); token !== undefined; token = this.#token()) {
      if (token.kind === 'word') {
        commands.at(-1)!.words.push(token.text);
        continue;
      }
      const { text } = token;
      if (text === '|') commands.push({ words: [] });
      else if (text === '\n' && commands.length > 1 && commands.at(-1)!.words.length === 0) continue;
      else if (text === ';' || text === '\n' || text === '&&' || text === '||') {
        end = text;
        break;
      } else this.#redirect(text, parts);
    }
    this.#takeDocuments(end);
    if (commands.length === 1 && commands[0]!.words.length === 0) return { pipeline: undefined, end };
    if (commands.some(({ words }) => words.length === 0))
      throw new CommandError("syntax error near unexpected token '|'", 2);
    return { pipeline: { ...parts, commands, condition }, end };
  }

  #redirect(operator: string, parts: { -readonly [K in keyof Pipeline]?: Pipeline[K] }): void {
    if (operator === '2>&1') return;
    const refusal = refusedOperators[operator];
    if (refusal !== undefined) throw new CommandError(refusal, 2);
    const target = this.#token();
    if (target?.kind !== 'word') throw new CommandError(`syntax error: ${operator} needs a name after it`, 2);
    if (operator === '<<<') parts.input = `${target.text}\n`;
    else if (operator === '<') parts.inputFile = target.text;
    else if (operator.startsWith('>')) parts.outputFile = { path: target.text, appends: operator === '>>' };
    else
      this.#awaited.push({
        end: target.text,
        isIndented: operator === '<<-',
        take: (text) => {
          parts.input = text;
        },
      });
  }

  /** Reads the here-documents of the line that has ended. */
  #takeDocuments(end: string): void {
    if (this.#awaited.length === 0 || end !== '\n') {
      if (this.#awaited.length > 0) this.#skipLine();
      else return;
    }
    const awaited = this.#awaited;
    this.#awaited = [];
    for (const { end, isIndented, take } of awaited) {
      let text = '';
      for (;;) {
        if (this.#at >= this.#text.length)
          throw new CommandError(`the here-document has no end: write ${end} on a line of its own after it`, 2);
        const next = this.#text.indexOf('\n', this.#at);
        const lineEnd = next < 0 ? this.#text.length : next;
        const line = this.#text.slice(this.#at, lineEnd);
        this.#at = lineEnd + 1;
        const shown = isIndented ? line.replace(/^\t+/, '') : line;
        if (shown === end) break;
        text += `${shown}\n`;
      }
      take(text);
    }
  }

  #skipLine(): void {
    const next = this.#text.indexOf('\n', this.#at);
    this.#at = next < 0 ? this.#text.length : next + 1;
  }

  #token(): Token | undefined {
    while (/^(?:[ \t]|\\\n)/.test(this.#text.slice(this.#at, this.#at + 2)))
      this.#at += this.#text[this.#at] === '\\' ? 2 : 1;
    if (this.#at >= this.#text.length) return undefined;
    if (this.#text[this.#at] === '#') {
      const end = this.#text.indexOf('\n', this.#at);
      this.#at = end < 0 ? this.#text.length : end;
      return this.#token();
    }
    const operator = operators.find((one) => this.#text.startsWith(one, this.#at));
    if (operator !== undefined) {
      this.#at += operator.length;
      return { kind: 'operator', text: operator };
    }
    return this.#word();
  }

  #word(): Token {
    let text = '';
    for (; this.#at < this.#text.length; this.#at++) {
      const character = this.#text[this.#at]!;
      if (/[\s|;&<>]/.test(character)) break;
      if (character === "'" || character === '"') text += this.#quoted(character);
      else if (character === '\\') {
        this.#at++;
        const next = this.#text[this.#at] ?? '';
        if (next !== '\n') text += next;
      } else text += this.#plain(character);
    }
    return { kind: 'word', text };
  }

  /** Reads up to the closing quote, and stays on it. */
  #quoted(quote: string): string {
    let text = '';
    for (this.#at++; this.#text[this.#at] !== quote; this.#at++) {
      const character = this.#text[this.#at];
      if (character === undefined) throw new CommandError(`a ${quote} is not closed`, 2);
      const next = this.#text[this.#at + 1] ?? '';
      if (quote === '"' && character === '\\' && '"\\$`\n'.includes(next)) {
        this.#at++;
        if (next !== '\n') text += next;
      } else text += quote === '"' ? this.#plain(character) : character;
    }
    return text;
  }

  /** @throws CommandError for a command inside a command */
  #plain(character: string): string {
    if (character === '`' || this.#text.startsWith('$(', this.#at))
      throw new CommandError('a command inside a command is not known here: run it first, and copy its output', 2);
    return character;
  }
}
