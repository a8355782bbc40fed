/** Lists all that a run holds, even in `#private` fields and the variables of functions, which only a debugger sees. */

import { Session } from 'node:inspector';
import { componentsOf } from '../../../../cluster/components.ts';
import type { Checkpoint } from '../../../../story/play/checkpoint.ts';

/** Objects, each with its path and what it holds. */
type Contents = Map<object, { path: string; held: unknown[] }>;

/** What passes between this program and the debugger. */
const exchange: { value?: unknown } = {};
Object.assign(globalThis, { runContents: exchange });
const session = new Session();
session.connect();

interface Properties {
  privateProperties?: { name: string; value?: { objectId?: string; value?: unknown; description?: string } }[];
  internalProperties?: { name: string; value: { objectId: string } }[];
}

/** The debugger of the same thread answers at once. */
function ask<Answer>(method: string, parameters: object): Answer {
  let answer: unknown;
  session.post(method, parameters, (error, result) => {
    answer = error ?? result;
  });
  if (answer instanceof Error) throw answer;
  return answer as Answer;
}

function propertiesOf(object: object): Properties {
  exchange.value = object;
  const { result } = ask<{ result: { objectId: string } }>('Runtime.evaluate', { expression: 'runContents.value' });
  return ask('Runtime.getProperties', { objectId: result.objectId, ownProperties: true });
}

function objectOf(objectId: string): unknown {
  ask('Runtime.callFunctionOn', { objectId, functionDeclaration: 'function () { runContents.value = this; }' });
  return exchange.value;
}

/** Returns the names and values of the variables that a function can use, without those of its module. */
function variablesOf(code: object): unknown[] {
  const list = propertiesOf(code).internalProperties?.find(({ name }) => name === '[[Scopes]]');
  if (list === undefined) return [];
  const scopes = Array.from(objectOf(list.value.objectId) as ArrayLike<{ description: string; object: object }>);
  const isOfModule = ({ description, object }: (typeof scopes)[number]) =>
    /^(Module|Script|Global)/.test(description) || Object.keys(object).some((name) => name.startsWith('__vi'));
  const own = scopes.slice(0, scopes.findIndex(isOfModule));
  return own.flatMap(({ object }) => Object.keys(object).flatMap((name) => [name, variableOf(object, name)]));
}

/** V8 refuses to show a variable that it has not initialized. */
function variableOf(scope: object, name: string): unknown {
  try {
    return Reflect.get(scope, name);
  } catch (error) {
    if (error instanceof ReferenceError) return undefined;
    throw error;
  }
}

/** Returns the names of the `#private` fields of a class. */
export function hiddenFieldsOf(type: unknown): string[] {
  return [...String(type).matchAll(/^\s*#(\w+)(?= =|;)/gm)].map(([, name]) => name as string);
}

const hasHiddenFields = new Map<unknown, boolean>();

function hiddenValuesOf(object: object): unknown[] {
  const type = Object.getPrototypeOf(object)?.constructor;
  if (!hasHiddenFields.has(type)) hasHiddenFields.set(type, hiddenFieldsOf(type).length > 0);
  if (!hasHiddenFields.get(type)) return [];
  return (propertiesOf(object).privateProperties ?? []).flatMap(({ name, value = {} }) => [
    name,
    value.objectId === undefined ? (value.value ?? value.description) : objectOf(value.objectId),
  ]);
}

function heldBy(object: object): unknown[] {
  if (typeof object === 'function') return variablesOf(object);
  if (Array.isArray(object)) return [...object];
  if (object instanceof Map || object instanceof Set) return [...object.entries()].flat();
  return [...Object.entries(object).flat(), ...hiddenValuesOf(object)];
}

/** The fields that hold only statecharts and what is compiled from them, or that restore themselves. */
const skippedFields: readonly unknown[] = ['chartState', '#configurations', '#lastStates', '#layer'];

/** Returns all objects and functions that the run of a checkpoint can reach. */
export function contentsOf({ observed }: Checkpoint): Contents {
  const definitions = new Set<unknown>(componentsOf(undefined).definitions);
  const found: Contents = new Map([[observed, { path: '', held: heldBy(observed) }]]);
  for (const [, { path, held }] of found) {
    for (const [i, value] of held.entries()) {
      if (Object(value) !== value || found.has(value as object) || definitions.has(value)) continue;
      const name = typeof held[i - 1] === 'string' ? held[i - 1] : '*';
      if (!skippedFields.includes(name))
        found.set(value as object, { path: `${path}.${name}`, held: heldBy(value as object) });
    }
  }
  return found;
}

/** Returns the paths of what holds something else now. */
export function findChanges(before: Contents): string[] {
  return [...before].flatMap(([object, { path, held }]) => {
    const now = heldBy(object);
    if (now.length !== held.length) return [path];
    const changed = now.flatMap((value, i) => (Object.is(value, held[i]) ? [] : [held[i - 1]]));
    return changed.filter((name) => !skippedFields.includes(name)).map((name) => `${path}.${String(name)}`);
  });
}
