/** Reads the files of the API's types, whose comments are the documentation of fields. */

import { readFileSync } from 'node:fs';

/** Returns a file in the sources, or its declarations in a build. A stand-alone `kube-apiserver` has none. */
export function readInstalledDocs(file: string): string | undefined {
  try {
    const ending = import.meta.url.endsWith('.ts') ? 'ts' : 'd.ts';
    return readFileSync(new URL(`../../protocol/api-types/${file}.${ending}`, import.meta.url), 'utf8');
  } catch {
    return undefined;
  }
}
