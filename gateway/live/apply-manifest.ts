/** Applies manifests to a live cluster, as `kubectl apply -f` does. */

import { planInstall } from '../../protocol/kubernetes/kubectl/apply.ts';
import { withMeta } from '../../protocol/kubernetes/meta.ts';
import { groupResource, type ResourceKind } from '../../protocol/kubernetes/resources.ts';
import { schemaOf } from '../../protocol/kubernetes/schema/schema.ts';
import type { Message } from '../../protocol/message.ts';
import type { RequestRefused, RequestSucceeded } from '../../protocol/messages/api.ts';
import type { KubernetesObject, Status } from '../../protocol/objects.ts';
import { errorStatusOf } from '../../protocol/rest/status-error.ts';
import type { ClusterClient } from '../cluster/cluster-client.ts';

/** As kubectl's `maxPatchRetry`. */
const maxTries = 5;
/** How often a new kind is tried until it is served, and the time between, in ms. */
const servingTries = 50;
const servingDelayMs = 100;

/** The result for one object. */
export type AppliedObject = 'created' | 'configured' | 'unchanged';

/** Thrown if a manifest is refused. */
export class ApplyError extends Error {
  override readonly name = 'ApplyError';
  readonly status: Status;

  constructor(status: Status) {
    super(status.message ?? 'the server refused it');
    this.status = status;
  }
}

/** Applies one object. @throws ApplyError with the message of the API server */
export async function applyObject(
  client: ClusterClient,
  apiserver: string,
  manifest: KubernetesObject,
  kind: ResourceKind,
): Promise<AppliedObject> {
  const namespace = manifest.metadata.namespace ?? 'default';
  const object = kind.namespaced ? withMeta(manifest, { namespace }) : manifest;
  const target = { resource: groupResource(kind), ...(kind.namespaced && { namespace }) };
  const named = { ...target, name: object.metadata.name ?? '' };
  const isCustom = schemaOf(manifest.apiVersion, manifest.kind) === undefined;
  for (let tries = 1; ; tries++) {
    try {
      const live = await findObject(client, apiserver, named);
      const plan = planInstall(object, live);
      if (plan.do === 'nothing') return 'unchanged';
      if (plan.do === 'create') {
        await createObject(client, apiserver, { ...target, object: plan.object }, isCustom);
        return 'created';
      }
      // Only built-in kinds know how to merge lists.
      const patchType = isCustom ? 'merge' : 'strategic';
      await request(client, apiserver, 'object.patch', { ...named, patchType, patch: plan.patch });
      return 'configured';
    } catch (error) {
      const isConflict = error instanceof ApplyError && error.status.reason === 'Conflict';
      if (!isConflict || tries === maxTries) throw error;
    }
  }
}

/** Creates an object. The kind of a custom resource may not be served yet, if it was just defined. */
async function createObject(client: ClusterClient, apiserver: string, body: object, isCustom: boolean): Promise<void> {
  for (let tries = 1; ; tries++) {
    try {
      await request(client, apiserver, 'object.create', body);
      return;
    } catch (error) {
      const isUnserved = isCustom && error instanceof ApplyError && error.status.reason === 'NotFound';
      if (!isUnserved || tries === servingTries) throw error;
      await new Promise((resolve) => setTimeout(resolve, servingDelayMs));
    }
  }
}

async function findObject(
  client: ClusterClient,
  apiserver: string,
  named: object,
): Promise<KubernetesObject | undefined> {
  try {
    return await request(client, apiserver, 'object.get', named);
  } catch (error) {
    if (error instanceof ApplyError && error.status.reason === 'NotFound') return undefined;
    throw error;
  }
}

async function request(
  client: ClusterClient,
  apiserver: string,
  type: string,
  body: object,
): Promise<KubernetesObject> {
  const reply: Message = await client.request<Message>(apiserver, type, body);
  if (reply.type === 'request.succeeded') return (reply as RequestSucceeded).body.object;
  throw new ApplyError(errorStatusOf(reply as RequestRefused));
}
