/** Follows the application of a story through a run: how large its workloads are, and what is behind its Services. */

import { withoutVersion } from '../../../protocol/image-reference.ts';
import { groupResource } from '../../../protocol/kubernetes/resources.ts';
import type { KubernetesObject, Pod } from '../../../protocol/objects.ts';
import { slicesResource } from '../../play/cluster-view.ts';
import { elapsed, type RunContext } from '../../play/run-context.ts';

/** A workload or a Service that the story has applied. Its size is its replicas, or 1 if it has none. */
export interface WatchedObject {
  readonly resource: string;
  readonly namespace: string;
  readonly name: string;
  /** As kubectl names it: `deployment/web`. */
  readonly title: string;
  /** Whether a step has applied it after the application was ready. Such an object is often the trouble itself. */
  readonly isLate: boolean;
  /** Its smallest size, and since when it had that, in ms since the start. */
  least: { readonly size: number; readonly isDeleted: boolean; readonly atMs: number };
  last: WatchedObject['least'];
}

/** Something that has received the requests of a Service or an Ingress. */
export interface Backend {
  /** The workload of a pod, or else an address or a name. */
  readonly title: string;
  /** The images of the pod, without registry and version. */
  readonly images: readonly string[];
  readonly atMs: number;
}

/** What a run has shown of its application. It is plain data. */
export interface ApplicationFacts {
  /** By the key of `AppliedObjects`. */
  readonly objects: Map<string, WatchedObject>;
  /** By Service or host of an Ingress; each backend once. */
  readonly backends: Map<string, Map<string, Backend>>;
}

/** The fields that are read of several kinds. */
type Loose = KubernetesObject & {
  readonly spec?: {
    readonly replicas?: number;
    readonly externalName?: string;
    readonly scaleTargetRef?: { readonly name: string };
    readonly defaultBackend?: IngressBackend;
    readonly rules?: readonly { host?: string; http?: { paths: readonly { backend: IngressBackend }[] } }[];
  };
  readonly endpoints?: readonly {
    addresses: string[];
    conditions?: { ready?: boolean };
    targetRef?: { name: string };
  }[];
};
type IngressBackend = { readonly service?: { readonly name: string } };

const watchedKinds = ['Deployment', 'StatefulSet', 'DaemonSet', 'ReplicaSet', 'ReplicationController', 'Service'];

/** Collects the facts of one run. It only reads. */
export class ApplicationLog implements ApplicationFacts {
  readonly objects = new Map<string, WatchedObject>();
  readonly backends = new Map<string, Map<string, Backend>>();
  readonly #context: RunContext;
  /** The lists that were read last. The view keeps a list as long as it has not changed. */
  #lists: readonly unknown[] = [];

  constructor(context: RunContext) {
    this.#context = context;
  }

  update(): void {
    const context = this.#context;
    this.#addObjects();
    for (const one of this.objects.values()) {
      const now = this.#sizeOf(one);
      if (now.size !== one.last.size || now.isDeleted !== one.last.isDeleted) one.last = now;
      if (now.size < one.least.size) one.least = now;
    }
    const lists = [slicesResource, 'services', 'ingresses.networking.k8s.io'].map((one) =>
      context.view.all<Loose>(one),
    );
    if (lists.every((list, i) => list === this.#lists[i])) return;
    this.#lists = lists;
    const [slices = [], services = [], ingresses = []] = lists;
    this.#addBackends(slices, services, ingresses);
  }

  #addObjects(): void {
    for (const [key, { kind, namespace, name }] of this.#context.applied) {
      if (this.objects.has(key) || !watchedKinds.includes(kind.kind)) continue;
      const place = { resource: groupResource(kind), namespace, name };
      const now = this.#sizeOf(place);
      const title = titleOf(kind.kind, namespace, name);
      const isLate = this.#context.areManifestsReady === true;
      if (!now.isDeleted) this.objects.set(key, { ...place, title, isLate, least: now, last: now });
    }
  }

  #sizeOf({ resource, namespace, name }: Pick<WatchedObject, 'resource' | 'namespace' | 'name'>) {
    const { view } = this.#context;
    const atMs = elapsed(this.#context);
    const object = view.find<Loose>(resource, namespace, name);
    if (object === undefined || object.metadata.deletionTimestamp !== undefined)
      return { size: 0, isDeleted: true, atMs };
    const isAutoscaled = view
      .all<Loose>('horizontalpodautoscalers.autoscaling')
      .some(({ metadata, spec }) => metadata.namespace === namespace && spec?.scaleTargetRef?.name === name);
    const replicas = object.spec?.replicas ?? 1;
    return { size: isAutoscaled ? Math.min(replicas, 1) : replicas, isDeleted: false, atMs };
  }

  #addBackends(slices: readonly Loose[], services: readonly Loose[], ingresses: readonly Loose[]): void {
    const { view } = this.#context;
    const atMs = elapsed(this.#context);
    const now = new Map<string, Backend[]>();
    const add = (entry: string, ...backends: Backend[]) => now.set(entry, [...(now.get(entry) ?? []), ...backends]);
    for (const { metadata, spec } of services) {
      const outside = spec?.externalName === undefined ? [] : [{ title: spec.externalName, images: [], atMs }];
      add(titleOf('Service', metadata.namespace, metadata.name), ...outside);
    }
    for (const { metadata, endpoints } of slices) {
      const entry = titleOf('Service', metadata.namespace, metadata.labels?.['kubernetes.io/service-name'] ?? '');
      for (const { addresses, conditions, targetRef } of endpoints ?? []) {
        if (conditions?.ready === false) continue;
        const pod = targetRef && view.find<Pod>('pods', metadata.namespace ?? '', targetRef.name);
        if (pod !== undefined) add(entry, { title: workloadOf(pod), images: imagesOf(pod), atMs });
        else if (targetRef === undefined) add(entry, { title: addresses.join(), images: [], atMs });
      }
    }
    for (const { metadata, spec } of ingresses) {
      const routes = (spec?.rules ?? []).flatMap(({ host, http }) =>
        (http?.paths ?? []).map(({ backend }) => ({ host, backend })),
      );
      for (const { host = '*', backend } of [...routes, { host: undefined, backend: spec?.defaultBackend }]) {
        const service = titleOf('Service', metadata.namespace, backend?.service?.name ?? '');
        add(`the Ingress for ${host}`, ...(now.get(service) ?? []));
      }
    }
    // The API servers keep this one.
    now.delete('service/kubernetes');
    for (const [entry, backends] of now) {
      const known = this.backends.get(entry) ?? new Map<string, Backend>();
      this.backends.set(entry, known);
      for (const one of backends)
        if (!known.has(`${one.title} ${one.images}`)) known.set(`${one.title} ${one.images}`, one);
    }
  }
}

function titleOf(kind: string, namespace: string | undefined, name: string): string {
  return `${kind.toLowerCase()}/${name}${namespace && namespace !== 'default' ? ` in ${namespace}` : ''}`;
}

/** Returns the workload of a pod, as kubectl names it. */
export function workloadOf({ metadata: { name, namespace, labels, ownerReferences } }: Pod): string {
  const owner = ownerReferences?.find(({ controller }) => controller) ?? { kind: 'Pod', name };
  const hash = labels?.['pod-template-hash'];
  if (hash === undefined || !owner.name.endsWith(`-${hash}`)) return titleOf(owner.kind, namespace, owner.name);
  return titleOf('Deployment', namespace, owner.name.slice(0, -hash.length - 1));
}

function imagesOf({ spec }: Pod): string[] {
  return spec.containers.map(({ image = '' }) => withoutVersion(image).split('/').at(-1) ?? '');
}
