/** The outcome of a request, by OpenTelemetry's semantic conventions. */

/** Describes how a request failed. */
export interface SpanStatus {
  /** The value of `error.type`: the reason in the response, or its code. */
  readonly type: string;
  readonly message: string;
  /**
   * Whether the server failed. If not, the error is the client's, such as a request for an object that does not exist.
   */
  readonly isServerError: boolean;
}

/** The body of an error response. Each type of message has some of these fields. */
interface RefusalLike {
  readonly status?: { readonly code?: number; readonly reason?: string; readonly message?: string };
  readonly code?: string | number;
  readonly message?: string;
  readonly reason?: string;
}

/** The first HTTP status code that means a server error. */
const firstServerErrorCode = 500;

/**
 * Returns why a reply is an error; undefined if it is none. The types of all errors end with `.refused` or `.failed`.
 */
export function errorStatusOf(type: string, body: unknown): SpanStatus | undefined {
  if (!/\.(refused|failed)$/.test(type)) return undefined;
  const { status, code, message, reason } = (body ?? {}) as RefusalLike;
  return {
    type: String(status?.reason ?? status?.code ?? code ?? reason ?? type),
    message: status?.message ?? message ?? type,
    isServerError: (status?.code ?? 0) >= firstServerErrorCode,
  };
}

/** Returns why a request ended without a reply. */
export function timeoutStatusOf(body: unknown): SpanStatus {
  const { reason = 'deadline' } = (body ?? {}) as RefusalLike;
  return reason === 'refused'
    ? { type: 'refused', message: 'nothing lives there', isServerError: true }
    : { type: 'deadline', message: 'no reply before the deadline', isServerError: true };
}
