/** The request-token verb (serviceaccounts/token): makes the claims of a token. The gateway signs it. */

import { copyWith } from '../../../../protocol/copy-object.ts';
import {
  type BoundObject,
  claimsOf,
  requestErrors,
  type TokenRequest,
} from '../../../../protocol/kubernetes/authorization/token-claims.ts';
import {
  decodeObject,
  decodingErrorMessage,
  strictDecodingError,
} from '../../../../protocol/kubernetes/decoding/decode.ts';
import { invalid } from '../../../../protocol/kubernetes/field-errors.ts';
import { failure } from '../../../../protocol/kubernetes/status.ts';
import { storageKey } from '../../../../protocol/kubernetes/storage/storage-keys.ts';
import { makeUid } from '../../../../protocol/kubernetes/uid.ts';
import type { ObjectCreate } from '../../../../protocol/messages/api.ts';
import type { KubernetesObject, Pod, ServiceAccount, Status } from '../../../../protocol/objects.ts';
import { toRfc3339 } from '../../../../protocol/time.ts';
import { tokenRestriction } from '../admission/node-restriction.ts';
import { bodyOf, type InFlightRequest, type RequestEnd, refuseWith, replyWith } from '../request/in-flight-request.ts';
import { isRefusal } from '../request/refusal.ts';
import { type StageTable, stagesOf } from '../request/stages.ts';
import type { ApiServerConfig, DecisionContext } from '../state.ts';
import { cacheOf, findEntry, objectOfKey } from '../watch/watch-cache.ts';

/** A request for a token of an account. */
interface AccountToken {
  readonly request: TokenRequest;
  readonly account: ServiceAccount;
}

/** The data of each stage of a token request. */
interface RequestTokenStages {
  begun: undefined;
  account: { readonly request: TokenRequest };
  bound: AccountToken;
}

/** The resources of the kinds that a token can be bound to. */
const boundResources: Readonly<Record<string, string>> = { 'v1 Pod': 'pods', 'v1 Secret': 'secrets' };
const invalidKind = 'TokenRequest.authentication.k8s.io';

const stage = stagesOf<RequestTokenStages>();

/** The stages of `object.create` on `serviceaccounts/token`. */
export const requestTokenStages: StageTable<RequestTokenStages> = {
  begun: stage({
    for: 'seat',
    next: ['account'],
    after(_context, request) {
      const { object, fieldValidation = 'Strict' } = bodyOf<ObjectCreate>(request);
      const tokenRequest = readRequest(request, object, fieldValidation);
      if (isRefusal(tokenRequest)) return refuseWith(tokenRequest);
      const refusal = placeRefusal(request, tokenRequest);
      return refusal === undefined ? { to: 'account', data: { request: tokenRequest } } : refuseWith(refusal);
    },
  }),

  /** Reads the account from etcd, because a token for a deleted account is worthless. */
  account: stage({
    for: 'range',
    next: ['bound'],
    ask: (_context, { namespace, name }) => ({ key: storageKey('serviceaccounts', namespace, name) }),
    after(context, request, data, { kvs: [found] }) {
      if (found === undefined) return refuseWith(failure.notFound('serviceaccounts', request.name));
      const account = objectOfKey(context.state, 'serviceaccounts', found) as ServiceAccount;
      return completeRequest(context, request, { request: data.request, account });
    },
  }),

  /** Reads the object that the token is bound to. */
  bound: stage({
    for: 'range',
    next: [],
    ask: (_context, { namespace }, { request: { spec } }) => ({
      key: storageKey(boundResource(spec), namespace, spec.boundObjectRef?.name ?? ''),
    }),
    after(context, request, data, { kvs: [found] }) {
      const { spec } = data.request;
      const resource = boundResource(spec);
      return found === undefined
        ? refuseWith(failure.notFound(resource, spec.boundObjectRef?.name ?? ''))
        : checkBoundObject(context, request, data, objectOfKey(context.state, resource, found));
    },
  }),
};

/** Returns the audiences of the API server itself. */
export function apiAudiencesOf(config: ApiServerConfig): readonly string[] {
  return config['api-audiences'].length > 0 ? config['api-audiences'] : [config['service-account-issuer']];
}

function boundResource({ boundObjectRef = {} }: TokenRequest['spec']): string {
  return boundResources[`${boundObjectRef.apiVersion} ${boundObjectRef.kind}`] ?? '';
}

function readRequest(request: InFlightRequest, received: KubernetesObject, validation: string): TokenRequest | Status {
  const completed = {
    ...received,
    apiVersion: received.apiVersion || 'authentication.k8s.io/v1',
    kind: received.kind || 'TokenRequest',
    metadata: received.metadata ?? {},
  };
  if (completed.apiVersion !== 'authentication.k8s.io/v1' || completed.kind !== 'TokenRequest') {
    return failure.badRequest(`${completed.kind} in version "v1" cannot be handled as a TokenRequest`);
  }
  const { object, unknownFields, typeError } = decodeObject(completed);
  const isStrict = unknownFields.length > 0 && validation === 'Strict';
  const problem = typeError ?? (isStrict ? strictDecodingError(unknownFields) : undefined);
  if (problem !== undefined) return failure.badRequest(decodingErrorMessage('TokenRequest', 'v1', problem));
  if (validation === 'Warn') request.warnings = unknownFields;
  return object as TokenRequest;
}

function placeRefusal({ name, namespace }: InFlightRequest, { metadata }: TokenRequest): Status | undefined {
  const check = (field: 'name' | 'namespace', value: string) =>
    metadata[field] && metadata[field] !== value
      ? failure.invalid(invalidKind, name, [
          invalid(`metadata.${field}`, metadata[field], `must match the service account ${field} if specified`),
        ])
      : undefined;
  return check('name', name) ?? check('namespace', namespace);
}

function completeRequest(context: DecisionContext, request: InFlightRequest, received: AccountToken) {
  const { config } = context.state;
  const { spec = {} } = received.request as { spec?: Partial<TokenRequest['spec']> };
  const audiences = apiAudiencesOf(config);
  const { expirationSeconds = 3600, boundObjectRef } = spec;
  const filled = {
    ...spec,
    audiences: spec.audiences !== undefined && spec.audiences.length > 0 ? spec.audiences : audiences,
    expirationSeconds,
  };
  const data = { ...received, request: copyWith(received.request, { spec: filled }) as TokenRequest };
  const errors = requestErrors(data.request);
  if (errors.length > 0) return refuseWith(failure.invalid(invalidKind, '', errors));
  const restriction = boundObjectRef?.kind === 'Pod' ? undefined : tokenRestriction(request, undefined);
  if (restriction !== undefined) return refuseWith(restriction);
  if (boundObjectRef === undefined) return issueToken(context, request, data, undefined);
  return boundResource(data.request.spec) === ''
    ? refuseWith(failure.badRequest(notBindable(boundObjectRef.apiVersion ?? '', boundObjectRef.kind ?? '')))
    : ({ to: 'bound', data } as const);
}

/** In v1.30, tokens bound to a Node need a feature gate that is off. */
function notBindable(apiVersion: string, kind: string): string {
  if (apiVersion === 'v1' && kind === 'Node') {
    return 'cannot bind token to a Node object as the "ServiceAccountTokenNodeBinding" feature-gate is disabled';
  }
  const shown = apiVersion.includes('/') ? apiVersion : `/${apiVersion}`;
  return `cannot bind token to object of type ${shown}, Kind=${kind}`;
}

function checkBoundObject(
  context: DecisionContext,
  request: InFlightRequest,
  data: AccountToken,
  object: KubernetesObject,
): RequestEnd {
  const { boundObjectRef = {} } = data.request.spec;
  const restriction = tokenRestriction(request, object as Pod);
  if (restriction !== undefined) return refuseWith(restriction);
  if (object.kind === 'Pod' && (object as Pod).spec.serviceAccountName !== request.name) {
    const message = `cannot bind token for serviceaccount "${request.name}" to pod running with different serviceaccount name.`;
    return refuseWith(failure.badRequest(message));
  }
  if (boundObjectRef.uid && boundObjectRef.uid !== object.metadata.uid) {
    const message = `the UID in the bound object reference (${boundObjectRef.uid}) does not match the UID in record. The object might have been deleted and then recreated`;
    return refuseWith(failure.conflict(object.kind, boundObjectRef.name ?? '', message));
  }
  const nodeName = object.kind === 'Pod' ? ((object as Pod).spec.nodeName ?? '') : '';
  const node = nodeName === '' ? undefined : findEntry(cacheOf(context.state, 'nodes'), '', nodeName)?.object;
  return issueToken(context, request, data, { object, nodeName, nodeUid: node?.metadata.uid });
}

function issueToken(
  context: DecisionContext,
  request: InFlightRequest,
  received: AccountToken,
  bound: BoundObject | undefined,
): RequestEnd {
  const { account } = received;
  const { config } = context.state;
  const tokenRequest = limitExpiration(request, received.request, config['service-account-max-token-expiration']);
  const nowMs = context.now();
  const claims = claimsOf(tokenRequest, account, bound, {
    issuer: config['service-account-issuer'],
    apiAudiences: apiAudiencesOf(config),
    extends: config['service-account-extend-token-expiration'],
    id: makeUid(() => context.random()),
    nowMs,
  });
  const expirationTimestamp = toRfc3339(nowMs + (tokenRequest.spec.expirationSeconds ?? 0) * 1000);
  const { name, namespace } = account.metadata;
  const object = copyWith(tokenRequest, {
    metadata: copyWith(tokenRequest.metadata, { name, namespace, creationTimestamp: toRfc3339(nowMs) }),
    status: { token: '', expirationTimestamp },
  });
  return { ...replyWith(request, 201, object as unknown as KubernetesObject), claims };
}

function limitExpiration(request: InFlightRequest, tokenRequest: TokenRequest, longestMs: number): TokenRequest {
  const requested = tokenRequest.spec.expirationSeconds ?? 0;
  const longest = longestMs / 1000;
  if (longest <= 0 || requested <= longest) return tokenRequest;
  const warning = `requested expiration of ${requested} seconds shortened to ${longest} seconds`;
  request.warnings = [...request.warnings, warning];
  return copyWith(tokenRequest, { spec: copyWith(tokenRequest.spec, { expirationSeconds: longest }) });
}
