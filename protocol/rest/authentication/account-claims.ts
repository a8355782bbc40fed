/** The claims of a ServiceAccount's token, and the user they stand for (pkg/serviceaccount). */

import type { UserInfo } from '../../messages/api.ts';

/** The name of an object, and its uid when the token was made. */
export interface NamedReference {
  readonly name: string;
  readonly uid: string;
}

/** The claims that identify the account and its bound objects. */
export interface AccountClaims {
  readonly id: string;
  readonly audiences: readonly string[];
  readonly namespace: string;
  readonly account: NamedReference;
  readonly pod: NamedReference | undefined;
  readonly secret: NamedReference | undefined;
  readonly node: NamedReference | undefined;
}

/** The issuer of tokens that are stored in Secrets. */
export const secretIssuer = 'kubernetes/serviceaccount';
const secretClaims = 'kubernetes.io/serviceaccount';

/** An object that must exist for the token to be valid. Without a uid, any object of the name will do. */
export interface TokenReference extends NamedReference {
  readonly resource: string;
  readonly namespace: string;
  /** The name of its kind in error messages. */
  readonly kindName: string;
}

/** Reads verified claims. Returns an error if they are not those of a ServiceAccount. */
export function readClaims(claims: Record<string, unknown>): AccountClaims | { error: string } {
  const own = (claims['kubernetes.io'] ?? {}) as Record<string, unknown>;
  const account = named(own.serviceaccount);
  const { namespace } = own;
  const { aud = [], sub, jti } = claims;
  const isWhole = typeof namespace === 'string' && account !== undefined;
  if (!isWhole || sub !== `system:serviceaccount:${namespace}:${account.name}`) {
    return { error: 'invalid bearer token' };
  }
  return {
    id: typeof jti === 'string' ? jti : '',
    audiences: [aud].flat().filter((one) => typeof one === 'string'),
    namespace,
    account,
    pod: named(own.pod),
    secret: named(own.secret),
    node: named(own.node),
  };
}

/** Reads the verified claims of a token from a Secret. The token is valid as long as the Secret holds it. */
export function readSecretClaims(
  claims: Record<string, unknown>,
  audiences: readonly string[],
): AccountClaims | { error: string } {
  const [namespace, name, uid, secret] = [
    'namespace',
    'service-account.name',
    'service-account.uid',
    'secret.name',
  ].map((claim) => String(claims[`${secretClaims}/${claim}`] ?? ''));
  if (!namespace || !name || !uid || !secret || claims.sub !== `system:serviceaccount:${namespace}:${name}`) {
    return { error: 'invalid bearer token' };
  }
  const account = { name, uid };
  return { id: '', audiences, namespace, account, pod: undefined, secret: { name: secret, uid: '' }, node: undefined };
}

/** Makes the claims of a token that is stored in a Secret (pkg/serviceaccount `LegacyClaims`). */
export function secretClaimsOf(
  namespace: string,
  account: NamedReference,
  secret: string,
): Readonly<Record<string, unknown>> {
  return {
    iss: secretIssuer,
    [`${secretClaims}/namespace`]: namespace,
    [`${secretClaims}/secret.name`]: secret,
    [`${secretClaims}/service-account.name`]: account.name,
    [`${secretClaims}/service-account.uid`]: account.uid,
    sub: `system:serviceaccount:${namespace}:${account.name}`,
  };
}

function named(claim: unknown): NamedReference | undefined {
  const { name, uid = '' } = (claim ?? {}) as { name?: unknown; uid?: unknown };
  return typeof name === 'string' && typeof uid === 'string' ? { name, uid } : undefined;
}

/** Returns the objects that must still exist for the token to be valid. */
export function boundReferences({ namespace, account, pod, secret }: AccountClaims): TokenReference[] {
  return [
    { resource: 'serviceaccounts', namespace, kindName: 'service account', ...account },
    ...(pod === undefined ? [] : [{ resource: 'pods', namespace, kindName: 'pod', ...pod }]),
    ...(secret === undefined ? [] : [{ resource: 'secrets', namespace, kindName: 'secret', ...secret }]),
  ];
}

/** Returns the user that a token authenticates. */
export function accountUser({ id, namespace, account, pod, node }: AccountClaims): UserInfo {
  const extra: Record<string, readonly string[]> = {};
  const add = (key: string, value: string | undefined) => {
    if (value) extra[`authentication.kubernetes.io/${key}`] = [value];
  };
  add('credential-id', id && `JTI=${id}`);
  add('node-name', node?.name);
  add('node-uid', node?.uid);
  add('pod-name', pod?.name);
  add('pod-uid', pod?.uid);
  return {
    name: `system:serviceaccount:${namespace}:${account.name}`,
    uid: account.uid,
    groups: ['system:serviceaccounts', `system:serviceaccounts:${namespace}`],
    ...(Object.keys(extra).length > 0 && { extra }),
  };
}
