/** The validation of an applied configuration against the schema of its kind, with structured-merge-diff's messages. */

import { isJsonObject, type JsonObject } from '../../json-object.ts';
import { keysOf } from '../../large-maps.ts';
import type { SchemaNode } from '../schema/schema.ts';
import { goPlain, goSyntax, goType } from './go-json.ts';
import { itemsByElement } from './items-by-element.ts';
import { elementOf, innerNode, isOpen, listKeysOf, namedField } from './ownership.ts';
import { fieldElement, formatElement, indexElement } from './path-element.ts';

interface Problem {
  readonly path: string;
  readonly message: string;
}

/** Returns what is wrong with a configuration, or undefined if it fits the schema. */
export function configProblem(config: object, schema: SchemaNode | undefined): string | undefined {
  const problems = checkMap(config, schema).map(({ path, message }) => `${path}: ${message}`);
  return problems.length > 1 ? ['errors:', ...problems.map((line) => `  ${line}`)].join('\n') : problems[0];
}

const noProblems: readonly Problem[] = [];

/** Returns the problems of a value, with their paths below it. */
function check(value: unknown, node: SchemaNode | undefined): readonly Problem[] {
  if (node === undefined || value === null || value === undefined) return noProblems;
  switch (node.type) {
    case 'any':
      return noProblems;
    case 'object':
    case 'map':
      return checkMap(value, node);
    case 'array':
      return checkList(value, node);
    default:
      return checkScalar(value, node);
  }
}

function checkMap(value: unknown, node: SchemaNode | undefined): readonly Problem[] {
  if (!isJsonObject(value)) return [{ path: '', message: `expected map, got &{${goPlain(value)}}` }];
  let problems = noProblems;
  for (const name of keysOf(value)) {
    if (node !== undefined && namedField(node, name) === undefined && !isOpen(node)) {
      // The rest of the map is not checked.
      return [...problems, { path: formatElement(fieldElement(name)), message: 'field not declared in schema' }];
    }
    const inner = check((value as JsonObject)[name], innerNode(node, name));
    if (inner.length > 0) problems = [...problems, ...below(fieldElement(name), inner)];
  }
  return problems;
}

function checkList(value: unknown, node: SchemaNode): readonly Problem[] {
  if (!Array.isArray(value)) return [{ path: '', message: `expected list, got &{${goPlain(value)}}` }];
  const isByIndex = listKeysOf(node) === undefined;
  // An item without an identity, or several with the same one.
  const isIrregular = !isByIndex && itemsByElement(value, node)?.items.size !== value.length;
  let problems = noProblems;
  const seen = new Set<string>();
  for (let i = 0; i < value.length; i++) {
    if (isIrregular) {
      const element = elementOf(value[i], node);
      if (typeof element !== 'string') return [...problems, { path: '', message: `element ${i}: ${element.problem}` }];
      if (seen.has(element))
        problems = [...problems, { path: '', message: `duplicate entries for key ${formatElement(element)}` }];
      seen.add(element);
    }
    const inner = check(value[i], node.items);
    if (inner.length === 0) continue;
    problems = [...problems, ...below(isByIndex ? indexElement(i) : String(elementOf(value[i], node)), inner)];
  }
  return problems;
}

function below(element: string, inner: readonly Problem[]): readonly Problem[] {
  const above = formatElement(element);
  return inner.map(({ path, message }) => ({ path: above + path, message }));
}

function checkScalar(value: unknown, node: SchemaNode): readonly Problem[] {
  const message = scalarProblem(value, node);
  return message === undefined ? noProblems : [{ path: '', message }];
}

function scalarProblem(value: unknown, { type }: SchemaNode): string | undefined {
  const kind = typeof value;
  switch (type) {
    case 'string':
      return kind === 'string' ? undefined : `expected string, got &value.valueUnstructured{Value:${goSyntax(value)}}`;
    case 'integer':
    case 'number':
      return kind === 'number' ? undefined : `expected numeric (int or float), got ${goType(value)}`;
    case 'boolean':
      return kind === 'boolean' ? undefined : `expected boolean, got &{${goPlain(value)}}`;
    default:
      return kind === 'object' ? `expected any scalar, got &{${goPlain(value)}}` : undefined;
  }
}
