/**
 * Finds the objects that a block has already: the last few, and all large ones, for which even a late reference pays.
 */

import { RecentObjects } from './recent-objects.ts';

/** How many of the last objects are searched: enough for eight of ten that come again. */
export const lastMax = 16;
/** The size in bytes from which an object is remembered until the end of its block. */
export const largeMin = 48;

/** The objects of one block by their position, in the order in which their encoding began. */
export class WrittenObjects {
  readonly #last = new RecentObjects(lastMax);
  #large = new Map<object, number>();
  /**
   * Whether small objects are remembered too. The state of an actor needs this, since its shared objects must stay
   * shared.
   */
  isWhole = false;

  /** Returns how many objects ago this one was written, from 1; 0 where it is new, or small and too long ago. */
  find(value: object): number {
    const ago = this.#last.find(value);
    if (ago > 0) return ago;
    const place = this.#large.get(value);
    return place === undefined ? 0 : this.#last.length - place;
  }

  /** Adds an object that is about to be written. Returns its position. */
  add(value: object): number {
    const place = this.#last.add(value);
    if (this.isWhole) this.#large.set(value, place);
    return place;
  }

  /** Records how many bytes an object took. */
  recordSize(value: object, place: number, bytes: number): void {
    if (bytes >= largeMin && !this.isWhole) this.#large.set(value, place);
  }

  /** Forgets all objects, because they may change from now on. */
  forget(): void {
    this.#last.forget();
    this.#large.clear();
  }

  /** Forgets all objects while a function runs. Afterwards the large ones from before are known again, and no others. */
  setAside(write: () => void): void {
    const large = this.#large;
    this.#large = new Map();
    this.#last.forget();
    write();
    this.#last.forget();
    this.#large = large;
  }

  /** Begins the next block. */
  clear(): void {
    this.#last.clear();
    this.#large.clear();
  }
}
