/**
 * The OpenID discovery documents of the issuer of service account tokens, for clients that verify tokens themselves.
 */

import type { HttpResponse } from '../http.ts';

/** A public key as a JSON Web Key: `kid`, `kty`, `alg`, `use` and the numbers of the key. */
export type PublicKey = Readonly<Record<string, unknown>>;

/** The issuer of tokens and its public keys. */
export interface TokenIssuer {
  /** `https://kubernetes.default.svc.cluster.local` */
  readonly issuer: string;
  /** The URL of the keys for clients: `https://10.0.0.1:6443/openid/v1/jwks`. */
  readonly keysUrl: string;
  readonly keys: readonly PublicKey[];
}

const paths = { configuration: '/.well-known/openid-configuration', keys: '/openid/v1/jwks' };

/** The paths of the two documents. */
export const issuerPaths: readonly string[] = Object.values(paths);

/** Answers the two paths of OpenID discovery; undefined for any other path. */
export function issuerResponse(path: string, { issuer, keysUrl, keys }: TokenIssuer): HttpResponse | undefined {
  if (path === paths.keys) return json('application/jwk-set+json', { keys });
  if (path !== paths.configuration) return undefined;
  const algorithms = new Set(keys.map(({ alg }) => alg).filter((alg) => typeof alg === 'string'));
  return json('application/json', {
    issuer,
    jwks_uri: keysUrl,
    response_types_supported: ['id_token'],
    subject_types_supported: ['public'],
    id_token_signing_alg_values_supported: [...algorithms].sort(),
  });
}

function json(contentType: string, document: object): HttpResponse {
  const headers = { 'content-type': contentType, 'cache-control': 'public, max-age=3600' };
  return { status: 200, headers, body: JSON.stringify(document) };
}
