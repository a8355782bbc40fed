/**
 * JSON Patch: a list of operations that are applied together or not at all (RFC 6902), with the rules and errors of the
 * library in kube-apiserver (`evanphx/json-patch`). Unlike the RFC, `replace` also adds a missing field.
 */

import { deepEqual } from '../../deep-equal.ts';
import { goJson } from '../apply/go-json.ts';
import { deepCopy, findPlace, insertAt, type PatchPlace, removeAt, replaceAt, valueAt } from './patch-place.ts';
import { PatchError } from './strategic-merge.ts';

/** The most that all `copy` operations of a patch may add, in bytes (apiserver's `JSONPatchMaxCopyBytes`). */
const maxCopiedBytes = 3 * 1024 * 1024;

interface Operation {
  readonly op: string;
  readonly path?: unknown;
  readonly from?: unknown;
  readonly value?: unknown;
}

/** The document while it is patched, and how much all copies have added. */
interface Draft {
  root: unknown;
  copiedBytes: number;
}

const appliers = new Map(Object.entries({ add, remove, replace, move, copy, test }));

/** Applies the operations to a copy of a document. @throws PatchError if an operation is malformed or fails. */
export function applyJsonPatch(document: unknown, operations: unknown): unknown {
  if (!Array.isArray(operations))
    throw new PatchError('json: cannot unmarshal object into Go value of type jsonpatch.Patch');
  const draft: Draft = { root: deepCopy(document), copiedBytes: 0 };
  for (const operation of operations as readonly (Operation | null)[]) {
    const apply = appliers.get(operation?.op ?? '');
    if (operation === null || apply === undefined)
      throw new PatchError(`Unexpected kind: ${typeof operation?.op === 'string' ? operation.op : 'unknown'}`);
    apply(draft, operation);
  }
  return draft.root;
}

function add({ root }: Draft, operation: Operation): void {
  const path = pathOf(operation, 'path');
  const place = placeAt(root, path, `add operation does not apply: doc is missing path: "${path}"`);
  explain(`error in add for path: '${path}'`, () => insertAt(place, deepCopy(operation.value ?? null)));
}

function remove({ root }: Draft, operation: Operation): void {
  const path = pathOf(operation, 'path');
  const place = placeAt(root, path, `remove operation does not apply: doc is missing path: "${path}"`);
  explain(`error in remove for path: '${path}'`, () => removeAt(place));
}

function replace(draft: Draft, operation: Operation): void {
  const path = pathOf(operation, 'path');
  const value = deepCopy(operation.value ?? null);
  if (path === '') {
    if (typeof value !== 'object' || value === null)
      throw new PatchError('replace operation value must be object or array');
    draft.root = value;
    return;
  }
  const place = placeAt(draft.root, path, `replace operation does not apply: doc is missing path: ${path}`);
  explain(`replace operation does not apply: doc is missing key: ${path}`, () => replaceAt(place, value));
}

function move({ root }: Draft, operation: Operation): void {
  const from = pathOf(operation, 'from');
  const path = pathOf(operation, 'path');
  const source = placeAt(root, from, `move operation does not apply: doc is missing from path: ${from}`);
  const value = explain(`error in move for path: '${source.key}'`, () => {
    const moved = valueAt(source);
    removeAt(source);
    return moved;
  });
  const target = placeAt(root, path, `move operation does not apply: doc is missing destination path: ${path}`);
  explain(`error in move for path: '${path}'`, () => insertAt(target, value));
}

function copy(draft: Draft, operation: Operation): void {
  const from = pathOf(operation, 'from');
  const path = pathOf(operation, 'path');
  const source = placeAt(draft.root, from, `copy operation does not apply: doc is missing from path: ${from}`);
  const value = explain(`error in copy for from: '${from}'`, () => valueAt(source));
  const target = placeAt(draft.root, path, `copy operation does not apply: doc is missing destination path: ${path}`);
  draft.copiedBytes += value === undefined ? 0 : new TextEncoder().encode(goJson(value)).length;
  if (draft.copiedBytes > maxCopiedBytes) throw new PatchError(copiesTooMuch(draft.copiedBytes));
  explain('error while adding value during copy', () => insertAt(target, deepCopy(value ?? null)));
}

function test({ root }: Draft, operation: Operation): void {
  const path = pathOf(operation, 'path');
  const place =
    path === '' ? undefined : placeAt(root, path, `test operation does not apply: is missing path: ${path}`);
  const value = place === undefined ? root : explain(`error in test for path: '${path}'`, () => valueAt(place));
  // A missing field is equal to null.
  if (!deepEqual(value ?? null, operation.value ?? null))
    throw new PatchError(`testing value ${path} failed: test failed`);
}

function pathOf(operation: Operation, field: 'path' | 'from'): string {
  const path = operation[field];
  if (typeof path === 'string') return path;
  throw new PatchError(`${operation.op} operation failed to decode ${field}: missing value`);
}

function placeAt(root: unknown, path: string, problem: string): PatchPlace {
  const place = findPlace(root, path);
  if (place === undefined) throw new PatchError(`${problem}: missing value`);
  return place;
}

/** Calls a function, and says what was tried if it fails. */
function explain<Result>(attempt: string, apply: () => Result): Result {
  try {
    return apply();
  } catch (error) {
    throw error instanceof PatchError ? new PatchError(`${attempt}: ${error.message}`) : error;
  }
}

function copiesTooMuch(bytes: number): string {
  return `unable to copy, the accumulated size increase of copy is ${bytes}, exceeding the limit ${maxCopiedBytes}`;
}
