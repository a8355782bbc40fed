/** The workloads and Services of an application, and the ways to find them: by host name, or by a name from elsewhere. */

import type { ClusterSpec } from '../../../cluster/cluster-spec.ts';
import { withoutVersion } from '../../../protocol/image-reference.ts';
import { istioRoleOf } from '../../../protocol/istio.ts';
import { objectKey } from '../../../protocol/kubernetes/meta.ts';
import { type InventoryContainer, titleOf } from '../../../protocol/model-scope.ts';
import type { KubernetesObject, Service, ServicePort } from '../../../protocol/objects.ts';
import { Inventory } from '../../assumptions/inventory.ts';
import { Configuration } from '../../assumptions/named-hosts.ts';
import { ServiceIndex } from '../../assumptions/service-index.ts';
import type { AppService } from '../application.ts';
import { findMeant, waitsForLabel } from './near-misses.ts';
import { findSinglePod } from './single-pods.ts';
import { type MeasuredName, type SourceManifest, withoutNullFields } from './sources.ts';
import { isForMonitoring, isObserver, isTelemetry, isWorker, storeProducts, wordsOf } from './vocabulary.ts';

/** A workload. */
export interface IndexedWorkload {
  readonly name: string;
  readonly manifest: SourceManifest;
  /** The words of its name, without those that all workloads begin with. */
  readonly words: readonly string[];
  readonly containers: readonly InventoryContainer[];
  /** The container that serves its Services. */
  readonly main: InventoryContainer;
  /** The Services that select it, the one for requests first. */
  readonly services: IndexedService[];
}

/** A Service that selects workloads. */
export interface IndexedService extends Pick<AppService, 'meantBy' | 'bystanders' | 'workloadsByPort' | 'pods'> {
  readonly name: string;
  readonly manifest: SourceManifest;
  readonly words: readonly string[];
  readonly service: Service;
  /** Its ports, the one for requests first. */
  readonly ports: readonly ServicePort[];
  readonly parts: readonly IndexedWorkload[];
}

const workloadKinds = ['Deployment', 'StatefulSet', 'DaemonSet', 'ReplicaSet', 'ReplicationController', 'Pod'];

/** The parts of an application. Jobs are not among them. */
export class ApplicationIndex {
  readonly workloads: readonly IndexedWorkload[];
  readonly services: readonly IndexedService[];
  /** For each workload, the Service that is for its requests. */
  readonly mainServices: readonly IndexedService[];
  readonly manifests: readonly SourceManifest[];
  readonly configuration: Configuration;
  readonly isAllInDefault: boolean;
  readonly #index: ServiceIndex;
  readonly #byService = new Map<Service | undefined, IndexedService>();
  readonly #byObject: ReadonlyMap<KubernetesObject, SourceManifest>;
  readonly #byAlias: ReadonlyMap<string, { part: IndexedWorkload; service?: IndexedService }[]>[];

  constructor(manifests: readonly SourceManifest[]) {
    this.manifests = manifests.map((manifest) => ({ ...manifest, object: withoutNullFields(manifest.object) }));
    this.#byObject = new Map(this.manifests.map((manifest) => [manifest.object, manifest]));
    const inventory = new Inventory(this.manifests, { settings: {}, images: [] } as object as ClusterSpec);
    this.configuration = new Configuration(inventory);
    this.#index = new ServiceIndex(inventory);
    const own = inventory.containers.filter(({ container }) => (istioRoleOf(container) ?? 'router') === 'router');
    const containers = Map.groupBy(own, ({ owner, pod }) => `${pod.metadata.namespace} ${owner}`);
    const containersOf = ({ object }: SourceManifest) =>
      containers.get(`${object.metadata.namespace} ${titleOf(object)}`) ?? [];
    const found = this.manifests.filter((one) => workloadKinds.includes(one.kind.kind) && containersOf(one).length > 0);
    const prefix = commonWords(found.map(({ object }) => wordsOf(object.metadata.name)));
    const wordsIn = ({ metadata }: KubernetesObject) => withoutPrefix(wordsOf(metadata.name), prefix);
    const sets = found.filter(({ object }) => object.kind === 'StatefulSet');
    const containersBehind = (service: Service) => [
      ...this.#index.containersBehind(service),
      ...sets.filter(({ object }) => findSinglePod(service, object) !== undefined).flatMap(containersOf),
    ];
    const selections = this.#index.all.flatMap((service) =>
      containersBehind(service).map((container) => ({ service, container })),
    );
    const selecting = Map.groupBy(selections, ({ container }) => container);
    const nameOf = uniqueNames(found.map(({ object }) => object));
    this.workloads = found.map((manifest) => {
      const all = containersOf(manifest);
      const words = wordsIn(manifest.object);
      const ports = (selecting.get(all[0] as InventoryContainer) ?? []).flatMap(({ service }) => portsOf(service));
      const main = mainContainer(all, ports, manifest.object.metadata.name);
      return { name: nameOf(manifest.object), manifest, words, containers: all, main, services: [] };
    });
    const byMain = new Map(this.workloads.map((part) => [part.main, part]));
    const serviceNameOf = uniqueNames(this.#index.all);
    for (const service of this.#index.all) {
      const behind = containersBehind(service);
      const { parts, ...miss } =
        behind.length > 0
          ? servingParts(
              service,
              behind.flatMap((container) => byMain.get(container) ?? []),
            )
          : meantParts(service, this.workloads, ({ main }) => selecting.has(main));
      if (parts.length === 0 || service.spec.type === 'ExternalName') continue;
      const named = { name: serviceNameOf(service), words: wordsIn(service), manifest: this.manifestOf(service) };
      const pods = parts.flatMap(({ manifest }) => findSinglePod(service, manifest.object) ?? []);
      const ports = portsOf(service, parts[0]);
      const target = { ...named, ...miss, ...(pods.length > 0 && { pods }), service, ports, parts };
      if (target.ports.length === 0) continue;
      this.#byService.set(service, target);
      for (const part of parts) part.services.push(target);
    }
    for (const { services, words } of this.workloads) services.sort((a, b) => rankOf(a, words) - rankOf(b, words));
    this.services = [...this.#byService.values()];
    this.mainServices = [...new Set(this.workloads.flatMap(({ services }) => services.slice(0, 1)))];
    this.isAllInDefault = found.every(({ object }) => object.metadata.namespace === 'default');
    this.#byAlias = aliasesOf(this.workloads);
  }

  manifestOf(object: KubernetesObject): SourceManifest {
    return this.#byObject.get(object) as SourceManifest;
  }

  /** Returns the Service that a host name stands for, also one without workloads. */
  resolveAny(host: string, namespace: string | undefined): Service | undefined {
    // Manifests without namespaces are installed into the one that their addresses name.
    const local = this.isAllInDefault ? host.replace(/\.[\w-]+\.svc\b.*/, '') : host;
    return this.#index.resolve(host, namespace) ?? this.#index.resolve(local, namespace);
  }

  resolve(host: string, namespace: string | undefined): IndexedService | undefined {
    return this.#byService.get(this.resolveAny(host, namespace));
  }

  /** Returns the workloads that a name from another tool stands for, and their Service. */
  match({
    name,
    namespace,
  }: MeasuredName): { parts: IndexedWorkload[]; service: IndexedService | undefined } | undefined {
    const keys = [name, looseName(wordsOf(name))];
    for (const aliases of this.#byAlias) {
      const all = keys.map((key) => aliases.get(key)).find(Boolean) ?? [];
      const isThere = ({ part }: { part: IndexedWorkload }) =>
        !namespace || this.isAllInDefault || part.manifest.object.metadata.namespace === namespace;
      const found = all.filter(isThere);
      const services = new Set(found.map(({ part, service }) => service ?? part.services[0]));
      // A name that fits workloads behind different Services is ambiguous.
      if (services.size === 1) return { parts: [...new Set(found.map(({ part }) => part))], service: [...services][0] };
    }
    return undefined;
  }
}

/** Returns which of the selected workloads get requests: a pod is no endpoint of a named target port that it lacks. */
function servingParts(
  { spec: { ports = [], clusterIP } }: Service,
  selected: readonly IndexedWorkload[],
): Pick<IndexedService, 'parts' | 'bystanders' | 'workloadsByPort'> {
  const serves = ({ containers }: IndexedWorkload, port: ServicePort) =>
    typeof (port.targetPort || port.port) === 'number' || containers.some((one) => isTarget(one, port));
  const forRequests = ports.filter(({ name = '' }) => !isForMonitoring(wordsOf(name)));
  const parts = selected.filter((part) => forRequests.some((port) => serves(part, port)));
  // The name of a headless Service leads to all its pods. A port that no pod has is a mistake of all.
  if (clusterIP === 'None' || parts.length === 0) return { parts: selected };
  const bystanders = selected.filter((part) => !parts.includes(part)).map(({ name }) => name);
  const split = ports
    .map((port) => [port.port, parts.filter((part) => serves(part, port)).map(({ name }) => name)] as const)
    .filter(([, names]) => names.length > 0 && names.length < parts.length);
  return {
    parts,
    ...(bystanders.length > 0 && { bystanders }),
    ...(split.length > 0 && { workloadsByPort: Object.fromEntries(split) }),
  };
}

/** Returns the workload that a Service seems to mean by a selector that matches no pod, or none. */
function meantParts(
  { metadata, spec: { selector = {}, ports = [] } }: Service,
  workloads: readonly IndexedWorkload[],
  isSelected: (part: IndexedWorkload) => boolean,
): Pick<IndexedService, 'parts' | 'meantBy'> {
  const near = workloads
    .filter(({ manifest }) => manifest.object.metadata.namespace === metadata.namespace)
    .map((part) => ({ part, name: part.manifest.object.metadata.name, labels: part.main.pod.metadata.labels ?? {} }));
  if (Object.keys(selector).length === 0 || waitsForLabel(selector, near)) return { parts: [] };
  const named = findMeant(metadata.name, selector, near);
  if (named !== undefined) return { parts: [named.part], meantBy: 'name' };
  // A pod without declared ports may listen on any, but hardly on that of a store.
  const mayServe = ({ main }: IndexedWorkload, one: ServicePort) =>
    isTarget(main, one) ||
    (near.length === 1 && !main.container.ports && !storeProducts.some((store) => store.ports.includes(one.port)));
  const parts = near
    .map(({ part }) => part)
    .filter((part) => !isSelected(part) && !isWorker(part.words) && ports.some((port) => mayServe(part, port)));
  return parts.length === 1 ? { parts, meantBy: 'port' } : { parts: [] };
}

function isTarget({ container }: InventoryContainer, { port, targetPort }: ServicePort): boolean {
  return container.ports?.some((one) => [one.name, one.containerPort].includes(targetPort || port)) === true;
}

/** Returns a name as other tools may write it, too: `cart-service`, `CartService` and `cart` are the same. */
function looseName(words: readonly string[]): string {
  return words.join('').replace(/(?<=.)(service|svc|deployment)$/, '');
}

/** Returns the workloads by the names that they may have elsewhere, the most reliable kind of name first. */
function aliasesOf(workloads: readonly IndexedWorkload[]) {
  const kinds: ((part: IndexedWorkload) => (string | undefined | [string, IndexedService])[])[] = [
    ({ services }) => services.map((one) => [one.service.metadata.name, one]),
    ({ manifest }) => [manifest.object.metadata.name],
    ({ main }) => [main.container.env?.find(({ name }) => name === 'OTEL_SERVICE_NAME')?.value],
    ({ services }) => services.map((one) => [looseName(one.words), one]),
    ({ words, manifest }) => [looseName(words), looseName(wordsOf(manifest.object.metadata.name))],
    ({ main }) => ['app', 'app.kubernetes.io/component'].map((label) => main.pod.metadata.labels?.[label]),
    ({ main }) => [withoutVersion(main.container.image ?? '')],
  ];
  return kinds.map((namesOf) => {
    const all = workloads.flatMap((part) =>
      namesOf(part).map((one) =>
        Array.isArray(one) ? { key: one[0], part, service: one[1] } : { key: one ?? '', part },
      ),
    );
    const named = all.filter(({ key }) => key !== '');
    return Map.groupBy(named, ({ key }) => key);
  });
}

function uniqueNames(objects: readonly KubernetesObject[]): (object: KubernetesObject) => string {
  const byName = Map.groupBy(objects, ({ metadata }) => metadata.name);
  return (object) => {
    const { name, namespace } = object.metadata;
    const others = (byName.get(name) ?? []).filter((other) => other !== object);
    const qualified = others.some(({ metadata }) => metadata.namespace !== namespace) ? objectKey(object) : name;
    const isTaken = others.some(({ metadata }) => metadata.namespace === namespace);
    return isTaken ? `${qualified}.${object.kind.toLowerCase()}` : qualified;
  };
}

/** Returns the words that most names begin with, such as the name of a Helm release. */
function commonWords(names: readonly (readonly string[])[], before: string[] = []): string[] {
  const groups = Map.groupBy(names, (words) =>
    withoutPrefix(words, before) !== words || !before.length ? words[before.length] : undefined,
  );
  for (const [word, group] of groups)
    if (word !== undefined && group.length >= Math.max(2, names.length * 0.7))
      return commonWords(names, [...before, word]);
  return before;
}

function withoutPrefix(words: readonly string[], prefix: readonly string[]): readonly string[] {
  const hasPrefix = prefix.length > 0 && words.length > prefix.length && prefix.every((word, i) => words[i] === word);
  return hasPrefix ? words.slice(prefix.length) : words;
}

/** Returns the ports of a Service. A headless one needs none, and leads to those of its pods. */
function portsOf({ spec }: Service, part?: IndexedWorkload): ServicePort[] {
  const ofPod = (part?.main.container.ports ?? []).map(({ containerPort }) => ({ port: containerPort }));
  const rank = (one: ServicePort) =>
    ((one.protocol ?? 'TCP') === 'TCP' ? 0 : 4) +
    (isForMonitoring(wordsOf(one.name ?? '')) || isOfObserver(one, part) ? 2 : 0) +
    (one.port === 443 ? 1 : 0);
  return (spec.ports ?? ofPod).toSorted((a, b) => rank(a) - rank(b));
}

function isOfObserver(port: ServicePort, part: IndexedWorkload | undefined): boolean {
  return part?.containers.some((one) => one !== part.main && isObserver(one.container) && isTarget(one, port)) === true;
}

/** Returns whether a Service is only there to be monitored. */
export function isOnlyMonitored({ words, ports, parts }: IndexedService): boolean {
  const own = words.filter((word) => !parts[0]?.words.includes(word));
  const isForMetrics = (port: ServicePort) =>
    /metrics|prometheus/.test(port.name ?? '') || isOfObserver(port, parts[0]);
  return isForMonitoring(own) || ports.every(isForMetrics);
}

/** Returns whether a check can send requests to a Service. */
export function hasTcp({ ports }: IndexedService): boolean {
  return ports.some(({ protocol = 'TCP' }) => protocol === 'TCP');
}

function rankOf(target: IndexedService, words: readonly string[]): number {
  const isNamesake = target.words.join() === words.join();
  return (
    (isOnlyMonitored(target) || !hasTcp(target) ? 4 : 0) +
    (target.service.spec.clusterIP === 'None' ? 2 : 0) +
    (isNamesake ? 0 : 1) +
    (target.pods === undefined ? 0 : 2)
  );
}

function mainContainer(all: readonly InventoryContainer[], ports: readonly ServicePort[], name: string) {
  const regular = all.filter(({ pod, container }) => pod.spec.containers.includes(container));
  const working = regular.filter(({ container }) => !isObserver(container));
  // Beside a product of telemetry, the other containers are its helpers.
  const running = working.length === 0 || isTelemetry(wordsOf(name)) ? regular : working;
  const forRequests = ports.filter((port) => !isForMonitoring(wordsOf(port.name ?? '')));
  const serving = forRequests.flatMap((port) => running.filter((one) => isTarget(one, port)));
  return (serving[0] ??
    running.find(({ container }) => container.name === name) ??
    running[0] ??
    all[0]) as InventoryContainer;
}
