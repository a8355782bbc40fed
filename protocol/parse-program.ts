/** The annotation of a pod with the program of its main containers. */

import type { ContainerProgram } from './container-program.ts';
import { findSchemaError } from './find-schema-error.ts';
import { isJsonObject, tryParseJson } from './json-object.ts';
import { programSchema } from './program-schema.ts';

/** Parses the annotation, such as `{"exitAfterMs": 30000}`. Returns an error text if it is invalid. */
export function parseProgram(text: string): ContainerProgram | string {
  const value = tryParseJson(text);
  if (!isJsonObject(value)) return 'must be a JSON object such as {"exitAfterMs": 30000}';
  return findSchemaError(programSchema, value) ?? value;
}
