/**
 * The topic of a message: the object that it is about (`pods default/web`), or the content of a packet (`GET
 * frontend/sign`).
 */

import { resourceKinds } from '../../protocol/kubernetes/resources.ts';
import { collectionPrefix, resourceOfKey } from '../../protocol/kubernetes/storage/storage-keys.ts';
import type { Payload } from '../../protocol/messages/network.ts';

/** The fields of message bodies that can name a topic. */
interface BodyLike {
  readonly resource?: unknown;
  readonly namespace?: unknown;
  readonly name?: unknown;
  readonly key?: unknown;
  readonly object?: ObjectLike;
  readonly pod?: ObjectLike;
  readonly regarding?: { readonly kind?: unknown; readonly namespace?: unknown; readonly name?: unknown };
  readonly payload?: Payload;
  readonly success?: readonly { readonly key?: unknown }[];
  readonly results?: readonly { readonly kv?: { readonly key?: unknown } }[];
  readonly events?: readonly { readonly kv?: { readonly key?: unknown } }[];
}

interface ObjectLike {
  readonly kind?: unknown;
  readonly metadata?: { readonly name?: unknown; readonly generateName?: unknown; readonly namespace?: unknown };
}

const resourceByKind = new Map(resourceKinds.map(({ kind, resource }) => [kind, resource]));
const kindByResource = new Map(resourceKinds.map(({ kind, resource }) => [resource, kind]));

/** Returns the topic of a message's body; empty if it names no object, or many. */
export function topicOf(body: unknown): string {
  if (typeof body !== 'object' || body === null) return '';
  const { resource, namespace, name, object, pod, regarding, key, payload, success, results, events } =
    body as BodyLike;
  if (typeof resource === 'string')
    return formatTopic(resource, namespace ?? object?.metadata?.namespace, name ?? objectName(object));
  const carriedObject = object ?? pod;
  if (typeof carriedObject?.kind === 'string' && carriedObject.metadata?.name !== undefined) {
    return formatTopic(
      resourceOfKind(carriedObject.kind),
      carriedObject.metadata.namespace,
      carriedObject.metadata.name,
    );
  }
  if (typeof regarding?.kind === 'string')
    return formatTopic(resourceOfKind(regarding.kind), regarding.namespace, regarding.name);
  if (payload !== undefined) return topicOfPayload(payload);
  return topicOfKey(key ?? success?.[0]?.key ?? results?.[0]?.kv?.key ?? events?.[0]?.kv?.key);
}

/** Writes a topic as people say it: `pod web`, `ReplicaSet shop/web`. */
export function nameOfTopic(topic: string): string {
  const [resource = '', path] = topic.split(' ');
  const kind = kindByResource.get(resource);
  if (kind === undefined || path === undefined) return topic;
  return `${kind === 'Pod' || kind === 'Node' ? kind.toLowerCase() : kind} ${path.replace(/^default\//, '')}`;
}

/** Returns the name of an object, or `prefix*` if the API server will generate the name. */
function objectName(object: ObjectLike | undefined): unknown {
  const { name, generateName } = object?.metadata ?? {};
  return name || (generateName === undefined ? undefined : `${generateName}*`);
}

function formatTopic(resource: string, namespace: unknown, name: unknown): string {
  const path = [namespace, name].filter((part) => typeof part === 'string' && part !== '').join('/');
  const [plain = ''] = resource.split('.');
  return path === '' ? plain : `${plain} ${path}`;
}

/** Returns the resource of a kind as in a URL, without its API group, since storage keys do not have the group. */
function resourceOfKind(kind: string): string {
  return resourceByKind.get(kind) ?? `${kind.toLowerCase()}s`;
}

/** Returns the topic of an etcd key such as `/registry/pods/default/web`. */
function topicOfKey(key: unknown): string {
  const resource = typeof key === 'string' ? resourceOfKey(key) : undefined;
  if (resource === undefined) return '';
  return formatTopic(resource, undefined, (key as string).slice(collectionPrefix(resource, '').length));
}

function topicOfPayload(payload: Payload): string {
  switch (payload.kind) {
    case 'request':
      return `${payload.method} ${payload.host}${payload.path}`;
    case 'response':
      return `answer ${payload.status}`;
    default:
      return payload.kind;
  }
}
