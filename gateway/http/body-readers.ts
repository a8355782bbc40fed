/** The formats of a request to the gateway, which reads YAML without holding up other requests. */

import { allFormats } from '../../protocol/rest/all-formats.ts';
import type { Formats } from '../../protocol/rest/api-core.ts';
import type { HttpRequest } from '../../protocol/rest/http.ts';
import { contentType, readYamlAsJson } from '../../protocol/rest/request-body.ts';
import { parseYaml } from '../json/yaml-text.ts';

/** Returns the formats for a request. A body in YAML is read in advance, while other requests are served. */
export async function formatsOf(request: HttpRequest): Promise<Formats> {
  if (!contentType(request).endsWith('yaml')) return allFormats;
  const text = new TextDecoder().decode(request.body);
  const parsed = readYamlAsJson(text) ?? (await parseYaml(text));
  return { ...allFormats, readYaml: () => parsed };
}
