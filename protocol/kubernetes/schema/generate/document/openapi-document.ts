/** A reader of the OpenAPI document that Kubernetes publishes, `api/openapi-spec/swagger.json`. */

import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { GenerateError } from './generate-error.ts';

/** A schema in the document: a type, one of its fields, or what a list or map holds. */
export interface DocumentSchema {
  readonly $ref?: string;
  readonly description?: string;
  readonly type?: string;
  readonly format?: string;
  readonly properties?: Readonly<Record<string, DocumentSchema>>;
  readonly items?: DocumentSchema;
  readonly additionalProperties?: DocumentSchema;
  readonly required?: readonly string[];
  readonly 'x-kubernetes-group-version-kind'?: readonly GroupVersionKind[];
  readonly 'x-kubernetes-list-type'?: string;
  readonly 'x-kubernetes-list-map-keys'?: readonly string[];
  readonly 'x-kubernetes-map-type'?: string;
  readonly 'x-kubernetes-patch-merge-key'?: string;
  readonly 'x-kubernetes-patch-strategy'?: string;
}

/** The names of a kind. */
export interface GroupVersionKind {
  readonly group: string;
  readonly version: string;
  readonly kind: string;
}

/** The schema of each type, by its full name: `io.k8s.api.core.v1.PodSpec`. */
export type TypeSchemas = Readonly<Record<string, DocumentSchema>>;

const gzipStart = [0x1f, 0x8b];

/** Reads the types of a document, which may be compressed with gzip. @throws GenerateError */
export function readDocument(path: string): TypeSchemas {
  const document = parseJson(path, readText(path));
  const { swagger, definitions } = (document ?? {}) as { swagger?: unknown; definitions?: TypeSchemas };
  if (swagger !== '2.0' || definitions === undefined) {
    throw new GenerateError(
      `${path} is not an OpenAPI 2.0 document. Kubernetes has it as api/openapi-spec/swagger.json`,
    );
  }
  return definitions;
}

function readText(path: string): string {
  try {
    const bytes = readFileSync(path);
    return (gzipStart.every((byte, i) => bytes[i] === byte) ? gunzipSync(bytes) : bytes).toString('utf8');
  } catch (error) {
    throw new GenerateError(`${path} cannot be read: ${(error as Error).message}`);
  }
}

function parseJson(path: string, text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    throw new GenerateError(`${path} is not JSON: ${(error as Error).message}`);
  }
}

/** Returns the full name of the type that a schema refers to; undefined if it describes a value itself. */
export function referenceOf({ $ref }: DocumentSchema): string | undefined {
  return $ref?.slice($ref.lastIndexOf('/') + 1);
}
