/** Counts messages between places: the replicas of the control plane and the nodes, or the zones of a large cluster. */

import { getOrCreate } from '../../protocol/memoize.ts';
import { nodeOf } from '../../protocol/subjects.ts';
import type { MessageCount } from '../snapshot/cluster-change.ts';

/** Matches the address of a replica at the beginning of an address. */
const replicaPrefix = /^[^.]+\.master\.[^.]+\.\d+/;

const nodePrefix = 'node/';

/** Counts messages between places. */
export class PlacedMessageCounter {
  readonly #places = new Map<string, string>();
  #counts = new Map<string, Map<string, number>>();
  readonly #placeOfNode: (node: string) => string;

  /** `placeOfNode` returns the place of a node: itself, or its zone. */
  constructor(placeOfNode: (node: string) => string) {
    this.#placeOfNode = placeOfNode;
  }

  count(from: string, to: string): void {
    const [source, target] = [this.#placeOf(from), this.#placeOf(to)];
    if (source === target || source === '' || target === '') return;
    const counts = getOrCreate(this.#counts, source, () => new Map());
    counts.set(target, (counts.get(target) ?? 0) + 1);
  }

  /** Forgets the place of an actor that has ended. */
  forget(address: string): void {
    this.#places.delete(address);
  }

  /** Returns the counts since the last call. Nodes that share a place are counted together. */
  endSecond(): MessageCount[] {
    const sums = new Map<string, MessageCount>();
    for (const [source, targets] of this.#counts) {
      for (const [target, count] of targets) {
        const [from, to] = [this.#shownPlace(source), this.#shownPlace(target)];
        const key = `${from} ${to}`;
        sums.set(key, [from, to, count + (sums.get(key)?.[2] ?? 0)]);
      }
    }
    this.#counts = new Map();
    return [...sums.values()];
  }

  /** The zone of a node may be known only after its first messages, so it is looked up at the end. */
  #shownPlace(place: string): string {
    return place.startsWith(nodePrefix) ? this.#placeOfNode(place.slice(nodePrefix.length)) : place;
  }

  #placeOf(address: string): string {
    let place = this.#places.get(address);
    if (place === undefined) {
      const node = nodeOf(address);
      place = node === undefined ? (replicaPrefix.exec(address)?.[0] ?? '') : `${nodePrefix}${node}`;
      this.#places.set(address, place);
    }
    return place;
  }
}
