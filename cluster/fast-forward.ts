/** The messages that end fast-forwarding in a cluster. A write does, unless it is known not to affect heartbeats. */

import type { Disturbance, DisturbanceRule } from '../engine/core/fast-forward-hooks.ts';
import { externalActorKind } from '../engine/external-actor.ts';
import { isKubeletKind } from '../protocol/hollow-nodes.ts';
import type { Message } from '../protocol/message.ts';
import type { RequestRefused, RequestTarget } from '../protocol/messages/api.ts';
import type { Node } from '../protocol/objects.ts';

const controllerManager = 'kube-controller-manager';
const leases = 'leases.coordination.k8s.io';

/** The resources of workloads, without their groups. No heartbeat depends on them. */
const routineResources = new Set(
  `pods events services endpoints endpointslices configmaps secrets serviceaccounts resourcequotas
  replicationcontrollers replicasets deployments statefulsets daemonsets controllerrevisions jobs cronjobs
  horizontalpodautoscalers poddisruptionbudgets persistentvolumeclaims persistentvolumes volumeattachments
  resourceclaims tokenreviews subjectaccessreviews`.split(/\s+/),
);

/** Returns why a message could change the outcome of a heartbeat. */
export const findDisturbance: DisturbanceRule = (message, sender) => {
  switch (message.type) {
    case 'object.get':
    case 'object.list':
    case 'object.watch':
      return targetOf(message).resource === leases ? checkLeaseRequest(message, sender) : undefined;
    case 'object.create':
    case 'object.replace':
    case 'object.patch':
    case 'object.delete':
    case 'object.delete-collection':
      return targetOf(message).resource === leases ? checkLeaseRequest(message, sender) : checkWrite(message, sender);
    case 'request.refused': {
      const { code = 0 } = (message as RequestRefused).body.status;
      return code === 429 || code >= 500 ? { why: `an API server answers ${code}` } : undefined;
    }
    case 'raft.vote':
    case 'leadership.acquired':
    case 'leadership.lost':
      return { why: 'a leader changes' };
    default:
      return undefined;
  }
};

type Sender = Parameters<DisturbanceRule>[1];

function targetOf({ body }: Message): RequestTarget {
  return body as RequestTarget;
}

/** Any other client that watches the Leases of nodes and leaders would see them expire. */
function checkLeaseRequest(message: Message, { kind, process }: Sender): Disturbance | undefined {
  if (isKubeletKind(kind) || kind === 'leader-election') return undefined;
  const { namespace } = targetOf(message);
  if (namespace && namespace !== 'kube-node-lease' && namespace !== 'kube-system') return undefined;
  const isWatch = message.type === 'object.watch';
  if (process === controllerManager) return kind === 'informer' ? undefined : { why: 'a Lease is changed' };
  const forMs = isWatch || kind !== externalActorKind ? Number.POSITIVE_INFINITY : undefined;
  return { why: `${message.from} uses the Leases of nodes or leaders`, forMs };
}

function checkWrite(message: Message, { kind, process }: Sender): Disturbance | undefined {
  const { resource, subresource } = targetOf(message);
  if (routineResources.has(resource.split('.', 1)[0] as string)) return undefined;
  if (isKubeletKind(kind) && subresource === 'status' && reportsReady(message)) return undefined;
  // It only taints and cordons nodes.
  if (kind === 'cluster-autoscaler' && resource === 'nodes' && message.type === 'object.patch') return undefined;
  // Each renewal would call the webhook, whose pods can fail.
  if (resource.endsWith('.admissionregistration.k8s.io') && mayMatchLeases(message.body))
    return { why: `${resource} may apply to Leases`, forMs: Number.POSITIVE_INFINITY };
  // A watch is authorized again only when it is reopened, after at most ten minutes. A new role takes nothing away.
  const mayRevoke =
    resource.endsWith('.rbac.authorization.k8s.io') &&
    message.type !== 'object.create' &&
    process !== controllerManager;
  return { why: `${resource} are written`, forMs: mayRevoke ? 900_000 : undefined };
}

function mayMatchLeases(value: unknown): boolean {
  if (typeof value !== 'object' || value === null) return value === 'leases';
  const { resources } = value as { resources?: unknown };
  if (Array.isArray(resources) && resources.some((one) => String(one).startsWith('*'))) return true;
  return Object.values(value).some(mayMatchLeases);
}

function reportsReady({ body }: Message): boolean {
  const { conditions = [] } = (body as { patch?: Partial<Node> }).patch?.status ?? {};
  return conditions.some(({ type, status }) => type === 'Ready' && status === 'True');
}
