/** Describes the writes of a controller with names that are the same in every run. */

import { type ClientWrite, describeWrite } from '../../faults/client-write.ts';
import type { KubernetesObject } from '../../protocol/objects.ts';
import type { StoredObjects } from '../../story/invariants/cluster/stored-objects.ts';
import type { ObjectHistory } from './object-history.ts';
import { isLeftOut, isObserved } from './observed-objects.ts';
import { stableKey, stableName } from './stable-objects.ts';

/** Describes the writes of one run. */
export class WriteDescriptions {
  readonly #objects: StoredObjects;
  readonly #history: ObjectHistory;
  readonly #read: () => void;
  readonly #known = new WeakMap<ClientWrite, string | undefined>();
  readonly #leftOut = new Set<string>();

  /** `read` brings the objects up to date. */
  constructor(objects: StoredObjects, history: ObjectHistory, read: () => void) {
    this.#history = history;
    this.#objects = objects;
    this.#read = read;
  }

  /** The writes that do work, but have no plans, as their objects are not compared. */
  get leftOut(): readonly string[] {
    return [...this.#leftOut];
  }

  /** Describes a write. Returns undefined for one that says nothing about a controller, such as that of a lease. */
  describe(write: ClientWrite): string | undefined {
    // A deleted object is known only the first time.
    if (!this.#known.has(write)) this.#known.set(write, this.#describeNew(write));
    return this.#known.get(write);
  }

  #describeNew(write: ClientWrite): string | undefined {
    const { resource, namespace, name } = write;
    const key = namespace === '' ? name : `${namespace}/${name}`;
    const find = () => this.#objects.of(resource).get(key);
    // A deleted object is only known before the write is read, and a new one afterwards.
    const before = find();
    if (before !== undefined) this.#include(resource, key, before);
    this.#read();
    const object = before ?? find();
    this.#include(resource, key, object);
    const text = describeWrite({ ...write, name: stableName(name, object) });
    if (isLeftOut(resource, key, object)) this.#leftOut.add(text);
    return isObserved(resource, key, object) ? text : undefined;
  }

  #include(resource: string, key: string, object: KubernetesObject | undefined): void {
    if (isObserved(resource, key, object)) this.#history.include(stableKey(resource, key, object));
  }
}
