/**
 * The default FlowSchemas, priority levels, APIServices, ServiceCIDR and IPAddresses. Nothing in the cluster reads them, so they are created when
 * somebody first asks for objects of their kind, and cost nothing where nobody does. Missing ones come back, as in
 * Kubernetes.
 */

import { copyWith } from '../../../../protocol/copy-object.ts';
import { localApiService } from '../../../../protocol/kubernetes/kinds/apiregistration/api-service.ts';
import { addedApiServices } from '../../../../protocol/kubernetes/kinds/apiregistration/availability.ts';
import {
  defaultFlowSchemas,
  defaultPriorityLevels,
  type FlowSchema,
} from '../../../../protocol/kubernetes/kinds/flowcontrol/flow-control-defaults.ts';
import { addressOfService, isAllocatedAddress } from '../../../../protocol/kubernetes/kinds/networking/ip-address.ts';
import { defaultServiceCidr, type ServiceCIDR } from '../../../../protocol/kubernetes/kinds/networking/service-cidr.ts';
import { withMeta } from '../../../../protocol/kubernetes/meta.ts';
import { apiVersionOf, resourceKinds } from '../../../../protocol/kubernetes/resources.ts';
import { storageKey } from '../../../../protocol/kubernetes/storage/storage-keys.ts';
import type { ObjectList } from '../../../../protocol/messages/api.ts';
import type { KvOp } from '../../../../protocol/messages/etcd.ts';
import type { KubernetesObject, Service } from '../../../../protocol/objects.ts';
import { toRfc3339 } from '../../../../protocol/time.ts';
import { bodyOf, type InFlightRequest, type RequestEnd } from '../request/in-flight-request.ts';
import type { AnyStep, Stage, VerbStages } from '../request/stages.ts';
import type { DecisionContext } from '../state.ts';
import { cacheOf, findEntry } from '../watch/watch-cache.ts';
import { completeObject } from './bootstrap.ts';

const creating = 'creating default objects';
const awaiting = 'awaiting default objects';

/** Returns the stages of a verb that first creates the missing default objects of the requested resource. */
export function withDefaultObjects(stages: VerbStages): VerbStages {
  const { begun } = stages;
  const next = [creating, ...begun.next];
  const begin = (context: DecisionContext, request: InFlightRequest): AnyStep | RequestEnd => {
    const writes = selectsNoDefaults(request) ? [] : missingWrites(context, request.resource);
    return writes.length === 0
      ? begun.after(context, request, undefined as never, undefined as never)
      : { to: creating, data: { writes } };
  };

  const creatingStage: Stage<{ readonly writes: readonly Write[] }, 'txn', string, AnyStep | RequestEnd> = {
    for: 'txn',
    next: [awaiting, ...next],
    ask: (context, request, { writes }) => ({
      compare: writes.map(({ key }) => ({ key, target: 'mod', op: '=', value: revisionOf(context, request, key) })),
      success: writes,
      failure: [],
    }),
    // If another server was faster, the caches show its objects at this revision.
    after: (context, request, _data, { revision }) =>
      revision > context.state.revision ? { to: awaiting, data: { revision } } : begin(context, request),
  };

  const awaitingStage: Stage<{ readonly revision: number }, 'revision', string, AnyStep | RequestEnd> = {
    for: 'revision',
    next,
    ask: (_context, _request, { revision }) => revision,
    after: (context, request, _data, isReached) =>
      isReached ? begin(context, request) : begun.after(context, request, undefined as never, undefined as never),
  };
  return { ...stages, begun: { ...begun, next, after: begin }, [creating]: creatingStage, [awaiting]: awaitingStage };
}

function selectsNoDefaults(request: InFlightRequest): boolean {
  const { resource, labelSelector } = addedApiServices;
  return request.resource === resource && bodyOf<ObjectList>(request).labelSelector === labelSelector;
}

function revisionOf({ state }: DecisionContext, { resource }: InFlightRequest, key: string): number {
  return cacheOf(state, resource).entries.get(key)?.revision ?? 0;
}

type Write = Extract<KvOp, { op: 'put' | 'delete' }>;

/** A default object, and since when a real cluster would have it. */
interface DefaultObject {
  readonly object: KubernetesObject;
  readonly since: string;
}

/** Returns the writes that create the missing default objects, and delete the APIServices of versions that are gone. */
function missingWrites(context: DecisionContext, resource: string): readonly Write[] {
  const defaults = defaultObjects(context, resource);
  if (defaults.length === 0) return [];
  const { entries } = cacheOf(context.state, resource);
  const keyOf = ({ object }: DefaultObject) => storageKey(resource, '', object.metadata.name);
  const keys = new Set(defaults.map(keyOf));
  const missing = defaults.filter((one) => !entries.has(keyOf(one)));
  const stale = [...entries.values()].filter(({ key, object }) => !keys.has(key) && isManaged(object));
  return [
    ...missing.map((one): Write => ({ op: 'put', key: keyOf(one), value: newObject(context, one) })),
    ...stale.map(({ key }): Write => ({ op: 'delete', key })),
  ];
}

function defaultObjects(context: DecisionContext, resource: string): readonly DefaultObject[] {
  const { state } = context;
  const since = startOf(context, resource);
  const ofStart = (objects: readonly KubernetesObject[]) => objects.map((object) => ({ object, since }));
  switch (resource) {
    case 'flowschemas.flowcontrol.apiserver.k8s.io':
      return ofStart(defaultFlowSchemas);
    case 'prioritylevelconfigurations.flowcontrol.apiserver.k8s.io':
      return ofStart(defaultPriorityLevels);
    case 'servicecidrs.networking.k8s.io':
      return ofStart([defaultServiceCidr(state.serviceIps.cidr, since)]);
    case 'ipaddresses.networking.k8s.io':
      return [...cacheOf(state, 'services').entries.values()].flatMap(({ object }) => {
        const address = addressOfService(object as Service);
        return address === undefined ? [] : [{ object: address, since: object.metadata.creationTimestamp ?? since }];
      });
    case 'apiservices.apiregistration.k8s.io': {
      // The group of APIServices itself has none.
      const builtIn = resourceKinds.filter(({ group }) => group !== 'apiregistration.k8s.io');
      const versions = [...new Set(builtIn.map(apiVersionOf))];
      return [
        ...ofStart(versions.map((version) => localApiService(version, 'onstart'))),
        ...customApis(context, since),
      ];
    }
    default:
      return [];
  }
}

/** Returns since when the cluster has its default objects. Those that somebody has deleted are made anew. */
function startOf(context: DecisionContext, resource: string): string {
  const { state } = context;
  const isFirst = cacheOf(state, resource).entries.size === 0;
  const started = findEntry(cacheOf(state, 'namespaces'), '', 'kube-system')?.object.metadata.creationTimestamp;
  return isFirst && started !== undefined ? started : toRfc3339(context.now());
}

/** Returns the APIServices of the versions that CustomResourceDefinitions serve, each as old as its first definition. */
function customApis({ state }: DecisionContext, otherwise: string): readonly DefaultObject[] {
  const sinceOf = new Map<string, string>();
  for (const { served, crd } of state.kinds.values()) {
    const { creationTimestamp = otherwise } = crd.metadata;
    for (const version of served.map(apiVersionOf))
      if (creationTimestamp < (sinceOf.get(version) ?? '~')) sinceOf.set(version, creationTimestamp);
  }
  return [...sinceOf].map(([version, since]) => ({ object: localApiService(version, 'true'), since }));
}

function isManaged(object: KubernetesObject): boolean {
  const isAutomatic = object.metadata.labels?.['kube-aggregator.kubernetes.io/automanaged'] === 'true';
  return isAutomatic || isAllocatedAddress(object);
}

/** Completes a new object. Its status is what a controller would write: the priority level of a FlowSchema exists. */
function newObject(context: DecisionContext, { object, since }: DefaultObject): KubernetesObject {
  const complete = withMeta(completeObject(context, object), { creationTimestamp: since });
  if (complete.kind === 'ServiceCIDR') return copyWith(complete, { status: (object as ServiceCIDR).status });
  return complete.kind === 'FlowSchema' ? withFoundLevel(complete as FlowSchema) : complete;
}

function withFoundLevel(schema: FlowSchema): FlowSchema {
  const level = schema.spec?.priorityLevelConfiguration.name;
  const condition = {
    type: 'Dangling',
    status: 'False',
    lastTransitionTime: schema.metadata.creationTimestamp as string,
    reason: 'Found',
    message: `This FlowSchema references the PriorityLevelConfiguration object named "${level}" and it exists`,
  };
  return { ...schema, status: { conditions: [condition] } };
}
