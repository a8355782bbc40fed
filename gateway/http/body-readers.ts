/** The gateway's readers of request bodies in YAML and protobuf. */

import type { HttpRequest } from '../../protocol/rest/http.ts';
import { parseJson } from '../../protocol/rest/json/parse-json.ts';
import { type BodyReaders, contentType, readYamlAsJson } from '../../protocol/rest/request-body.ts';
import { parseYaml } from '../json/yaml-text.ts';
import { readEnvelope } from '../protobuf/envelope.ts';
import { layoutOfKind } from '../protobuf/layout.ts';

/** Returns whether protobuf has a message for a kind. */
export function hasMessage(apiVersion: string, kind: string): boolean {
  return layoutOfKind(apiVersion, kind) !== undefined;
}

const withoutYaml: BodyReaders = { readYaml: parseJson, readEnvelope, hasMessage };

/** Returns the readers for a request. A body in YAML is read in advance, while other requests are served. */
export async function bodyReadersOf(request: HttpRequest): Promise<BodyReaders> {
  if (!contentType(request).endsWith('yaml')) return withoutYaml;
  const text = new TextDecoder().decode(request.body);
  const parsed = readYamlAsJson(text) ?? (await parseYaml(text));
  return { ...withoutYaml, readYaml: () => parsed };
}
