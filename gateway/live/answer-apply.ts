/** Applies objects for the live page, as `kubectl apply` would. */

import { findKind } from '../../protocol/kubernetes/resources.ts';
import type { KubernetesObject } from '../../protocol/objects.ts';
import type { ClusterClient } from '../cluster/cluster-client.ts';
import { type AppliedObject, applyObject } from './apply-manifest.ts';

/** A request of the page to apply objects. */
export interface ApplyRequest {
  readonly do: 'apply';
  readonly manifests: readonly KubernetesObject[];
}

/** What was done to each object, in order. */
export interface ApplyAnswer {
  readonly applied: readonly { readonly kind: string; readonly name: string; readonly did: AppliedObject }[];
}

/** Returns whether a request is to apply objects. */
export function isApplyRequest(request: unknown): request is ApplyRequest {
  const { do: verb, manifests } = (request ?? {}) as { do?: unknown; manifests?: unknown };
  return verb === 'apply' && Array.isArray(manifests);
}

/** Applies the objects one after the other. @throws ApplyError, or Error for an unknown kind; then the rest is not applied */
export async function answerApply(
  client: ClusterClient,
  apiserver: string,
  { manifests }: ApplyRequest,
): Promise<ApplyAnswer> {
  const applied: { kind: string; name: string; did: AppliedObject }[] = [];
  for (const object of manifests) {
    const kind = findKind(object?.apiVersion, object?.kind);
    const name = object?.metadata?.name ?? '';
    if (kind === undefined || name === '')
      throw new Error(`${object?.kind ?? 'an object'} "${name}" cannot be applied: it needs a known kind and a name`);
    applied.push({ kind: object.kind, name, did: await applyObject(client, apiserver, object, kind) });
  }
  return { applied };
}
