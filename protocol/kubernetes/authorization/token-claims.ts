/** The JWT claims of a ServiceAccount token (pkg/serviceaccount/claims.go). */

import type * as authentication from '../../api-types/authentication-v1.ts';
import { projectedSeconds } from '../../messages/tokens.ts';
import type { KubernetesObject, ServiceAccount, StoredObject } from '../../objects.ts';
import { type FieldError, invalid } from '../field-errors.ts';
import { serviceAccountUser } from './users.ts';

/** A request for a token, with its metadata. */
export type TokenRequest = StoredObject<authentication.TokenRequest> & {
  spec: authentication.TokenRequestSpec & { audiences: string[] };
};

/** The object that a token is bound to. The token becomes invalid when the object is deleted. */
export interface BoundObject {
  readonly object: KubernetesObject;
  /** The node of a pod; empty for a pod without one, and for other objects. */
  readonly nodeName: string;
  readonly nodeUid: string | undefined;
}

/** The settings of the server for all tokens, and the id and time of this one. */
interface TokenIssueOptions {
  readonly issuer: string;
  /** The audiences of the API server itself. */
  readonly apiAudiences: readonly string[];
  /** `--service-account-extend-token-expiration` */
  readonly extends: boolean;
  readonly id: string;
  readonly nowMs: number;
}

const minSeconds = 600;
const maxSeconds = 2 ** 32;
/** The usual token of a pod is extended for old clients that do not reload it. */
const extendedSeconds = 365 * 24 * 3600;

/** The key in a user's `extra` with the time at which a simulated program has read the token that it keeps, in ms. */
export const tokenIssuedKey = 'troupe/token-issued';

/** Returns how long the token of a pod is valid. `longest` is the longest that can be requested, or 0. */
export function podTokenSeconds(isExtended: boolean, longest: number): number {
  if (longest > 0 && longest < projectedSeconds) return longest;
  return isExtended ? extendedSeconds : projectedSeconds;
}

/** Validates a token request. */
export function requestErrors({ spec }: TokenRequest): FieldError[] {
  const { expirationSeconds = 0 } = spec;
  const path = 'spec.expirationSeconds';
  const errors: FieldError[] = [];
  if (expirationSeconds < minSeconds) {
    errors.push(invalid(path, expirationSeconds, 'may not specify a duration less than 10 minutes'));
  }
  if (expirationSeconds > maxSeconds) {
    errors.push(invalid(path, expirationSeconds, 'may not specify a duration larger than 2^32 seconds'));
  }
  return errors;
}

/** Makes the claims of a token. */
export function claimsOf(
  { spec }: Pick<TokenRequest, 'spec'>,
  account: ServiceAccount,
  bound: BoundObject | undefined,
  options: TokenIssueOptions,
): Readonly<Record<string, unknown>> {
  const { name, namespace = '' } = account.metadata;
  const now = Math.floor(options.nowMs / 1000);
  const requestedSeconds = spec.expirationSeconds ?? 0;
  const isExtended =
    options.extends &&
    bound?.object.kind === 'Pod' &&
    requestedSeconds === projectedSeconds &&
    spec.audiences.every((audience) => options.apiAudiences.includes(audience));
  return {
    aud: spec.audiences,
    exp: now + (isExtended ? extendedSeconds : requestedSeconds),
    iat: now,
    iss: options.issuer,
    jti: options.id,
    'kubernetes.io': {
      namespace,
      ...nodeClaim(bound),
      ...objectClaim(bound),
      serviceaccount: reference(account),
      ...(isExtended && { warnafter: now + requestedSeconds }),
    },
    nbf: now,
    sub: serviceAccountUser(namespace, name),
  };
}

function nodeClaim(bound: BoundObject | undefined) {
  if (bound === undefined || bound.nodeName === '') return {};
  const { nodeName, nodeUid } = bound;
  return { node: nodeUid === undefined ? { name: nodeName } : { name: nodeName, uid: nodeUid } };
}

function objectClaim(bound: BoundObject | undefined) {
  if (bound === undefined) return {};
  return { [bound.object.kind === 'Pod' ? 'pod' : 'secret']: reference(bound.object) };
}

function reference({ metadata: { name, uid } }: KubernetesObject) {
  return { name, uid };
}
