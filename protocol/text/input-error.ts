/** The error for invalid user input: where it is, what is wrong, and what to write instead. */

/** One mistake. */
export interface Mistake {
  /** The file as the user named it, or the option (`--set cluster.nods=3`). */
  file: string;
  /** From 1; absent where the mistake is the file itself. */
  line?: number;
  column?: number;
  /** Path of the field: `story[2].crash.node`. */
  field?: string;
  /** What is wrong, as a sentence without its subject or full stop. */
  what: string;
  /** What to write or do instead. */
  fix?: string;
}

/** Thrown for invalid input, before anything runs. */
export class InputError extends Error {
  override readonly name = 'InputError';
  readonly code: 'bad-input' | 'bad-usage';
  readonly fix: string;
  readonly mistakes: readonly Mistake[];

  constructor(mistakes: readonly Mistake[], code: 'bad-input' | 'bad-usage' = 'bad-input') {
    super(mistakes.map(describeMistake).join('\n'));
    this.code = code;
    this.mistakes = mistakes;
    this.fix = mistakes.find(({ fix }) => fix !== undefined)?.fix ?? '';
  }
}

/** Formats a mistake as `file:line:column: field: what`, with its fix on a second line. */
export function describeMistake({ file, line, column, field, what, fix }: Mistake): string {
  const location = [file, line, column].filter((part) => part !== undefined).join(':');
  const subject = field === undefined || field === '' ? '' : `${field}: `;
  return `${location}: ${subject}${what}${fix === undefined ? '' : `\n    fix: ${fix}`}`;
}
