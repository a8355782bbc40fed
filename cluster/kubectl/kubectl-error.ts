/** The errors of kubectl, with the messages that it prints. */

import { quoted } from '../../protocol/kubernetes/field-errors.ts';
import type { Status } from '../../protocol/objects.ts';

/** A command that failed; the message is what kubectl prints. */
export class KubectlError extends Error {
  override readonly name = 'KubectlError';
  readonly code = 'KubectlError';
  /** The API server's refusal; undefined where kubectl itself refused, or no server answered. */
  readonly status: Status | undefined;

  constructor(message: string, status?: Status) {
    super(message);
    this.status = status;
  }

  /** Returns Kubernetes's reason (`NotFound`, `Conflict`, `Invalid`...); empty where the API server did not refuse. */
  get reason(): string {
    return this.status?.reason ?? '';
  }

  /**
   * Returns whether the command may succeed later: the API server, or etcd behind it, had a problem or did not answer.
   */
  get isRetryable(): boolean {
    return (this.status?.code ?? 0) >= 500 || this instanceof UnansweredError;
  }
}

/** Thrown when no API server answered. */
export class UnansweredError extends KubectlError {}

/** Returns the error for a refusal by the API server. `activity` is what was tried: `error when creating "a.yaml"`. */
export function toKubectlError(status: Status, activity = ''): KubectlError {
  return new KubectlError(refusalText(activity === '' ? status : withPrefix(status, activity)), status);
}

function withPrefix(status: Status, activity: string): Status {
  return { ...status, message: `${activity}: ${status.message ?? ''}` };
}

/** Formats a refusal as kubectl does (cmd/util's `StandardErrorMessage` and `checkErr`). */
function refusalText(status: Status): string {
  const { reason = '', message = '' } = status;
  if (reason === 'Invalid') return invalidText(status);
  if (reason === 'Unauthorized') return `error: You must be logged in to the server (${message})`;
  return reason === '' ? `Error from server: ${message}` : `Error from server (${reason}): ${message}`;
}

function invalidText({ details }: Status): string {
  const { kind = '', name = '', causes = [] } = details ?? {};
  const subject = kind === '' ? 'request' : name === '' ? kind : `${kind} ${quoted(name)}`;
  const lines = [...new Set(causes.map(({ field = '', message }) => `${field}: ${message}`))];
  if (lines.length === 0) return `The ${subject} is invalid`;
  if (lines.length === 1) return `The ${subject} is invalid: ${lines[0]}`;
  return [`The ${subject} is invalid: `, ...lines.map((line) => `* ${line}`)].join('\n');
}
