/** Stack traces: they have none of Troupe's own calls, and name the places in the TypeScript of compiled files. */

import { imageFolder } from '../image/image-format.ts';
import { builtin, nativeBinding } from './internals.ts';
import { image } from './kernel.ts';

const ownFile = __filename;
const framesMax = 12;

export function prepareStacks(): void {
  const { prepareStackTraceCallback } = builtin('internal/errors');
  nativeBinding('errors').setPrepareStackTraceCallback((realm: unknown, error: unknown, all: NodeJS.CallSite[]) => {
    const calls = all.filter((call) => call.getFileName() !== ownFile);
    const stack = prepareStackTraceCallback(realm, error, calls);
    return typeof stack === 'string' ? image.withSourcePlaces(stack) : stack;
  });
}

/** A call in a file of the program. The path is relative to the image's folder. */
export interface StackCall {
  readonly name: string;
  readonly path: string;
  readonly line: string;
}

/** Returns the calls in a stack trace that are not Node's own, the innermost first. */
export function callsIn(stack: unknown): StackCall[] {
  const lines = String(stack).matchAll(/^ +at (?:async )?(?:(.+?) \()?(?:file:\/\/)?(\/[^:\n]+):(\d+):\d+/gm);
  return [...lines].slice(0, framesMax).map(([, name = '<anonymous>', path = '', line = '']) => {
    return { name, path: path.replace(`${imageFolder}/`, ''), line };
  });
}

/** Returns the calls that have led here. */
export function presentCalls(): StackCall[] {
  const { stackTraceLimit, prepareStackTrace } = Error;
  Object.assign(Error, { stackTraceLimit: 100, prepareStackTrace: undefined });
  const { stack } = new Error();
  Object.assign(Error, { stackTraceLimit, prepareStackTrace });
  return callsIn(stack);
}
