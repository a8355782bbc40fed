/** The patterns by which Argo CD and Flux choose files. They come from strangers, so they run in linear time. */

import { compileGoRegExp } from '../../../protocol/kubernetes/custom-resources/schema/patterns.ts';

/** Returns whether a path matches. In `include` and `exclude` of Argo CD, a single `*` also `crossesFolders`. */
export function matchesGlob(pattern: string, path: string, crossesFolders = false): boolean {
  const one = crossesFolders ? '.' : '[^/]';
  const signs: Record<string, string> = {
    '**/': crossesFolders ? '.*/' : '(?:.*/)?',
    '**': '.*',
    '*': `${one}*`,
    '?': one,
    '{': '(?:',
    '}': ')',
    ',': pattern.includes('{') ? '|' : ',',
  };
  const source = pattern.replace(
    /\*\*\/?|\[[^[\]]{1,99}\]|\\\W|[*?{},.+^$()|]/g,
    (found) => signs[found] ?? (found.length > 1 ? found.replace('[!', '[^') : `\\${found}`),
  );
  const expression = compileGoRegExp(`^(?:${source})$`);
  return typeof expression !== 'string' && expression.test(path);
}

/** Returns what the last matching line of a `.sourceignore` says about a path from its folder; undefined if none matches. */
export function isIgnoredBy(text: string, path: string): boolean | undefined {
  const lines = text.split('\n').map((line) => line.trim());
  const last = lines.findLast((line) => {
    if (line === '' || line.startsWith('#')) return false;
    const name = line.replace(/^!|\/$/g, '');
    const pattern = name.includes('/') ? name.replace(/^\//, '') : `**/${name}`;
    return matchesGlob(`${pattern}/**`, path) || (!line.endsWith('/') && matchesGlob(pattern, path));
  });
  return last === undefined ? undefined : !last.startsWith('!');
}
