/** Reads entries of Google's Cloud Audit Logs about a cluster as audit Events of Kubernetes. */

import { anyMap, fieldsOf, number, text } from '../record-form.ts';
import type { AuditEvent } from './audit-event.ts';

/** The fields of an entry that are read. */
interface LogEntry {
  readonly timestamp?: string;
  readonly protoPayload?: {
    readonly authenticationInfo?: { readonly principalEmail?: string };
    /** `io.k8s.apps.v1.deployments.scale.patch`. */
    readonly methodName?: string;
    /** `apps/v1/namespaces/shop/deployments/cart/scale`; the core group is `core`. */
    readonly resourceName?: string;
    readonly request?: object;
    readonly response?: object;
    /** A code of gRPC; 0 or nothing for success. */
    readonly status?: { readonly code?: number };
  };
}

/** The form of an entry. */
export const gkeEntryForm = fieldsOf({
  timestamp: text,
  protoPayload: fieldsOf({
    authenticationInfo: fieldsOf({ principalEmail: text }),
    methodName: text,
    resourceName: text,
    request: anyMap,
    response: anyMap,
    status: fieldsOf({ code: number }),
  }),
});

/** Returns the Event of an entry; none for one about another service. */
export function readGkeEntry({ timestamp = '', protoPayload = {} }: LogEntry): readonly AuditEvent[] {
  const { methodName = '', resourceName = '', status, authenticationInfo = {}, request, response } = protoPayload;
  const [, resource, subresource = '', verb = ''] =
    /\.v\d+(?:(?:alpha|beta)\d+)?\.([^.]+)(?:\.([^.]+))?\.([^.]+)$/.exec(methodName) ?? [];
  if (resource === undefined) return [];
  const [group = '', , ...path] = resourceName.split('/');
  const isInNamespace = resource !== 'namespaces' && path[0] === 'namespaces';
  const [, name = ''] = isInNamespace ? path.slice(2) : path;
  return [
    {
      stage: 'ResponseComplete',
      stageTimestamp: timestamp,
      verb,
      user: { username: authenticationInfo.principalEmail ?? '' },
      objectRef: {
        resource,
        subresource,
        name,
        apiGroup: group === 'core' ? '' : group,
        ...(isInNamespace && { namespace: path[1] ?? '' }),
      },
      responseStatus: { code: status?.code ? 400 : 200 },
      requestObject: withoutType(request),
      responseObject: withoutType(response),
    },
  ];
}

/** Removes the name of the message type, which Google adds to an object. */
function withoutType(object: object | undefined): unknown {
  if (object === undefined) return undefined;
  const { '@type': _, ...rest } = object as Record<string, unknown>;
  return rest;
}
