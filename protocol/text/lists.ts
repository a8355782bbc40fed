/** Formats lists of names in a short form: `web-1, -2, -3 … -9`. */

/** Number of names that are listed before the rest is only counted. */
const listedMax = 8;

/** Formats a list of names. The part up to the last dash is left out where the name before has the same. */
export function listNames(names: readonly string[]): string {
  if (isSequence(names)) return `${names[0]} … ${names.at(-1)}`;
  const listed = names.length > listedMax + 1 ? names.slice(0, listedMax) : names;
  const shortNames = listed.map((name, i) => {
    const stem = stemOf(name);
    return stem !== '' && i > 0 && stem === stemOf(listed[i - 1] ?? '') ? name.slice(stem.length) : name;
  });
  const rest = names.length - listed.length;
  return shortNames.join(', ') + (rest > 0 ? ` and ${rest} more` : '');
}

/** Returns the first word of a name up to its last dash; empty without a dash. */
function stemOf(name: string): string {
  const dash = name.split(' ', 1)[0]?.lastIndexOf('-') ?? -1;
  return dash <= 0 ? '' : name.slice(0, dash);
}

/** Returns whether names are numbered in sequence: `node-1, node-2, node-3, node-4`. */
function isSequence(names: readonly string[]): boolean {
  const parts = names.map((name) => /^(|.*\D)(\d+)$/.exec(name));
  const [first] = parts;
  if (names.length < 4 || first === null || first === undefined) return false;
  return parts.every((part, i) => part?.[1] === first[1] && Number(part?.[2]) === Number(first[2]) + i);
}

let collator: Intl.Collator | undefined;

/** Compares names by their numbers: `node-2` comes before `node-10`. */
export function byName(a: string, b: string): number {
  // With options, `localeCompare` makes a new collator for each comparison.
  collator ??= new Intl.Collator('en', { numeric: true });
  return collator.compare(a, b);
}

/** Formats names for a sentence, each in full: `a, b and c`. */
export function joinNames(names: readonly string[]): string {
  return listWords(names, listedMax);
}

/** Joins words with commas and `and`. Beyond `max`, the rest is only counted. */
export function listWords(words: readonly string[], max = words.length): string {
  const shown = words.length > max + 1 ? [...words.slice(0, max), `${words.length - max} more`] : words;
  return shown.length < 2 ? shown.join('') : `${shown.slice(0, -1).join(', ')} and ${shown.at(-1)}`;
}

/** Lists the targets of an action. Of a zone with thousands of nodes, it names the first ones. */
export function listTargets(targets: readonly string[]): string {
  return targets.length > 100 ? listWords(targets, 5) : targets.join(', ');
}
