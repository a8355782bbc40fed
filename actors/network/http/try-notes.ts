/** The notes of a client on the tries of its requests. */

import type { RequestNotes, TryNote } from '../../../protocol/trace/request-notes.ts';
import type { PooledRequest } from './pool-state.ts';

/** Returns where a try is now. */
export function tryNoteOf(request: PooledRequest, host: string, serves?: string): TryNote {
  const { number, connection, lastLookup, isQueued } = request;
  return { number, host, flow: connection?.flow, lookup: lastLookup, isQueued, serves };
}

/** Returns the part of a failure's note that the request knows. It must still have its connection. */
export function failedTryOf(
  request: PooledRequest,
  host: string,
): TryNote & Pick<RequestNotes['request failed'], 'first' | 'line'> {
  const { method, path } = request.payload;
  request.first ??= request.number;
  return { first: request.first, line: method === 'CONNECT' ? '' : `${method} ${path}`, ...tryNoteOf(request, host) };
}
