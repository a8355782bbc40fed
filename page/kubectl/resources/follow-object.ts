/** Follows one object: as it is, and then each change to it. */

import { isReason } from '../../../protocol/kubernetes/kubectl/kubectl-errors.ts';
import { type JsonFields, pathOf } from '../../../protocol/kubernetes/kubectl/requests.ts';
import type { Invocation } from '../invocation.ts';
import type { SelectedObject } from './select-objects.ts';

/** Thrown when an object did not get there in time. */
export class FollowTimeout extends Error {
  override readonly name = 'FollowTimeout';
}

/**
 * Returns the states of an object until the caller has seen enough; undefined while there is none.
 *
 * @throws FollowTimeout after `timeoutMs` of the cluster's time; 0 means never
 */
export async function* followObject(
  call: Invocation,
  { mapping, namespace, name }: Pick<SelectedObject, 'mapping' | 'namespace' | 'name'>,
  timeoutMs = 0,
): AsyncGenerator<JsonFields | undefined, never> {
  const end = new AbortController();
  const signal = AbortSignal.any([call.signal, end.signal]);
  let isLate = false;
  if (timeoutMs > 0)
    void call.session.context.sleep(timeoutMs, signal).then(() => {
      isLate = !signal.aborted;
      end.abort();
    });
  const query = { fieldSelector: `metadata.name=${name}` };
  const path = pathOf(mapping, namespace);
  try {
    for (;;) {
      const list = await call.client.get(path, { query, signal });
      const [first] = list.items;
      yield withKind(first, list);
      const { resourceVersion } = list.metadata;
      for await (const { type, object } of call.client.watch(path, { query: { ...query, resourceVersion }, signal })) {
        if (type === 'ERROR') break;
        if (type !== 'BOOKMARK') yield type === 'DELETED' ? undefined : object;
      }
      call.throwIfInterrupted();
      if (isLate) throw new FollowTimeout();
    }
  } catch (error) {
    call.throwIfInterrupted();
    throw isLate ? new FollowTimeout() : error;
  } finally {
    end.abort();
  }
}

function withKind(item: JsonFields | undefined, { apiVersion, kind }: JsonFields): JsonFields | undefined {
  return item && { apiVersion, kind: kind.replace(/List$/, ''), ...item };
}

/** Waits until an object is gone, or another one has its name. @throws FollowTimeout */
export async function waitUntilGone(
  call: Invocation,
  one: Pick<SelectedObject, 'mapping' | 'namespace' | 'name'>,
  uid: string | undefined,
  timeoutMs: number,
): Promise<void> {
  try {
    for await (const object of followObject(call, one, timeoutMs)) {
      if (object === undefined || (uid !== undefined && object.metadata.uid !== uid)) return;
    }
  } catch (error) {
    if (!isReason(error, 'NotFound', 'Forbidden', 'MethodNotAllowed')) throw error;
  }
}
