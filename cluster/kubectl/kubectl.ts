/**
 * A user with kubectl outside the cluster. Every call is a recorded input, and takes the virtual time that it needs.
 */

import type { Engine } from '../../engine/engine.ts';
import { KindLookup } from '../../protocol/kubernetes/custom-resources/kind-lookup.ts';
import { planInstall } from '../../protocol/kubernetes/kubectl/apply.ts';
import { patchTypeFor } from '../../protocol/kubernetes/kubectl/patch-type.ts';
import { changeTaints, parseTaints } from '../../protocol/kubernetes/kubectl/taints.ts';
import { withMeta } from '../../protocol/kubernetes/meta.ts';
import { groupResource } from '../../protocol/kubernetes/resources.ts';
import type { KubernetesList, PatchType } from '../../protocol/messages/api.ts';
import type { KubernetesObject, Node } from '../../protocol/objects.ts';
import type { Cluster } from '../cluster.ts';
import { externalMachine } from '../cluster-part.ts';
import { ApiClient } from './api-client.ts';
import { type DeletionOptions, deleteOptionsOf, untilGone } from './deletion.ts';
import { type DrainOptions, drainNode } from './drain.ts';
import { type KeyChanges, labelPatch } from './key-changes.ts';
import { KubectlError, toKubectlError } from './kubectl-error.ts';
import type { ApplyResult, InNamespace, KubectlOptions, ListSelection, WriteOptions } from './options.ts';
import { finish, type PassTime, passTimeOf, type Waits } from './pass-time.ts';
import { type KubectlReference, kindOf, resourceNamed, targetOf } from './reference.ts';
import type { KubectlVerbs } from './verbs.ts';

export type { DeletionOptions } from './deletion.ts';
export type { DrainOptions } from './drain.ts';
export type { KeyChanges } from './key-changes.ts';
export { KubectlError } from './kubectl-error.ts';
export type { ApplyResult, InNamespace, KubectlOptions, ListSelection, WriteOptions } from './options.ts';
export type { KubectlReference } from './reference.ts';

/**
 * How often apply reads the object again after a conflict (kubectl's `maxPatchRetry`), and the delay after the first
 * time.
 */
const patchRetriesMax = 5;
const patchBackoffMs = 1_000;

/** How long a new kind may take until it is served, and how often that is tried, in ms. */
const servingTimeoutMs = 30_000;
const servingDelayMs = 250;

/**
 * A user who runs kubectl. Each call returns when the API server has answered; virtual time passes until then.
 *
 * A refusal is thrown as a `KubectlError`: its message is kubectl's, its `status` the API server's. A
 * `KubectlReference` is `rc/frontend` as on a command line, a target, or the object itself.
 */
export class Kubectl implements KubectlVerbs {
  readonly engine: Engine;
  readonly address: string;
  readonly passTime: PassTime;
  private readonly apiClient: ApiClient;
  private readonly kinds: KindLookup;

  constructor(cluster: Cluster, options: KubectlOptions = {}) {
    const { name = 'admin', requestTimeoutMs = 60_000, passTime = passTimeOf(cluster.engine) } = options;
    this.engine = cluster.engine;
    this.passTime = passTime;
    this.kinds = options.kinds ?? new KindLookup();
    this.address = cluster.clientAddress(name);
    const externalActor = this.engine.addExternalActor(this.address, undefined, { machine: externalMachine });
    this.apiClient = new ApiClient(externalActor, cluster.apiserver, requestTimeoutMs, passTime);
  }

  /** Sends any request to the API server, and returns the object in its answer. @throws KubectlError */
  request<T extends KubernetesObject>(type: string, body: object, doing?: string): T {
    const answer = this.apiClient.request(type, body);
    if (answer.type === 'request.refused') throw toKubectlError(answer.body.status, doing);
    return answer.body.object as T;
  }

  /** Returns whether an API server answers now. */
  isServed(): boolean {
    try {
      this.request('object.get', { resource: 'namespaces', name: 'default' });
      return true;
    } catch (error) {
      if (error instanceof KubectlError) return error.reason === 'NotFound';
      throw error;
    }
  }

  /** Returns an object, as `kubectl get TYPE/NAME`. @throws KubectlError */
  get<T extends KubernetesObject>(reference: KubectlReference, options: InNamespace = {}): T {
    return this.request('object.get', targetOf(reference, options.namespace, this.kinds));
  }

  /** Returns an object, or undefined where there is none. @throws KubectlError for any other refusal */
  find<T extends KubernetesObject>(reference: KubectlReference, options: InNamespace = {}): T | undefined {
    return orUndefined(() => this.get<T>(reference, options));
  }

  /** Returns the objects of a resource, as `kubectl get TYPE`, sorted by namespace and name. @throws KubectlError */
  list<T extends KubernetesObject>(resource: string, selection: ListSelection = {}): T[] {
    const kind = resourceNamed(resource, this.kinds);
    const { allNamespaces = false, namespace = 'default', ...selectors } = selection;
    const where = kind.namespaced && !allNamespaces ? { namespace } : {};
    const answer = this.request('object.list', { resource: groupResource(kind), ...where, ...selectors });
    return [...((answer as unknown as KubernetesList).items as T[])];
  }

  /** Creates an object, as `kubectl create -f`. A version that it had elsewhere is left out. @throws KubectlError */
  create<T extends KubernetesObject>(object: T, options: WriteOptions = {}): T {
    const { name, ...collection } = targetOf(object, options.namespace, this.kinds);
    const isDumped = object.metadata.resourceVersion !== undefined;
    const created = isDumped ? withMeta(object, { resourceVersion: undefined }) : object;
    const body = { ...collection, ...validationOf(options), object: created };
    const request = () => this.request<T>('object.create', body, errorPrefix('creating', options));
    if (this.#isCustom(object)) return this.#onceServed(request);
    const answer = request();
    this.kinds.learn(object);
    return answer;
  }

  #isCustom({ apiVersion, kind }: KubernetesObject): boolean {
    return this.kinds.isCustom(apiVersion, kind);
  }

  /** Repeats a request while the API server does not serve its kind yet: a new definition takes a moment. */
  #onceServed<T>(request: () => T): T {
    for (let waitedMs = 0; ; waitedMs += servingDelayMs) {
      try {
        return request();
      } catch (error) {
        const isUnserved = error instanceof KubectlError && error.reason === 'NotFound';
        if (!isUnserved || waitedMs >= servingTimeoutMs) throw error;
        this.passTime(servingDelayMs);
      }
    }
  }

  /** Applies a manifest, as `kubectl apply -f`: creates the object, or patches what differs. @throws KubectlError */
  apply<T extends KubernetesObject>(object: T, options: WriteOptions = {}): ApplyResult<T> {
    const target = targetOf(object, options.namespace, this.kinds);
    const placed = target.namespace === undefined ? object : withMeta(object, { namespace: target.namespace });
    for (let attempt = 1; ; attempt++) {
      const live = this.find<T>(target);
      const plan = planInstall(placed, live);
      if (plan.do === 'create') return { did: 'created', object: this.create(plan.object, options) };
      if (plan.do === 'nothing') return { did: 'unchanged', object: live as T };
      try {
        const type = patchTypeFor(target.resource);
        return { did: 'configured', object: this.patch<T>(target, plan.patch, { ...options, type }) };
      } catch (error) {
        if (!isConflict(error) || attempt > patchRetriesMax) throw error;
        if (attempt > 1) this.passTime(patchBackoffMs);
      }
    }
  }

  /**
   * Replaces an object, as `kubectl replace -f`: any version of it, unless the object names one.
   *
   * @throws KubectlError
   */
  replace<T extends KubernetesObject>(object: T, options: WriteOptions = {}): T {
    const target = targetOf(object, options.namespace, this.kinds);
    const resourceVersion = object.metadata.resourceVersion ?? this.find(target)?.metadata.resourceVersion;
    const body = { ...target, ...validationOf(options), object: withMeta(object, { resourceVersion }) };
    return this.request('object.replace', body, errorPrefix('replacing', options));
  }

  /** Patches an object, as `kubectl patch`; by default with a strategic merge patch. @throws KubectlError */
  patch<T extends KubernetesObject>(
    reference: KubectlReference,
    patch: unknown,
    options: WriteOptions & { type?: PatchType; subresource?: string } = {},
  ): T {
    const { type = 'strategic', subresource, namespace } = options;
    const target = targetOf(reference, namespace, this.kinds);
    const part = subresource === undefined ? {} : { subresource };
    const body = { ...target, ...part, ...validationOf(options), patchType: type, patch };
    return this.request('object.patch', body, errorPrefix('applying patch', options));
  }

  /** Deletes an object, as `kubectl delete`, but by default without waiting for the end. @throws KubectlError */
  delete(reference: KubectlReference, options: InNamespace & DeletionOptions = {}): void {
    const target = targetOf(reference, options.namespace, this.kinds);
    const before = options.wait ? this.find(target) : undefined;
    this.request('object.delete', { ...target, options: deleteOptionsOf(options) });
    if (before !== undefined) finish(untilGone(this, [before], options.timeoutMs), this.passTime);
  }

  /** Deletes all matching objects, as `kubectl delete TYPE --selector`, and returns them. @throws KubectlError */
  deleteAll(resource: string, selection: ListSelection & DeletionOptions = {}): KubernetesObject[] {
    const { allNamespaces, namespace, labelSelector, fieldSelector, ...options } = selection;
    const selectors = { allNamespaces, namespace, labelSelector, fieldSelector };
    const objects = this.list(resource, definedOf(selectors));
    for (const object of objects) this.delete(object, options);
    return objects;
  }

  /** Sets the number of replicas, as `kubectl scale --replicas`. @throws KubectlError */
  scale(reference: KubectlReference, replicas: number, options: InNamespace = {}): void {
    if (!Number.isInteger(replicas) || replicas < 0) {
      const flag = 'The --replicas=COUNT flag is required, and COUNT must be greater than or equal to 0';
      throw new KubectlError(`error: ${flag}`);
    }
    this.patch(reference, { spec: { replicas } }, { ...options, type: 'merge', subresource: 'scale' });
  }

  /**
   * Changes labels, as `kubectl label`; null removes one.
   *
   * @throws KubectlError when one has another value without `overwrite`
   */
  label<T extends KubernetesObject>(
    reference: KubectlReference,
    labels: KeyChanges,
    options: InNamespace & { overwrite?: boolean } = {},
  ): T {
    const before = this.get<T>(reference, options);
    const patch = labelPatch(before, labels, options.overwrite ?? false);
    return patch === undefined ? before : this.patch(before, patch, { type: 'merge' });
  }

  /** Makes a node unschedulable for further pods, as `kubectl cordon`. @throws KubectlError */
  cordon(node: string): void {
    this.#setUnschedulable(node, true);
  }

  /** Makes a node schedulable again, as `kubectl uncordon`. @throws KubectlError */
  uncordon(node: string): void {
    this.#setUnschedulable(node, false);
  }

  /**
   * Drains a node, as `kubectl drain`: cordons it, evicts its pods and waits until they are gone. Returns the evicted
   * pods.
   *
   * @throws KubectlError when a pod can only be evicted with another option, or at the timeout
   */
  drain(node: string, options: DrainOptions = {}): KubernetesObject[] {
    return finish(this.startDrain(node, options), this.passTime);
  }

  /** Drains a node as `drain` does, while the caller decides what happens during its waits. */
  *startDrain(node: string, options: DrainOptions = {}): Waits<KubernetesObject[]> {
    this.cordon(node);
    return yield* drainNode(this, node, options);
  }

  /**
   * Changes the taints of a node, as `kubectl taint nodes`: `key=value:Effect` adds one, `key:Effect-` and `key-`
   * remove some.
   *
   * @throws KubectlError when a taint is malformed, exists already without `overwrite`, or is missing at its removal
   */
  taint(node: string, taints: readonly string[], options: { overwrite?: boolean } = {}): void {
    const before = this.get<Node>(`node/${node}`);
    const refuse = (text: string) => new KubectlError(`error: ${text}`);
    const after = changeTaints(before, parseTaints(taints, refuse), options.overwrite ?? false, refuse);
    this.patch(before, { spec: { taints: after.length === 0 ? null : after } });
  }

  #setUnschedulable(node: string, unschedulable: boolean): void {
    const before = this.get<Node>(`node/${node}`);
    if ((before.spec?.unschedulable ?? false) === unschedulable) return;
    this.patch(before, { spec: { unschedulable: unschedulable ? true : null } });
  }
}

/**
 * Describes the result of a verb as kubectl does: `replicationcontroller/frontend created`, `deployment.apps/web
 * configured`.
 */
export function describeApplied(object: KubernetesObject, did: string, kind = kindOf(object)): string {
  const { singular, group } = kind;
  return `${group === '' ? singular : `${singular}.${group}`}/${object.metadata.name} ${did}`;
}

const validations = { strict: 'Strict', warn: 'Warn', ignore: 'Ignore' } as const;

function validationOf({ validate = 'strict' }: WriteOptions): { fieldValidation: 'Strict' | 'Warn' | 'Ignore' } {
  return { fieldValidation: validations[validate] };
}

/** Returns what kubectl puts before a refusal of an object that came from a file. */
function errorPrefix(activity: string, { source }: WriteOptions): string {
  return source === undefined ? '' : `error when ${activity} "${source}"`;
}

function isConflict(error: unknown): boolean {
  return error instanceof KubectlError && error.reason === 'Conflict';
}

function orUndefined<T>(request: () => T): T | undefined {
  try {
    return request();
  } catch (error) {
    if (error instanceof KubectlError && error.reason === 'NotFound') return undefined;
    throw error;
  }
}

function definedOf<T extends object>(fields: T): { [Field in keyof T]?: NonNullable<T[Field]> } {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined)) as never;
}
