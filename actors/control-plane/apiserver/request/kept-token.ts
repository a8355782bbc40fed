/** The tokens of simulated programs that call the API by messages, which carry the token's user instead of the token. */

import { podTokenSeconds, tokenIssuedKey } from '../../../../protocol/kubernetes/authorization/token-claims.ts';
import type { Message } from '../../../../protocol/message.ts';
import type { Requester } from '../../../../protocol/messages/api.ts';
import { podOf } from '../../../../protocol/subjects.ts';
import type { ApiServerState } from '../state.ts';
import { cacheOf, findEntry } from '../watch/watch-cache.ts';

/** How long a token is still accepted after its end (`jwt.DefaultLeeway`). */
export const leewaySeconds = 60;

/** Returns whether a request comes with such a token, and its account is gone or the program has kept it too long. */
export function hasExpiredToken(state: ApiServerState, { from, body }: Message, nowMs: number): boolean {
  const { user } = body as Requester;
  if (!user?.name.startsWith('system:serviceaccount:') || podOf(from) === undefined) return false;
  const { config } = state;
  const [, , namespace = '', name = ''] = user.name.split(':');
  if (findEntry(cacheOf(state, 'serviceaccounts'), namespace, name) === undefined) return true;
  const [issuedMs] = user.extra?.[tokenIssuedKey] ?? [];
  if (issuedMs === undefined) return false;
  const isExtended = config['service-account-extend-token-expiration'];
  const seconds = podTokenSeconds(isExtended, config['service-account-max-token-expiration'] / 1000);
  return nowMs > Number(issuedMs) + (seconds + leewaySeconds) * 1000;
}
