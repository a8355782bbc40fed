/** Translation of HTTP requests about objects into messages to the API server. */

import { ownField } from '../copy-object.ts';
import { isJsonObject } from '../json-object.ts';
import { apiVersionOf, groupResource, type ResourceKind } from '../kubernetes/resources.ts';
import { verbsOf } from '../kubernetes/served-verbs.ts';
import { failure } from '../kubernetes/status.ts';
import type { PatchType, Requester, RequestTarget } from '../messages/api.ts';
import type { Status } from '../objects.ts';
import type { HttpRequest } from './http.ts';
import { deleteOptions, listOptions, watchOptions, writeOptions } from './options.ts';
import { isTrue, type ResourceRequest } from './request-attributes.ts';
import {
  type BodyReaders,
  contentType,
  type ExpectedObject,
  readObject,
  readPatch,
  unsupportedFormat,
} from './request-body.ts';
import { StatusError } from './status-error.ts';

/** A message to the API server. */
export interface ApiCall {
  readonly type: string;
  readonly body: object;
}

const patchTypes: Readonly<Record<string, PatchType>> = {
  'application/json-patch+json': 'json',
  'application/merge-patch+json': 'merge',
  'application/strategic-merge-patch+json': 'strategic',
  'application/apply-patch+yaml': 'apply',
};

/** Makes the API call for a request. @throws StatusError where the request is not valid */
export function apiCallOf(
  info: ResourceRequest,
  kind: ResourceKind,
  requester: Requester,
  request: HttpRequest,
  readers: BodyReaders,
): ApiCall {
  const { verb, name, subresource } = info;
  const target = requestTargetOf(info, kind, requester);
  if (isWrongMethod(info)) throw new StatusError(failure.noSuchMethod());
  switch (verb) {
    case '':
      throw new StatusError(failure.noSuchMethod());
    case 'get':
      return { type: 'object.get', body: withVersion(target, info) };
    case 'list':
      return { type: 'object.list', body: { ...target, ...listOptions(info.query) } };
    case 'watch':
      return {
        type: 'object.watch',
        body: { ...target, ...watchOptions(info.query), announce: true },
      };
    case 'create':
      return writeCall('object.create', 'CreateOptions', target, info, kind, request, readers);
    case 'update':
      return writeCall('object.replace', 'UpdateOptions', target, info, kind, request, readers);
    case 'patch':
      return patchCall(target, kind, info, request, readers);
    case 'delete':
      return { type: 'object.delete', body: { ...target, options: readDeleteOptions(request, info.query, readers) } };
    case 'deletecollection':
      if (name !== '' || subresource !== '' || !verbsOf(kind).includes(verb))
        throw new StatusError(failure.noSuchMethod());
      return {
        type: 'object.delete-collection',
        body: { ...target, ...listOptions(info.query), options: readDeleteOptions(request, info.query, readers) },
      };
  }
}

/** POST creates objects in a collection or through a subresource. PUT and PATCH need a name. */
function isWrongMethod({ verb, name, subresource }: ResourceRequest): boolean {
  if (verb === 'create') return name !== '' && subresource === '';
  return (verb === 'update' || verb === 'patch') && name === '';
}

/** Returns the object or collection that a request is about, and the user who sends it. */
export function requestTargetOf(info: ResourceRequest, kind: ResourceKind, requester: Requester): RequestTarget {
  const { namespace, name, subresource, version } = info;
  const target: RequestTarget = { resource: groupResource(kind), version };
  if (requester.user !== undefined) target.user = requester.user;
  if (requester.impersonated !== undefined) target.impersonated = requester.impersonated;
  if (namespace !== '') target.namespace = namespace;
  if (name !== '') target.name = name;
  if (subresource !== '') target.subresource = subresource;
  return target;
}

function withVersion(target: RequestTarget, { query }: ResourceRequest): object {
  const resourceVersion = query.get('resourceVersion');
  return resourceVersion ? { ...target, resourceVersion } : target;
}

function writeCall(
  type: string,
  optionsKind: string,
  target: RequestTarget,
  { query, subresource }: ResourceRequest,
  kind: ResourceKind,
  request: HttpRequest,
  readers: BodyReaders,
): ApiCall {
  const options = writeOptions(query, request.headers['user-agent'], optionsKind);
  const { value, duplicates } = readObject(request, expectedObjectOf(kind, subresource, readers), readers);
  return {
    type,
    body: { ...target, ...options, object: value, ...(duplicates.length > 0 && { duplicateFields: duplicates }) },
  };
}

/** The objects that are written to subresources with a kind of their own. */
const subresourceObjects: Readonly<Record<string, ExpectedObject>> = {
  binding: { apiVersion: 'v1', kind: 'Binding', takesProtobuf: true },
  eviction: { apiVersion: 'policy/v1', kind: 'Eviction', takesProtobuf: true },
  scale: { apiVersion: 'autoscaling/v1', kind: 'Scale', takesProtobuf: true },
  token: { apiVersion: 'authentication.k8s.io/v1', kind: 'TokenRequest', takesProtobuf: true },
};

/** Returns the kind of object that the body of a write must hold. */
function expectedObjectOf(kind: ResourceKind, subresource: string, readers: BodyReaders): ExpectedObject {
  const apiVersion = apiVersionOf(kind);
  const own = { apiVersion, kind: kind.kind, takesProtobuf: readers.hasMessage(apiVersion, kind.kind) };
  return ownField(subresourceObjects, subresource) ?? own;
}

function patchCall(
  target: RequestTarget,
  kind: ResourceKind,
  { query }: ResourceRequest,
  request: HttpRequest,
  readers: BodyReaders,
): ApiCall {
  const patchType = ownField(patchTypes, contentType(request));
  if (patchType === undefined) throw new StatusError(unknownPatch(kind, readers));
  const options = writeOptions(
    query,
    patchType === 'apply' ? undefined : request.headers['user-agent'],
    'PatchOptions',
  );
  const { value, duplicates, duplicateLines } = readPatch(request, patchType === 'apply', readers);
  // Server-side apply has no default field manager: the client must name one.
  const { fieldManager, ...rest } = options;
  const named = patchType === 'apply' && !query.get('fieldManager') ? rest : options;
  return {
    type: 'object.patch',
    body: {
      ...target,
      ...named,
      patchType,
      patch: value,
      ...(isTrue(query.get('force')) && { force: true }),
      ...(duplicates.length > 0 && { duplicateFields: duplicates }),
      ...(duplicates.length > 0 && duplicateLines && { duplicateLines }),
    },
  };
}

/** Refuses a patch of an unknown type. Only the server of custom resources says which it takes. */
function unknownPatch(kind: ResourceKind, readers: BodyReaders): Status {
  const isBuiltIn = readers.hasMessage(apiVersionOf(kind), kind.kind);
  if (isBuiltIn) return { ...failure.unsupportedMediaType('415: Unsupported Media Type'), details: {} };
  const types = Object.keys(patchTypes).filter((type) => patchTypes[type] !== 'strategic');
  return unsupportedFormat(types.join(', '));
}

/** Reads the options of a deletion. They come in the body, which is optional, or in the query. */
function readDeleteOptions(request: HttpRequest, query: URLSearchParams, readers: BodyReaders) {
  if (request.body.length === 0) return deleteOptions(undefined, query);
  const { value } = readObject(request, { apiVersion: 'v1', kind: 'DeleteOptions', takesProtobuf: true }, readers);
  return deleteOptions(isJsonObject(value) ? value : undefined, query);
}
