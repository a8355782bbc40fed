/**
 * One read of a socket can make Node's native code call the program several times: for each record of TLS, each frame of
 * HTTP/2, and each part of a request. Node runs the waiting ticks and promises after each such call, unless it is within
 * another callback, as all of Troupe's loop is. So Troupe runs them.
 */

import type { Internal } from './internals.ts';

const runTicks: () => void = (process as Internal)._tickCallback;
/** Whether native code is handling a read, and has not called JavaScript. */
let isInRead = false;

export function deliverRead(read: () => void): void {
  isInRead = true;
  try {
    read();
  } finally {
    isInRead = false;
  }
}

export function withTicks(callback: Internal): Internal {
  if (typeof callback !== 'function') return callback;
  return function (this: unknown, ...args: unknown[]) {
    const isOutermost = isInRead;
    isInRead = false;
    try {
      const result = callback.apply(this, args);
      if (isOutermost) runTicks();
      return result;
    } finally {
      isInRead = isOutermost;
    }
  };
}

/** Does so for the `onread` of a class of native streams. */
export function tickAfterReads(prototype: object): void {
  let owner = prototype;
  while (!Object.hasOwn(owner, 'onread')) owner = Object.getPrototypeOf(owner);
  const { get, set } = Object.getOwnPropertyDescriptor(owner, 'onread') as Internal;
  const wrapped = new WeakMap<object, unknown>();
  Object.defineProperty(prototype, 'onread', {
    get,
    set(callback) {
      if (!wrapped.has(callback)) wrapped.set(callback, withTicks(callback));
      set.call(this, wrapped.get(callback));
    },
  });
}

/** Replaces the binding `http2`. */
export function http2Calls({ setCallbackFunctions, Http2Stream }: Internal): object {
  tickAfterReads(Http2Stream.prototype);
  return { setCallbackFunctions: (...callbacks: unknown[]) => setCallbackFunctions(...callbacks.map(withTicks)) };
}
