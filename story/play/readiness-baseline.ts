/** Remembers the applied objects at one moment, to tell later what has made them unready: a fault or a new spec. */

import { deepEqual } from '../../protocol/deep-equal.ts';
import { groupResource } from '../../protocol/kubernetes/resources.ts';
import type { Deployment, KubernetesObject } from '../../protocol/objects.ts';
import type { ObjectName } from '../value-formats.ts';
import { evaluateObject } from './readiness.ts';
import type { RunState } from './run-state.ts';

/** The applied objects as they were, and whether they were ready. */
export class ReadinessBaseline {
  private readonly context: RunState;
  private readonly objects = new Map<
    string,
    { readonly object: KubernetesObject | undefined; readonly wasReady: boolean }
  >();

  constructor(context: RunState) {
    this.context = context;
    for (const [key, name] of context.applied)
      this.objects.set(key, { object: this.#find(name), wasReady: this.#isReady(name) });
  }

  /** Returns whether an object that was ready is not any more, although its spec is the same. */
  hasRelapse(): boolean {
    return [...this.context.applied].some(
      ([key, name]) => this.objects.get(key)?.wasReady && !this.#isReady(name) && !this.#isEdited(key, name),
    );
  }

  /**
   * Returns whether everything is ready that was ready or has a new spec. Services do not count: one whose workload was
   * deleted or scaled to zero has no address for good.
   */
  isRestored(): boolean {
    return [...this.context.applied].every(
      ([key, name]) =>
        name.kind.kind === 'Service' ||
        this.#isReady(name) ||
        (this.objects.get(key)?.wasReady === false && !this.#isEdited(key, name)),
    );
  }

  /** Returns whether a workload has a new pod template. */
  hasNewTemplate(): boolean {
    const templateOf = (object: KubernetesObject | undefined) => (object as Deployment | undefined)?.spec?.template;
    return [...this.context.applied].some(([key, name]) => {
      const before = templateOf(this.objects.get(key)?.object);
      const now = templateOf(this.#find(name));
      return before !== undefined && now !== undefined && !deepEqual(before, now);
    });
  }

  #isEdited(key: string, name: ObjectName): boolean {
    return this.objects.get(key)?.object?.metadata.generation !== this.#find(name)?.metadata.generation;
  }

  #isReady(name: ObjectName): boolean {
    return evaluateObject(this.context, name).holds;
  }

  #find({ kind, namespace, name }: ObjectName): KubernetesObject | undefined {
    return this.context.view.find(groupResource(kind), namespace, name);
  }
}
