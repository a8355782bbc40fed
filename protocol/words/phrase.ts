/** The form of the words in which diagrams tell messages, waits and states. */

/** Phrases by the type of a message. `{topic}` stands for the object that it is about. */
export type MessagePhrases = Readonly<Record<string, string | ((body: never, topic: string) => string)>>;

/** Returns the field at a path with dots. */
export function fieldAt(value: unknown, path: string): unknown {
  return path.split('.').reduce((outer, name) => Object(outer)[name], value);
}

/** Fills the gaps of a phrase. A gap without a value is left out, with the colon before it. */
export function fillPhrase(phrase: string, lookUp: (path: string) => unknown): string {
  return phrase.replace(/(:? ?)\{([\w.]+)\}/g, (_, before: string, path: string) => {
    const value = String(lookUp(path) ?? '');
    return value === '' ? '' : before + value;
  });
}
