/** The tokens of ServiceAccounts as an API server makes them for pods, and verifies them, both from its caches. */

import { sha256 } from '@noble/hashes/sha2.js';
import { utf8ToBytes } from '@noble/hashes/utils.js';
import { claimsOf } from '../../../../protocol/kubernetes/authorization/token-claims.ts';
import { makeUid } from '../../../../protocol/kubernetes/uid.ts';
import type { TokenProject, TokenProjected } from '../../../../protocol/messages/tokens.ts';
import type { Pod, ServiceAccount } from '../../../../protocol/objects.ts';
import {
  accountUser,
  boundReferences,
  readClaims,
  readSecretClaims,
  secretIssuer,
} from '../../../../protocol/rest/authentication/account-claims.ts';
import { claimsIn, isSignedBy, simulatedKey } from '../../../../protocol/rest/authentication/jwt.ts';
import {
  boundObjectProblem,
  limitToAudiences,
  type TokenResult,
  withAuthenticatedGroup,
} from '../../../../protocol/rest/authentication/token-result.ts';
import { nodeOf } from '../../../../protocol/subjects.ts';
import { fromRfc3339 } from '../../../../protocol/time.ts';
import { leewaySeconds } from '../request/kept-token.ts';
import type { ApiServerState, DecisionContext } from '../state.ts';
import { apiAudiencesOf } from '../verbs/request-token.ts';
import { cacheOf, findEntry } from '../watch/watch-cache.ts';

/** The kubelet renews a token after this share of its lifetime, and after a day at the latest. */
const refreshShare = 0.8;
const refreshMaxMs = 86_400_000;

/** Returns an object from a cache. */
export function findCached(state: ApiServerState, resource: string, namespace: string, name: string) {
  return findEntry(cacheOf(state, resource), namespace, name)?.object;
}

/**
 * Returns the claims of the token that the kubelet has requested last for a pod. They depend only on the pod and the
 * time, so all its containers get the same token from every API server.
 */
export function projectToken(context: DecisionContext, question: TokenProject): TokenProjected['body'] {
  const { state } = context;
  const { config } = state;
  const asked = question.body;
  const pod = findCached(state, 'pods', asked.namespace, asked.pod) as Pod | undefined;
  // As with the Node authorizer, a node gets only the tokens of its own pods.
  if (pod?.metadata.uid !== asked.uid || pod.spec.nodeName !== nodeOf(question.from)) return {};
  const { serviceAccountName = 'default', nodeName = '' } = pod.spec;
  const account = findCached(state, 'serviceaccounts', asked.namespace, serviceAccountName) as
    | ServiceAccount
    | undefined;
  const longest = config['service-account-max-token-expiration'] / 1000 || Number.POSITIVE_INFINITY;
  const expirationSeconds = Math.min(asked.expirationSeconds, longest);
  const periodMs = Math.min(expirationSeconds * 1000 * refreshShare, refreshMaxMs);
  const startMs = fromRfc3339(pod.metadata.creationTimestamp ?? '');
  const issuedMs = startMs + Math.floor((context.now() - startMs) / periodMs) * periodMs;
  if (account === undefined) return {};
  const apiAudiences = apiAudiencesOf(config);
  const audiences = asked.audience === '' ? [...apiAudiences] : [asked.audience];
  const hash = new DataView(sha256(utf8ToBytes(`${asked.uid} ${audiences} ${expirationSeconds} ${issuedMs}`)).buffer);
  let word = 0;
  const bound = { object: pod, nodeName, nodeUid: findCached(state, 'nodes', '', nodeName)?.metadata.uid };
  const claims = claimsOf({ spec: { audiences, expirationSeconds } }, account, bound, {
    issuer: config['service-account-issuer'],
    apiAudiences,
    extends: config['service-account-extend-token-expiration'],
    id: makeUid(() => hash.getUint32(4 * word++) / 2 ** 32),
    nowMs: issuedMs,
  });
  return { claims, refreshMs: issuedMs + periodMs - context.now() };
}

/** Verifies a token. Without audiences, those of the API server apply. */
export function verifyToken(
  context: Pick<DecisionContext, 'state' | 'now'>,
  token: string,
  audiences: readonly string[],
): TokenResult {
  const { state } = context;
  const claims = claimsIn(token);
  const isStored = claims?.iss === secretIssuer;
  if (claims === undefined || (!isStored && claims.iss !== state.config['service-account-issuer'])) return undefined;
  if (!isSignedBy(token, state.tokenKey ?? simulatedKey)) return { error: 'invalid bearer token' };
  const seconds = context.now() / 1000;
  if (seconds > Number(claims.exp) + leewaySeconds) return { error: 'service account token has expired' };
  if (seconds < Number(claims.nbf) - leewaySeconds) return { error: 'service account token is not valid yet' };
  const apiAudiences = apiAudiencesOf(state.config);
  const read = isStored ? readSecretClaims(claims, apiAudiences) : readClaims(claims);
  if ('error' in read) return read;
  for (const reference of boundReferences(read)) {
    const object = findCached(state, reference.resource, reference.namespace, reference.name);
    const error = boundObjectProblem(reference, object, isStored ? token : undefined, context.now());
    if (error !== undefined) return { error };
  }
  const user = withAuthenticatedGroup(accountUser(read));
  return limitToAudiences({ user, audiences: read.audiences }, audiences, apiAudiences);
}
