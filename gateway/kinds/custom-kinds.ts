/** A watcher that updates the served kinds when CustomResourceDefinitions change. */

import { hasCondition } from '../../protocol/kubernetes/conditions.ts';
import {
  type CustomResourceDefinition,
  crdResource,
  type DefinitionVersion,
  isEstablished,
  storageVersion,
} from '../../protocol/kubernetes/custom-resources/definition.ts';
import { kindOfVersion } from '../../protocol/kubernetes/custom-resources/served-kinds.ts';
import type { ResourceKind } from '../../protocol/kubernetes/resources.ts';
import type { Subresource } from '../../protocol/kubernetes/served-verbs.ts';
import type { ObjectChanged, ObjectWatch } from '../../protocol/messages/api.ts';
import type { KubernetesObject } from '../../protocol/objects.ts';
import type { ClusterClient, IncomingStream } from '../cluster/cluster-client.ts';
import type { JsonSchema } from './json-schema.ts';
import type { RestMapper, ServedKind } from './served-kinds.ts';
import { type ServedResource, storageVersionHash } from './served-resource.ts';

/** Real time in ms until a watch that ended is opened again. */
const reopenMs = 250;

/** Watches the definitions from `start` to `stop`. */
export class CustomKindWatcher {
  readonly #client: ClusterClient;
  readonly #apiserver: string;
  readonly #kinds: RestMapper;
  #stream: IncomingStream | undefined;
  #retryTimer: NodeJS.Timeout | undefined;
  #isStopped = false;

  constructor(client: ClusterClient, apiserver: string, kinds: RestMapper) {
    this.#client = client;
    this.#apiserver = apiserver;
    this.#kinds = kinds;
  }

  /** Starts the watch. While no API server answers, the served kinds stay as they are. */
  start(): void {
    void this.#handleEvents();
  }

  stop(): void {
    this.#isStopped = true;
    clearTimeout(this.#retryTimer);
    this.#stream?.close();
  }

  async #handleEvents(): Promise<void> {
    const body = { resource: crdResource, sendInitialEvents: true, allowWatchBookmarks: true };
    this.#stream = this.#client.openStream<ObjectWatch>(this.#apiserver, 'object.watch', body);
    const kindsByName = new Map<string, readonly ServedKind[]>();
    let isWhole = false;
    for await (const message of this.#stream) {
      if (message.type !== 'object.changed') continue;
      const { type, object } = message.body as ObjectChanged['body'];
      if (type === 'ERROR') break;
      if (type === 'BOOKMARK') isWhole = true;
      else if (type === 'DELETED') kindsByName.delete(object.metadata.name);
      else kindsByName.set(object.metadata.name, customKindsOf(object));
      if (isWhole) this.#kinds.setCustom([...kindsByName.values()].flat());
    }
    if (this.#isStopped) return;
    this.#retryTimer = setTimeout(() => this.start(), reopenMs);
    this.#retryTimer.unref();
  }
}

/** Returns the kinds that a definition serves, with their columns. */
export function customKindsOf(object: KubernetesObject): readonly ServedKind[] {
  const { versions } = (object as CustomResourceDefinition).spec;
  return customResources(object).map((kind) => {
    const version = versions.find(({ name }) => name === kind.version);
    return { ...kind, columns: version?.additionalPrinterColumns ?? [] };
  });
}

// In the order of apiextensions-apiserver.
const verbs: readonly string[] = ['delete', 'deletecollection', 'get', 'list', 'patch', 'create', 'update', 'watch'];
/** The verbs while a definition is deleted: its objects can only be read and deleted. */
const verbsWhileDeleting: readonly string[] = ['delete', 'deletecollection', 'get', 'list', 'watch'];
const subresourceVerbs: readonly string[] = ['get', 'patch', 'update'];

/** Returns the resources that a definition adds to discovery and OpenAPI, one for each served version; none before it is established. */
export function customResources(object: KubernetesObject): readonly ServedResource[] {
  const crd = object as CustomResourceDefinition;
  if (!isEstablished(crd)) return [];
  return crd.spec.versions.filter(({ served }) => served).map((version) => resourceOf(crd, version));
}

function resourceOf(crd: CustomResourceDefinition, version: DefinitionVersion): ServedResource {
  const kind = kindOfVersion(crd, version);
  return {
    ...kind,
    listKind: kind.listKind ?? `${kind.kind}List`,
    verbs: hasCondition(crd, 'Terminating') ? verbsWhileDeleting : verbs,
    parts: kind.subresources.map((name) => subresourceEntry(kind, name)),
    storageVersionHash: storageVersionHash(`${kind.group}/${storageVersion(crd)}/${kind.kind}`),
    custom: { schema: version.schema?.openAPIV3Schema as JsonSchema | undefined },
  };
}

function subresourceEntry({ group, version, kind }: ResourceKind, name: string): Subresource {
  const common = { name, verbs: subresourceVerbs, connects: false };
  return name === 'scale'
    ? { ...common, group: 'autoscaling', version: 'v1', kind: 'Scale' }
    : { ...common, group, version, kind };
}
