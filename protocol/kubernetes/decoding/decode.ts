/**
 * The decoder of objects from clients: it reports unknown fields, refuses values of a wrong type and makes the rest
 * canonical.
 */

import { setField } from '../../copy-object.ts';
import { keysOf } from '../../large-maps.ts';
import { canonicalRfc3339, isPlainTime, isRfc3339 } from '../../time.ts';
import { canonicalBase64, findBase64Error } from '../base64.ts';
import { canonicalQuantity, inThousandths, QuantityError } from '../quantity.ts';
import { type SchemaNode, schemaOf } from '../schema/schema.ts';
import { disabledFieldsOf, vanishesEmpty } from './disabled-fields.ts';
import { timeProblem } from './time-problem.ts';

/** The result of decoding an object. */
export interface DecodedObject<T = unknown> {
  /**
   * The object without unknown fields and nulls, and with quantities, times and bytes in canonical form. It is the input
   * itself if nothing had to change.
   */
  readonly object: T;
  /** The errors of strict field validation, in the order of the fields: `unknown field "spec.foo"`. */
  readonly unknownFields: readonly string[];
  /** Why the object cannot be decoded, in the words of Go's decoder. Absent if it can. */
  readonly typeError?: string;
  /** The field of `typeError`, as strict validation writes it. Go's own message leaves out list indexes. */
  readonly typeErrorField?: string;
}

type Fields = Record<string, unknown>;

/** The path to the value that is being decoded. Each object, map or list has one position, whose `step` moves on. */
interface FieldPosition {
  readonly parent: FieldPosition | undefined;
  /** A field's name, a map's key or a list index. */
  step: string | number;
  /** The type that has the field. Empty for a step into a map or a list. */
  readonly owner: string;
}

/** The problems found so far. Only the first type error is kept. */
interface DecodeProblems {
  readonly unknownFields: string[];
  typeError: string | undefined;
  typeErrorField: string;
}

/**
 * The decoded form of the valid values that many writes share, by the name of their type. A controller uses one spec for
 * all its pods, and writes all endpoints of a Service when one has changed.
 */
const sharedValues = new Map<string | undefined, WeakMap<Fields, Fields>>(
  ['PodSpec', 'Endpoint', 'EndpointAddress'].map((name) => [name, new WeakMap()]),
);

/**
 * Decodes an object by the schema of its kind. An object of an unknown kind is returned as it is.
 *
 * `before` is an object of the same kind that was decoded earlier. Values that are the same by reference are not
 * decoded again.
 */
export function decodeObject<T extends { apiVersion: string; kind: string }>(input: T, before?: T): DecodedObject<T> {
  const schema = schemaOf(input.apiVersion, input.kind);
  return schema === undefined ? { object: input, unknownFields: [] } : decodeBySchema(input, schema, before);
}

/** Decodes a value by a schema, as `decodeObject` does for a whole object. */
export function decodeBySchema<T extends object>(input: T, schema: SchemaNode, before?: T): DecodedObject<T> {
  const problems: DecodeProblems = { unknownFields: [], typeError: undefined, typeErrorField: '' };
  const object = decodeFields(input as Fields, schema, undefined, problems, before as Fields | undefined) as T;
  const { unknownFields, typeError, typeErrorField } = problems;
  return typeError === undefined ? { object, unknownFields } : { object, unknownFields, typeError, typeErrorField };
}

/** Returns the fields of an object that its kind does not have, as strict field validation does. */
export function unknownFields(object: { apiVersion: string; kind: string }): readonly string[] {
  return decodeObject(object).unknownFields;
}

/** Returns the message of the BadRequest for an object that cannot be decoded. */
export function decodingErrorMessage(kind: string, version: string, problem: string): string {
  return `${kind} in version "${version}" cannot be handled as a ${kind}: ${problem}`;
}

/** Joins the errors of strict validation into one problem for `decodingErrorMessage`. */
export function strictDecodingError(complaints: readonly string[]): string {
  return `strict decoding error: ${complaints.join(', ')}`;
}

function decodeValue(
  value: unknown,
  node: SchemaNode,
  position: FieldPosition,
  problems: DecodeProblems,
  before: unknown,
): unknown {
  switch (node.type) {
    case 'object':
      if (!isRecord(value)) return isOtherForm(value, node) ? value : recordWrongType(value, node, position, problems);
      return sharedValues.has(node.name)
        ? decodeShared(value, node, position, problems)
        : decodeFields(value, node, position, problems, isRecord(before) ? before : undefined);
    case 'map':
      return isRecord(value)
        ? decodeMap(value, node, position, problems)
        : recordWrongType(value, node, position, problems);
    case 'array':
      return Array.isArray(value)
        ? decodeList(value, node, position, problems, Array.isArray(before) ? before : [])
        : recordWrongType(value, node, position, problems);
    default:
      return decodeScalar(value, node, position, problems);
  }
}

/**
 * Returns whether a schema's field has its other form: `additionalProperties` may be a boolean, and `items` a list of
 * schemas.
 */
function isOtherForm(value: unknown, { name }: SchemaNode): boolean {
  return (
    (name === 'JSONSchemaPropsOrBool' && typeof value === 'boolean') ||
    (name === 'JSONSchemaPropsOrArray' && Array.isArray(value))
  );
}

function decodeShared(input: Fields, node: SchemaNode, parent: FieldPosition, problems: DecodeProblems): Fields {
  const known = sharedValues.get(node.name);
  const cached = known?.get(input);
  if (cached !== undefined) return cached;
  const knownProblems = problems.unknownFields.length;
  const decoded = decodeFields(input, node, parent, problems, undefined);
  if (problems.typeError === undefined && problems.unknownFields.length === knownProblems) known?.set(input, decoded);
  return decoded;
}

function decodeFields(
  input: Fields,
  node: SchemaNode,
  parent: FieldPosition | undefined,
  problems: DecodeProblems,
  before: Fields | undefined,
): Fields {
  const fields = node.fields ?? {};
  const owner = node.name ?? '';
  const disabled = disabledFieldsOf(owner);
  const position: FieldPosition = { parent, step: '', owner };
  let decoded: Fields | undefined;
  for (const name in input) {
    const value = input[name];
    const field = fields[name];
    let result: unknown = value;
    if (field === undefined) {
      position.step = name;
      problems.unknownFields.push(`unknown field "${strictPath(position)}"`);
      result = undefined;
    } else if (value === null || value === undefined || (field.isUnsetByZero && isZero(value, field))) {
      result = undefined;
    } else if ((field.type !== 'string' || isBytes(field) || typeof value !== 'string') && value !== before?.[name]) {
      position.step = name;
      result = decodeValue(value, field, position, problems, before?.[name]);
      if (isOmitted(result, field, name, node) && !isRefusedEmpty(name, input, owner, parent)) result = undefined;
      else if (result !== value && vanishesEmpty(field.name) && isRecord(result) && keysOf(result).length === 0)
        result = undefined;
    }
    if (disabled?.has(name)) result = undefined;
    if (decoded === undefined && (result !== value || result === undefined)) decoded = fieldsBefore(input, name);
    if (decoded !== undefined && result !== undefined) decoded[name] = result;
  }
  return decoded ?? input;
}

/** Returns whether a value is the zero of its type. One of another type is an error, and stays. */
function isZero(value: unknown, { type }: SchemaNode): boolean {
  return value === (type === 'string' ? '' : type === 'boolean' ? false : 0);
}

/** Copies the fields before `end` one by one. Deleting from a copy would make V8 store it as a slow map. */
function fieldsBefore(input: Fields, end: string): Fields {
  const copy: Fields = {};
  for (const name in input) {
    if (name === end) break;
    setField(copy, name, input[name]);
  }
  return copy;
}

/**
 * Empty maps and optional empty lists and bytes are not written (`omitempty`). The empty policies of an autoscaler stay, since
 * they are refused, while missing ones have a default.
 */
function isOmitted(value: unknown, { type }: SchemaNode, name: string, owner: SchemaNode): boolean {
  if (type === 'map') return isRecord(value) && keysOf(value).length === 0 && owner.name !== 'HPAScalingRules';
  const isEmpty = type === 'array' ? Array.isArray(value) && value.length === 0 : type === 'string' && value === '';
  return isEmpty && owner.name !== 'HPAScalingRules' && owner.required?.includes(name) !== true;
}

/** The lists that are refused in the metadata of a template, even if they are empty. */
const refusedInTemplates = ['finalizers', 'managedFields', 'ownerReferences'];

/** Returns whether validation refuses a list or map because it is there, so that an empty one stays until then. */
function isRefusedEmpty(name: string, input: Fields, owner: string, parent: FieldPosition | undefined): boolean {
  if (owner === 'ResourceSliceSpec') return Array.isArray(input.devices) && Array.isArray(input.sharedCounters);
  if (owner === 'JSONSchemaProps') return name === 'dependencies';
  if (owner !== 'ObjectMeta' || !refusedInTemplates.includes(name)) return false;
  return parent?.owner === 'ResourceClaimTemplateSpec' || parent?.owner === 'PersistentVolumeClaimTemplate';
}

function decodeMap(input: Fields, node: SchemaNode, parent: FieldPosition, problems: DecodeProblems): Fields {
  const items = node.items as SchemaNode;
  const position: FieldPosition = { parent, step: '', owner: '' };
  let decoded: Fields | undefined;
  for (const key of keysOf(input)) {
    const value = input[key];
    position.step = key;
    let result: unknown;
    if (value !== null) result = decodeValue(value, items, position, problems, undefined);
    // Go reads a null as the zero value of the map's value type.
    else if (items.type === 'string') result = '';
    if (typeof result === 'string' && items.type === 'quantity' && !exactAmounts.includes(parent.owner))
      result = problems.typeError === undefined ? inThousandths(result) : result;
    if (decoded === undefined && result !== value) decoded = fieldsBefore(input, key);
    if (decoded !== undefined && result !== undefined) setField(decoded, key, result);
  }
  return decoded ?? input;
}

/** The types outside the core group whose amounts are not rounded. */
const exactAmounts = ['CapacityRequirements', 'DeviceRequestAllocationResult', 'Overhead'];

function decodeList(
  input: unknown[],
  node: SchemaNode,
  parent: FieldPosition,
  problems: DecodeProblems,
  before: readonly unknown[],
): unknown[] {
  const items = node.items as SchemaNode;
  const position: FieldPosition = { parent, step: 0, owner: '' };
  let decoded = input;
  for (let i = 0; i < input.length; i++) {
    if (input[i] === before[i]) continue;
    position.step = i;
    const item = input[i] === null ? zeroValue(items) : decodeValue(input[i], items, position, problems, before[i]);
    if (item === input[i]) continue;
    if (decoded === input) decoded = [...input];
    decoded[i] = item;
  }
  return decoded;
}

/** Returns what Go reads from a null in a list: the zero value of the items' type. */
function zeroValue({ type }: SchemaNode): unknown {
  switch (type) {
    case 'object':
    case 'map':
      return {};
    case 'array':
      return [];
    case 'string':
      return '';
    case 'integer':
    case 'number':
    case 'intOrString':
      return 0;
    case 'boolean':
      return false;
    case 'quantity':
      return '0';
    default:
      return null;
  }
}

const int32Limit = 2 ** 31;

function decodeScalar(value: unknown, node: SchemaNode, position: FieldPosition, problems: DecodeProblems): unknown {
  switch (node.type) {
    case 'string':
      if (typeof value !== 'string') return recordWrongType(value, node, position, problems);
      return isBytes(node) ? decodeBytes(value, position, problems) : value;
    case 'boolean':
      return typeof value === 'boolean' ? value : recordWrongType(value, node, position, problems);
    case 'number':
      return typeof value === 'number' ? value : recordWrongType(value, node, position, problems);
    case 'integer':
      return isInteger(value, node) ? value : recordWrongType(value, node, position, problems);
    case 'intOrString':
      if (typeof value === 'string' || isInteger(value, node)) return value;
      return recordTypeError(
        value,
        `json: cannot unmarshal ${jsonKind(value)} into Go value of type int32`,
        position,
        problems,
      );
    case 'quantity':
      return decodeQuantity(value, position, problems);
    case 'time':
      return decodeTime(value, node, position, problems);
    default:
      return value;
  }
}

function isInteger(value: unknown, node: SchemaNode): boolean {
  if (!Number.isInteger(value)) return false;
  return node.format === 'int64' || ((value as number) < int32Limit && (value as number) >= -int32Limit);
}

function decodeQuantity(value: unknown, position: FieldPosition, problems: DecodeProblems): unknown {
  try {
    return canonicalQuantity(value as string);
  } catch (error) {
    if (!(error instanceof QuantityError)) throw error;
    return recordTypeError(value, error.message, position, problems);
  }
}

function isBytes({ format }: SchemaNode): boolean {
  return format === 'bytes';
}

function decodeBytes(value: string, position: FieldPosition, problems: DecodeProblems): unknown {
  const wrongAt = findBase64Error(value);
  if (wrongAt === undefined) return canonicalBase64(value);
  return recordTypeError(value, `illegal base64 data at input byte ${wrongAt}`, position, problems);
}

function decodeTime(value: unknown, node: SchemaNode, position: FieldPosition, problems: DecodeProblems): unknown {
  if (typeof value !== 'string') {
    return recordTypeError(
      value,
      `json: cannot unmarshal ${jsonKind(value)} into Go value of type string`,
      position,
      problems,
    );
  }
  const isMicro = node.format === 'micro';
  const unit = isMicro ? 'microseconds' : 'seconds';
  if (isPlainTime(value, unit)) return value;
  const problem = isRfc3339(value) && !isMicro ? undefined : timeProblem(value, isMicro);
  if (problem !== undefined) return recordTypeError(value, problem, position, problems);
  return canonicalRfc3339(value, unit);
}

/** Records why the object cannot be decoded, unless an earlier reason is known. */
function recordTypeError(value: unknown, problem: string, position: FieldPosition, problems: DecodeProblems): unknown {
  if (problems.typeError === undefined) {
    problems.typeError = problem;
    problems.typeErrorField = strictPath(position);
  }
  return value;
}

/** Records that a value has the wrong type, in the words of Go's decoder. */
function recordWrongType(value: unknown, node: SchemaNode, position: FieldPosition, problems: DecodeProblems): unknown {
  const found = typeof value === 'number' && node.type === 'integer' ? `number ${value}` : jsonKind(value);
  const [owner, path] = goPath(position);
  const problem = `json: cannot unmarshal ${found} into Go struct field ${owner}.${path} of type ${goTypeOf(node)}`;
  return recordTypeError(value, problem, position, problems);
}

/** Returns the path as strict validation writes it: `spec.containers[0].image`. */
function strictPath({ parent, step }: FieldPosition): string {
  if (parent === undefined) return String(step);
  return typeof step === 'number' ? `${strictPath(parent)}[${step}]` : `${strictPath(parent)}.${step}`;
}

/**
 * Returns the type that has the innermost field, and the path as Go writes it: only fields, no list indexes and no map
 * keys.
 */
function goPath(position: FieldPosition): [owner: string, path: string] {
  const fields: string[] = [];
  let owner = '';
  for (let at: FieldPosition | undefined = position; at !== undefined; at = at.parent) {
    if (at.owner === '') continue;
    owner ||= at.owner;
    fields.unshift(String(at.step));
  }
  return [owner, fields.join('.')];
}

function goTypeOf(node: SchemaNode): string {
  return node.goType
    .replace('resource.Quantity', 'v1.ResourceList')
    .replace('map[string]v1.ResourceList', 'v1.ResourceList');
}

/** Returns the name of a value's type in Go's errors about JSON. */
export function jsonKind(value: unknown): string {
  if (Array.isArray(value)) return 'array';
  return typeof value === 'boolean' ? 'bool' : typeof value;
}

function isRecord(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
