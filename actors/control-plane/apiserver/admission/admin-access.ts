/** The access of administrators to devices in use, which claims get only in namespaces with a label. */

import type * as resourcev1 from '../../../../protocol/api-types/resource-v1.ts';
import { forbidden } from '../../../../protocol/kubernetes/field-errors.ts';
import { failure } from '../../../../protocol/kubernetes/status.ts';
import type { KubernetesObject, Status } from '../../../../protocol/objects.ts';
import type { ApiServerState } from '../state.ts';
import { cacheOf, findEntry } from '../watch/watch-cache.ts';

const label = 'resource.kubernetes.io/admin-access';

/** Returns the refusal of a claim, or of a template for claims, that asks for the access in another namespace. */
export function adminAccessRefusal(
  state: Pick<ApiServerState, 'caches'>,
  object: KubernetesObject,
  old: KubernetesObject | undefined,
): Status | undefined {
  const path = object.apiVersion === 'resource.k8s.io/v1' ? accessPath(object, old) : undefined;
  if (path === undefined) return undefined;
  const { name, namespace = '' } = object.metadata;
  const labels = findEntry(cacheOf(state, 'namespaces'), '', namespace)?.object.metadata.labels;
  if (labels?.[label] === 'true') return undefined;
  const detail = `admin access to devices requires the \`${label}: true\` label on the containing namespace`;
  return failure.invalid(`${object.kind}.resource.k8s.io`, name, [forbidden(path, detail)]);
}

/** Returns the field that newly asks for the access. The requests of a claim never change, but its status does. */
function accessPath(object: KubernetesObject, old: KubernetesObject | undefined): string | undefined {
  if (object.kind !== 'ResourceClaim' && object.kind !== 'ResourceClaimTemplate') return undefined;
  if (old !== undefined) {
    if (grantIn(old) >= 0 || grantIn(object) < 0) return undefined;
    return `status.allocation.devices.results[${grantIn(object)}].adminAccess`;
  }
  const { spec } = object as { spec?: resourcev1.ResourceClaimSpec & Partial<resourcev1.ResourceClaimTemplateSpec> };
  const { devices } = (object.kind === 'ResourceClaim' ? spec : spec?.spec) ?? {};
  const place = devices?.requests?.findIndex(({ exactly }) => exactly?.adminAccess === true) ?? -1;
  return place < 0 ? undefined : `spec.devices.requests[${place}].adminAccess`;
}

/** Returns the place of the first allocated device with the access, or -1. */
function grantIn(object: KubernetesObject): number {
  const { status } = object as { status?: resourcev1.ResourceClaimStatus };
  return status?.allocation?.devices?.results?.findIndex(({ adminAccess }) => adminAccess === true) ?? -1;
}
