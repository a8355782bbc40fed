/** Suggestions how to fix a field that the API server refuses. */

import { withoutTrailing } from '../../protocol/cut-text.ts';
import { fieldOf, type SchemaNode, schemaOf } from '../../protocol/kubernetes/schema/schema.ts';
import type { KubernetesObject, StatusCause } from '../../protocol/objects.ts';
import { closestWord } from '../../protocol/spelling.ts';
import { pathOf, stepsOf, valueAt } from './field-path.ts';

/** How many fields a suggestion lists at most when none has a similar name. */
const listedFieldsMax = 16;

/** How to fix an unknown field, and the path of the intended field, if there is a similar one. */
export interface UnknownFieldFix {
  readonly fix: string;
  readonly intendedField?: string;
}

/** Suggests what an unknown field may be meant to be: another name, or the same name at another place. */
export function fixForUnknownField({ apiVersion, kind }: KubernetesObject, field: string): UnknownFieldFix {
  const steps = stepsOf(field);
  const name = steps.at(-1) ?? '';
  const path = steps.slice(0, -1);
  const nodes = [schemaOf(apiVersion, kind)];
  for (const step of path) nodes.push(fieldOf(nodes.at(-1), step));
  const siblings = fieldsOf(nodes.at(-1));
  const close = closestWord(name, siblings);
  if (close !== undefined)
    return { fix: `write "${close}" instead of "${name}"`, intendedField: pathOf([...path, close]) };
  const otherPath = findNearby(name, path, nodes);
  if (otherPath !== undefined) return { fix: `write it as "${otherPath}"`, intendedField: otherPath };
  const known = siblings.length <= listedFieldsMax ? `: valid fields are ${siblings.sort().join(', ')}` : '';
  return { fix: `remove it${known}` };
}

function fieldsOf(node: SchemaNode | undefined): string[] {
  return Object.keys((node?.type === 'object' ? node.fields : undefined) ?? {});
}

/** Searches a field of that name in the objects nearby: one or two levels further in, or further out. */
function findNearby(
  name: string,
  path: readonly string[],
  nodes: readonly (SchemaNode | undefined)[],
): string | undefined {
  const inner = findInside(name, nodes.at(-1), 2);
  if (inner !== undefined) return pathOf([...path, ...inner]);
  for (let depth = path.length - 1; depth >= 0; depth--) {
    if (nodes[depth]?.type === 'object' && fieldOf(nodes[depth], name) !== undefined) {
      return pathOf([...path.slice(0, depth), name]);
    }
  }
  return undefined;
}

function findInside(name: string, node: SchemaNode | undefined, depth: number): string[] | undefined {
  if (node?.type !== 'object' || depth === 0) return undefined;
  // Fields that users write come before those that the system sets.
  const fields = fieldsOf(node).filter((field) => field !== 'status' && field !== 'metadata');
  const direct = fields.find((field) => fieldOf(fieldOf(node, field), name) !== undefined && isObject(node, field));
  if (direct !== undefined) return [direct, name];
  for (const field of fields) {
    const deeper = findInside(name, fieldOf(node, field), depth - 1);
    if (deeper !== undefined) return [field, ...deeper];
  }
  return undefined;
}

function isObject(node: SchemaNode, field: string): boolean {
  return fieldOf(node, field)?.type === 'object';
}

/** Fixes by a pattern of the message. The first that matches counts. */
const fixes: readonly [pattern: RegExp, fix: (...groups: string[]) => string][] = [
  [/`selector` does not match template `labels`/, () => 'add every label in the selector to the template'],
  [/quantities must|quantity's suffix/, () => 'write a quantity such as 250m, 2, 64Mi or 1Gi'],
  [/cannot unmarshal number.* of type string/, () => "quote it, as in '8080'"],
  [/cannot unmarshal bool.* of type string/, () => 'quote it: unquoted yes, no, on, off, true and false are booleans'],
  [/cannot unmarshal .* of type int/, () => 'write a whole number, without quotes'],
  [/cannot unmarshal .* of type bool/, () => 'write true or false, without quotes'],
  [/cannot unmarshal .* of type \[\]/, () => 'write a list: each item on a line that begins with "- "'],
  [/cannot unmarshal .* of type (map|v1\.)/, () => 'write a map: each field on a line as "name: value"'],
  [/cannot unmarshal .* of type string/, () => 'write a string'],
  [/cannot parse .* as "2006"/, () => 'write a time such as 2024-05-01T12:00:00Z'],
  [/^Invalid value: "([^"]*)".*lowercase RFC 1123/, (name) => fixForName(name)],
  [/\(e\.g\. '([^']*)'/, (example) => `write it like "${example}"`],
  [/^Unsupported value: "([^"]*)": supported values: (.*)$/, (value, allowed) => fixForValue(value, allowed)],
  [/field is immutable/, () => 'keep the original value, or delete the object first'],
  [/already allocated/, () => 'choose another one, or omit it to have one allocated'],
  [/not in the valid range/, () => 'choose one in that range, or omit it to have one allocated'],
  [/must specify a handler type/, () => 'add one of exec, grpc, httpGet or tcpSocket'],
  [/must be (greater than or equal to 0|non-negative(?! and))/, () => 'write 0 or more'],
  [/must be between (\d+) and (\d+)/, (low, high) => `write a number from ${low} to ${high}`],
  [/must be no more than (\d+) characters/, (most) => `shorten it to ${most} characters`],
  [/must be less than or equal to (\w+) limit/, () => 'request no more than the limit, or raise the limit'],
];

const fixOfReason: Readonly<Record<string, string>> = {
  FieldValueRequired: 'add what the message asks for',
  FieldValueDuplicate: 'make each one unique',
  FieldValueForbidden: 'remove it',
  FieldValueTooLong: 'shorten it',
  FieldValueTooMany: 'remove some',
  FieldValueNotFound: 'refer to one that exists',
  FieldValueNotSupported: 'use one of the supported values',
};

/** Suggests how to fix a refused object: by its message, or else by the reason. */
export function fixFor(object: KubernetesObject, { message = '', reason = '', field = '' }: StatusCause): string {
  for (const [pattern, fix] of fixes) {
    const match = pattern.exec(message);
    if (match !== null) return fix(...match.slice(1).map(String));
  }
  if (reason === 'FieldValueRequired' && isAbsent(valueAt(object, field))) return `add "${field}"`;
  return fixOfReason[reason] ?? 'change it as the message says';
}

/** Suggests the nearest name that is valid in DNS. */
function fixForName(name = ''): string {
  const plain = name.toLowerCase().replace(/[^a-z0-9.]+/g, '-');
  const allowed = withoutTrailing(plain.replace(/^[-.]+/, ''), '-.');
  return allowed === '' ? 'use lowercase letters, digits and "-"' : `write it as "${allowed}"`;
}

function isAbsent(value: unknown): boolean {
  return value === undefined || value === null || value === '' || (Array.isArray(value) && value.length === 0);
}

function fixForValue(value = '', allowed = ''): string {
  const words = [...allowed.matchAll(/"([^"]*)"/g)].map(([, word]) => String(word));
  const close = closestWord(value, words);
  return close === undefined ? 'use one of the supported values' : `write "${close}"`;
}
