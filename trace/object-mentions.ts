/**
 * Finds the messages that concern an API object: those that contain it, request it, or refer to it by kind and name.
 */

import { findByAnyName, groupResource, type ResourceKind } from '../protocol/kubernetes/resources.ts';
import { collectionPrefix } from '../protocol/kubernetes/storage/storage-keys.ts';
import { StarPattern } from '../protocol/star-pattern.ts';

/** The searched API object; several where the name has a `*` or is missing. */
export interface ObjectQuery {
  /** `kind` is empty for a custom resource of which only the resource's name is known. */
  readonly kind: Pick<ResourceKind, 'resource' | 'group' | 'kind'>;
  /** All namespaces, and objects without one, by default. */
  readonly namespace?: string;
  readonly name?: string;
}

/** Finds a kind by any name that kubectl accepts. A custom resource needs its plural and group. */
export function kindNamed(name: string): ObjectQuery['kind'] | undefined {
  const builtIn = findByAnyName(name);
  if (builtIn !== undefined) return builtIn;
  const dot = name.indexOf('.');
  return dot > 0 ? { resource: name.slice(0, dot), group: name.slice(dot + 1), kind: '' } : undefined;
}

/** An object anywhere in the body of a message. */
type BodyPart = Readonly<Record<string, unknown>>;

/** The name of an API object in a body. The namespace is undefined where only the surrounding object has it. */
interface ObjectName {
  readonly namespace?: unknown;
  readonly name: unknown;
}

/** Searches one object in the bodies of messages. */
export class ObjectMentions {
  readonly #kind: ObjectQuery['kind'];
  readonly #namespace: string | undefined;
  readonly #name: StarPattern | undefined;
  /** The resource as it is written in requests: `pods`, `leases.coordination.k8s.io`. */
  readonly #resource: string;
  /** The prefix of its keys in etcd. */
  readonly #prefix: string;
  /** Results by API object. Messages share them, so each is searched once. */
  readonly #results = new WeakMap<object, boolean>();

  constructor({ kind, namespace, name }: ObjectQuery) {
    this.#kind = kind;
    this.#namespace = namespace;
    this.#name = name === undefined ? undefined : new StarPattern(name);
    this.#resource = groupResource(kind);
    this.#prefix = collectionPrefix(this.#resource, '');
  }

  /** Returns whether the body of a message concerns the object. */
  isIn(body: unknown): boolean {
    return this.#isWithin(body, undefined);
  }

  /** Returns whether a value concerns the object. `outerNamespace` is that of the surrounding object, if it has one. */
  #isWithin(value: unknown, outerNamespace: unknown): boolean {
    if (typeof value === 'string')
      return value.startsWith(this.#prefix) && this.#matches(nameInKey(value, this.#prefix));
    if (typeof value !== 'object' || value === null) return false;
    const part = value as BodyPart;
    // For the many small parts of an object, remembering a result costs more than finding it again.
    if (part.metadata === undefined) return this.#search(part, outerNamespace);
    return this.#results.getOrInsertComputed(part, () => this.#search(part, outerNamespace));
  }

  #search(part: BodyPart, outerNamespace: unknown): boolean {
    if (Array.isArray(part)) return part.some((item) => this.#isWithin(item, outerNamespace));
    if (ArrayBuffer.isView(part)) return false;
    const namespace = part.namespace ?? (part.metadata as BodyPart | undefined)?.namespace ?? outerNamespace;
    const objectName = this.#nameIn(part);
    if (objectName !== undefined && this.#matches({ namespace, ...objectName })) return true;
    for (const field in part) if (this.#isWithin(part[field], namespace)) return true;
    return false;
  }

  /**
   * Returns the name by which a part of a body refers to an object of the searched kind; undefined where it does not.
   */
  #nameIn(part: BodyPart): ObjectName | undefined {
    const { resource, kind, name } = part;
    // A request, or a message from an informer (protocol/messages/api.ts).
    if (typeof resource === 'string') {
      if (resource !== this.#resource) return undefined;
      return { name: name ?? nameOf(part.object) ?? selectedName(part.fieldSelector) };
    }
    // An object, or a reference to one.
    if (typeof kind === 'string') return this.#isKind(kind, part) ? { name: nameOf(part) ?? name } : undefined;
    if (this.#resource === 'pods') return podNameIn(part);
    if (this.#resource === 'services' && 'clusterIP' in part) return serviceNameInRule(part.key);
    return undefined;
  }

  #isKind(kind: string, { apiVersion, apiGroup, group = apiGroup }: BodyPart): boolean {
    const partGroup = typeof apiVersion === 'string' ? groupOf(apiVersion) : group;
    if (partGroup !== undefined && partGroup !== this.#kind.group) return false;
    // The details of a Status have the resource as their kind.
    if (kind === this.#kind.kind || kind === this.#kind.resource) return true;
    return this.#kind.kind === '' && pluralsOf(kind).includes(this.#kind.resource);
  }

  /** Returns whether a name matches the searched one. An unknown namespace matches. */
  #matches({ namespace, name }: ObjectName): boolean {
    if (this.#namespace !== undefined && typeof namespace === 'string' && namespace !== this.#namespace) return false;
    return this.#name === undefined || (typeof name === 'string' && this.#name.test(name));
  }
}

function nameOf(object: unknown): unknown {
  return (object as { metadata?: BodyPart } | undefined)?.metadata?.name;
}

function groupOf(apiVersion: string): string {
  return apiVersion.includes('/') ? (apiVersion.split('/')[0] as string) : '';
}

/** Returns the name that a list or watch of a single object selects. */
function selectedName(fieldSelector: unknown): string | undefined {
  if (typeof fieldSelector !== 'string') return undefined;
  return /(?:^|,)metadata\.name==?([^,]*)/.exec(fieldSelector)?.[1];
}

/** Returns the namespace, if there is one, and the name in a key such as `/registry/pods/default/web`. */
function nameInKey(key: string, prefix: string): ObjectName {
  const [first, second] = key.slice(prefix.length).split('/');
  return second === undefined ? { name: first } : { namespace: first, name: second };
}

/**
 * Returns the pod in messages of runtimes and kubelets, which have its names (protocol/messages/cri.ts, streaming.ts).
 */
function podNameIn(part: BodyPart): ObjectName | undefined {
  const { namespace, name, pod } = part;
  if (typeof namespace !== 'string') return undefined;
  if (typeof pod === 'string') return { name: pod };
  return 'podUid' in part || 'containers' in part ? { name } : undefined;
}

/** Returns the service in the key of a rule of a node's forwarding table: `default/web:http`. */
function serviceNameInRule(key: unknown): ObjectName | undefined {
  const [, namespace, name] = typeof key === 'string' ? (/^([^/]*)\/([^:]*)/.exec(key) ?? []) : [];
  return name === undefined ? undefined : { namespace, name };
}

/** Returns the possible resource names of a kind without a known definition, as client-go guesses them. */
function pluralsOf(kind: string): string[] {
  const word = kind.toLowerCase();
  return [`${word}s`, `${word}es`, word.replace(/y$/, 'ies'), word];
}
