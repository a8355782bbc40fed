/** The requests of kubectl, and what it reads in the answers. */

import type { Status } from '../../objects.ts';
import type { ResourceKind } from '../resources.ts';

/** A JSON object as the API server sends it. kubectl knows no more of its kind than the fields that it reads. */
// biome-ignore lint/suspicious/noExplicitAny: objects of all kinds, also of ones that are defined while it runs.
export type JsonFields = Record<string, any>;

/** Query parameters. Undefined and empty ones are left out. */
export type Query = Readonly<Record<string, string | number | boolean | undefined>>;

export const userAgent = 'kubectl/v1.32.4 (linux/amd64) kubernetes/59526cd';

/** The content types of patches. */
export const patchTypes = {
  json: 'application/json-patch+json',
  merge: 'application/merge-patch+json',
  strategic: 'application/strategic-merge-patch+json',
  apply: 'application/apply-patch+yaml',
} as const;

/** Returns the path of a collection, or of an object in it, or of a subresource. */
export function pathOf(
  mapping: Pick<ResourceKind, 'group' | 'version' | 'resource' | 'namespaced'>,
  namespace?: string,
  name?: string,
  subresource?: string,
): string {
  const root = mapping.group === '' ? `/api/${mapping.version}` : `/apis/${mapping.group}/${mapping.version}`;
  const where = mapping.namespaced && namespace ? `/namespaces/${encodeURIComponent(namespace)}` : '';
  const what = [name, subresource].filter((part) => part).map((part) => `/${encodeURIComponent(part!)}`);
  return `${root}${where}/${mapping.resource}${what.join('')}`;
}

export function formatQuery(query: Query = {}): string {
  const pairs = Object.entries(query).filter(([, value]) => value !== undefined && value !== '');
  if (pairs.length === 0) return '';
  return `?${pairs.map(([name, value]) => `${name}=${encodeURIComponent(String(value))}`).join('&')}`;
}

export function statusOf(code: number, text: string): Status {
  try {
    const status = JSON.parse(text) as Status;
    if (status.kind === 'Status') return status;
  } catch {
    // Not an answer of the Kubernetes API: its text is the message.
  }
  if (code === 404) return { code, reason: 'NotFound', message: 'the server could not find the requested resource' };
  return { code, message: text.trim() };
}

/** Returns the texts in a `Warning` header. */
export function warningsIn(header: string): string[] {
  return [...header.matchAll(/299 \S+ "((?:[^"\\]|\\.)*)"/g)].map(([, text = '']) => text.replaceAll(/\\(.)/g, '$1'));
}
