/** Selects what a story writes: the objects at the beginning of a trace, and what clients did to objects after that. */

import { withFields } from '../../protocol/copy-object.ts';
import { deepEqual } from '../../protocol/deep-equal.ts';
import { isMirror } from '../../protocol/kubernetes/kinds/core/pod/pod-facts.ts';
import { groupResource, type ResourceKind } from '../../protocol/kubernetes/resources.ts';
import type { KubernetesObject, Node, Pod } from '../../protocol/objects.ts';
import { pauseImage } from '../../story/actions/fail-pod.ts';
import type { Step } from '../../story/format/step.ts';
import { hasEnded, inCreationOrder } from '../../story/import/dump.ts';
import { withPlaceholders } from '../../story/import/placeholder-objects.ts';
import {
  findRecordedKind,
  ignoredResources,
  keyOf,
  type ObjectVersion,
  type SkippedObjects,
} from '../../story/import/recording.ts';
import { withoutNestedSecrets, withoutSecrets } from '../../story/import/secrets.ts';
import { isDefaultObject, isOwnerKind, systemNamespaces } from '../../story/import/select-objects.ts';
import { stripServerFields } from '../../story/import/strip-server-fields.ts';
import { failedPodOf } from './fault-specs.ts';
import type { Incident } from './incident.ts';
import { isDeletion, isPresent, type LoggedChange } from './object-log.ts';
import { isMadeByApi, isOfCloud } from './recorded-cluster.ts';
import { podChoiceOf } from './recorded-pods.ts';

/** A step, and its time in ms since the beginning of the trace. */
export interface TimedStep {
  readonly atMs: number;
  readonly step: Step;
}

/** What clients wrote. Times are ms since the beginning of the trace; -Infinity for what existed by then. */
export interface ClientChanges {
  /** For the file of changes. */
  readonly versions: readonly ObjectVersion[];
  /** What a file of changes cannot say: deletions of pods with generated names, and custom resources. */
  readonly steps: readonly TimedStep[];
  readonly placeholders: readonly ObjectVersion[];
  /** The number of played changes whose requests are not in the trace. */
  readonly unattributed: number;
}

/** Kinds that components write all the time. Without a request of a client, a change of them is not played. */
const kindsOfComponents =
  /^(Pod|Node|PersistentVolume|PersistentVolumeClaim|ResourceClaim|ResourceSlice|IPAddress|ServiceCIDR)$/;
/** What a kubelet or a controller puts on a node by itself. */
const ownNodeLabels = /^((beta\.)?kubernetes\.io\/(hostname|arch|os)|topology\.kubernetes\.io\/zone)$/;
const ownNodeTaints = /^node\.(cloudprovider\.)?kubernetes\.io\//;

/** Returns the changes to play. What is left out is counted in `skipped`. */
export function clientChangesOf(incident: Incident, skipped: SkippedObjects): ClientChanges {
  const { hasStore, statusWrites } = incident.objects;
  const versions: ObjectVersion[] = [];
  const steps: TimedStep[] = [];
  let unattributed = 0;
  if (statusWrites > 0) skipped.add('because a story cannot write it', 'writes of clients to a status', statusWrites);

  const failsPods = incident.faults.some((origin) => failedPodOf(origin) !== undefined);

  for (const logged of incident.changes) {
    // The step `failPod` makes these writes again.
    const change =
      failsPods && isFailed(logged.object) !== isFailed(logged.before) && logged.object && logged.before
        ? { ...logged, writer: 'cluster' as const }
        : logged;
    const { atMs, object, before, writer } = change;
    const either = (object ?? before) as KubernetesObject;
    // All that happens to an object after its deletion began is the work of the cluster.
    if ((before !== undefined && !isPresent(before)) || (before === undefined && !isPresent(object))) continue;
    const kind = findRecordedKind(either.apiVersion, either.kind);
    if (kind !== undefined && ignoredResources.has(groupResource(kind))) continue;
    if (isMirror(either) || isOfCloud(either) || (hasStore && isMade(either))) {
      const isPodDeletion = either.kind === 'Pod' && isDeletion(change) && !isMirror(either);
      if (writer === 'client' && isPodDeletion) steps.push({ atMs, step: deletionOf(change) });
      else if (writer === 'client')
        skipped.add('because controllers make these objects, under other names', `writes to a ${either.kind}`);
      continue;
    }
    const isPlayed = isOfClient(change, hasStore);
    if (kind === undefined || kind.kind === 'CustomResourceDefinition') {
      if (isPlayed) steps.push(...customStepsOf(change, skipped));
      continue;
    }
    const identity = { kind, namespace: either.metadata.namespace ?? '', name: either.metadata.name };
    const version = {
      ...identity,
      key: keyOf(identity),
      atMs,
      object: isPresent(object) ? writtenForm(object, kind) : undefined,
    };
    const isNewNode = kind.kind === 'Node' && before === undefined;
    if (isNewNode && isMadeByApi(either, writer)) {
      // Later patches are differences from the form without its resources.
      versions.push({ ...version, object: createdForm(either as Node, kind) }, { ...version, isByCluster: true });
    } else if (isNewNode) {
      // Its kubelet registers it. What it has besides is a patch.
      versions.push({ ...version, object: registeredForm(either, incident), isByCluster: true });
      if (atMs < 0 || !incident.nodeConfigs.has(identity.name)) versions.push(version);
    } else if (!isPlayed || isWrittenByCluster(version, writer)) versions.push({ ...version, isByCluster: true });
    else {
      versions.push(version);
      if (writer === 'unknown' && atMs >= 0 && !isSame(change, kind)) unattributed++;
    }
  }

  const blanked = withoutSecrets(versions, skipped);
  const ordered = [
    ...inCreationOrder(blanked.filter(({ atMs }) => atMs < 0)),
    ...blanked.filter(({ atMs }) => atMs >= 0),
  ];
  const { standings, added } = hasStore ? { standings: ordered, added: [] } : withPlaceholders(ordered, new Map());
  return { versions: standings, steps: withoutNestedSecrets(steps, skipped), placeholders: added, unattributed };
}

/** The gateway of a live cluster writes its ConfigMap as a client would. */
function isWrittenByCluster(version: ObjectVersion, writer: LoggedChange['writer']): boolean {
  return isDefaultObject(version) && (writer !== 'client' || version.name === 'extension-apiserver-authentication');
}

function isFailed(object: KubernetesObject | undefined): boolean {
  return object?.kind === 'Pod' && (object as Pod).spec.containers.some(({ image }) => image === pauseImage);
}

/** Returns whether a controller of the story makes an object again. */
function isMade({ kind, metadata }: KubernetesObject): boolean {
  const owner = metadata.ownerReferences?.find(({ controller }) => controller);
  if (kind === 'PersistentVolume') return metadata.annotations?.['pv.kubernetes.io/provisioned-by'] !== undefined;
  return owner !== undefined && (isOwnerKind(owner.kind) || owner.kind === 'Pod' || owner.kind === 'Node');
}

function isOfClient(change: LoggedChange, hasStore: boolean): boolean {
  const { atMs, object, before, writer } = change;
  const { kind, metadata } = (object ?? before) as KubernetesObject;
  if (writer !== 'client' && isKeptByApiServer(metadata)) return false;
  if (atMs < 0) return !/^(IPAddress|ServiceCIDR|ResourceSlice)$/.test(kind) && !hasEnded(object);
  // The story writes no owners, so its garbage collector would not delete this.
  if (writer === 'cluster') return isDeletion(change) && metadata.ownerReferences !== undefined;
  if (writer === 'client' || !kindsOfComponents.test(kind)) return true;
  return kind === 'Pod' && (before === undefined || (!hasStore && isDeletion(change)));
}

/** Returns whether an API server makes an object by itself, which it does when somebody first asks for its kind. */
function isKeptByApiServer({ labels, annotations }: KubernetesObject['metadata']): boolean {
  return (
    labels?.['kube-aggregator.kubernetes.io/automanaged'] !== undefined ||
    annotations?.['apf.kubernetes.io/autoupdate-spec'] === 'true'
  );
}

function isSame({ object, before }: LoggedChange, kind: ResourceKind): boolean {
  return isPresent(object) && before !== undefined && deepEqual(writtenForm(object, kind), writtenForm(before, kind));
}

function deletionOf({ object, before }: LoggedChange): Step {
  const isForced = object === undefined || object.metadata.deletionGracePeriodSeconds === 0;
  return { delete: { pod: podChoiceOf(before as Pod), ...(isForced && { force: true }) } };
}

function customStepsOf(change: LoggedChange, skipped: SkippedObjects): TimedStep[] {
  const { atMs, object, before } = change;
  if (!isPresent(object)) {
    skipped.add('because a story cannot delete custom resources', `deletions of a ${before?.kind}`);
    return [];
  }
  const formOf = (one: KubernetesObject) => ({
    ...stripServerFields(one, { kind: one.kind, group: '', version: '' } as ResourceKind, true),
    apiVersion: one.apiVersion,
  });
  const written = formOf(object);
  if (before !== undefined && deepEqual(formOf(before), written)) return [];
  // A story checks its manifests before it runs, and does not know the namespaces of its file of changes then.
  const { namespace = 'default' } = object.metadata;
  const own = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace } };
  return [{ atMs, step: { apply: systemNamespaces.includes(namespace) ? written : [own, written] } }];
}

function writtenForm(object: KubernetesObject, kind: ResourceKind): KubernetesObject {
  if (kind.kind !== 'Node') return stripServerFields(object, kind, true);
  const { metadata, spec } = object as Node;
  const taints = spec?.taints?.filter(({ key }) => !ownNodeTaints.test(key));
  return nodeWith(metadata.name, metadata.labels, {
    taints: taints?.[0] && taints,
    unschedulable: spec?.unschedulable,
  });
}

/** Returns a node as a client creates it, with what its machine is made from. */
function createdForm(node: Node, kind: ResourceKind): KubernetesObject {
  const { capacity, allocatable } = node.status ?? {};
  const { metadata } = stripServerFields(node, kind);
  return { ...writtenForm(node, kind), metadata, status: { capacity, allocatable } } as KubernetesObject;
}

/** Returns a node as its kubelet in the story registers it. */
function registeredForm({ metadata }: KubernetesObject, { nodeConfigs }: Incident): KubernetesObject {
  const { labels = {}, taints = [] } = nodeConfigs.get(metadata.name) ?? {};
  const own = Object.entries(metadata.labels ?? {}).filter(([key]) => ownNodeLabels.test(key));
  return nodeWith(metadata.name, { ...Object.fromEntries(own), ...labels }, { taints: taints[0] && taints });
}

function nodeWith(name: string, labels: object | undefined, spec: Record<string, unknown>): KubernetesObject {
  return { apiVersion: 'v1', kind: 'Node', metadata: { name, labels }, spec: withFields({}, spec) } as KubernetesObject;
}
