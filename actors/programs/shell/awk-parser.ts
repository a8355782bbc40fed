/** A parser for the programs of `awk`: rules with patterns, statements and expressions. */

/** An expression. */
export type AwkExpression =
  | { kind: 'number'; value: number }
  | { kind: 'text'; value: string }
  | { kind: 'pattern'; source: string }
  | { kind: 'variable'; name: string }
  | { kind: 'field'; of: AwkExpression }
  | { kind: 'element'; name: string; key: AwkExpression }
  | { kind: 'call'; name: string; args: readonly AwkExpression[] }
  | { kind: 'unary'; operator: string; of: AwkExpression }
  | { kind: 'binary'; operator: string; left: AwkExpression; right: AwkExpression }
  | { kind: 'choice'; test: AwkExpression; then: AwkExpression; otherwise: AwkExpression }
  | { kind: 'assign'; operator: string; to: AwkExpression; value: AwkExpression }
  | { kind: 'step'; by: number; isAfter: boolean; of: AwkExpression };

/** A statement. */
export type AwkStatement =
  | { kind: 'block'; body: readonly AwkStatement[] }
  | { kind: 'print'; args: readonly AwkExpression[]; isFormatted: boolean }
  | { kind: 'if'; test: AwkExpression; then: AwkStatement; otherwise?: AwkStatement }
  | { kind: 'while'; test: AwkExpression; body: AwkStatement; after?: AwkExpression }
  | { kind: 'each'; name: string; list: string; body: AwkStatement }
  | { kind: 'jump'; to: 'next' | 'exit' | 'break' | 'continue'; value?: AwkExpression }
  | { kind: 'delete'; name: string; key?: AwkExpression }
  | { kind: 'do'; expression: AwkExpression };

/** A rule: a pattern, or a range of two, and what is done for each line. Without an action the line is printed. */
export interface AwkRule {
  when: 'BEGIN' | 'END' | readonly AwkExpression[];
  action: AwkStatement | undefined;
}

const tokenForm =
  /[ \t\r]+|\\\n|#[^\n]*|(\n)|("(?:\\.|[^"\\])*")|(\d+(?:\.\d*)?(?:[eE][-+]?\d+)?|\.\d+)|([A-Za-z_]\w*)|(\+\+|--|&&|\|\||[-+*/%^=!<>]=|!~|[-+*/%^=!<>~?:,;(){}[\]$])/y;

/** Parses a program. @throws Error for a syntax that is not supported */
export function parseAwk(text: string): AwkRule[] {
  return new AwkParser(text).parse();
}

class AwkParser {
  #at = 0;
  #token = '';
  readonly #text: string;

  constructor(text: string) {
    this.#text = text;
    this.#advance();
  }

  parse(): AwkRule[] {
    const rules: AwkRule[] = [];
    for (this.#skipEnds(); this.#token !== ''; this.#skipEnds()) rules.push(this.#rule());
    return rules;
  }

  /** Reads the next token. A `/` is a division there, and `pattern` reads it where an operand is expected. */
  #advance(): string {
    const before = this.#token;
    for (;;) {
      if (this.#at >= this.#text.length) {
        this.#token = '';
        return before;
      }
      tokenForm.lastIndex = this.#at;
      const found = tokenForm.exec(this.#text);
      if (found === null) throw new Error(`unexpected ${this.#text.slice(this.#at, this.#at + 10)}`);
      this.#at = tokenForm.lastIndex;
      const [all, ...parts] = found;
      if (parts.every((part) => part === undefined)) continue;
      this.#token = all;
      return before;
    }
  }

  #skip(token: string): boolean {
    if (this.#token !== token) return false;
    this.#advance();
    return true;
  }

  #expect(token: string): void {
    if (!this.#skip(token)) throw new Error(`expected ${token} before ${this.#token || 'the end'}`);
  }

  #skipEnds(): void {
    while (this.#token === ';' || this.#token === '\n') this.#advance();
  }

  #rule(): AwkRule {
    if (this.#token === 'BEGIN' || this.#token === 'END') {
      const when = this.#advance() as 'BEGIN' | 'END';
      return { when, action: this.#block() };
    }
    const when: AwkExpression[] = [];
    if (this.#token !== '{') when.push(this.#expression());
    if (this.#skip(',')) when.push(this.#expression());
    return { when, action: this.#token === '{' ? this.#block() : undefined };
  }

  #block(): AwkStatement {
    this.#expect('{');
    const body: AwkStatement[] = [];
    for (this.#skipEnds(); this.#token !== '}'; this.#skipEnds()) {
      if (this.#token === '') throw new Error('expected } before the end');
      body.push(this.#statement());
    }
    this.#advance();
    return { kind: 'block', body };
  }

  #statement(): AwkStatement {
    const token = this.#token;
    if (token === '{') return this.#block();
    if (this.#skip('if')) return this.#condition();
    if (this.#skip('while')) {
      this.#expect('(');
      const test = this.#expression();
      this.#expect(')');
      return { kind: 'while', test, body: this.#statementAfterLine() };
    }
    if (this.#skip('for')) return this.#loop();
    if (this.#skip('print')) return { kind: 'print', args: this.#printed(), isFormatted: false };
    if (this.#skip('printf')) return { kind: 'print', args: this.#printed(), isFormatted: true };
    if (token === 'next' || token === 'exit' || token === 'break' || token === 'continue') {
      this.#advance();
      const hasValue = token === 'exit' && !this.#isAtEnd();
      return hasValue ? { kind: 'jump', to: token, value: this.#expression() } : { kind: 'jump', to: token };
    }
    if (this.#skip('delete')) {
      const name = this.#advance();
      if (!this.#skip('[')) return { kind: 'delete', name };
      const key = this.#key();
      return { kind: 'delete', name, key };
    }
    return { kind: 'do', expression: this.#expression() };
  }

  #isAtEnd(): boolean {
    return ['', ';', '\n', '}'].includes(this.#token);
  }

  #statementAfterLine(): AwkStatement {
    while (this.#token === '\n') this.#advance();
    return this.#statement();
  }

  #condition(): AwkStatement {
    this.#expect('(');
    const test = this.#expression();
    this.#expect(')');
    const then = this.#statementAfterLine();
    const at = this.#at;
    const token = this.#token;
    this.#skipEnds();
    if (this.#skip('else')) return { kind: 'if', test, then, otherwise: this.#statementAfterLine() };
    this.#at = at;
    this.#token = token;
    return { kind: 'if', test, then };
  }

  #loop(): AwkStatement {
    this.#expect('(');
    const first = this.#token === ';' ? undefined : this.#expression();
    if (first?.kind === 'binary' && first.operator === 'in' && this.#skip(')')) {
      const [name, list] = [first.left, first.right].map((one) => (one.kind === 'variable' ? one.name : ''));
      return { kind: 'each', name: name ?? '', list: list ?? '', body: this.#statementAfterLine() };
    }
    this.#expect(';');
    const test: AwkExpression = this.#token === ';' ? { kind: 'number', value: 1 } : this.#expression();
    this.#expect(';');
    const after = this.#token === ')' ? undefined : this.#expression();
    this.#expect(')');
    const loop: AwkStatement = { kind: 'while', test, body: this.#statementAfterLine(), ...(after && { after }) };
    return { kind: 'block', body: first === undefined ? [loop] : [{ kind: 'do', expression: first }, loop] };
  }

  /** Parses the arguments of `print`. A `>` in them would be a redirection. */
  #printed(): AwkExpression[] {
    const at = this.#at;
    const token = this.#token;
    if (this.#skip('(')) {
      const listed = [this.#expression()];
      while (this.#skip(',')) listed.push(this.#expression());
      if (this.#skip(')') && this.#isAtEnd()) return listed;
      this.#at = at;
      this.#token = token;
    }
    const args: AwkExpression[] = [];
    while (!this.#isAtEnd()) {
      args.push(this.#expression());
      if (!this.#skip(',')) break;
    }
    const last = args.at(-1);
    if (last?.kind === 'binary' && last.operator === '>') throw new Error('redirections are not simulated');
    if (!this.#isAtEnd()) throw new Error(`unexpected ${this.#token}`);
    return args;
  }

  #expression(): AwkExpression {
    const left = this.#binary(0);
    if (this.#skip('?')) {
      const then = this.#expression();
      this.#expect(':');
      return { kind: 'choice', test: left, then, otherwise: this.#expression() };
    }
    if (!/^[-+*/%^]?=$/.test(this.#token)) return left;
    const operator = this.#advance().slice(0, -1);
    return { kind: 'assign', operator, to: left, value: this.#expression() };
  }

  /** Parses binary operators of at least this level. Two operands without an operator are joined. */
  #binary(level: number): AwkExpression {
    const operators = levels[level];
    if (operators === undefined) return this.#unary();
    let left = this.#binary(level + 1);
    for (;;) {
      if (operators.length === 0 && /^["\w.$(]/.test(this.#token) && this.#token !== 'in') {
        left = { kind: 'binary', operator: ' ', left, right: this.#binary(level + 1) };
      } else if (operators.includes(this.#token)) {
        const operator = this.#advance();
        left = { kind: 'binary', operator, left, right: this.#binary(level + 1) };
      } else return left;
    }
  }

  #unary(): AwkExpression {
    if (this.#token === '!' || this.#token === '-' || this.#token === '+') {
      const operator = this.#advance();
      return { kind: 'unary', operator, of: this.#unary() };
    }
    if (this.#token === '++' || this.#token === '--') {
      const by = this.#advance() === '++' ? 1 : -1;
      return { kind: 'step', by, isAfter: false, of: this.#operand() };
    }
    const of = this.#operand();
    if (this.#token !== '++' && this.#token !== '--') return of;
    return { kind: 'step', by: this.#advance() === '++' ? 1 : -1, isAfter: true, of };
  }

  #operand(): AwkExpression {
    const token = this.#token;
    if (token === '/' || token === '/=') return this.#pattern(token);
    this.#advance();
    if (token === '(') {
      const inner = this.#expression();
      this.#expect(')');
      return inner;
    }
    if (token === '$') return { kind: 'field', of: this.#operand() };
    if (token.startsWith('"')) return { kind: 'text', value: unescapeAwk(token.slice(1, -1)) };
    if (/^[\d.]/.test(token)) return { kind: 'number', value: Number(token) };
    if (!/^[A-Za-z_]/.test(token)) throw new Error(`unexpected ${token || 'end'}`);
    if (/^(getline|func|function)$/.test(token)) throw new Error(`${token} is not simulated`);
    if (this.#skip('[')) return { kind: 'element', name: token, key: this.#key() };
    if (!this.#skip('(')) return token === 'length' ? call(token, []) : { kind: 'variable', name: token };
    const args: AwkExpression[] = [];
    while (!this.#skip(')')) {
      if (args.length > 0) this.#expect(',');
      args.push(this.#expression());
    }
    return call(token, args);
  }

  #key(): AwkExpression {
    const key = this.#expression();
    this.#expect(']');
    return key;
  }

  #pattern(token: string): AwkExpression {
    const from = this.#at - token.length + 1;
    const [all = '', source = ''] = /^((?:\\.|\[[^\]\n]*\]|[^/\\\n[])*)\//.exec(this.#text.slice(from)) ?? [];
    if (all === '') throw new Error('unterminated pattern');
    this.#at = from + all.length;
    this.#advance();
    return { kind: 'pattern', source: source.replaceAll('\\/', '/') };
  }
}

const call = (name: string, args: readonly AwkExpression[]): AwkExpression => ({ kind: 'call', name, args });

/** The binary operators by level, the weakest first. The empty level joins texts. */
const levels: readonly (readonly string[])[] = [
  ['||'],
  ['&&'],
  ['in'],
  ['~', '!~'],
  ['<', '<=', '==', '!=', '>', '>='],
  [],
  ['+', '-'],
  ['*', '/', '%'],
  ['^'],
];

/** Replaces the escapes of a text. */
export function unescapeAwk(text: string): string {
  return text.replace(/\\(.)/gs, (_all, c: string) => ({ n: '\n', t: '\t', r: '\r' })[c] ?? c);
}
