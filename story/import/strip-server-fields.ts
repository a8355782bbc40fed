/** Removes from a recorded object what its cluster had set, so that it is as a client wrote it. */

import { changeTemplate } from '../../cluster/manifests/pod-templates.ts';
import { withFields } from '../../protocol/copy-object.ts';
import type { JsonObject } from '../../protocol/json-object.ts';
import { apiVersionOf, type ResourceKind } from '../../protocol/kubernetes/resources.ts';
import type { KubernetesObject } from '../../protocol/objects.ts';

/** The metadata that is kept. Owners and finalizers are not: the controllers that handle them may not exist here. */
const keptMetadata = ['name', 'namespace', 'labels', 'annotations'];

/** Annotations that tools and controllers write for themselves. Some have a copy of the whole object. */
const toolAnnotations =
  /^([^/]*\/last-applied|kapp\.k14s\.io\/original|objectset\.rio\.cattle\.io\/applied|deployment\.kubernetes\.io\/|pv\.kubernetes\.io\/|volume\.kubernetes\.io\/|batch\.kubernetes\.io\/|kubernetes\.io\/(config|psp)|control-plane\.alpha)/;

/** Labels by which a Job selects its pods. */
const jobLabels = /^(batch\.kubernetes\.io\/)?(controller-uid|job-name)$/;

/** Node labels that are dropped: nodes have other names here, and the same platform. */
const machineLabels = /^(beta\.)?kubernetes\.io\/(hostname|arch|os)$/;

/**
 * Removes all that the cluster had set: identity, versions, status, addresses, and what admission added. For the same
 * cluster, with its nodes, schedulers and Service network, what refers to those stays.
 */
export function stripServerFields(
  object: KubernetesObject,
  kind: ResourceKind,
  isSameCluster = false,
): KubernetesObject {
  const { apiVersion, kind: _kind, metadata, status, ...rest } = object as KubernetesObject & { status?: unknown };
  const written = { apiVersion: apiVersionOf(kind), kind: kind.kind, metadata: metadataOf(metadata), ...rest };
  const stripOwn = isSameCluster && kind.kind === 'Service' ? undefined : serverFieldStrippers[kind.kind];
  const own = stripOwn?.(written as unknown as JsonObject) ?? written;
  return changeTemplate(own as unknown as KubernetesObject, ({ metadata, spec }) => ({
    ...(metadata !== undefined && { metadata: metadataOf(metadata) }),
    spec: stripPodSpec(spec as object as JsonObject, isSameCluster),
  }));
}

function metadataOf(recordedMetadata: object): KubernetesObject['metadata'] {
  const kept = Object.entries(recordedMetadata).filter(([field]) => keptMetadata.includes(field));
  const { annotations, labels, ...metadata } = Object.fromEntries(kept) as unknown as KubernetesObject['metadata'];
  const keptAnnotations = withoutKeys(annotations, toolAnnotations);
  const keptLabels = withoutKeys(labels, jobLabels);
  return {
    ...metadata,
    ...(keptLabels && { labels: keptLabels }),
    ...(keptAnnotations && { annotations: keptAnnotations }),
  };
}

/** Removes keys; undefined where none is left. */
function withoutKeys<T>(
  map: Readonly<Record<string, T>> | null | undefined,
  keys: RegExp,
): Record<string, T> | undefined {
  const kept = Object.entries(map ?? {}).filter(([key]) => !keys.test(key));
  return kept.length === 0 ? undefined : Object.fromEntries(kept);
}

/** Removes, by kind, what an API server, an allocator or a controller sets in the spec. */
const serverFieldStrippers: Readonly<Record<string, (object: JsonObject) => JsonObject>> = {
  Service: (service) =>
    withSpec(service, (spec) => {
      const isHeadless = spec.clusterIP === 'None';
      const addresses = { clusterIP: undefined, clusterIPs: undefined, ipFamilies: undefined };
      return { ...(isHeadless ? {} : addresses), ipFamilyPolicy: undefined, healthCheckNodePort: undefined };
    }),
  PersistentVolumeClaim: (claim) => withSpec(claim, () => ({ volumeName: undefined })),
  PersistentVolume: (volume) => withSpec(volume, () => ({ claimRef: undefined })),
  Namespace: (namespace) => withFields(namespace, { spec: undefined }),
  ServiceAccount: (account) => withFields(account, { secrets: undefined }),
  Job: (job) => withSpec(job, ({ manualSelector }) => (manualSelector === true ? {} : { selector: undefined })),
};

function withSpec(object: JsonObject, change: (spec: JsonObject) => JsonObject): JsonObject {
  const spec = (object.spec ?? {}) as JsonObject;
  return withFields(object, { spec: withFields(spec, change(spec)) });
}

/** Returns a pod's spec from before it was scheduled, and before admission added a token, a priority and an account. */
function stripPodSpec(spec: JsonObject, keepsPlacement: boolean): JsonObject {
  const volumes = (spec.volumes ?? []) as readonly { name: string }[];
  const isToken = ({ name }: { name: string }) => /^kube-api-access-/.test(name) || /^default-token-/.test(name);
  const kept = volumes.filter((volume) => !isToken(volume));
  const withoutTokenMounts = (containers: unknown) =>
    (containers as readonly JsonObject[] | undefined)?.map((container) => {
      const mounts = (container.volumeMounts ?? []) as readonly { name: string }[];
      if (!mounts.some(isToken)) return container;
      const left = mounts.filter((mount) => !isToken(mount));
      return withFields(container, { volumeMounts: left.length === 0 ? undefined : left });
    });
  const unadmitted = withFields(spec, {
    serviceAccount: undefined,
    priority: undefined,
    preemptionPolicy: undefined,
    volumes: kept.length === 0 ? undefined : kept,
    containers: withoutTokenMounts(spec.containers),
    initContainers: withoutTokenMounts(spec.initContainers),
  });
  if (keepsPlacement) return unadmitted;
  return withFields(unadmitted, {
    nodeName: undefined,
    schedulerName: undefined,
    nodeSelector: withoutKeys(spec.nodeSelector as Record<string, string> | undefined, machineLabels),
    affinity: stripHostAffinity(spec.affinity as Affinity | undefined),
  });
}

interface NodeTerm {
  readonly matchExpressions?: readonly { readonly key: string }[];
}

interface Affinity extends JsonObject {
  readonly nodeAffinity?: {
    readonly requiredDuringSchedulingIgnoredDuringExecution?: { readonly nodeSelectorTerms?: readonly NodeTerm[] };
  };
}

/** Removes from node affinity what binds a pod to one node by name, or to a platform. What it says of other labels stays. */
function stripHostAffinity(affinity: Affinity | undefined): JsonObject | undefined {
  const { nodeAffinity } = affinity ?? {};
  const { nodeSelectorTerms } = nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? {};
  if (affinity === undefined || nodeAffinity === undefined || nodeSelectorTerms === undefined) return affinity;
  const terms = nodeSelectorTerms.map(({ matchExpressions = [] }) => ({
    matchExpressions: matchExpressions.filter(({ key }) => !machineLabels.test(key)),
  }));
  // One term is enough for a node, and one without conditions is true of each.
  const isFree = terms.some(({ matchExpressions }) => matchExpressions.length === 0);
  const required = isFree ? undefined : { nodeSelectorTerms: terms };
  const left = withFields(nodeAffinity as JsonObject, { requiredDuringSchedulingIgnoredDuringExecution: required });
  return withFields(affinity, { nodeAffinity: Object.keys(left).length === 0 ? undefined : left });
}
