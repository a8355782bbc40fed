/** Stack traces: they have none of Troupe's own calls, and name the places in the TypeScript of compiled files. */

import { callsIn, type StackCall } from '../../preload/exceptions.ts';
import { imageFolder } from '../image/image-format.ts';
import { builtin, nativeBinding } from './internals.ts';
import { image } from './kernel.ts';

const ownFile = __filename;

export function prepareStacks(): void {
  const { prepareStackTraceCallback } = builtin('internal/errors');
  nativeBinding('errors').setPrepareStackTraceCallback((realm: unknown, error: unknown, all: NodeJS.CallSite[]) => {
    const calls = all.filter((call) => call.getFileName() !== ownFile);
    const stack = prepareStackTraceCallback(realm, error, calls);
    return typeof stack === 'string' ? image.withSourcePlaces(stack) : stack;
  });
}

/** Returns the calls that have led here, with paths relative to the image's folder. */
export function presentCalls(): StackCall[] {
  const { stackTraceLimit, prepareStackTrace } = Error;
  Object.assign(Error, { stackTraceLimit: 100, prepareStackTrace: undefined });
  const { stack } = new Error();
  Object.assign(Error, { stackTraceLimit, prepareStackTrace });
  return callsIn(stack).map((call) => ({ ...call, path: call.path.replace(`${imageFolder}/`, '') }));
}
