/** The interface of a liveness property: something that must be reached after all faults have ended. */

import type { StoredObjects } from '../stored-objects.ts';

/** A state that a healthy cluster reaches and keeps. */
export interface LivenessProperty {
  /** The property as text, as reports show it. */
  readonly name: string;
  /** What is checked of it, for docs/reference/invariants.md. */
  readonly checks: string;
  /**
   * Returns the first object that has not reached the state, and why; undefined where all have. `isHindered` tells by the
   * uid of an object whether a rule of the user forbids what must be written for it (`ForbiddenWrites`). `refused` has the
   * keys of the pods that the filter plugin of an add-on keeps off a node.
   */
  missing(
    objects: StoredObjects,
    isHindered?: (uid: string | undefined) => boolean,
    refused?: readonly string[],
  ): string | undefined;
}
