/** Reads an application file, and finds its mistakes. */

import type { Files } from '../cluster/files/files.ts';
import { readTextFile } from '../cluster/manifests/manifests.ts';
import { isJsonObject } from '../protocol/json-object.ts';
import { FileError } from '../protocol/text/file-error.ts';
import type { Mistake } from '../protocol/text/input-error.ts';
import { applicationFileSchema } from './application/file/file-format.ts';
import { type KnownFacts, knownFactsOf } from './application/file/known-facts.ts';
import { checkAgainst } from './schema-check.ts';
import { YamlSource } from './yaml-source.ts';

/** Reads an application file. Returns nothing if it adds to `mistakes`. */
export function readApplicationFile(
  file: string,
  files: Files,
  mistakes: Mistake[],
): { text: string; known: KnownFacts } | undefined {
  try {
    const text = readTextFile(file, files);
    const source = new YamlSource(file, text);
    const found = source.mistakes.length > 0 ? source.mistakes : checkApplication(source);
    mistakes.push(...found);
    return found.length > 0 ? undefined : { text, known: knownFactsOf((source.value ?? {}) as never, file) };
  } catch (error) {
    if (!(error instanceof FileError)) throw error;
    mistakes.push({ file, what: error.what, fix: error.fix });
    return undefined;
  }
}

function checkApplication(source: YamlSource): Mistake[] {
  const value = source.value ?? {};
  if (!isJsonObject(value))
    return [source.mistake([], 'must be a map', 'delete the file, and let troupe check write it again')];
  const unnamed = Object.keys(isJsonObject(value.accept) ? value.accept : {}).filter((key) => !/^[^/]+\/./.test(key));
  return [
    ...checkAgainst(applicationFileSchema, source),
    ...unnamed.map((key) =>
      source.mistake(['accept', key], 'does not name a finding', 'write SCENARIO/WORKLOAD, such as rollout/ui', 'key'),
    ),
  ];
}
