/** What a token proves, by its audiences and the objects that it is bound to. */

import { userFields } from '../../kubernetes/authorization/subjects.ts';
import { authenticated, unauthenticated } from '../../kubernetes/authorization/users.ts';
import { decodeBase64Text } from '../../kubernetes/base64.ts';
import type { UserInfo } from '../../messages/api.ts';
import type { KubernetesObject, Secret } from '../../objects.ts';
import { fromRfc3339 } from '../../time.ts';
import type { TokenReference } from './account-claims.ts';

/** The result of verifying a token. */
export type TokenResult =
  | { readonly user: UserInfo; readonly audiences: readonly string[] }
  /** The token is of a known kind, but not valid. */
  | { readonly error: string }
  /** No authenticator here knows the token. */
  | undefined;

/** The user of a request without credentials. */
export const anonymousUser: UserInfo = { name: 'system:anonymous', groups: [unauthenticated] };

/** Adds the group `system:authenticated`, which every authenticated user belongs to. */
export function withAuthenticatedGroup(user: UserInfo): UserInfo {
  const { groups = [] } = user;
  const isSaid = groups.includes(authenticated) || groups.includes(unauthenticated);
  return isSaid ? user : { ...user, groups: [...groups, authenticated] };
}

/** How long a deleted object still keeps its tokens valid, in ms (`deletionTimestamp` and a minute's grace). */
const graceMs = 60_000;

/** Returns why an object makes the token invalid that is bound to it. `storedToken` is the token that a Secret must hold. */
export function boundObjectProblem(
  reference: TokenReference,
  object: KubernetesObject | undefined,
  storedToken: string | undefined,
  nowMs: number,
): string | undefined {
  const { kindName } = reference;
  const { uid, deletionTimestamp } = object?.metadata ?? {};
  if (object === undefined || (deletionTimestamp !== undefined && fromRfc3339(deletionTimestamp) + graceMs < nowMs))
    return `${kindName} has been deleted`;
  if (
    storedToken !== undefined &&
    object.kind === 'Secret' &&
    decodeBase64Text((object as Secret).data?.token ?? '') !== storedToken
  )
    return "token does not match server's copy";
  if (reference.uid !== '' && uid !== reference.uid)
    return `${kindName} UID (${uid}) does not match claim (${reference.uid})`;
  return undefined;
}

/** Accepts a verified token for the requested audiences that it has. Without any, those of the API server apply. */
export function limitToAudiences(
  verified: { user: UserInfo; audiences: readonly string[] },
  requested: readonly string[],
  apiAudiences: readonly string[],
): TokenResult {
  const accepted = requested.length === 0 ? apiAudiences : requested;
  const audiences = accepted.filter((one) => verified.audiences.includes(one));
  if (audiences.length > 0) return { user: verified.user, audiences };
  return {
    error: `token audiences ${quotedList(verified.audiences)} is invalid for the target audiences ${quotedList(accepted)}`,
  };
}

/** Writes a list as Go's `%q` does. */
function quotedList(texts: readonly string[]): string {
  return `[${texts.map((text) => JSON.stringify(text)).join(' ')}]`;
}

/** Returns the status of a TokenReview. */
export function reviewStatusOf(result: TokenResult): object {
  if (result === undefined) return { user: {} };
  if ('error' in result) return { user: {}, error: result.error };
  const { user, audiences } = result;
  return { authenticated: true, user: userFields(user), audiences };
}
