/**
 * Tokens of ServiceAccounts: signed on request, and valid while the account, pod and Secret they are bound to exist.
 */

import { decodeJwt, errors } from 'jose';
import type { Message } from '../../protocol/message.ts';
import type { ObjectGet, RequestSucceeded, UserInfo } from '../../protocol/messages/api.ts';
import type { KubernetesObject } from '../../protocol/objects.ts';
import {
  type AccountClaims,
  accountUser,
  boundReferences,
  readClaims,
  readSecretClaims,
  secretIssuer,
  type TokenReference,
} from '../../protocol/rest/authentication/account-claims.ts';
import {
  boundObjectProblem,
  limitToAudiences,
  type TokenResult,
} from '../../protocol/rest/authentication/token-result.ts';
import type { ClusterClient } from '../cluster/cluster-client.ts';
import type { TokenKey } from './token-key.ts';

/** How long a successful verification is cached, in ms (`tokenSuccessCacheTTL`). */
const cacheTtlMs = 10_000;
const maxCached = 4_096;

/** Options of `ServiceAccountTokens`. */
export interface TokenOptions {
  readonly client: Pick<ClusterClient, 'request' | 'now'>;
  /** The address of the API servers. */
  readonly apiserver: string;
  readonly key: TokenKey;
  /** `--service-account-issuer` */
  readonly issuer: string;
  /** `--api-audiences`; by default the issuer. */
  readonly audiences?: readonly string[];
}

/** Signs and verifies the tokens of ServiceAccounts. */
export class ServiceAccountTokens {
  readonly #options: TokenOptions;
  readonly #audiences: readonly string[];
  /** Successful verifications by token, with their expiry; the oldest first. */
  readonly #cache = new Map<string, { untilMs: number; user: UserInfo; audiences: readonly string[] }>();

  constructor(options: TokenOptions) {
    this.#options = options;
    this.#audiences = options.audiences?.length ? options.audiences : [options.issuer];
  }

  /** Returns the requested audiences that the API server accepts. Without a request, returns all that it accepts. */
  audiencesOf(requested: readonly string[]): readonly string[] {
    return requested.length === 0 ? this.#audiences : this.#audiences.filter((one) => requested.includes(one));
  }

  /** Signs the claims that the API server has decided, and adds the token to the TokenRequest. */
  async signRequested({ claims = {}, ...reply }: RequestSucceeded['body']): Promise<RequestSucceeded['body']> {
    const object = reply.object as KubernetesObject & { status?: object };
    const status = { ...object.status, token: await this.#options.key.sign(claims) };
    return { ...reply, object: { ...object, status } as KubernetesObject };
  }

  /** Verifies a token and returns its user. */
  async verify(token: string, audiences: readonly string[]): Promise<TokenResult> {
    const issuer = issuerOf(token);
    if (issuer !== this.#options.issuer && issuer !== secretIssuer) return undefined;
    const cached = this.#cache.get(token);
    if (cached !== undefined && cached.untilMs > this.#options.client.now())
      return limitToAudiences(cached, audiences, this.#audiences);
    this.#cache.delete(token);
    const read = await this.#readToken(token, issuer);
    if ('error' in read) return read;
    const problem = await this.#findProblem(read, issuer === secretIssuer ? token : undefined);
    if (problem !== undefined) return { error: problem };
    const verified = { user: accountUser(read), audiences: read.audiences };
    this.#cacheResult(token, verified);
    return limitToAudiences(verified, audiences, this.#audiences);
  }

  async #readToken(token: string, issuer: string): Promise<AccountClaims | { error: string }> {
    try {
      const claims = await this.#options.key.verify(token, this.#options.client.now());
      return issuer === secretIssuer ? readSecretClaims(claims, this.#audiences) : readClaims(claims);
    } catch (error) {
      if (error instanceof errors.JWTExpired) return { error: 'service account token has expired' };
      if (error instanceof errors.JWTClaimValidationFailed) return { error: 'service account token is not valid yet' };
      return { error: 'invalid bearer token' };
    }
  }

  #cacheResult(token: string, verified: { user: UserInfo; audiences: readonly string[] }): void {
    const oldest = this.#cache.keys().next();
    if (this.#cache.size >= maxCached && !oldest.done) this.#cache.delete(oldest.value);
    this.#cache.set(token, { ...verified, untilMs: this.#options.client.now() + cacheTtlMs });
  }

  /**
   * Returns why one of the bound objects makes the token invalid. `storedToken` is the token that its Secret must hold.
   */
  async #findProblem(claims: AccountClaims, storedToken: string | undefined): Promise<string | undefined> {
    const problems = await Promise.all(
      boundReferences(claims).map((reference) => this.#problemOf(reference, storedToken)),
    );
    return problems.find((problem) => problem !== undefined);
  }

  async #problemOf(reference: TokenReference, storedToken: string | undefined): Promise<string | undefined> {
    const object = (await this.#getObject(reference, '0')) ?? (await this.#getObject(reference));
    return boundObjectProblem(reference, object, storedToken, this.#options.client.now());
  }

  /**
   * Reads an object from the cache first (`0`), then the most recent version: a new object may not be in the cache yet.
   */
  async #getObject({ resource, namespace, name }: TokenReference, resourceVersion?: string) {
    const target = { resource, name, ...(namespace !== '' && { namespace }) };
    const body = { ...target, ...(resourceVersion !== undefined && { resourceVersion }) };
    const reply: Message = await this.#options.client.request<ObjectGet>(this.#options.apiserver, 'object.get', body);
    return reply.type === 'request.succeeded' ? (reply as RequestSucceeded).body.object : undefined;
  }
}

function issuerOf(token: string): string | undefined {
  try {
    return decodeJwt(token).iss;
  } catch {
    return undefined;
  }
}
