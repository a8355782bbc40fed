/** Describes an exception that nothing has caught, from inside its process. */

import { format, inspect } from 'node:util';
import type { RaisedError } from '../process/panics.ts';

const framesMax = 12;
const causesMax = 20;
const panicLengthMax = 300;

/** Returns the calls in a stack trace that are neither Node's nor Troupe's, the innermost first. */
function callsIn(stack: unknown): { name: string; path: string; line: string }[] {
  const lines = String(stack).matchAll(/^ +at (?:async )?(?:(.+?) \()?(?:file:\/\/)?(\/[^:\n]+):(\d+):\d+/gm);
  const calls = [...lines].map(([, name = '<anonymous>', path = '', line = '']) => ({ name, path, line }));
  return calls.filter(({ path }) => path !== __filename).slice(0, framesMax);
}

function isError(thrown: unknown): thrown is NodeJS.ErrnoException {
  return typeof (thrown as Error | undefined)?.stack === 'string';
}

export function describeUncaught(thrown: unknown): RaisedError {
  const error = isError(thrown) ? thrown : undefined;
  const [line = ''] = (error ? `${error.name}: ${error.message || error.code}` : inspect(thrown)).split('\n', 1);
  return {
    text: `uncaught ${line.slice(0, panicLengthMax)}`,
    stack: callsIn(error?.stack).map(({ name, path, line }) => `${name} (${path.split('/').at(-1)}:${line})`),
    words: error ? wordsOf(error) : inspect(thrown),
  };
}

/** Returns what an error and its causes say. Drivers keep those under many names: `cause`, `errors`, `parent`, `reason`. */
function wordsOf(thrown: NodeJS.ErrnoException): string {
  const errors = new Set([thrown]);
  for (const error of errors) {
    const values = Object.values(Object.getOwnPropertyDescriptors(error)).flatMap(({ value }): unknown => value);
    for (const value of values) if (value instanceof Error && errors.size < causesMax) errors.add(value);
  }
  const telling = [...errors].filter(({ name }) => name !== 'TypeError' && name !== 'ReferenceError');
  return telling.map(({ name, code = '', message }) => format('%s %s %s', name, code, message)).join('\n');
}
