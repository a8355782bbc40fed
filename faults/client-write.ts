/** Writes of outside clients, and the texts that select one: `delete statefulsets/web #2`. */

import { endsDeletion } from '../actors/control-plane/apiserver/verbs/deletion.ts';
import { findByAnyName, groupResource } from '../protocol/kubernetes/resources.ts';
import type { Message } from '../protocol/message.ts';
import type { KubernetesList, RequestSucceeded } from '../protocol/messages/api.ts';
import type { KubernetesObject } from '../protocol/objects.ts';
import { wildcardTest } from '../protocol/wildcards.ts';
import type { FieldFormat } from './field-formats.ts';

/** The verbs of writes, as Kubernetes authorizes them. */
export const writeVerbs = ['create', 'update', 'patch', 'delete', 'deletecollection'] as const;
export type WriteVerb = (typeof writeVerbs)[number];

/** A write of an outside client. */
export interface ClientWrite {
  readonly verb: WriteVerb;
  /** With its group: `statefulsets.apps`. */
  readonly resource: string;
  /** Empty for a cluster-scoped object. */
  readonly namespace: string;
  /** Empty for a collection. */
  readonly name: string;
  /** `status`, `scale`; empty for the object itself. */
  readonly subresource: string;
}

/** The messages to the API server that write. */
const verbsOfMessages: Readonly<Record<string, WriteVerb>> = {
  'object.create': 'create',
  'object.replace': 'update',
  'object.patch': 'patch',
  'object.delete': 'delete',
  'object.delete-collection': 'deletecollection',
};

/** The API groups of questions about access and identity. The API server answers them, and stores nothing. */
const reviewGroups = /\.(?:authentication|authorization)\.k8s\.io$/;

/**
 * Returns the write that a message to the API server asks for; undefined for a read, a dry run, a review and a request for
 * a token.
 */
export function writeOf(type: string, body: object): ClientWrite | undefined {
  const verb = verbsOfMessages[type];
  const {
    resource = '',
    namespace = '',
    subresource = '',
    ...rest
  } = body as Partial<ClientWrite> & {
    readonly object?: KubernetesObject & { readonly deleteOptions?: { readonly dryRun?: readonly string[] } };
    readonly dryRun?: boolean;
    readonly options?: { readonly dryRun?: boolean };
  };
  // Those of an eviction are in its object.
  const isDryRun = rest.dryRun ?? rest.options?.dryRun ?? rest.object?.deleteOptions?.dryRun !== undefined;
  if (verb === undefined || isDryRun) return undefined;
  if (subresource === 'token' || reviewGroups.test(resource)) return undefined;
  const { name = '', generateName = '' } = rest.object?.metadata ?? {};
  return { verb, resource, namespace, name: rest.name || name || generateName, subresource };
}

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

/** Selects a write, and one of several like it. */
export interface WriteSelector {
  /** Whether a write is one of those. */
  matches(write: ClientWrite): boolean;
  /** Which of them, from 1. */
  readonly nth: number;
}

const pattern =
  /^(?<verb>[a-z]+|\*) (?:(?<namespace>[^/\s]+)\/)?(?<resource>[^/\s]+)\/(?<name>[^/\s]*)(?: (?<subresource>[a-z]+))?(?: #(?<nth>[1-9]\d*))?$/;

/** Parses the text of a selector; undefined where it is none. `*` stands for any text, and for any verb. */
export function parseWriteSelector(text: string): WriteSelector | undefined {
  const parts = pattern.exec(text)?.groups;
  if (parts === undefined) return undefined;
  const { verb = '*', namespace, resource = '', name = '', subresource = '', nth = '1' } = parts;
  if (verb !== '*' && !writeVerbs.some((one) => one === verb)) return undefined;
  const names = wildcardTest(name);
  return {
    nth: Number(nth),
    matches: (write) =>
      (verb === '*' || verb === write.verb) &&
      (namespace === undefined || namespace === write.namespace) &&
      isResource(resource, write.resource) &&
      names.test(write.name) &&
      subresource === write.subresource,
  };
}

/** Returns whether a name of a kind, as users write it, means this resource. Custom kinds have their plural names. */
export function isResource(name: string, resource: string): boolean {
  const kind = findByAnyName(name);
  const wanted = kind === undefined ? name.toLowerCase() : groupResource(kind);
  return wanted === resource || (kind === undefined && wanted === resource.split('.')[0]);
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
