/** A WeakMap that `SavedState` can restore, although nobody can list its entries. */

import { SavesItself } from './saves-itself.ts';

/** The entries that were written between two saves. A deleted one is `undefined`. */
interface Layer<Key extends object, Value> {
  readonly entries: WeakMap<Key, Value | undefined>;
  readonly earlier: Layer<Key, Value> | undefined;
}

/** A WeakMap whose values never change, although others may take their place. */
export class SavableWeakMap<Key extends object, Value> extends SavesItself {
  #layer: Layer<Key, Value> = { entries: new WeakMap(), earlier: undefined };

  get(key: Key): Value | undefined {
    let layer = this.#layer;
    while (layer.earlier !== undefined && !layer.entries.has(key)) layer = layer.earlier;
    return layer.entries.get(key);
  }

  set(key: Key, value: Value): void {
    this.#layer.entries.set(key, value);
  }

  delete(key: Key): void {
    this.#layer.entries.set(key, undefined);
  }

  /** Keeps the present entries, and writes later changes into a layer that `restore` drops. */
  save(): { restore(): void } {
    const earlier = this.#layer;
    const restore = () => {
      this.#layer = { entries: new WeakMap(), earlier };
    };
    restore();
    return { restore };
  }
}
