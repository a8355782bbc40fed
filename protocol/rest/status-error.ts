/** The Status that refuses a request: as an error, and from a reply of the cluster. */

import { failure } from '../kubernetes/status.ts';
import type { Message } from '../message.ts';
import type { RequestRefused } from '../messages/api.ts';
import type { RequestExpired } from '../messages/system.ts';
import type { Status } from '../objects.ts';

/** Thrown to refuse a request. */
export class StatusError extends Error {
  readonly status: Status;
  readonly warnings: readonly string[];

  constructor(status: Status, warnings: readonly string[] = []) {
    super(status.message);
    this.name = 'Refused';
    this.status = status;
    this.warnings = warnings;
  }
}

/** Returns the Status of a reply that is not a success: a refusal or a timeout. */
export function errorStatusOf(reply: Message | RequestExpired): Status {
  if (reply.type === 'request.refused') return (reply as RequestRefused).body.status;
  if (reply.type === 'request.expired' && (reply as RequestExpired).body.reason === 'refused') {
    return failure.serviceUnavailable('no API server is available');
  }
  return failure.timeout('request did not complete within the requested timeout - context deadline exceeded');
}
