/** The writes of clients: whether one has changed something, and how it is described. */

import { endsDeletion } from '../actors/control-plane/apiserver/verbs/deletion.ts';
import { type ClientWrite, isResource, parseWriteSelector, writeOf } from '../protocol/kubernetes/client-requests.ts';
import type { Message } from '../protocol/message.ts';
import type { KubernetesList, RequestSucceeded } from '../protocol/messages/api.ts';
import type { KubernetesObject } from '../protocol/objects.ts';
import type { FieldFormat } from './field-formats.ts';

export { type ClientWrite, isResource, writeOf };

/**
 * Returns whether a write has changed something. `before` is the newest revision before it.
 *
 * An update that changes nothing returns the object with its old version. So does one that removes the last finalizer of a
 * deleted object, and thereby the object.
 */
export function hasChanged({ verb }: ClientWrite, reply: Message, before: number): boolean {
  if (reply.type !== 'request.succeeded') return false;
  const { object } = (reply as RequestSucceeded).body;
  if (verb === 'deletecollection') return (object as unknown as KubernetesList).items.some(isPresent);
  const version = object.metadata?.resourceVersion;
  return version === undefined || Number(version) > before || endsDeletion(object, object);
}

/** Returns the revision that an update or a patch has written; undefined for other writes, and where the object is gone. */
export function revisionOfUpdate({ verb }: ClientWrite, reply: Message): number | undefined {
  if (reply.type !== 'request.succeeded' || (verb !== 'update' && verb !== 'patch')) return undefined;
  const { object } = (reply as RequestSucceeded).body;
  const version = object.metadata?.resourceVersion;
  return version === undefined || endsDeletion(object, object) ? undefined : Number(version);
}

/** Returns whether an object of a deleted collection was not being deleted before. */
function isPresent({ metadata }: KubernetesObject): boolean {
  return metadata.deletionTimestamp === undefined;
}

/** The format of a selector in a fault. */
export const clientWriteFormat: FieldFormat = {
  isValid: (value) => typeof value === 'string' && parseWriteSelector(value) !== undefined,
  description: 'a write such as "delete statefulsets/web #2", with create, update, patch or delete',
};

/** Describes a write as a selector without a number: `update statefulsets/web status`. */
export function describeWrite({ verb, resource, namespace, name, subresource }: ClientWrite): string {
  const place = namespace === '' || namespace === 'default' ? '' : `${namespace}/`;
  const part = subresource === '' ? '' : ` ${subresource}`;
  return `${verb} ${place}${resource.split('.')[0]}/${name}${part}`;
}
