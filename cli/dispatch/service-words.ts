/**
 * The command lines in the service files that `troupe generate` wrote up to 0.8.0. Those files are stored data, and
 * have their options as they were typed.
 */

/** Returns the words of such a file in today's spelling, and any other words as they are. */
export function migrateServiceWords(words: readonly string[]): string[] {
  const [command, ...rest] = words;
  if (command === 'host') return ['cluster', 'join', ...rest.map((word) => word.replace(/^--release$/, '$&-on-exit'))];
  // The unit for systemd ends each line with `--name NAME --log -`.
  const isOfUnit = words.at(-4) === '--name' && words.slice(-2).join(' ') === '--log -';
  if (command !== 'up' || !isOfUnit || words.some((word) => /^--config(=|$)/.test(word))) return [...words];
  return words.map((word, i) => {
    const value = word === '--cluster' ? words[i + 1] : /^--cluster=(.*)/.exec(word)?.[1];
    return value !== undefined && /[./]/.test(value) ? word.replace('--cluster', '--config') : word;
  });
}
