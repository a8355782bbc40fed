/** The writes of statuses. They are updates, as in the real controllers, whose roles allow no patch. */

import { objectKey } from '../../../protocol/kubernetes/meta.ts';
import type { KubernetesObject, Status } from '../../../protocol/objects.ts';
import { targetOf } from '../../client-go/api-calls.ts';
import { objectsOf } from './ingress-state.ts';
import { type ProxyProcess, readerOf, type StatusUpdate } from './proxy-process.ts';
import { markOutdated, writtenKeyOf } from './route-index.ts';

/** Writes some fields of an object's status. */
export function updateStatus(
  process: ProxyProcess,
  resource: string,
  object: KubernetesObject & { status?: unknown },
  fields: object,
): void {
  const target = { ...targetOf(resource, object, 'status'), ...readerOf(process) };
  const status = { ...(object.status as object | undefined), ...fields };
  const note = { updated: resource, key: objectKey(object), version: object.metadata.resourceVersion ?? '' };
  process.callApi({ verb: 'replace', object: { ...object, status }, ...target }, note);
}

/** Handles a failed write. It is repeated when the object next changes, and after a conflict that may have been already. */
export function handleUpdateError(process: ProxyProcess, { updated, key, version }: StatusUpdate, error: Status): void {
  const ingress = process.state;
  const object = objectsOf(ingress, updated).get(key);
  if (object === undefined) return;
  if (error.code !== 409) process.log(`error: failed to update the status of ${key}: ${error.message}`, 'stderr');
  ingress.written.delete(writtenKeyOf(updated, object));
  if (object.metadata.resourceVersion !== version) markOutdated(ingress, updated, key);
}
