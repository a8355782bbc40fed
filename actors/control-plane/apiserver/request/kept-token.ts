/** The end of the token of a simulated program that never reads it anew. The gateway checks the tokens of real ones. */

import { podTokenSeconds, tokenIssuedKey } from '../../../../protocol/kubernetes/authorization/token-claims.ts';
import type { Message } from '../../../../protocol/message.ts';
import type { Requester } from '../../../../protocol/messages/api.ts';
import type { ApiServerState } from '../state.ts';

/** How long a token is still accepted after its end (`jwt.DefaultLeeway`). */
export const leewaySeconds = 60;

/** Returns whether a request comes with such a token, and it has ended. */
export function hasExpiredToken({ config }: ApiServerState, { body }: Message, nowMs: number): boolean {
  const [issuedMs] = (body as Requester).user?.extra?.[tokenIssuedKey] ?? [];
  if (issuedMs === undefined) return false;
  const isExtended = config['service-account-extend-token-expiration'];
  const seconds = podTokenSeconds(isExtended, config['service-account-max-token-expiration'] / 1000);
  return nowMs > Number(issuedMs) + (seconds + leewaySeconds) * 1000;
}
