/**
 * Makes the pods and controllers of a workload. The pods are created on their nodes, and the controllers adopt them. A
 * template is made from a pod, so that it has what webhooks have injected.
 */

import { templateHash } from '../../actors/control-plane/controller-manager/pods/template-hash.ts';
import { templateOf } from '../../cluster/manifests/pod-templates.ts';
import { decodeObject } from '../../protocol/kubernetes/decoding/decode.ts';
import { defaultTemplate } from '../../protocol/kubernetes/kinds/core/pod/pod-defaults.ts';
import { controllerOf, withMeta } from '../../protocol/kubernetes/meta.ts';
import { matchesLabels, selectorFromLabelSelector } from '../../protocol/kubernetes/selectors/label-selectors.ts';
import { troubleTaint } from '../../protocol/node-config.ts';
import type { Deployment, Job, KubernetesObject, Pod, PodSpec, StatefulSet } from '../../protocol/objects.ts';
import { compareTexts, fnv1a } from '../../protocol/texts.ts';
import type { ClusterDump } from './cluster-dump.ts';
import { edited, type PodBehaviour, type PodMaker } from './copied-pods.ts';
import { type DumpWorkload, wasPodReady } from './workloads.ts';

/** What all workloads of a simulated copy share. */
export interface CopyParts {
  readonly dump: ClusterDump;
  readonly nodeNames: readonly string[];
  readonly podsByNamespace: ReadonlyMap<string | undefined, readonly Pod[]>;
  readonly makePod: PodMaker;
}

/** A workload with its simulated objects. */
export interface CopiedWorkload extends DumpWorkload {
  /** The simulated pod of each real one. */
  readonly copies: ReadonlyMap<Pod, Pod>;
  readonly owners: readonly KubernetesObject[];
  /** Whether its controller is not simulated, so that its pods are only assumed to come back. */
  readonly isAssumed: boolean;
}

type Labels = Record<string, string>;
type PodTemplate = { metadata: { labels: Labels; annotations?: Labels }; spec: PodSpec };
type Made = { copies: [Pod, Pod][]; owners: object[] };

/** Tells the pods of controllers apart whose selectors overlap, or are unknown. */
const ownerLabel = 'troupe/owner';
const hashLabel = 'pod-template-hash';
const revisionLabel = 'controller-revision-hash';
const controllerLabels = [
  hashLabel,
  revisionLabel,
  'pod-template-generation',
  'statefulset.kubernetes.io/pod-name',
  'apps.kubernetes.io/pod-index',
];

/** Makes the objects of a workload. */
export function copiedWorkloadOf(workload: DumpWorkload, parts: CopyParts): CopiedWorkload {
  const { kind, object, pods } = workload;
  const maker = new OwnerMaker(workload, parts);
  const direct = controllerOf(pods[0] as Pod)?.kind;
  const known =
    direct === undefined
      ? { copies: maker.running(pods, {}), owners: [] }
      : direct === 'ReplicaSet' || direct === 'ReplicationController'
        ? maker.replicaSets(direct)
        : direct === 'DaemonSet'
          ? maker.daemonSet()
          : kind === 'StatefulSet' && object
            ? maker.statefulSet(object as StatefulSet)
            : kind === 'Job'
              ? maker.job()
              : undefined;
  const { copies, owners } = known ?? maker.setsOfOne();
  return { ...workload, copies: new Map(copies), owners: owners as KubernetesObject[], isAssumed: known === undefined };
}

class OwnerMaker {
  readonly #workload: DumpWorkload;
  readonly #parts: CopyParts;

  constructor(workload: DumpWorkload, parts: CopyParts) {
    this.#workload = workload;
    this.#parts = parts;
  }

  /** Makes the pods that exist already. A node's labels may have changed since they were scheduled. */
  running(pods: readonly Pod[], labels: Labels): Made['copies'] {
    return pods.map((real) => {
      const isPlaced = Boolean(real.spec.nodeName);
      const pod = this.#parts.makePod(real, { health: healthOf(real), readyMs: isPlaced ? 0 : this.#workload.readyMs });
      const { affinity } = pod.spec;
      const free = { nodeSelector: undefined, affinity: affinity && edited(affinity, { nodeAffinity: undefined }) };
      const labelled = withMeta(pod, { labels: { ...pod.metadata.labels, ...labels } });
      return [real, isPlaced ? { ...labelled, spec: edited(pod.spec, free) } : labelled];
    });
  }

  /** In the middle of a rollout, a Deployment has several ReplicaSets with pods. */
  replicaSets(kind: string): Made {
    const { namespace, object, pods } = this.#workload;
    const setOf = (name: string) => this.#parts.dump.find<Deployment>(kind, namespace, name);
    const revisionOf = (name: string) =>
      Number(setOf(name)?.metadata.annotations?.['deployment.kubernetes.io/revision'] ?? 0);
    const groups = [...Map.groupBy(pods.toSorted(oldestFirst), (pod) => controllerOf(pod)?.name ?? '')].sort(
      ([a], [b]) => revisionOf(a) - revisionOf(b),
    );
    const isDeployment = object?.kind === 'Deployment';
    const made: Made = { copies: [], owners: [] };
    for (const [i, [name, own]] of groups.entries()) {
      const selector = isDeployment ? this.#selector() : { matchLabels: markOf(kind, name) };
      const template = this.#template(own, selector.matchLabels, setOf(name) ?? object);
      if (groups.length > 1)
        template.metadata.annotations = { ...template.metadata.annotations, 'troupe/revision': String(i) };
      const hash =
        own[0]?.metadata.labels?.[hashLabel] ?? (isDeployment ? name.slice(name.lastIndexOf('-') + 1) : undefined);
      const matchLabels = { ...selector.matchLabels, ...(hash && { [hashLabel]: hash }) };
      const labels = { ...template.metadata.labels, ...matchLabels };
      made.copies.push(...this.running(own, matchLabels));
      made.owners.push({
        apiVersion: kind === 'ReplicaSet' ? 'apps/v1' : 'v1',
        kind,
        metadata: { name, namespace, ...(isDeployment && { labels }) },
        spec: {
          replicas:
            (isDeployment && groups.length === 1 ? (object as Deployment) : setOf(name))?.spec?.replicas ?? own.length,
          selector: kind === 'ReplicaSet' ? { ...selector, matchLabels } : matchLabels,
          template: { ...template, metadata: { ...template.metadata, labels } },
        },
      });
      if (isDeployment && i === groups.length - 1) made.owners.push(this.#owner('Deployment', { selector, template }));
    }
    return made;
  }

  daemonSet(): Made {
    const { object, pods } = this.#workload;
    const selector = this.#selector();
    const { metadata, spec } = this.#template(pods, selector.matchLabels, object);
    // Each pod's affinity names its own node. Without the DaemonSet, only the nodes that have no pod are known.
    const used = new Set(pods.map((pod) => pod.spec.nodeName));
    const matchFields = this.#parts.nodeNames
      .filter((name) => !used.has(name))
      .map((name) => ({ key: 'metadata.name', operator: 'NotIn', values: [name] }));
    const required = { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [{ matchFields }] } };
    const affinity = object
      ? templateOf(object)?.spec.affinity
      : matchFields.length > 0
        ? { nodeAffinity: required }
        : undefined;
    const template = {
      metadata,
      spec: edited(spec, {
        affinity,
        tolerations: [...(spec.tolerations ?? []), { key: troubleTaint, operator: 'Exists' }],
      }),
    };
    const labels = { ...selector.matchLabels, [revisionLabel]: hashOf(template) };
    return { copies: this.running(pods, labels), owners: [this.#owner('DaemonSet', { selector, template })] };
  }

  statefulSet(object: StatefulSet): Made {
    const { name, pods } = this.#workload;
    const selector = this.#selector();
    const { metadata, spec } = this.#template(pods, selector.matchLabels, object);
    const volumeClaimTemplates = (object.spec.volumeClaimTemplates ?? []).map((one) => ({
      metadata: { name: one.metadata?.name },
      spec: one.spec,
    }));
    const volumes = spec.volumes?.filter(
      (one) => !volumeClaimTemplates.some((claim) => claim.metadata.name === one.name),
    );
    const template = {
      metadata,
      spec: edited(spec, { volumes: volumes?.length ? volumes : undefined, hostname: undefined, subdomain: undefined }),
    };
    const labels = { ...selector.matchLabels, [revisionLabel]: `${name}-${hashOf(template)}` };
    const copies = this.running(pods, labels).map(([real, pod]): [Pod, Pod] => [
      real,
      asMember(pod, pod.metadata.name, object.spec.serviceName),
    ]);
    return { copies, owners: [this.#owner('StatefulSet', { selector, template, volumeClaimTemplates })] };
  }

  /** Nothing shows when a Job would have ended, so its pods keep running. */
  job(): Made {
    const { name, namespace, object, pods } = this.#workload;
    const matchLabels = markOf('Job', name);
    const { metadata, spec } = this.#template(pods, matchLabels, object);
    const template = {
      metadata,
      spec: { ...spec, restartPolicy: spec.restartPolicy === 'OnFailure' ? 'OnFailure' : 'Never' },
    };
    const { backoffLimit = 6 } = (object as Job | undefined)?.spec ?? {};
    const own = { parallelism: pods.length, backoffLimit, manualSelector: true, selector: { matchLabels }, template };
    return {
      copies: this.running(pods, matchLabels),
      owners: [{ apiVersion: 'batch/v1', kind: 'Job', metadata: { name, namespace }, spec: own }],
    };
  }

  /** Stands in for an operator: each pod comes back with its own labels and disks, once it is gone. */
  setsOfOne(): Made {
    const made: Made = { copies: [], owners: [] };
    for (const real of this.#workload.pods) {
      const { namespace, name } = real.metadata;
      const matchLabels = markOf('Pod', name);
      // The name of a revision has 11 more characters, and must be a label.
      const setName = /^[^.]{1,52}$/.test(name)
        ? name
        : `${name.replaceAll('.', '-').slice(0, 44)}-${matchLabels[ownerLabel]}`;
      const template = this.#template([real], matchLabels, undefined);
      template.spec = edited(template.spec, { restartPolicy: undefined, hostname: undefined, subdomain: undefined });
      for (const [, pod] of this.running([real], { ...matchLabels, [revisionLabel]: `${setName}-${hashOf(template)}` }))
        made.copies.push([real, asMember(pod, `${setName}-0`)]);
      const spec = { replicas: 1, selector: { matchLabels }, template };
      made.owners.push({ apiVersion: 'apps/v1', kind: 'StatefulSet', metadata: { name: setName, namespace }, spec });
    }
    return made;
  }

  /** New pods are healthy if any pod is. They lack the labels that differ between the pods, such as a role. */
  #template(pods: readonly Pod[], matchLabels: Labels | undefined, owner: KubernetesObject | undefined): PodTemplate {
    const sorted = pods.toSorted(oldestFirst);
    const model = (sorted.findLast(wasPodReady) ?? sorted.findLast(({ spec }) => spec.nodeName) ?? sorted[0]) as Pod;
    const { metadata, spec } = this.#parts.makePod(model, { health: healthOf(model), readyMs: this.#workload.readyMs });
    const written = owner && templateOf(owner);
    const isShared = ([key, value]: [string, string]) =>
      pods.every((pod) => pod.metadata.labels?.[key] === value) && !controllerLabels.includes(key);
    const labels = { ...Object.fromEntries(Object.entries(metadata.labels ?? {}).filter(isShared)), ...matchLabels };
    return {
      metadata: { labels, annotations: metadata.annotations ?? {} },
      spec: edited(spec, { nodeName: written?.spec.nodeName }),
    };
  }

  /** Returns the owner's selector, unless it would adopt the pods of others too. */
  #selector(): Deployment['spec']['selector'] {
    const { kind, name, namespace, object, pods } = this.#workload;
    const selector = (object as Deployment | undefined)?.spec.selector;
    const parsed = selectorFromLabelSelector(selector);
    const isSelected = ({ metadata }: Pod) => matchesLabels(parsed, metadata.labels);
    const isExact =
      pods.every(isSelected) && this.#parts.podsByNamespace.get(namespace)?.filter(isSelected).length === pods.length;
    return selector && isExact ? selector : { matchLabels: markOf(kind, name) };
  }

  #owner(kind: string, fields: object): object {
    const { name, namespace, object } = this.#workload;
    const { labels } = object?.metadata ?? {};
    const spec = edited((object as Deployment | undefined)?.spec ?? {}, { templateGeneration: undefined, ...fields });
    return { apiVersion: 'apps/v1', kind, metadata: { name, namespace, ...(labels && { labels }) }, spec };
  }
}

/** A pod without a node is assumed to work once it has one. */
function healthOf(pod: Pod): PodBehaviour['health'] {
  if (wasPodReady(pod) || !pod.spec.nodeName) return 'ready';
  return pod.status?.phase === 'Pending' ? 'waiting' : 'unready';
}

function asMember(pod: Pod, name: string, subdomain?: string): Pod {
  const labels = { ...pod.metadata.labels, 'statefulset.kubernetes.io/pod-name': name };
  return {
    ...withMeta(pod, { name, labels }),
    spec: edited(pod.spec, { hostname: name, subdomain: subdomain || undefined }),
  };
}

function markOf(kind: string, name: string): Labels {
  return { [ownerLabel]: fnv1a(`${kind}/${name}`).toString(36) };
}

/** With this hash, a controller takes a pod for up to date. */
function hashOf(template: PodTemplate): string {
  const stored = decodeObject({
    apiVersion: 'v1',
    kind: 'PodTemplate',
    metadata: { name: '' },
    template,
  }).object;
  return templateHash(defaultTemplate(stored.template), 0);
}

function oldestFirst(a: Pod, b: Pod): number {
  return compareTexts(a.metadata.creationTimestamp ?? '', b.metadata.creationTimestamp ?? '');
}
