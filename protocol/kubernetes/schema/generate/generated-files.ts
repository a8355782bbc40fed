/** The files that the program makes, with their text. */

import { spawnSync } from 'node:child_process';
import { join, resolve } from 'node:path';
import { GenerateError } from './document/generate-error.ts';
import { readDocument } from './document/openapi-document.ts';
import { GoSources } from './go/go-sources.ts';
import { apiModel } from './tables/api-model.ts';
import { enumTable } from './tables/enum-table.ts';
import { fieldTable } from './tables/field-table.ts';
import { messageTable } from './tables/message-table.ts';
import { openApiMessageTable } from './tables/openapi-messages.ts';
import { resourceTable } from './tables/resource-table.ts';
import { typeDeclarations } from './tables/type-declarations.ts';
import { valueFieldTable } from './tables/value-fields.ts';

/** The root folder of this project. */
export const root = join(import.meta.dirname, '..', '..', '..', '..');

/**
 * Makes all files from an OpenAPI document and a checkout of Kubernetes's sources. The default is the checkout that
 * contains the document. Returns their texts by path from the root. @throws GenerateError
 */
export function generatedFiles(document: string, checkout = checkoutAround(document)): ReadonlyMap<string, string> {
  const api = apiModel(readDocument(document), new GoSources(checkout));
  const texts = new Map([
    ['protocol/kubernetes/schema/resources.ts', resourceTable(checkout)],
    ['protocol/kubernetes/schema/openapi-fields.ts', fieldTable(api)],
    ['protocol/kubernetes/schema/protobuf-messages.ts', messageTable(api)],
    ['protocol/kubernetes/schema/enums.ts', enumTable(api)],
    ['protocol/kubernetes/schema/openapi-messages.ts', openApiMessageTable(checkout)],
    ['protocol/kubernetes/schema/value-fields.ts', valueFieldTable(api)],
    ...typeDeclarations(api.schemas),
  ]);
  return new Map([...texts].map(([path, text]) => [path, format(path, text)]));
}

/** Formats a source text and sorts its imports, as the linter wants it. */
function format(path: string, text: string): string {
  const biome = join(root, 'node_modules', '.bin', 'biome');
  const { status, stdout, stderr } = spawnSync(
    biome,
    ['check', '--write', '--linter-enabled=false', `--stdin-file-path=${path}`],
    {
      cwd: root,
      input: text,
      encoding: 'utf8',
      maxBuffer: 1 << 26,
    },
  );
  if (status === 0) return stdout;
  throw new GenerateError(`biome cannot format ${path}; run npm install first. It says: ${stderr}`);
}

const placeOfDocument = /[/\\]api[/\\]openapi-spec[/\\][^/\\]+$/;

/** Returns the root folder of the checkout that contains an OpenAPI document. @throws GenerateError if there is none */
function checkoutAround(document: string): string {
  const path = resolve(document);
  if (placeOfDocument.test(path)) return path.replace(placeOfDocument, '');
  throw new GenerateError(
    `${document} has no protobuf field numbers and no allowed values: name a checkout of Kubernetes's sources too, such as that of
  git clone --depth 1 --branch v1.36.0 https://github.com/kubernetes/kubernetes`,
  );
}
