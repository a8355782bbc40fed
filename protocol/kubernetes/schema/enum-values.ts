/** The values of the fields that have a fixed set of them. */

import { enums } from './enums.ts';
import type { SchemaNode } from './schema.ts';

/** By type and field: `PodSpec restartPolicy`. */
let valuesOfFields: ReadonlyMap<string, readonly string[]> | undefined;

/** Returns the values of a field of an object, or of its items; none if it is no enum. */
export function enumValuesOf(object: SchemaNode | undefined, field: string): readonly string[] {
  valuesOfFields ??= readEnums();
  return valuesOfFields.get(`${object?.name} ${field}`) ?? [];
}

function readEnums(): ReadonlyMap<string, readonly string[]> {
  const values = new Map<string, readonly string[]>();
  for (const line of enums.trim().split('\n')) {
    const [type = '', ...fields] = line.replace(';', '').split(/;? (?=\w+=)/);
    for (const field of fields) {
      const [name = '', words = ''] = field.split('=');
      values.set(
        `${type.slice(type.lastIndexOf('.') + 1)} ${name}`,
        words.split(',').filter((word) => word !== ''),
      );
    }
  }
  return values;
}
