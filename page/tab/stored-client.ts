/**
 * A client of the API server that reads the objects from the state of etcd. It sends no message, so the run stays the same,
 * and it answers while time stands still: for completion, which nobody wants to wait for.
 */

import type { Cluster } from '../../cluster/cluster.ts';
import type { ClusterClient } from '../../gateway/cluster/cluster-client.ts';
import { failure } from '../../protocol/kubernetes/status.ts';
import { collectionPrefix } from '../../protocol/kubernetes/storage/storage-keys.ts';
import type { Message } from '../../protocol/message.ts';
import type { ObjectGet } from '../../protocol/messages/api.ts';
import type { KubernetesObject } from '../../protocol/objects.ts';
import { storedObjects } from '../session/stored-objects.ts';

/** Makes the client. It lists and gets objects; every other request is refused. */
export function storedClient(cluster: Cluster): ClusterClient {
  const request: ClusterClient['request'] = async (_to, type, body) => {
    const reply = (type: string, body: unknown) => ({ type, body }) as Message;
    if (type === 'path.check' || type === 'access.check') return reply('request.succeeded', {});
    const { resource, namespace = '', name = '' } = body as Partial<ObjectGet['body']>;
    const isRead = (type === 'object.list' || type === 'object.get') && resource !== undefined;
    if (!isRead) return reply('request.refused', { status: failure.badRequest('only reads are supported here') });
    const objects = storedObjects(cluster, collectionPrefix(resource, namespace)).map(
      ({ value }) => value as KubernetesObject,
    );
    const list = { apiVersion: 'v1', kind: 'List', metadata: { resourceVersion: '1' }, items: objects };
    if (type === 'object.list') return reply('request.succeeded', { code: 200, object: list });
    const found = objects.find(({ metadata }) => metadata.name === name);
    return found === undefined
      ? reply('request.refused', { status: failure.notFound(resource, name) })
      : reply('request.succeeded', { code: 200, object: found });
  };
  const refuse = () => {
    throw new Error('watches are not supported here');
  };
  const client = { now: () => cluster.engine.now(), request, openStream: refuse };
  return client as unknown as ClusterClient;
}
