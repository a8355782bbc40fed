/** What Helm loads to validate the values of a chart: the documents that its `values.schema.json` refers to. */

import { tryParseJson } from '../../../protocol/json-object.ts';

/** Helm has these built in. */
const metaSchema =
  /^https?:\/\/json-schema\.org\/(schema|draft-0[467]\/schema|draft\/20(19-09|20-12)\/(schema|meta\/[a-z-]+))$/;

/** Returns the addresses of servers in a schema, and whether it has references that may lead to files. */
export function referencesOfSchema(content: Uint8Array): { remote: string[]; hasLocal: boolean } {
  const references = new Set<string>();
  const pending = [tryParseJson(new TextDecoder().decode(content))];
  while (pending.length > 0) {
    const value = pending.pop();
    for (const [key, inner] of typeof value === 'object' && value !== null ? Object.entries(value) : []) {
      if (typeof inner !== 'string') pending.push(inner);
      else if (/^\$(ref|dynamicRef|recursiveRef|schema)$/.test(key)) references.add(inner.split('#', 1)[0] ?? '');
    }
  }
  const loaded = [...references].filter((one) => one !== '' && !metaSchema.test(one) && !one.startsWith('urn:'));
  const remote = loaded.filter((one) => /^https?:\/\//i.test(one));
  return { remote, hasLocal: remote.length < loaded.length };
}
