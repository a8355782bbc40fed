/**
 * Authentication of requests by client certificate or bearer token, with
 * impersonation, token requests and token reviews.
 */

import { failure } from '../../protocol/kubernetes/status.ts';
import type { Message } from '../../protocol/message.ts';
import type { Requester, RequestSucceeded, UserInfo } from '../../protocol/messages/api.ts';
import type { KubernetesObject } from '../../protocol/objects.ts';
import { bearerToken } from '../../protocol/rest/authentication/bearer-token.ts';
import { impersonatedBy } from '../../protocol/rest/authentication/impersonation.ts';
import {
  anonymousUser,
  reviewStatusOf,
  type TokenResult,
  withAuthenticatedGroup,
} from '../../protocol/rest/authentication/token-result.ts';
import type { ClientCertificate, HttpRequest } from '../../protocol/rest/http.ts';
import { StatusError } from '../../protocol/rest/status-error.ts';
import type { ServiceAccountTokens } from './service-account-tokens.ts';
import type { StaticTokens } from './static-tokens.ts';

/** Authenticates a request. @throws StatusError 401, 403 */
export type Authenticate = (request: HttpRequest) => Requester | Promise<Requester>;

/** Authenticates requests. Without credentials, a request is anonymous; with wrong ones it is refused. */
export class Authenticator {
  readonly #staticTokens: StaticTokens;
  readonly #accountTokens: ServiceAccountTokens;

  constructor(options: { staticTokens: StaticTokens; accountTokens: ServiceAccountTokens }) {
    this.#staticTokens = options.staticTokens;
    this.#accountTokens = options.accountTokens;
  }

  /** Returns the user and the impersonated user. @throws StatusError 401, or 500 for impersonation without a user */
  readonly authenticate = async (request: HttpRequest): Promise<Requester> => {
    const user = certificateUserOf(request.certificate) ?? (await this.#userOfToken(request));
    const impersonated = impersonatedBy(request);
    return impersonated === undefined ? { user } : { user, impersonated };
  };

  /** Completes replies of the API server: signs a requested token, or verifies the token of a review. */
  readonly completeReply = async (
    call: Pick<Message, 'type' | 'body'>,
    reply: RequestSucceeded['body'],
  ): Promise<RequestSucceeded['body']> => {
    const { resource, subresource } = call.body as { resource?: string; subresource?: string };
    if (call.type !== 'object.create') return reply;
    if (reply.claims !== undefined) return this.#accountTokens.signRequested(reply);
    if (resource === 'tokenreviews.authentication.k8s.io' && subresource === undefined) {
      return completeTokenReview(reply, (token, audiences) => this.#verify(token, audiences));
    }
    return reply;
  };

  async #userOfToken(request: HttpRequest): Promise<UserInfo> {
    const token = bearerToken(request);
    if (token === undefined) return anonymousUser;
    const result = await this.#verify(token, []);
    if (result === undefined || !('user' in result)) throw new StatusError(failure.unauthorized());
    return result.user;
  }

  /** Verifies a token. Without audiences, those of the API server apply. */
  async #verify(token: string, audiences: readonly string[]): Promise<TokenResult> {
    const user = this.#staticTokens.find(token);
    if (user === undefined) {
      const result = await this.#accountTokens.verify(token, audiences);
      return result !== undefined && 'user' in result
        ? { ...result, user: withAuthenticatedGroup(result.user) }
        : result;
    }
    // A static token has no audiences: it is for the API server.
    const meant = this.#accountTokens.audiencesOf(audiences);
    return meant.length === 0 ? undefined : { user: withAuthenticatedGroup(user), audiences: meant };
  }
}

/** Users by certificate. A connection serves many requests, all of the same user. */
const userByCertificate = new WeakMap<ClientCertificate, UserInfo>();

/** Returns the user of a certificate: common name and organizations are user and groups, as in kube-apiserver. */
function certificateUserOf(certificate: ClientCertificate | undefined): UserInfo | undefined {
  if (certificate === undefined || certificate.commonName === '') return undefined;
  return userByCertificate.getOrInsertComputed(certificate, () =>
    withAuthenticatedGroup({ name: certificate.commonName, groups: certificate.organizations }),
  );
}

/** Adds the result of the verification to a review that the API server has accepted. */
async function completeTokenReview(
  reply: RequestSucceeded['body'],
  verify: (token: string, audiences: readonly string[]) => Promise<TokenResult>,
): Promise<RequestSucceeded['body']> {
  const { spec = {} } = reply.object as { spec?: { token?: string; audiences?: readonly string[] } };
  const status = reviewStatusOf(await verify(spec.token ?? '', spec.audiences ?? []));
  return { ...reply, object: { ...reply.object, status } as KubernetesObject };
}
