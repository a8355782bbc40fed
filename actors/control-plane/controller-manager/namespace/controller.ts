/**
 * The namespace controller: it deletes the contents of a terminating namespace, reports what is left, and then
 * finalizes it.
 *
 * After a conflict the sync starts again.
 */

import { copyWith } from '../../../../protocol/copy-object.ts';
import { number } from '../../../../protocol/flags.ts';
import { crdResource } from '../../../../protocol/kubernetes/custom-resources/definition.ts';
import type { APIService } from '../../../../protocol/kubernetes/kinds/apiregistration/api-service.ts';
import { addedApiServices, isUnavailable } from '../../../../protocol/kubernetes/kinds/apiregistration/availability.ts';
import { isDeleting } from '../../../../protocol/kubernetes/meta.ts';
import { groupResource, type ResourceKind } from '../../../../protocol/kubernetes/resources.ts';
import type { ObjectDelta } from '../../../../protocol/messages/informer.ts';
import type { Namespace, Pod, Status } from '../../../../protocol/objects.ts';
import { applyChange, makeStore, type Store } from '../../../client-go/store.ts';
import { addAfter } from '../../../client-go/work-queue.ts';
import { handleDefinitionChange } from '../controller/custom-kinds.ts';
import { type ListOf, listCall, replaceCall } from '../controller/patches.ts';
import type { ControllerSelf, Reconciler } from '../controller/reconciler.ts';
import { type CallFor, type StageTable, stagesOf } from '../controller/stages.ts';
import {
  type ApiCall,
  type ApiResult,
  endSync,
  failSync,
  finishSync,
  isRefusedAs,
  refusalsOf,
  requeueAfter,
} from '../controller/sync.ts';
import { withConditions } from './conditions.ts';
import {
  allContentKinds,
  graceSeconds,
  type KindResult,
  nothingLeft,
  type RemainingContent,
  sumResults,
} from './remaining-content.ts';

/** The cache of the controller: the namespaces, and the custom kinds by the names of their definitions. */
interface NamespaceCache {
  readonly namespaces: Store<Namespace>;
  readonly custom: Map<string, ResourceKind>;
}

type NamespaceSelf = ControllerSelf<NamespaceCache>;

/** What a sync knows. */
interface NamespaceSync {
  /** The namespace as it was last read or written. */
  readonly namespace: Namespace;
  /** The kinds of objects that are deleted now, and those that follow. */
  readonly kinds: readonly ResourceKind[];
  readonly laterKinds: readonly ResourceKind[];
}

/** The deletion of the contents. First the pods are deleted, then every other kind, which pods may need. */
interface Deletion extends NamespaceSync {
  readonly podSeconds: number;
  /** Why the pods could not be listed before they were deleted. */
  readonly estimateRefusal: Status | undefined;
  readonly discoveryFailure: string | undefined;
  readonly results: readonly KindResult[];
}

/** The stages of a sync, in their order, and the data of each. */
interface Stages {
  /** The name of the namespace. */
  reading: string;
  marking: NamespaceSync;
  estimating: NamespaceSync;
  deleting: Deletion;
  counting: Deletion & { readonly deletions: readonly ApiResult[] };
  reporting: NamespaceSync & { readonly remains: RemainingContent; readonly discoveryFailure: string | undefined };
  finalizing: { readonly namespace: Namespace };
}

const { stage, enter } = stagesOf<NamespaceCache, Stages>();

/**
 * The delay before the deletion of the contents (`namespaceDeletionGracePeriod`). After it, every API server knows that
 * the namespace is terminating, and objects that were created at the last moment are visible.
 */
const waitMs = 5_000;
const finalizer = 'kubernetes';

const stages: StageTable<NamespaceCache, Stages> = {
  begin: stage({
    next: ['reading'],
    after: ({ state }, key) => (state.known.namespaces.objects.has(key) ? enter('reading', key) : finishSync),
  }),

  reading: stage({
    next: ['marking'],
    calls: (_self, name): [CallFor<Namespace>] => [{ type: 'object.get', body: { resource: 'namespaces', name } }],
    after({ state: { known } }, _name, [answer]) {
      if (answer.refusal !== undefined) return endSync([answer], ['NotFound']);
      if (!isDeleting(answer.object)) return finishSync;
      const kinds = allContentKinds(known.custom.values());
      return enter('marking', {
        namespace: answer.object,
        kinds: kinds.filter(isPodKind),
        laterKinds: kinds.filter((kind) => !isPodKind(kind)),
      });
    },
  }),

  /** Writes that the namespace is terminating. */
  marking: stage({
    next: ['reading', 'estimating'],
    calls(_self, { namespace }) {
      const marked: Namespace = { ...namespace, status: { ...namespace.status, phase: 'Terminating' } };
      return namespace.status?.phase === 'Terminating' ? [] : [replaceCall('namespaces', marked, 'status')];
    },
    after(_self, sync, [answer], key) {
      if (isRefusedAs(answer, 'Conflict')) return enter('reading', key);
      if (answer?.refusal !== undefined) return endSync([answer], ['NotFound']);
      const { namespace } = answer === undefined ? sync : { namespace: answer.object };
      // Without any finalizer, the contents are already deleted.
      const isDeleted = (namespace.spec?.finalizers ?? []).length === 0;
      return isDeleted ? finishSync : enter('estimating', copyWith(sync, { namespace }));
    },
  }),

  /** Lists the pods, to know how long they may take to stop, and the APIServices, on which discovery depends. */
  estimating: stage({
    next: ['deleting'],
    calls: (_self, { namespace }) => [
      listCall<Pod>({ resource: 'pods', namespace: namespace.metadata.name }),
      listCall<APIService>(addedApiServices),
    ],
    after(self, sync, [{ object, refusal }, apiServices]) {
      const discoveryFailure = discoveryFailureOf(apiServices);
      const podSeconds = graceSeconds(sync.namespace, object?.items ?? [], self.now());
      return enter('deleting', copyWith(sync, { podSeconds, estimateRefusal: refusal, discoveryFailure, results: [] }));
    },
  }),

  deleting: stage({
    next: ['counting'],
    calls: (_self, { kinds, namespace }) =>
      kinds.map((kind): ApiCall => {
        const options = { propagationPolicy: 'Background' } as const;
        return { type: 'object.delete-collection', body: { ...collectionOf(namespace, kind), options } };
      }),
    after: (_self, sync, deletions) => enter('counting', copyWith(sync, { deletions })),
  }),

  /** Lists what is left. */
  counting: stage({
    next: ['deleting', 'reporting'],
    calls: (_self, { kinds, namespace }) => kinds.map((kind) => listCall(collectionOf(namespace, kind))),
    after(_self, sync, answers) {
      const { namespace, kinds, laterKinds, deletions, estimateRefusal, podSeconds } = sync;
      const counted = kinds.map((kind, i): KindResult => {
        const estimate = isPodKind(kind) ? estimateRefusal : undefined;
        const refusal = estimate ?? refusalOf(deletions[i]) ?? refusalOf(answers[i]);
        return { kind, refusal, items: answers[i]?.object?.items ?? [] };
      });
      const results = [...sync.results, ...counted];
      const isLeft = counted.some(({ refusal, items }) => refusal === undefined && items.length > 0);
      return isLeft || laterKinds.length === 0
        ? enter('reporting', copyWith(sync, { remains: sumResults(namespace, results, podSeconds) }))
        : enter('deleting', copyWith(sync, { kinds: laterKinds, laterKinds: [], results }));
    },
  }),

  reporting: stage({
    next: ['finalizing'],
    calls(self, { namespace, laterKinds, remains, discoveryFailure }) {
      // As long as pods are left, Kubernetes counts nothing, so the conditions say that all content was removed.
      const reported = laterKinds.length > 0 ? { ...remains, ...nothingLeft } : remains;
      const updated = withConditions(namespace, reported, self.now(), discoveryFailure);
      return updated === undefined ? [] : [replaceCall('namespaces', updated, 'status')];
    },
    after(_self, { namespace, discoveryFailure, remains: { errors, waitSeconds } }, answers) {
      const messages = [...errors, ...refusalsOf(answers).map(({ message = '' }) => message)];
      if (discoveryFailure !== undefined) messages.unshift(discoveryFailure);
      if (messages.length > 0) return failSync(messages.join(', '));
      if (waitSeconds > 0) return requeueAfter((Math.floor(waitSeconds / 2) + 1) * 1000);
      return enter('finalizing', { namespace: answers[0]?.object ?? namespace });
    },
  }),

  /** Removes this controller's finalizer. */
  finalizing: stage({
    next: ['reading'],
    calls(_self, { namespace }) {
      const finalizers = (namespace.spec?.finalizers ?? []).filter((one) => one !== finalizer);
      const finalized = { ...namespace, spec: { ...namespace.spec, finalizers } } as Namespace;
      return [replaceCall('namespaces', finalized, 'finalize')];
    },
    after: (_self, _data, answers, key) =>
      isRefusedAs(answers[0], 'Conflict') ? enter('reading', key) : endSync(answers, ['NotFound']),
  }),
};

const flags = {
  'concurrent-namespace-syncs': number(10, 'Namespaces synced at once.'),
};

/** The reconciler of `namespace-controller`. */
export const namespaceReconciler: Reconciler<NamespaceCache, typeof flags> = {
  kind: 'namespace-controller',
  olderName: 'namespace',
  flags,
  component: 'namespace-controller',
  watched: ['namespaces', crdResource],
  workers: (config) => config['concurrent-namespace-syncs'],
  // A sync sends requests for every kind, which would take minutes at the usual rate.
  rate: (config) => ({ qps: 20 * config['kube-api-qps'], burst: 100 * config['kube-api-burst'] }),
  retryMsMax: 60_000,
  initialCache: () => ({ namespaces: makeStore(), custom: new Map() }),
  onChange: handleChange,
  stages,
};

function handleChange(self: NamespaceSelf, resource: string, change: ObjectDelta): void {
  const { known, queue } = self.state;
  if (resource === crdResource) {
    handleDefinitionChange(known.custom, change);
    return;
  }
  applyChange(known.namespaces, change);
  const isEnding = change.type !== 'DELETED' && isDeleting(change.object);
  if (isEnding) addAfter(queue, change.object.metadata.name, waitMs, self.monotonic());
}

/** Returns why some kinds are unknown, so that objects of them may be left; undefined if all are known. */
function discoveryFailureOf(answer: ApiResult<ListOf<APIService>> | undefined): string | undefined {
  if (answer?.object === undefined) return answer?.refusal.message;
  const versions = answer.object.items.filter(isUnavailable).map(({ spec }) => `${spec?.group}/${spec?.version}`);
  if (versions.length === 0) return undefined;
  const errors = versions.map((version) => `${version}: stale GroupVersion discovery: ${version}`).sort();
  return `Discovery failed for some groups, ${errors.length} failing: unable to retrieve the complete list of server APIs: ${errors.join(', ')}`;
}

function collectionOf(namespace: Namespace, kind: ResourceKind) {
  return { resource: groupResource(kind), namespace: namespace.metadata.name };
}

function isPodKind({ group, resource }: ResourceKind): boolean {
  return group === '' && resource === 'pods';
}

/** Returns the refusal of a call, except for a kind that is no longer served, which has no objects. */
function refusalOf(answer: ApiResult | undefined): Status | undefined {
  return isRefusedAs(answer, 'NotFound') ? undefined : answer?.refusal;
}
