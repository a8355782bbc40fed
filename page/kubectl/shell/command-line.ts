/** Reads what a user types or pastes: quotes, pipes, here-documents, prompts and several lines at once. */

import { type Syntax, type Token, tokenize } from '../../../actors/programs/shell/tokens.ts';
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

/** There are no subshells here, so parentheses need no quotes. */
const syntax: Syntax = { operatorForm: /&&|\|\||<<[<-]?|>>|2>&1|2?>|[<|;&\n]/y, wordEnd: /[\s|;&<>]/ };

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
export function* parseCommandLine(text: string): Generator<Pipeline, void> {
  // Prompts are often copied with commands.
  const tokens = tokenize(text.replaceAll(/^[ \t]*\$[ \t]+/gm, '').replaceAll('\r\n', '\n'), syntax);
  let condition: Pipeline['condition'] = ';';
  while (tokens.length > 0) {
    const pipeline = takePipeline(tokens);
    if (pipeline !== undefined) yield { ...pipeline, condition };
    const end = tokens.shift()?.text;
    condition = end === '&&' || end === '||' ? end : ';';
  }
}

type Redirections = Pick<Pipeline, 'input' | 'inputFile' | 'outputFile'>;

/** Takes the tokens up to the operator that ends a pipeline. Returns undefined for one without a command. */
function takePipeline(tokens: Token[]): Omit<Pipeline, 'condition'> | undefined {
  let words: string[] = [];
  const commands = [{ words }];
  let redirections: Redirections = {};
  for (let token = tokens[0]; token !== undefined; token = tokens[0]) {
    const { text, isOperator } = token;
    const isContinued = text === '\n' && commands.length > 1 && words.length === 0;
    if (isOperator && !isContinued && [';', '\n', '&&', '||'].includes(text)) break;
    tokens.shift();
    if (!isOperator) words.push(unquote(text));
    else if (text === '|') {
      words = [];
      commands.push({ words });
    } else if (!isContinued && text !== '2>&1') redirections = { ...redirections, ...redirect(text, tokens.shift()) };
  }
  if (commands.length === 1 && words.length === 0) return undefined;
  if (commands.some((command) => command.words.length === 0))
    throw new CommandError("syntax error near unexpected token '|'", 2);
  return { ...redirections, commands };
}

function redirect(operator: string, target: Token | undefined): Redirections {
  const refusal = refusedOperators[operator];
  if (refusal !== undefined) throw new CommandError(refusal, 2);
  if (target?.isOperator !== false) throw new CommandError(`syntax error: ${operator} needs a name after it`, 2);
  const { document, isOpen } = target;
  if (document !== undefined && isOpen)
    throw new CommandError(`the here-document has no end: write ${document.mark} on a line of its own after it`, 2);
  if (document !== undefined) return { input: document.body };
  const path = unquote(target.text);
  if (operator === '<<<') return { input: `${path}\n` };
  return operator === '<' ? { inputFile: path } : { outputFile: { path, appends: operator === '>>' } };
}

/** Returns a word without its quotes and escapes. Nothing is expanded. @throws CommandError */
function unquote(word: string): string {
  let text = '';
  let quote: string | undefined;
  for (let at = 0; at < word.length; at++) {
    const character = word.charAt(at);
    const next = word.charAt(at + 1);
    if (character === quote) quote = undefined;
    else if (quote === "'") text += character;
    else if (quote === undefined && `'"`.includes(character)) quote = character;
    else if (character === '\\' && (quote === undefined || '"\\$`\n'.includes(next))) {
      at++;
      if (next !== '\n') text += next;
    } else if (character === '`' || (character === '$' && next === '('))
      throw new CommandError('a command inside a command is not known here: run it first, and copy its output', 2);
    else text += character;
  }
  if (quote !== undefined) throw new CommandError(`a ${quote} is not closed`, 2);
  return text;
}
