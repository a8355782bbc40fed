/** How an object with hidden state takes part in a `SavedState`. */

/** What one object held. */
export interface SavedObject {
  restore(): void;
}

/** An object whose state is not in plain fields. */
export abstract class SavesItself {
  abstract save(): SavedObject;
}
