/**
 * The impersonated user of a request, from its `Impersonate-` headers. The API server decides whether it is allowed.
 */

import { setField } from '../../copy-object.ts';
import { failure } from '../../kubernetes/status.ts';
import type { UserInfo } from '../../messages/api.ts';
import type { HttpRequest } from '../http.ts';
import { StatusError } from '../status-error.ts';

const prefix = 'impersonate-';
const extraPrefix = `${prefix}extra-`;
const authentication = 'authentication.k8s.io/v1';

/**
 * Reads the impersonated user; undefined if there is none. @throws StatusError 500 for groups or extras without a user
 */
export function impersonatedBy({ headers }: HttpRequest): UserInfo | undefined {
  if (!isImpersonation(headers)) return undefined;
  const name = headers['impersonate-user'] ?? '';
  const groups = valuesOf(headers['impersonate-group']);
  const uid = headers['impersonate-uid'] ?? '';
  const extra = extraOf(headers);
  const parts = [...groups.map(groupShown), ...Object.entries(extra).flatMap(extraShown), ...uidShown(uid)];
  if (name === '') {
    if (parts.length === 0) return undefined;
    throw new StatusError(failure.internalError(`requested [${parts.join(' ')}] without impersonating a user`));
  }
  return {
    name,
    ...(groups.length > 0 && { groups }),
    ...(uid !== '' && { uid }),
    ...(Object.keys(extra).length > 0 && { extra }),
  };
}

/** Returns whether a request impersonates anybody. It is checked for every request, so it must be fast. */
function isImpersonation(headers: HttpRequest['headers']): boolean {
  for (const header in headers) if (header.startsWith(prefix)) return true;
  return false;
}

/** Splits a header. Several headers with one name arrive joined. */
function valuesOf(header: string | undefined): string[] {
  return header === undefined ? [] : header.split(', ').filter((value) => value !== '');
}

function extraOf(headers: HttpRequest['headers']): Record<string, string[]> {
  const extra: Record<string, string[]> = {};
  for (const [header, value] of Object.entries(headers)) {
    if (!header.startsWith(extraPrefix)) continue;
    setField(extra, unescaped(header.slice(extraPrefix.length)), valuesOf(value));
  }
  return extra;
}

/** Decodes the name of an extra field. A name with invalid escapes stays as it is. */
function unescaped(key: string): string {
  try {
    return decodeURIComponent(key);
  } catch {
    return key;
  }
}

/** As Go prints a `v1.ObjectReference`: kind, namespace, name, uid, apiVersion, resourceVersion, fieldPath. */
const groupShown = (name: string) => `{Group  ${name}    }`;
const extraShown = ([key, values]: [string, string[]]) =>
  values.map((value) => `{UserExtra  ${value}  ${authentication}  ${key}}`);
const uidShown = (uid: string) => (uid === '' ? [] : [`{UID  ${uid}  ${authentication}  }`]);
