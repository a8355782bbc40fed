/** The fields of the API that hold numbers, found in the schema tables, and their largest values. */

import { fieldOf, type SchemaNode, schemaOf } from '../../protocol/kubernetes/schema/schema.ts';

export type FieldPath = readonly (string | number)[];

/** A place for a number in an object. */
export interface NumericField {
  /** Its type and name, such as `Probe.periodSeconds`. */
  readonly name: string;
  readonly path: FieldPath;
  readonly schema: SchemaNode;
  /** Whether the object has the part that the field belongs to. */
  readonly hasParent: boolean;
}

/** Only the server writes the numbers of metadata. The other types repeat the fields of pods, Jobs and JSON schemas. */
const skippedTypes = [
  'ObjectMeta',
  'PodTemplateSpec',
  'JobTemplateSpec',
  'JSONSchemaPropsOrArray',
  'JSONSchemaPropsOrBool',
];
const numericTypes = ['integer', 'number', 'quantity', 'intOrString'];

/** Returns the places for numbers in an object, also in the parts that it does not have. */
export function numericFieldsOf(object: { apiVersion: string; kind: string }): NumericField[] {
  const found: NumericField[] = [];
  const visit = (schema: SchemaNode, value: unknown, field: Omit<NumericField, 'schema'>, above: readonly string[]) => {
    const { type, name = '', fields = {} } = schema;
    if (numericTypes.includes(type)) found.push({ ...field, schema });
    if (above.includes(name)) return;
    const own = (value ?? {}) as Readonly<Record<string | number, unknown>>;
    for (const key of type === 'object' ? Object.keys(fields) : keysOf(schema, own)) {
      const path = [...field.path, key];
      const inner = type === 'object' ? { name: `${name}.${key}`, hasParent: value !== undefined } : field;
      visit(fieldOf(schema, String(key)) as SchemaNode, own[key], { ...inner, path }, name ? [...above, name] : above);
    }
  };
  const schema = schemaOf(object.apiVersion, object.kind);
  if (schema !== undefined) visit(schema, object, { name: '', path: [], hasParent: true }, skippedTypes);
  return found;
}

/** Returns the keys of a list or a map, or one for a new entry. */
function keysOf({ type }: SchemaNode, value: object): FieldPath {
  const keys = Object.keys(value);
  if (type === 'array') return keys.length === 0 ? [0] : keys.map(Number);
  return type !== 'map' ? [] : keys.length === 0 ? ['cpu'] : keys;
}

/** Returns a copy of an object with a value at a path. */
export function withValue<Whole>(whole: Whole, [key, ...rest]: FieldPath, value: unknown): Whole {
  if (key === undefined) return value as Whole;
  const copy = typeof key === 'number' ? [...((whole as unknown[]) ?? [])] : { ...whole };
  return Object.assign(copy as object, { [key]: withValue((copy as never)[key], rest, value) }) as Whole;
}

/** A value that is as large as a field allows, and an ordinary one to compare it with. */
export interface ValuePair {
  readonly ordinary: unknown;
  readonly largest: unknown;
}

/** Above the burst of every controller, so that both values of a pair keep it equally busy. */
const ordinaryNumber = 1000;
/** Where the search for a valid value looks, from the largest 64-bit integer that JSON keeps. */
const ladder = [2 ** 63 - 1024, 2 ** 31 - 1, 32_767, 3600, 100, 1];

/** Returns the largest valid value of a field in each form that it takes: number, percentage or quantity. */
export function largestValues({ type }: SchemaNode, isValid: (value: unknown) => boolean): ValuePair[] {
  const plain = type === 'quantity' ? (number: number) => String(BigInt(number)) : (number: number) => number;
  const forms = type === 'intOrString' ? [plain, (number: number) => `${BigInt(number)}%`] : [plain];
  const pairs = forms.flatMap((form): ValuePair[] => {
    const largest = largestNumber((number) => isValid(form(number)));
    if (largest === undefined) return [];
    return [{ ordinary: form(isValid(form(ordinaryNumber)) ? ordinaryNumber : largest), largest: form(largest) }];
  });
  // A quantity can be larger than any floating-point number.
  const [first] = pairs;
  return type === 'quantity' && first && isValid('9e999') ? [first, { ...first, largest: '9e999' }] : pairs;
}

function largestNumber(isValid: (number: number) => boolean): number | undefined {
  const rung = ladder.findIndex(isValid);
  let low = ladder[rung];
  let high = Math.min(ladder[rung - 1] ?? 0, 2 ** 32 + 1);
  if (low === undefined) return undefined;
  if (!isValid(low + 1)) return low;
  while (high - low > 1) {
    const middle: number = Math.floor((low + high) / 2);
    if (isValid(middle)) low = middle;
    else high = middle;
  }
  return low;
}
