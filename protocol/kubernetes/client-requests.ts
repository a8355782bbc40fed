/** The requests of clients as faults see them: which lists can be stale, and the texts that select a write. */

import type { ObjectList } from '../messages/api.ts';
import type { KubernetesObject } from '../objects.ts';
import { StarPattern } from '../star-pattern.ts';
import { findByAnyName, groupResource } from './resources.ts';

/** Returns whether a list may come from a cache that is behind. Without a version it asks for the newest objects. */
export function mayBeStale({ resourceVersion = '', resourceVersionMatch, ...page }: ObjectList['body']): boolean {
  return resourceVersion !== '' && resourceVersionMatch !== 'Exact' && !page.continue;
}

/** The verbs of writes, as Kubernetes authorizes them. */
export const writeVerbs = ['create', 'update', 'patch', 'delete', 'deletecollection'] as const;
export type WriteVerb = (typeof writeVerbs)[number];

/** A write of a client. */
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
  const names = new StarPattern(name);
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
