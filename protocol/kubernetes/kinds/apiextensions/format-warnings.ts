/** The warnings about formats in a definition that no value will be checked against. */

import type { CustomResourceDefinition } from '../../custom-resources/definition.ts';
import { formatCheck } from '../../custom-resources/schema/formats.ts';
import type { StructuralSchema } from '../../custom-resources/structural-schema.ts';
import { quoted } from '../../field-errors.ts';
import { isShared } from './paths.ts';

/** Warns about each use of an unknown format. An update warns only about those that are new. */
export function formatWarnings(crd: CustomResourceDefinition, old: CustomResourceDefinition | undefined): string[] {
  const before = new Set(old && unknownFormats(old));
  return unknownFormats(crd).flatMap((format) => (before.has(format) ? [] : `unrecognized format ${quoted(format)}`));
}

function unknownFormats({ spec: { versions } }: CustomResourceDefinition): string[] {
  const formats: string[] = [];
  const visit = (schema: StructuralSchema | boolean | undefined): void => {
    if (typeof schema !== 'object') return;
    const { type, format, items, allOf = [], anyOf = [], oneOf = [], not, properties = {} } = schema;
    if (format && !isKnown(type, format)) formats.push(format);
    const inner = [items, ...allOf, ...anyOf, ...oneOf, not, ...Object.values(properties), schema.additionalProperties];
    for (const one of inner) visit(one);
  };
  for (const { schema } of isShared(versions, 'schema') ? versions.slice(0, 1) : versions)
    visit(schema?.openAPIV3Schema);
  return formats;
}

function isKnown(type: string | undefined, format: string): boolean {
  if (type === 'integer') return format === 'int32' || format === 'int64';
  if (type === 'number') return format === 'float' || format === 'double';
  return (!type || type === 'string') && formatCheck(format) !== undefined;
}
