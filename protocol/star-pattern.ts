/** Patterns with `*`, as images, shells and stories have them. A regular expression with many stars would backtrack for ages. */

/** A pattern in which each `*` stands for any text, even an empty one. */
export class StarPattern {
  // Plain fields, since a saved run can have patterns.
  readonly parts: readonly string[];
  readonly ignoresCase: boolean;

  constructor(pattern: string, { ignoresCase = false } = {}) {
    this.parts = (ignoresCase ? pattern.toLowerCase() : pattern).split('*');
    this.ignoresCase = ignoresCase;
  }

  /** Returns whether the whole text matches. */
  test(given: string): boolean {
    const { parts } = this;
    const text = this.ignoresCase ? given.toLowerCase() : given;
    const first = parts[0] as string;
    if (parts.length === 1) return text === first;
    if (!text.startsWith(first)) return false;
    let from = first.length;
    for (let i = 1; i < parts.length - 1; i++) {
      const part = parts[i] as string;
      const at = text.indexOf(part, from);
      if (at < 0) return false;
      from = at + part.length;
    }
    const last = parts.at(-1) as string;
    return text.length - from >= last.length && text.endsWith(last);
  }
}

/** Returns whether a name matches a pattern in which `*` stands for any text. */
export function matchesPattern(pattern: string, name: string): boolean {
  return new StarPattern(pattern).test(name);
}
