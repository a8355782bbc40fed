/** What must stay ready in a cluster: a pod of each Service, and the majority of each StatefulSet. */

import { valueAt } from '../../cluster/manifests/field-path.ts';
import { controllerOf, objectKey } from '../../protocol/kubernetes/meta.ts';
import {
  matchesLabels,
  selectorFromLabelSelector,
  selectorFromLabels,
} from '../../protocol/kubernetes/selectors/label-selectors.ts';
import type { LabelSelector, Pod, Service } from '../../protocol/objects.ts';
import type { CopiedWorkload } from '../dump/copied-owners.ts';
import { claimKeysOf } from '../dump/copied-volumes.ts';
import type { SimulatedCopy } from '../dump/simulated-copy.ts';
import { wasPodReady } from '../dump/workloads.ts';
import { hasManagedPeers } from './ownership.ts';

/** Workloads of which a number of pods must be ready. */
export interface ReadyNeed {
  readonly code: 'down' | 'webhook' | 'majority';
  readonly workloads: readonly CopiedWorkload[];
  readonly least: number;
  /** `namespace/name` */
  readonly service?: string;
  /** Set if only some of their pods count: those that the Service selects, and their replacements. */
  readonly only?: readonly Pod[];
  /** Why it may not matter: a `role` can move to another pod, and clients may need no single `member` of a set. */
  readonly caveat?: 'role' | 'member';
  /** Set for a workload without a Service: it only needs a node to start again on. */
  readonly mayRestart?: boolean;
  /** The webhook that fails closed without them, and whether it then refuses their own replacements. */
  readonly webhook?: { readonly name: string; readonly locksItself: boolean };
}

interface Webhook {
  readonly name: string;
  readonly failurePolicy?: string;
  readonly clientConfig?: { readonly service?: { readonly namespace: string; readonly name: string } };
  readonly rules?: readonly { apiGroups?: string[]; operations?: string[]; resources?: string[] }[];
  readonly namespaceSelector?: LabelSelector;
  readonly objectSelector?: LabelSelector;
  readonly matchConditions?: readonly unknown[];
}

/** Returns the needs that were met in the dump. A DaemonSet serves its own node, and has none. */
export function needsOf(copy: SimulatedCopy): ReadyNeed[] {
  const { dump, workloads } = copy;
  const ofServices = needsOfServices(copy);
  const majorities = workloads
    .filter(mayNeedQuorum)
    .map((one): ReadyNeed => ({ code: 'majority', workloads: [one], least: Math.floor(one.pods.length / 2) + 1 }));
  const served = new Set(ofServices.flatMap((need) => need.workloads));
  const others = workloads
    .filter((one) => !served.has(one) && !/^(DaemonSet|Job|Pod)$/.test(one.kind))
    .map((one): ReadyNeed => ({ code: 'down', workloads: [one], least: 1, mayRestart: dump.has('Service') }));
  return [...ofServices, ...others, ...majorities]
    .filter((need) => readyPodsOf(need).length >= need.least)
    .map((need) => (isOfOneMember(copy, need) ? { ...need, caveat: 'member' } : need));
}

function isOfOneMember(copy: SimulatedCopy, need: ReadyNeed): boolean {
  if (need.code !== 'down' || need.caveat || readyPodsOf(need).length > 1) return false;
  return need.workloads.every((one) => hasManagedPeers(copy, one));
}

function needsOfServices({ dump, workloads }: SimulatedCopy): ReadyNeed[] {
  const byNamespace = Map.groupBy(
    workloads.filter(({ kind }) => kind !== 'DaemonSet'),
    ({ namespace }) => namespace,
  );
  const webhooks = ['Validating', 'Mutating']
    .flatMap((type) => dump.all(`${type}WebhookConfiguration`))
    .flatMap((one) => (valueAt(one, 'webhooks') ?? []) as Webhook[])
    .filter(({ failurePolicy }) => failurePolicy !== 'Ignore');
  return dump.all<Service>('Service').flatMap((service): ReadyNeed[] => {
    const { namespace = '', name } = service.metadata;
    if (Object.keys(service.spec?.selector ?? {}).length === 0) return [];
    const selector = selectorFromLabels(service.spec?.selector);
    const isSelected = ({ metadata }: Pod) => matchesLabels(selector, metadata.labels);
    const own = byNamespace.get(namespace)?.filter(({ pods }) => pods.some(isSelected)) ?? [];
    const pods = own.flatMap((one) => one.pods);
    const hooks = webhooks.filter(
      ({ clientConfig }) => clientConfig?.service?.name === name && clientConfig.service.namespace === namespace,
    );
    const labels = {
      ...dump.find('Namespace', '', namespace)?.metadata.labels,
      'kubernetes.io/metadata.name': namespace,
    };
    const locking = hooks.find((hook) => pods.every((pod) => judgesNewPod(hook, pod, labels)));
    const hook = locking ?? hooks[0];
    const need: ReadyNeed = {
      code: hook ? 'webhook' : 'down',
      workloads: own,
      least: 1,
      service: objectKey(service),
      ...(hook && { webhook: { name: hook.name, locksItself: hook === locking } }),
    };
    const only = pods.filter(isSelected);
    if (only.length === pods.length) return [need];
    return isSelectionFixed(service, only, pods) ? [{ ...need, only }] : [need, { ...need, only, caveat: 'role' }];
  });
}

const identityLabels = ['statefulset.kubernetes.io/pod-name', 'apps.kubernetes.io/pod-index'];

/** Returns whether a Service selects pods by their identity or by their ReplicaSets, so that no others can take over. */
function isSelectionFixed({ spec }: Service, selected: readonly Pod[], all: readonly Pod[]): boolean {
  if (identityLabels.some((key) => spec?.selector?.[key] !== undefined)) return true;
  const owners = new Set(selected.map((pod) => controllerOf(pod)?.name));
  return all.every((pod) => selected.includes(pod) || !owners.has(controllerOf(pod)?.name));
}

/** An operator's pods count like those of a StatefulSet if each has a disk. */
function mayNeedQuorum({ kind, isAssumed, pods }: CopiedWorkload): boolean {
  if (pods.length < 3) return false;
  return kind === 'StatefulSet' || (isAssumed && pods.every((pod) => claimKeysOf(pod).length > 0));
}

/** Returns the pods that were ready in the dump. */
export function readyPodsOf({ workloads, only }: Pick<ReadyNeed, 'workloads' | 'only'>): Pod[] {
  return (only ?? workloads.flatMap(({ pods }) => pods)).filter(wasPodReady);
}

/** Returns the places, such as nodes, without which too few pods are left. `places` has that of each ready pod. */
export function vitalPlaces({ least, mayRestart }: ReadyNeed, places: readonly (string | undefined)[]): string[] {
  if (mayRestart) return [];
  return [...Map.groupBy(places, (place) => place)].flatMap(([place, some]) =>
    place !== undefined && places.length - some.length < least ? place : [],
  );
}

/** Returns the nodes of the dump without which a need is not met. */
export function vitalNodes(need: ReadyNeed): string[] {
  const nodes = readyPodsOf(need).map(({ spec }) => spec.nodeName);
  return vitalPlaces(need, nodes);
}

function judgesNewPod(hook: Webhook, pod: Pod, namespaceLabels: Record<string, string>): boolean {
  const has = (words: readonly string[] = [], word: string) =>
    words.some((one) => one === word || one === '*' || one === '*/*');
  return (
    !hook.matchConditions?.length &&
    (hook.rules ?? []).some(
      (rule) => has(rule.apiGroups, '') && has(rule.operations, 'CREATE') && has(rule.resources, 'pods'),
    ) &&
    matchesLabels(selectorFromLabelSelector(hook.namespaceSelector ?? {}), namespaceLabels) &&
    matchesLabels(selectorFromLabelSelector(hook.objectSelector ?? {}), pod.metadata.labels)
  );
}
