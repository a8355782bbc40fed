/** Splits a script into words and operators. */

/** A word as written, with its quotes, or an operator. */
export interface Token {
  text: string;
  readonly isOperator: boolean;
  /** Whether the script ends inside its quotes, or inside the here-document that it names. */
  isOpen?: boolean;
  /** Of the word after `<<`: the line that ends the here-document, and its text as written. */
  document?: { readonly mark: string; body: string };
}

/** What separates the words of a language. All forms but `wordEnd` are sticky. */
export interface Syntax {
  readonly operatorForm: RegExp;
  readonly wordEnd: RegExp;
  /** The beginnings of words with parentheses. */
  readonly parenthesesForm?: RegExp;
}

const blankForm = /[ \t\r]+|\\\n|#[^\n]*/y;
const bash: Syntax = {
  operatorForm: /&&|\|\||;;|&>>?|\d?(?:>>|>&|<&|>\||<<[<-]?|[<>])|[;|&()\n]/y,
  wordEnd: /[\s;&|<>()]/,
  // `((i++))`, `<(command)` and `list=(a b)`
  parenthesesForm: /\((?=\()|[<>](?=\()|\w+\+?=(?=\()/y,
};

/** Returns the tokens of a script. The word after `<<` becomes the here-document itself, in quotes. */
export function tokenize(text: string, { operatorForm, wordEnd, parenthesesForm }: Syntax = bash): Token[] {
  const tokens: Token[] = [];
  const documents: AwaitedDocument[] = [];
  const endOf = (form: RegExp, at: number) => {
    form.lastIndex = at;
    return form.test(text) ? form.lastIndex : undefined;
  };
  for (let at = 0; at < text.length;) {
    const blankEnd = endOf(blankForm, at);
    if (blankEnd !== undefined) {
      at = blankEnd;
      continue;
    }
    const before = tokens.at(-1)?.text ?? '';
    const open = parenthesesForm && endOf(parenthesesForm, at);
    let end = open === undefined ? undefined : endOfPart(text, open + 1, [')']) + (text[at] === '(' ? 1 : 0);
    // `((a) || b)` is two subshells.
    if (text[at] === '(' && text[(end ?? 0) - 1] !== ')') end = undefined;
    // Between `[[` and `]]`, a regular expression may have parentheses and bars.
    const isPattern = before === '=~' && tokens.at(-3)?.isOperator === false;
    const operatorEnd = end !== undefined || isPattern ? undefined : endOf(operatorForm, at);
    end ??= operatorEnd ?? Math.max(at + 1, endOfWord(text, at, isPattern ? /[\s;]/ : wordEnd));
    const token: Token = { text: text.slice(at, end), isOperator: operatorEnd !== undefined };
    if (end > text.length + 1) token.isOpen = true;
    if (/^\d?<<-?$/.test(before) && !token.isOperator) {
      token.isOpen = true;
      token.document = { mark: token.text.replace(/["'\\]/g, ''), body: '' };
      documents.push({ token, document: token.document, stripsTabs: before.endsWith('-') });
    }
    tokens.push(token);
    at = end;
    if (token.text === '\n') for (const one of documents.splice(0)) at = readDocument(text, at, one);
  }
  for (const { token } of documents) token.text = "''";
  return tokens;
}

/** A here-document that begins on the next line. */
interface AwaitedDocument extends Required<Pick<Token, 'document'>> {
  readonly token: Token;
  readonly stripsTabs: boolean;
}

/** Reads a here-document into its token, and returns where it ends. */
function readDocument(text: string, from: number, { token, document, stripsTabs }: AwaitedDocument): number {
  let at = from;
  while (at < text.length && token.isOpen) {
    const end = text.indexOf('\n', at) + 1 || text.length + 1;
    const line = text.slice(at, end - 1).replace(stripsTabs ? /^\t+/ : /^/, '');
    if (line === document.mark) token.isOpen = false;
    else document.body += `${line}\n`;
    at = end;
  }
  const { mark, body } = document;
  token.text = mark === token.text ? inDoubleQuotes(body) : `'${body.replaceAll("'", "'\\''")}'`;
  return at;
}

/** Returns a word that expands as a here-document does, in which a double quote is an ordinary character. */
function inDoubleQuotes(body: string): string {
  let word = '';
  for (let at = 0; at < body.length;) {
    const end = /["']/.test(body.charAt(at)) || body.startsWith("$'", at) ? at + 1 : endOfPart(body, at);
    const part = body.slice(at, end);
    word += part === '"' ? '\\"' : part === '\\"' ? '\\\\\\"' : part;
    at = end;
  }
  return `"${word}"`;
}

function endOfWord(text: string, from: number, ends: RegExp): number {
  let at = from;
  while (at < text.length && !ends.test(text.charAt(at))) at = endOfPart(text, at);
  return at;
}

/**
 * Returns where a part of a word ends: a character, an escape, a quoted text, `$(…)` or `${…}`. That is Infinity if it
 * is not closed.
 *
 * @param open what closes the parts that have begun before
 */
export function endOfPart(text: string, from: number, open: string[] = []): number {
  let at = from;
  do {
    const c = text.charAt(at++);
    const closer = open.at(-1);
    if (c === closer?.at(-1)) open.pop();
    else if (closer === "'") continue;
    else if (c === '\\') at++;
    else if (closer === '`' || closer === "$'") continue;
    else if (c === '$' && /[({]/.test(text.charAt(at))) open.push(text.charAt(at++) === '(' ? ')' : '}');
    else if (c === '$' && text[at] === "'" && closer !== '"') open.push(c + text.charAt(at++));
    else if (c === '"' || c === '`' || (c === "'" && closer !== '"')) open.push(c);
    else if (c === '(' && closer === ')') open.push(')');
    else if (c === '#' && closer === ')' && /\s/.test(text.charAt(at - 2))) at = text.indexOf('\n', at) + 1 || at;
  } while (open.length > 0 && at < text.length);
  return open.length > 0 ? Number.POSITIVE_INFINITY : at;
}
