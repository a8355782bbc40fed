/** Tells whether a fault has reached its controller: only then a run without an error says something about the controller. */

import type { FrozenKindObserver } from '../../faults/client-faults.ts';

/** Follows what a controller learns of one object while it is shown an old one, or while a change is withheld from it. */
export class FaultReach {
  readonly #key: string;
  readonly #event: 'old' | 'withheld';
  #isReached = false;
  /** Whether it has read the present object before it did anything with the old one. */
  #isEvaded = false;
  /** Whether it has written the object since then. */
  #hasActed = false;

  /** `key` is the `namespace/name` of the object, `event` what the fault does. */
  constructor(key: string, event: 'old' | 'withheld') {
    this.#key = key;
    this.#event = event;
  }

  /** Whether the controller has got the old object, or has not got the change. */
  get isReached(): boolean {
    return this.#isReached;
  }

  /** Why the fault says nothing about the controller; undefined where it does. */
  get missed(): string | undefined {
    if (this.#isEvaded) return 'it read the object directly from the API server and got the current version';
    if (this.#isReached) return undefined;
    return this.#event === 'old' ? 'it never read the old object' : 'it does not watch the object';
  }

  readonly observe: FrozenKindObserver = (event, includes) => {
    if (!includes(this.#key)) return;
    if (event === this.#event) this.#isReached = true;
    else if (event === 'write') this.#hasActed = true;
    else if (event === 'present' && this.#isReached && !this.#hasActed) this.#isEvaded = true;
  };
}
