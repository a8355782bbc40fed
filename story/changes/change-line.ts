/** One line of a file of changes: a JSON object with a time and what a user does then, in the words of story steps. */

import type { ContainerProgram } from '../../protocol/container-program.ts';
import { findSchemaError } from '../../protocol/find-schema-error.ts';
import { KindLookup } from '../../protocol/kubernetes/custom-resources/kind-lookup.ts';
import { findByAnyName, groupResource, type ResourceKind } from '../../protocol/kubernetes/resources.ts';
import type { ObjectChange } from '../../protocol/messages/user.ts';
import type { KubernetesObject } from '../../protocol/objects.ts';
import { parseProgram } from '../../protocol/parse-program.ts';
import { closestWord } from '../../protocol/spelling.ts';
import { parseJson } from '../../protocol/text/parse-json.ts';
import { findObjectName, formatMs, kindWordOf, maxStoryMs, parseMs, valuePatterns } from '../value-formats.ts';

/** A line as it is written. Besides `at` it has one field, or none where only time passes. */
export interface ChangeLine {
  /** Time since the beginning of the file: `90s`. */
  at: string;
  /** kubectl create. */
  create?: KubernetesObject;
  /** kubectl patch, by object: `shop/deployment/web`. */
  patch?: Readonly<Record<string, object>>;
  /** kubectl delete. */
  delete?: string;
  /** How many pods ran from this time on in the recorded cluster. */
  running?: number;
  /** What the programs of pods do, by the name of a list. New pods take its entries in order. */
  programs?: Readonly<Record<string, readonly ContainerProgram[]>>;
  /** The nodes on which the next pods of a workload ran, by workload or pod: `shop/deployment/web`. */
  nodes?: Readonly<Record<string, readonly string[]>>;
}

/** A line after parsing. */
export interface ChangeEntry {
  /** ms since the beginning of the file. */
  readonly atMs: number;
  readonly changes: readonly ObjectChange[];
  readonly running?: number;
  readonly programs?: Readonly<Record<string, readonly ContainerProgram[]>>;
  readonly nodes?: ChangeLine['nodes'];
}

/** Thrown for a line that cannot be used, with what to write instead. */
export class LineError extends Error {
  override readonly name = 'LineError';
  readonly fix: string;

  constructor(message: string, fix: string) {
    super(message);
    this.fix = fix;
  }
}

const builtInKinds = new KindLookup();
const fields = ['at', 'create', 'patch', 'delete', 'running', 'programs', 'nodes'];
const example = 'write a line such as {"at":"90s","delete":"shop/deployment/web"}';
const duration = new RegExp(valuePatterns.duration);

const text = { type: 'string' };
const lineForm = {
  type: 'object',
  properties: {
    create: {
      type: 'object',
      required: ['apiVersion', 'kind'],
      properties: {
        apiVersion: text,
        kind: text,
        metadata: { type: 'object', properties: { name: text, namespace: text } },
      },
    },
    patch: { type: 'object', additionalProperties: { type: 'object' } },
    programs: { type: 'object' },
    nodes: { type: 'object', additionalProperties: { type: 'array', items: text } },
  },
};

/** Parses a line. @throws LineError */
export function readChangeLine(text: string, kinds = builtInKinds): ChangeEntry {
  const line = parseJsonObject(text);
  const unknown = Object.keys(line).find((field) => !fields.includes(field));
  if (unknown !== undefined) {
    const close = closestWord(unknown, fields);
    const fix = close === undefined ? `the fields are ${fields.join(', ')}` : `did you mean "${close}"?`;
    throw new LineError(`there is no field "${unknown}"`, fix);
  }
  const { at, create, patch, running, programs, nodes } = line;
  const deletedObject = line.delete;
  if (typeof at !== 'string' || !duration.test(at))
    throw new LineError(`at: ${JSON.stringify(at) ?? 'nothing'} is not a duration`, 'use one such as "1m30s"');
  if (parseMs(at) > maxStoryMs) throw new LineError(`at: ${at} is too late`, `write at most ${formatMs(maxStoryMs)}`);
  if (Object.keys(line).length > 2) throw new LineError('does more than one thing', 'use one line for each');
  const error = findSchemaError(lineForm, line);
  if (error !== undefined) throw new LineError(error, example);
  if (running !== undefined) checkCount(running);
  if (programs !== undefined) checkPrograms(programs);
  const changes: ObjectChange[] = [];
  if (create !== undefined) changes.push(createChangeOf(create, kinds));
  for (const [name, change] of Object.entries(patch ?? {}))
    changes.push({ do: 'patch', target: parseTarget(name, kinds), patch: change });
  if (deletedObject !== undefined) changes.push({ do: 'delete', target: parseTarget(deletedObject, kinds) });
  return {
    atMs: parseMs(at),
    changes,
    ...(running !== undefined && { running }),
    ...(programs !== undefined && { programs }),
    ...(nodes && { nodes }),
  };
}

/** Returns the name of an object as lines write it: `shop/deployment/web`, `namespace/shop`. */
export function nameOf(kind: ResourceKind, { namespace, name }: { namespace?: string; name: string }): string {
  const kindName = findByAnyName(kind.singular) === kind ? kind.singular : `${kind.singular}.${kind.group}`;
  return kind.namespaced ? `${namespace ?? 'default'}/${kindName}/${name}` : `${kindName}/${name}`;
}

function parseJsonObject(text: string): ChangeLine {
  let value: unknown;
  try {
    value = parseJson(text);
  } catch {
    throw new LineError('is not JSON', `the line may be truncated; ${example}`);
  }
  if (typeof value === 'object' && value !== null && !Array.isArray(value)) return value as ChangeLine;
  throw new LineError('is not a JSON object', example);
}

function createChangeOf(object: KubernetesObject, kinds: KindLookup): ObjectChange {
  const kind = kinds.find(object.apiVersion, object.kind);
  if (kind === undefined) {
    const message = `create: there is no kind "${object.kind}" in "${object.apiVersion}"`;
    throw new LineError(message, 'define it in the manifests or in an earlier line, or remove the line');
  }
  const { name, namespace = 'default' } = object.metadata ?? {};
  if (!name) throw new LineError(`create: the ${object.kind} has no name`, 'give it a metadata.name');
  const resource = groupResource(kind);
  const target = kind.namespaced ? { resource, namespace, name } : { resource, name };
  return { do: 'create', target, object };
}

function parseTarget(text: string, kinds: KindLookup) {
  const reference = typeof text === 'string' ? findObjectName(kinds, text) : undefined;
  if (reference === undefined || reference.name === '') {
    const shown = typeof text === 'string' ? text : JSON.stringify(text);
    const reason = shown.includes('/') ? `: there is no kind "${kindWordOf(shown)}"` : '';
    const message = `"${shown}" does not name an object${reason}`;
    throw new LineError(message, 'write namespace/kind/name, such as shop/deployment/web');
  }
  const { kind, namespace, name } = reference;
  const resource = groupResource(kind);
  return namespace === '' ? { resource, name } : { resource, namespace, name };
}

function checkCount(running: unknown): void {
  if (Number.isSafeInteger(running) && Number(running) >= 0) return;
  throw new LineError(`running: ${JSON.stringify(running)} is not a number of pods`, 'write a whole number');
}

function checkPrograms(lists: Readonly<Record<string, readonly ContainerProgram[]>>): void {
  for (const [name, programs] of Object.entries(lists)) {
    if (!Array.isArray(programs) || programs.length === 0)
      throw new LineError(`programs: "${name}" is empty`, 'write a list such as [{"exitAfterMs":30000}]');
    for (const program of programs) {
      const read = parseProgram(JSON.stringify(program));
      if (typeof read === 'string') throw new LineError(`programs: one of "${name}" ${read}`, 'correct that program');
    }
  }
}
