/** The log line of a request that no retry will get through: RBAC forbids it, or its resource does not exist. */

import type { Self } from '../actor.ts';
import { failure } from '../kubernetes/status.ts';
import type { Message } from '../message.ts';
import type { Requester } from '../messages/api.ts';
import type { Status } from '../objects.ts';

/** The message of these log lines. */
export const refusalMessage = 'request refused';

/** The message by which a built-in program says that it does not mind its refusals. */
export const toleratedMessage = 'refusal tolerated';

/** The fields of a refusal. */
export interface LoggedRefusal {
  /** The address of the client; that of the API server for an HTTP request of a pod. */
  readonly from: string;
  readonly user?: string;
  readonly verb: string;
  /** With its subresource: `pods/log`. */
  readonly resource: string;
  /** False where the resource does not exist. */
  readonly isForbidden: boolean;
}

/** What a request asks for. */
interface RequestedAccess extends Requester {
  readonly verb?: string;
  readonly resource?: string;
  readonly subresource?: string;
}

/** Logs a request that the authorizer or the router has refused, if it is of that kind. It changes nothing in the run. */
export function logRefusal(
  self: Pick<Self, 'log'>,
  { from, type, body }: Pick<Message, 'from' | 'type' | 'body'>,
  { code, message }: Status,
): void {
  const {
    user,
    impersonated = user,
    resource,
    subresource,
    verb = type.replace('object.', ''),
  } = body as RequestedAccess;
  if (resource === undefined || (code !== 403 && message !== failure.noSuchResource().message)) return;
  const refusal: LoggedRefusal = {
    from,
    ...(impersonated !== undefined && { user: impersonated.name }),
    verb,
    resource: subresource ? `${resource}/${subresource}` : resource,
    isForbidden: code === 403,
  };
  self.log('debug', refusalMessage, { ...refusal });
}
