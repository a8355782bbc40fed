/** `Status` objects for successes and errors, with Kubernetes's reasons, codes and messages. */

import { copyWith } from '../copy-object.ts';
import type { Status, StatusCause } from '../objects.ts';
import { causeReason, errorBody, type FieldError, formatFieldErrors, quoted } from './field-errors.ts';

/** The details of a Status. `kind` is the kind for the reason `Invalid`, and the resource for most others. */
type Details = NonNullable<Status['details']>;

/** Makes the Status of a success without an object to return. */
export function success(details?: Details): Status {
  return { kind: 'Status', apiVersion: 'v1', metadata: {}, status: 'Success', ...(details && { details }) };
}

/** The reply to a creation that makes no object of its own: a binding or an eviction. */
export const createdStatus: Status = { ...success(), code: 201 };

function failureStatus(code: number, reason: string, message: string, details?: Details): Status {
  const head = { kind: 'Status', apiVersion: 'v1', metadata: {}, status: 'Failure', message, reason } as const;
  return details === undefined ? copyWith(head, { code }) : copyWith(head, { details, code });
}

/** Makes the details for one object. `resource` is a group-resource such as `leases.coordination.k8s.io`. */
function objectDetails(resource: string, name: string): Details {
  const dot = resource.indexOf('.');
  const group = dot < 0 ? {} : { group: resource.slice(dot + 1) };
  return Object.assign(name === '' ? {} : { name }, group, { kind: dot < 0 ? resource : resource.slice(0, dot) });
}

/**
 * Makes the Status of each error. `resource` is a group-resource (`pods`, `leases.coordination.k8s.io`),
 * `kind` is a group-kind (`Pod`, `Lease.coordination.k8s.io`).
 */
export const failure = {
  /** 404 */
  notFound: (resource: string, name: string) =>
    failureStatus(404, 'NotFound', `${resource} ${quoted(name)} not found`, objectDetails(resource, name)),
  /** 404 for a path without a resource. */
  noSuchResource: () => failureStatus(404, 'NotFound', 'the server could not find the requested resource', {}),
  /** 406 */
  notAcceptable: (message: string) => failureStatus(406, 'NotAcceptable', message),
  /** 409 */
  alreadyExists: (resource: string, name: string) =>
    failureStatus(409, 'AlreadyExists', `${resource} ${quoted(name)} already exists`, objectDetails(resource, name)),
  /** 409 if no free name was found for a `generateName`. */
  generateNameConflict: (resource: string, name: string, retryAfterSeconds: number) =>
    failureStatus(
      409,
      'AlreadyExists',
      `${resource} ${quoted(name)} already exists, the server was not able to generate a unique name for the object`,
      { ...objectDetails(resource, name), retryAfterSeconds },
    ),
  /** 409: the object has changed. `staleVersion` is the usual message. */
  conflict: (resource: string, name: string, message: string) =>
    failureStatus(
      409,
      'Conflict',
      `Operation cannot be fulfilled on ${resource} ${quoted(name)}: ${message}`,
      objectDetails(resource, name),
    ),
  /** 422 */
  invalid: (kind: string, name: string, errors: readonly FieldError[]) => {
    const causes = errors.map(causeOf);
    const wrong = errors.length === 0 ? '' : `: ${formatFieldErrors(errors)}`;
    return failureStatus(422, 'Invalid', `${kind} ${quoted(name)} is invalid${wrong}`, {
      ...objectDetails(kind, name),
      causes,
    });
  },
  /** 400 */
  badRequest: (message: string) => failureStatus(400, 'BadRequest', message),
  /** 401 */
  unauthorized: (message = 'Unauthorized') => failureStatus(401, 'Unauthorized', message),
  /** 403; an empty name refuses the whole collection. */
  forbidden: (resource: string, name: string, message: string) => {
    const whom = name === '' ? resource : `${resource} ${quoted(name)}`;
    return failureStatus(403, 'Forbidden', `${whom} is forbidden: ${message}`, objectDetails(resource, name));
  },
  /** 405 */
  methodNotAllowed: (resource: string, action: string) =>
    failureStatus(
      405,
      'MethodNotAllowed',
      `${action} is not supported on resources of kind ${quoted(resource)}`,
      objectDetails(resource, ''),
    ),
  /** 405 for a method that the path does not support. */
  noSuchMethod: () =>
    failureStatus(405, 'MethodNotAllowed', 'the server does not allow this method on the requested resource', {}),
  /** 410: a resourceVersion or continue token that is too old. */
  expired: (message: string) => failureStatus(410, 'Expired', message),
  /** 413 */
  requestEntityTooLarge: (message: string) =>
    failureStatus(413, 'RequestEntityTooLarge', `Request entity too large: ${message}`),
  /** 415 */
  unsupportedMediaType: (message: string) => failureStatus(415, 'UnsupportedMediaType', message),
  /** 429 */
  tooManyRequests: (retryAfterSeconds: number, message = 'Too many requests, please try again later.') =>
    failureStatus(429, 'TooManyRequests', message, { retryAfterSeconds }),
  /** 500 */
  internalError: (message: string) =>
    failureStatus(500, 'InternalError', `Internal error occurred: ${message}`, { causes: [{ message }] }),
  /** 500, for errors that Kubernetes passes on without a reason. */
  plain: (message: string): Status => ({
    kind: 'Status',
    apiVersion: 'v1',
    metadata: {},
    status: 'Failure',
    message,
    code: 500,
  }),
  /** 500: a retry may succeed. */
  serverTimeout: (resource: string, operation: string, retryAfterSeconds = 0) =>
    failureStatus(
      500,
      'ServerTimeout',
      `The ${operation} operation against ${resource} could not be completed at this time, please try again.`,
      { ...objectDetails(resource, operation), ...(retryAfterSeconds > 0 && { retryAfterSeconds }) },
    ),
  /** 503 */
  serviceUnavailable: (message: string) => failureStatus(503, 'ServiceUnavailable', message),
  /** 504: the request may or may not have been executed. */
  timeout: (message: string, retryAfterSeconds = 0) =>
    failureStatus(504, 'Timeout', `Timeout: ${message}`, retryAfterSeconds > 0 ? { retryAfterSeconds } : {}),
};

/** The message for a write with an old resourceVersion. */
export const staleVersion =
  'the object has been modified; please apply your changes to the latest version and try again';

function causeOf(error: FieldError): StatusCause {
  return { reason: causeReason(error), message: errorBody(error), field: error.field === '' ? '<nil>' : error.field };
}

/** Makes the Status for an error without a reason, which Kubernetes returns as a 500 with the error's text. */
export function errorWithoutReason(message: string): Status {
  return { kind: 'Status', apiVersion: 'v1', metadata: {}, status: 'Failure', message, code: 500 };
}
