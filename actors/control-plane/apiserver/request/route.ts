/** The second stage of a request: finds its verb and its resource, as kube-apiserver reads them from method and URL. */

import { ownField } from '../../../../protocol/copy-object.ts';
import {
  type CustomKind,
  type CustomKinds,
  findVersion,
} from '../../../../protocol/kubernetes/custom-resources/kinds.ts';
import {
  findResource,
  groupResource,
  type ResourceKind,
  storedForm,
} from '../../../../protocol/kubernetes/resources.ts';
import { failure } from '../../../../protocol/kubernetes/status.ts';
import type { Message } from '../../../../protocol/message.ts';
import type { ObjectPatch, RequestTarget } from '../../../../protocol/messages/api.ts';
import type { Status } from '../../../../protocol/objects.ts';

type ResourceRequest = Pick<Message, 'type' | 'body'>;

/** The verbs of an API server. */
export type Verb =
  | 'get'
  | 'get-scale'
  | 'list'
  | 'check-components'
  | 'create'
  | 'bind'
  | 'request-token'
  | 'review'
  | 'evict'
  | 'replace'
  | 'replace-scale'
  | 'patch'
  /** A patch of the type `apply`: server-side apply. */
  | 'apply'
  | 'patch-scale'
  | 'delete'
  | 'delete-collection'
  | 'watch'
  | 'connect'
  /** A read that the server of an aggregated API answers. */
  | 'get-aggregated'
  /** The conversion of watch events, which the server requests itself. */
  | 'convert';

/** What a request asks for. */
export interface Route {
  readonly verb: Verb;
  /** The kind in its storage version. */
  readonly kind: ResourceKind;
  /** The requested version, if it is not the storage version. Objects are converted from it and to it. */
  readonly form: ResourceKind | undefined;
  /**
   * The custom resource, as it was when the request arrived. Its `kind` has the requested version. Undefined for a
   * built-in kind.
   */
  readonly custom: CustomKind | undefined;
  /** The stored kind, as group-resource. */
  readonly resource: string;
  /** Empty for a cluster-scoped object. */
  readonly namespace: string;
  /** Empty for a collection, or if the name is not known yet. */
  readonly name: string;
  readonly subresource: string;
}

/** The verbs by message type and subresource. The empty subresource is the object itself. */
const verbs: Readonly<Record<string, Readonly<Record<string, Verb>>>> = {
  'object.get': {
    '': 'get',
    status: 'get',
    approval: 'get',
    ephemeralcontainers: 'get',
    resize: 'get',
    scale: 'get-scale',
  },
  'object.list': { '': 'list' },
  'object.watch': { '': 'watch' },
  'object.create': { '': 'create', binding: 'bind', eviction: 'evict', token: 'request-token' },
  'object.replace': {
    '': 'replace',
    status: 'replace',
    approval: 'replace',
    ephemeralcontainers: 'replace',
    resize: 'replace',
    finalize: 'replace',
    scale: 'replace-scale',
  },
  'object.patch': {
    '': 'patch',
    status: 'patch',
    approval: 'patch',
    ephemeralcontainers: 'patch',
    resize: 'patch',
    scale: 'patch-scale',
  },
  'object.delete': { '': 'delete' },
  'object.delete-collection': { '': 'delete-collection' },
  'object.connect': {
    log: 'connect',
    exec: 'connect',
    attach: 'connect',
    portforward: 'connect',
    proxy: 'connect',
  },
};

/** The verbs that act on a collection. */
const collectionVerbs: ReadonlySet<Verb> = new Set(['list', 'watch', 'create', 'review', 'delete-collection']);
const mutatingVerbs: ReadonlySet<Verb> = new Set<Verb>([
  'create',
  'bind',
  'request-token',
  'review',
  'evict',
  'replace',
  'replace-scale',
  'patch',
  'apply',
  'patch-scale',
  'delete',
  'delete-collection',
]);

function verbOf({ type, body }: ResourceRequest, subresource: string): Verb | undefined {
  const verb = ownField(verbs[type], subresource);
  return verb === 'patch' && (body as ObjectPatch['body']).patchType === 'apply' ? 'apply' : verb;
}

/** Returns what a request asks for, or the refusal with 404 or 405. */
export function routeRequest(request: ResourceRequest, kinds: CustomKinds): Route | Status {
  const target = request.body as TargetWithObject;
  const requestedKind = findResource(target.resource, target.version);
  if (requestedKind === undefined) {
    return request.type === 'aggregated.get'
      ? aggregatedRoute(target)
      : customRoute(request, kinds.get(target.resource));
  }
  const kind = storedForm(requestedKind);
  // POST .../bindings is the older form of POST .../pods/NAME/binding.
  if (kind.kind === 'Binding') return bindingRoute(request.type, target);
  const { subresource = '', namespace = '', name = '' } = target;
  const [resource, form] = requestedKind === kind ? [target.resource, undefined] : [groupResource(kind), requestedKind];
  if (subresource !== '' && !kind.subresources.includes(subresource)) return failure.noSuchResource();
  const verb = isReview(kind) && request.type === 'object.create' ? 'review' : verbOf(request, subresource);
  if (verb === undefined || (isReview(kind) && verb !== 'review'))
    return failure.methodNotAllowed(target.resource, request.type.slice(request.type.indexOf('.') + 1));
  if (!kind.namespaced && namespace !== '') return failure.noSuchResource();
  if (kind.kind === 'ComponentStatus') {
    const isServed = kind.verbs?.includes(verb) === true;
    if (!isServed) return failure.methodNotAllowed(target.resource, request.type.slice(request.type.indexOf('.') + 1));
    return { verb: 'check-components', kind, form, custom: undefined, resource, namespace, name, subresource };
  }
  if (collectionVerbs.has(verb)) {
    const needsNamespace = kind.namespaced && (verb === 'create' || verb === 'review');
    return needsNamespace && namespace === ''
      ? failure.methodNotAllowed(target.resource, 'create')
      : { verb, kind, form, custom: undefined, resource, namespace, name, subresource };
  }
  const objectName = name === '' && (verb === 'bind' || verb === 'evict') ? nameOfObject(target) : name;
  if (objectName === '' || (kind.namespaced && namespace === '')) return failure.noSuchResource();
  return { verb, kind, form, custom: undefined, resource, namespace, name: objectName, subresource };
}

/** A request with the object that the client sent, which is not decoded yet. */
type TargetWithObject = RequestTarget & {
  readonly object?: { readonly metadata?: { readonly name?: unknown } | null };
};

function nameOfObject({ object }: TargetWithObject): string {
  const name = object?.metadata?.name;
  return typeof name === 'string' ? name : '';
}

function bindingRoute(type: string, target: TargetWithObject): Route | Status {
  const pods = findResource('pods');
  if (pods === undefined || type !== 'object.create')
    return failure.methodNotAllowed('bindings', type.slice(type.indexOf('.') + 1));
  const { namespace = '' } = target;
  return {
    verb: 'bind',
    kind: pods,
    form: undefined,
    custom: undefined,
    resource: 'pods',
    namespace,
    name: nameOfObject(target),
    subresource: 'binding',
  };
}

/** The kind of what another server serves. This server knows nothing of it and stores nothing. */
const aggregatedKind: ResourceKind = {
  resource: '',
  group: '',
  version: '',
  kind: '',
  singular: '',
  shortNames: [],
  namespaced: true,
  subresources: [],
  categories: [],
  verbs: ['get'],
};

function aggregatedRoute({ resource, namespace = '', name = '', subresource = '' }: RequestTarget): Route {
  const none = { form: undefined, custom: undefined };
  return { verb: 'get-aggregated', kind: aggregatedKind, ...none, resource, namespace, name, subresource };
}

/** Returns whether objects of a kind are reviews, which are answered and never stored. */
function isReview({ group }: ResourceKind): boolean {
  return group === 'authorization.k8s.io' || group === 'authentication.k8s.io';
}

/** Routes a request for a custom resource (apiextensions' `crdHandler`). */
function customRoute(request: ResourceRequest, custom: CustomKind | undefined): Route | Status {
  const target = request.body as RequestTarget;
  const kind = custom === undefined ? undefined : findVersion(custom, target.version);
  if (custom === undefined || kind === undefined) return failure.noSuchResource();
  const { resource, namespace = '', name = '', subresource = '' } = target;
  if (!kind.namespaced && namespace !== '') return failure.noSuchResource();
  if (subresource !== '' && !kind.subresources.includes(subresource)) return failure.notFound(resource, name);
  const verb = verbOf(request, subresource);
  if (verb === undefined) {
    return failure.methodNotAllowed(resource, request.type.slice(request.type.indexOf('.') + 1));
  }
  const isCollection = collectionVerbs.has(verb);
  if (!isCollection && (name === '' || (kind.namespaced && namespace === ''))) return failure.noSuchResource();
  if (verb === 'create' && kind.namespaced && namespace === '') return failure.methodNotAllowed(resource, 'create');
  return patchRefusal(request) ?? { verb, kind, form: undefined, custom, resource, namespace, name, subresource };
}

/** Refuses strategic merge patches. Only server-side apply can merge the lists of a custom resource. */
function patchRefusal({ type, body }: ResourceRequest): Status | undefined {
  const isStrategic = type === 'object.patch' && (body as ObjectPatch['body']).patchType === 'strategic';
  return isStrategic ? failure.unsupportedMediaType(unknownPatch) : undefined;
}

const unknownPatch =
  'the body of the request was in an unknown format - accepted media types include: application/json-patch+json, application/merge-patch+json, application/apply-patch+yaml';

/** Returns whether a verb writes. */
export function isMutating(verb: Verb): boolean {
  return mutatingVerbs.has(verb);
}
