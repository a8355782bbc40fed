/**
 * Finds an object among the last ones that were added.
 *
 * Most objects that come again do so at once. Then a search backwards is much cheaper than a Map, which has to hash
 * each object. Only a few objects are kept, so that the garbage collector can free the others while they are young.
 */
export class RecentObjects {
  readonly #ring: (object | undefined)[];
  #count = 0;
  /** The position of the first object that can still be found. */
  #first = 0;

  /** Creates a list of the last `size` objects; `size` is a power of two. */
  constructor(size: number) {
    this.#ring = new Array(size).fill(undefined);
  }

  /** Returns how many objects were added. */
  get length(): number {
    return this.#count;
  }

  /** Adds an object. Returns its position among all, from 0. */
  add(object: object): number {
    this.#ring[this.#count & (this.#ring.length - 1)] = object;
    return this.#count++;
  }

  /** Returns how many objects ago one was added last, from 1; 0 where it was not added, or too long ago. */
  find(object: object): number {
    const ring = this.#ring;
    const count = this.#count;
    const mask = ring.length - 1;
    const most = Math.min(ring.length, count - this.#first);
    for (let ago = 1; ago <= most; ago++) if (ring[(count - ago) & mask] === object) return ago;
    return 0;
  }

  /** Forgets all objects that were added until now, but continues to count. */
  forget(): void {
    this.#first = this.#count;
  }

  /** Forgets all objects, and counts from 0 again. */
  clear(): void {
    this.#ring.fill(undefined);
    this.#count = 0;
    this.#first = 0;
  }
}
