/** The conversion of built-in objects between served versions and the version that is stored. */

import { memoizeByObject } from '../memoize.ts';
import type { KubernetesList } from '../messages/api.ts';
import type { KubernetesObject } from '../objects.ts';
import type { FieldError } from './field-errors.ts';
import type { VersionConversion } from './kinds/define-kind.ts';
import { findBuiltInKind } from './kinds/registry.ts';
import { apiVersionOf, groupResource, type ResourceKind, storedForm } from './resources.ts';

/** Returns the conversion of a served kind. @throws Error for a kind that is served as it is stored. */
export const conversionOf = memoizeByObject((kind: ResourceKind): VersionConversion => {
  const conversion = findBuiltInKind(groupResource(storedForm(kind)))?.versions?.[apiVersionOf(kind)];
  if (conversion === undefined) throw new Error(`${apiVersionOf(kind)} ${kind.kind} is not converted`);
  return conversion;
});

/** Returns the errors of a stored object with the names that the fields have in a served version. */
export function errorsAsServed(kind: ResourceKind | undefined, errors: readonly FieldError[]): FieldError[] {
  const names = kind === undefined ? undefined : conversionOf(kind).errorFields;
  if (names === undefined) return [...errors];
  return errors.map((error) => ({ ...error, field: names.get(error.field) ?? error.field }));
}

/** The converted form of stored objects, by conversion. All lists, watches and replies share it. */
const convertedObjects = new Map<VersionConversion, WeakMap<KubernetesObject, KubernetesObject>>();

/** Converts the object or list in a reply to the requested version. */
export function convertReply(kind: ResourceKind, reply: KubernetesObject): KubernetesObject {
  if (reply.kind === 'Status') return reply;
  const { items } = reply as unknown as Partial<KubernetesList>;
  if (items === undefined) return convertObject(kind, reply);
  const list = { ...reply, apiVersion: apiVersionOf(kind), items: items.map((item) => convertObject(kind, item)) };
  return list as KubernetesObject;
}

/** Converts a stored object to a served version. */
export function convertObject(kind: ResourceKind, object: KubernetesObject): KubernetesObject {
  const conversion = conversionOf(kind);
  const cache = convertedObjects.get(conversion) ?? new WeakMap<KubernetesObject, KubernetesObject>();
  convertedObjects.set(conversion, cache);
  return cache.getOrInsertComputed(object, () => conversion.toServed(object));
}
