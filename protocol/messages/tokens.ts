/** Messages about the tokens of pods: a container gets them from an API server, which has them signed by the gateway. */

import type { Message } from '../message.ts';

/** The source `serviceAccountToken` of a projected volume. */
export interface TokenProjection {
  expirationSeconds: number;
  /** Empty for the audiences of the API server. */
  audience: string;
}

/**
 * Asks for the token that the kubelet would now have in a pod's volume. Reply: `token.projected`.
 *
 * @internal
 */
export type TokenProject = Message<'token.project', TokenProjection & { namespace: string; pod: string; uid: string }>;
/**
 * A token, or its claims if the simulated key is to sign them, or neither if there is none. It is due again after
 * `refreshMs`.
 *
 * @internal
 */
export type TokenProjected = Message<
  'token.projected',
  { token?: string; claims?: Readonly<Record<string, unknown>>; refreshMs?: number }
>;

/**
 * Asks the egress for the public key of the cluster's tokens, and to sign these claims. Reply: `token.signed`. An API
 * server passes the claims on, and replies with `token.projected`.
 *
 * @internal
 */
export type TokenSign = Message<'token.sign', { claims?: Readonly<Record<string, unknown>> }>;
/**
 * The key as a JSON Web Key, and the token. A host without a gateway has neither.
 *
 * @internal
 */
export type TokenSigned = Message<'token.signed', { key?: Readonly<Record<string, unknown>>; token?: string }>;

/** The folder with a pod's `token`, `ca.crt` and `namespace`. */
export const accountFolder = '/var/run/secrets/kubernetes.io/serviceaccount';

/** The lifetime that admission gives to the token of every pod. */
export const projectedSeconds = 3607;

/** Returns what stands for a token in a container's files until it is read: the user, and the projection unless it is the usual one. */
export function tokenPlaceholder(user: string, path: string, { expirationSeconds, audience }: TokenProjection): string {
  const isUsual = path === 'token' && expirationSeconds === projectedSeconds && audience === '';
  return isUsual ? user : `${user}\0${expirationSeconds}\0${audience}`;
}

/** Reads the placeholder of a token; undefined for any other file. */
export function readPlaceholder(
  path: string,
  content: string | undefined,
): (TokenProjection & { user: string }) | undefined {
  if (!content?.startsWith('system:serviceaccount:')) return undefined;
  const [user = '', seconds, audience = ''] = content.split('\0');
  if (seconds === undefined && !path.endsWith('/token')) return undefined;
  return { user, expirationSeconds: Number(seconds ?? projectedSeconds), audience };
}
