/** The errors that an API server can be made to answer. */

import type { MessageVerdict } from '../engine/core/faults.ts';
import { failure, staleVersion } from '../protocol/kubernetes/status.ts';
import type { Status } from '../protocol/objects.ts';

/** The HTTP status codes that an API server can be made to answer; all mean that the client may retry. */
export const apiErrors = [409, 429, 500, 503, 504] as const;
export type ApiError = (typeof apiErrors)[number];

/** The object that an error is about. */
export interface ErrorSubject {
  readonly resource?: string | undefined;
  readonly name?: string | undefined;
}

const statuses: Readonly<Record<ApiError, (subject: ErrorSubject) => Status>> = {
  409: ({ resource = 'objects', name = '*' }) => failure.conflict(resource, name, staleVersion),
  429: () => failure.tooManyRequests(1),
  500: () => failure.internalError('a fault was injected'),
  503: () => failure.serviceUnavailable('the server is currently unable to handle the request'),
  504: () => failure.timeout('request did not complete within requested timeout - context deadline exceeded'),
};

/**
 * Returns the decision that answers requests with an error and ends watches with it. `Retry-After` is rounded up to
 * whole seconds.
 */
export function apiErrorDecision(error: ApiError, retryAfterMs: number | undefined): MessageVerdict {
  const status = statusOf(error, retryAfterMs);
  return {
    answer: { type: 'request.refused', body: { status } },
    last: { type: 'object.changed', body: { type: 'ERROR', object: status } },
  };
}

/** Returns the Status of an error. `retryAfterMs` is when the client may retry. */
export function statusOf(error: ApiError, retryAfterMs?: number, subject: ErrorSubject = {}): Status {
  const status = statuses[error](subject);
  if (retryAfterMs === undefined) return status;
  return { ...status, details: { ...status.details, retryAfterSeconds: Math.ceil(retryAfterMs / 1000) } };
}
