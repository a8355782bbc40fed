/**
 * One read of a socket can make Node's native code call the program several times: for each record of TLS, each frame of
 * HTTP/2, and each part of a request. Node runs the waiting ticks and promises after each such call, unless it is within
 * another callback, as all of Troupe's loop is. So Troupe runs them.
 */

import { builtin, type Internal } from './internals.ts';
import { finishCallback } from './loop.ts';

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
      if (isOutermost) finishCallback();
      return result;
    } finally {
      isInRead = isOutermost;
    }
  };
}

/** Does so for the data of all streams. */
export function prepareReads(): void {
  const commons = builtin('internal/stream_base_commons');
  commons.onStreamRead = withTicks(commons.onStreamRead);
}

/** Replaces the binding `http2`. */
export function http2Calls({ setCallbackFunctions }: Internal): object {
  return { setCallbackFunctions: (...callbacks: unknown[]) => setCallbackFunctions(...callbacks.map(withTicks)) };
}
