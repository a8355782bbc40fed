/** What users have put into a cluster: their objects, the templates in them, and the programs of their containers. */

import { findCredentials, findDescription, findEntry, findImage } from '../../actors/outside/registry/catalogue.ts';
import { wellKnownImages } from '../../actors/programs/catalogue.ts';
import { describingRepository } from '../../actors/programs/mirrors.ts';
import { startsServer } from '../../actors/programs/server-commands.ts';
import type { ClusterSpec } from '../../cluster/cluster-spec.ts';
import { type ContainerProgram, programAnnotation, type RegistryImage } from '../../protocol/container-program.ts';
import { istioRoleOf } from '../../protocol/istio.ts';
import { injectIstio } from '../../protocol/istio-injection.ts';
import { isSidecar } from '../../protocol/kubernetes/kinds/core/pod/pod-resources.ts';
import { controllerOf } from '../../protocol/kubernetes/meta.ts';
import { findKind } from '../../protocol/kubernetes/resources.ts';
import { type ClusterInventory, type InventoryContainer, titleOf } from '../../protocol/model-scope.ts';
import type { Container, KubernetesObject, Pod } from '../../protocol/objects.ts';
import { parseProgram } from '../../protocol/parse-program.ts';

/** An object with its resource. */
export interface ResourceObject {
  readonly resource: string;
  readonly object: KubernetesObject;
}

/** An object, or a template in one. A template has the resource of what is made from it. */
export interface InventoryEntry extends ResourceObject {
  /** The object, or the one that has the template: `Deployment/web`. */
  readonly owner: string;
}

/** The resources in which components keep their records. Nothing in them asks for a behaviour. */
export const recordResources: ReadonlySet<string> = new Set([
  ...['events', 'leases.coordination.k8s.io', 'controllerrevisions.apps', 'nodes'],
  ...['endpoints', 'endpointslices.discovery.k8s.io', 'ipaddresses.networking.k8s.io'],
  ...['csinodes.storage.k8s.io', 'volumeattachments.storage.k8s.io', 'resourceslices.resource.k8s.io'],
]);

/** Returns whether an object can be a user's. What a built-in controller makes only repeats its template. */
export function isUserObject({ resource, object }: ResourceObject): boolean {
  if (recordResources.has(resource)) return false;
  if (resource === 'servicecidrs.networking.k8s.io') return object.metadata.name !== 'kubernetes';
  const controller = controllerOf(object);
  // A node is the controller of its static pods.
  return controller === undefined || controller.kind === 'Node' || !findKind(controller.apiVersion, controller.kind);
}

/** The objects of users in a cluster. */
export class Inventory implements ClusterInventory {
  readonly entries: readonly InventoryEntry[];
  readonly containers: readonly InventoryContainer[];
  readonly settings: ClusterInventory['settings'];
  readonly hasNodeGroups: boolean;
  readonly addons: NonNullable<ClusterSpec['addons']>;
  /** The user's descriptions of images. */
  readonly images: readonly RegistryImage[];
  readonly #byResource = new Map<string, KubernetesObject[]>();
  readonly #programs = new Map<string, ImageProgram>();

  constructor(objects: readonly ResourceObject[], spec: ClusterSpec) {
    this.settings = spec.settings as ClusterInventory['settings'];
    this.hasNodeGroups = (spec.nodeGroups ?? []).length > 0;
    this.addons = spec.addons ?? [];
    this.images = spec.images;
    const hasOwnDns = this.settings.dns?.['in-pods'] === true;
    this.entries = objects.filter(({ object }) => !(hasOwnDns && isClusterDns(object))).flatMap(withTemplates);
    for (const { resource, object } of objects) {
      if (!this.#byResource.has(resource)) this.#byResource.set(resource, []);
      this.#byResource.get(resource)?.push(object);
    }
    this.containers = this.entries.flatMap((entry) => (entry.resource === 'pods' ? this.#containersOf(entry) : []));
  }

  objectsOf<T extends KubernetesObject>(resource: string): readonly T[] {
    return (this.#byResource.get(resource) ?? []) as T[];
  }

  #containersOf({ owner, object }: InventoryEntry): InventoryContainer[] {
    const namespaces = this.objectsOf('namespaces').filter(
      ({ metadata }) => metadata.name === (object.metadata.namespace ?? 'default'),
    );
    const versions = namespaces.length === 0 ? [{}] : namespaces.map(({ metadata }) => metadata.labels);
    const pod = versions.reduce<Pod>((one, labels) => injectIstio(one, labels), object as Pod);
    const { containers, initContainers = [] } = pod.spec;
    const annotation = pod.metadata.annotations?.[programAnnotation];
    const parsed = annotation === undefined ? {} : parseProgram(annotation);
    const own = typeof parsed === 'string' ? {} : parsed;
    const isJob = /^(Cron)?Job\//.test(owner);
    const describe = (container: Container, isMain: boolean): InventoryContainer => {
      const { image = '' } = container;
      const { program, describedBy, ...privacy } = this.#programOf(image);
      const isTask = !istioRoleOf(container) && !startsServer(container) && (isMain ? isJob : !isSidecar(container));
      const facts = { owner, pod, container, isTask, ...privacy };
      const isIstio = (istioRoleOf(container) ?? 'router') !== 'router';
      if (annotation === undefined || isIstio) return { ...facts, program, describedBy };
      const { stock, ...withoutStock } = program;
      const isDescribed = isMain && (own.container ?? container.name) === container.name;
      return { ...facts, program: isDescribed ? { ...withoutStock, ...own } : program, describedBy: 'user' };
    };
    return [...initContainers.map((one) => describe(one, false)), ...containers.map((one) => describe(one, true))];
  }

  #programOf(image: string): ImageProgram {
    return this.#programs.getOrInsertComputed(image, () => ({
      ...findProgram(this.images, image),
      ...(findCredentials(this.images, image) && { isPrivate: true }),
    }));
  }
}

type ImageProgram = Pick<InventoryContainer, 'program' | 'describedBy' | 'isPrivate'>;

function findProgram(images: readonly RegistryImage[], image: string): ImageProgram {
  const described = findDescription(images, image);
  const entry = described ?? findEntry(wellKnownImages, describingRepository(image));
  const user = findImage(images, image).workload?.user;
  const program: ContainerProgram = { ...entry?.workload, ...(user !== undefined && { user }) };
  if (described === undefined) return { program, describedBy: entry === undefined ? 'nobody' : 'catalogue' };
  // An entry with only a size says nothing about the program. An image that cannot be pulled runs none.
  return { program, describedBy: (described.workload ?? described.failure) === undefined ? 'nobody' : 'user' };
}

/** Returns whether an object is a part of the DNS servers that Troupe itself installs. */
function isClusterDns({ metadata }: KubernetesObject): boolean {
  return metadata.namespace === 'kube-system' && ['coredns', 'kube-dns'].includes(metadata.name);
}

interface Template {
  readonly metadata?: object;
  readonly spec?: {
    readonly template?: Template;
    readonly jobTemplate?: Template;
    readonly volumeClaimTemplates?: readonly Template[];
    readonly volumes?: readonly { readonly ephemeral?: { readonly volumeClaimTemplate?: Template } }[];
  };
}

/** Returns an object and all templates in it. What a custom kind does with its templates is not known. */
function withTemplates({ resource, object }: ResourceObject): InventoryEntry[] {
  const owner = titleOf(object);
  const { name, namespace } = object.metadata;
  const entriesOf = (of: string, template: Template | undefined): InventoryEntry[] => {
    if (template?.spec === undefined) return [];
    const made = { ...template, metadata: { ...template.metadata, name, namespace } } as KubernetesObject;
    return [{ resource: of, object: made, owner }, ...templatesIn(template)];
  };
  const templatesIn = ({ spec }: Template): InventoryEntry[] => [
    ...entriesOf('pods', spec?.template ?? spec?.jobTemplate?.spec?.template),
    ...[
      ...(spec?.volumeClaimTemplates ?? []),
      ...(spec?.volumes ?? []).map(({ ephemeral }) => ephemeral?.volumeClaimTemplate),
    ].flatMap((claim) => entriesOf('persistentvolumeclaims', claim)),
  ];
  const isBuiltIn = findKind(object.apiVersion ?? '', object.kind ?? '') !== undefined;
  return [{ resource, object, owner }, ...(isBuiltIn ? templatesIn(object as Template) : [])];
}
