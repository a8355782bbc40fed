/**
 * Words that mean something to JavaScript or to a library, and nothing to Kubernetes. Each has a twin that means nothing to
 * anybody, with the same length, form and place in the alphabet. Whatever happens with the twin must happen with the word.
 */

/** Valid as keys of labels. */
export const labelWords = ['constructor', 'toJSON', 'toString', 'hasOwnProperty', 'valueOf'];
/** Valid as keys of ConfigMaps, as names of variables, and in custom resources. */
export const dataWords = ['__proto__', '__keys__', '__defineGetter__'];

const words = [...labelWords, ...dataWords];
const twins = words.map((word) =>
  word.replace(/[a-z](?=(?:__)?$)/i, (last) => String.fromCharCode(last.charCodeAt(0) + 1)),
);

/** Replaces each odd word in a text by its twin. */
export function withTwins(text: string): string {
  return words.reduce((all, word, i) => all.replaceAll(word, twins[i] as string), text);
}
