/**
 * What Go's YAML package reads although the specification forbids it. kubectl, Helm and Kustomize use that package, so
 * published manifests rely on this.
 */

import { type Document, Lexer, type Node, parse, visit } from 'yaml';

/** The members of the package's lexer that are used here. Its declarations call them private. */
interface LexerInternals {
  /** How far a line must be indented to continue the present value. */
  indentNext: number;
  flowLevel: number;
  lex(text: string): Generator<string, void>;
  peek(count: number): string;
  parseQuotedScalar(): Generator<string, string | null>;
  parseFlowCollection(): Generator<string, string | null>;
  pushIndicators(): Generator<string, number>;
}

/**
 * Returns a text with separators that kubectl takes as such: before a comment, and before the byte order mark of a file
 * that was appended. The length stays, and so do all positions.
 */
export function withPlainSeparators(text: string): string {
  return text.replace(/^---#./gm, '--- #').replace(/^---(\r?\n)\ufeff/gm, '--- $1');
}

/** Returns a text in which a `|` or `>` that is indented like its key, in the line below it, follows that key. */
export function withBlockHeadersInPlace(text: string): string {
  const header = /^( {0,99})([^\s#-][^\n]{0,300}:)(\r?\n\1)([|>][-+]?)$/gm;
  return text.replace(header, (_, indent, key, gap, mark) => `${indent}${key}${' '.repeat(gap.length)}${mark}`);
}

/** Reads quotes and brackets up to their ends, however their lines are indented, and `[-]` as a list with a dash. */
export class GoLexer extends (Lexer as unknown as new () => LexerInternals) {
  override parseQuotedScalar() {
    return this.#atAnyIndent(super.parseQuotedScalar());
  }

  override parseFlowCollection() {
    return this.#atAnyIndent(super.parseFlowCollection());
  }

  override *pushIndicators() {
    return this.flowLevel > 0 && /^-[,\]}]/.test(this.peek(2)) ? 0 : yield* super.pushIndicators();
  }

  *#atAnyIndent(lexemes: Generator<string, string | null>) {
    const { indentNext } = this;
    this.indentNext = 0;
    const next = yield* lexemes;
    this.indentNext = indentNext;
    return next;
  }
}

/** Accepts a comment without a space before it, and `\'` in double quotes. `text` is what the document was read from. */
export function withoutHarmlessErrors(document: Document<Node>, text: string): Document<Node> {
  const quoteError = "Invalid escape sequence \\'";
  const hasQuotes = document.errors.some(({ message }) => message === quoteError);
  document.errors = document.errors.filter(
    ({ message }) => message !== quoteError && !message.startsWith('Comments must be separated'),
  );
  if (!hasQuotes || document.errors.length > 0) return document;
  visit(document, {
    Scalar(_, scalar) {
      const source = text.slice(scalar.range?.[0], scalar.range?.[1]);
      if (scalar.type === 'QUOTE_DOUBLE' && source.includes("\\'"))
        scalar.value = parse(source.replace(/\\./g, (pair) => (pair === "\\'" ? "'" : pair)));
    },
  });
  return document;
}
