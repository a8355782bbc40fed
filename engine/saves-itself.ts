/** How an object with hidden state takes part in a `SavedState`. */

/** What one object held. */
export interface SavedObject {
  restore(): void;
  /** Frees what it has outside the heap. It is not restored afterwards. */
  release?(): void;
}

/** An object whose state is not in plain fields. */
export abstract class SavesItself {
  abstract save(): SavedObject;
}
