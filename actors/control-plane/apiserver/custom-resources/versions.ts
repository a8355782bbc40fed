/** The conversion of custom objects between requested version and storage version. Built-in kinds pass unchanged. */

import {
  coerceToSchema,
  readStored,
  toServedVersion,
  toStoredVersion,
} from '../../../../protocol/kubernetes/custom-resources/coerce.ts';
import { checkVersions, hasVersion } from '../../../../protocol/kubernetes/custom-resources/conversion-failure.ts';
import { type CustomKind, isConvertedByWebhook } from '../../../../protocol/kubernetes/custom-resources/kinds.ts';
import { apiVersionOf } from '../../../../protocol/kubernetes/resources.ts';
import type { ObjectChanged } from '../../../../protocol/messages/api.ts';
import type { KubernetesObject } from '../../../../protocol/objects.ts';
import type { InFlightRequest } from '../request/in-flight-request.ts';
import type { Watcher } from '../watch/watcher-index.ts';
import { convertByWebhook } from './conversion-webhook.ts';

/** Returns a stored object in the version of a request. @throws AnswersNeeded, ConversionFailure */
export function toRequestedVersion(request: InFlightRequest, object: KubernetesObject): KubernetesObject {
  return allToRequestedVersion(request, [object])[0] as KubernetesObject;
}

/** Returns several stored objects in the version of a request. @throws AnswersNeeded, ConversionFailure */
export function allToRequestedVersion(
  request: InFlightRequest,
  objects: readonly KubernetesObject[],
): readonly KubernetesObject[] {
  const { custom, kind } = request;
  return custom === undefined ? objects : allInVersion(request, custom, kind.version, objects);
}

/** Returns custom objects in any served version. @throws AnswersNeeded, ConversionFailure */
export function allInVersion(
  request: InFlightRequest,
  custom: CustomKind,
  version: string,
  objects: readonly KubernetesObject[],
): readonly KubernetesObject[] {
  if (!isConvertedByWebhook(custom)) return objects.map((object) => toServedVersion(custom, version, object));
  // Lists and reviews have kinds of their own.
  if (objects.some(({ kind }) => kind !== custom.stored.kind)) return objects;
  const apiVersion = apiVersionOf({ group: custom.crd.spec.group, version });
  const read = objects.map((object) => {
    checkVersions(custom, object.apiVersion, apiVersion);
    return readStored(custom, object);
  });
  return convertByWebhook(request, custom, version, read).map((object) => coerceToSchema(custom, object));
}

/** Returns an object of a request in the storage version. @throws AnswersNeeded, ConversionFailure */
export function toStorageVersion(request: InFlightRequest, object: KubernetesObject): KubernetesObject {
  const { custom } = request;
  if (custom === undefined) return object;
  if (!isConvertedByWebhook(custom)) return toStoredVersion(custom, object);
  const [converted = object] = convertByWebhook(request, custom, custom.stored.version, [object]);
  return converted === object ? object : coerceToSchema(custom, converted);
}

/** Returns a watch event in the version of the watch, or undefined if that needs a request, which can fail. */
export function eventInVersion(
  { custom, selection }: Pick<Watcher, 'custom' | 'selection'>,
  event: ObjectChanged['body'],
): ObjectChanged['body'] | undefined {
  if (custom === undefined) return event;
  if (selection.servedTerms !== undefined) return undefined;
  const { apiVersion } = event.object;
  if (isConvertedByWebhook(custom) && apiVersion !== apiVersionOf(selection.kind)) return undefined;
  if (!hasVersion(custom, apiVersion)) return undefined;
  const object = toServedVersion(custom, selection.kind.version, event.object);
  return object === event.object ? event : { type: event.type, object };
}
