/** Counts messages between places: the replicas of the control plane and the nodes, or the zones of a large cluster. */

import type { Message } from '../../protocol/message.ts';
import { nodeOf } from '../../protocol/subjects.ts';
import type { MessageCount } from '../snapshot/cluster-change.ts';

/** Matches the address of a replica at the beginning of an address. */
const replicaPrefix = /^[^.]+\.master\.[^.]+\.\d+/;

/** A node or a replica, and how many messages it has sent to others in this second. */
interface Place {
  readonly name: string;
  readonly isNode: boolean;
  readonly sent: Map<Place, number>;
}

/** Counts messages between places. */
export class PlacedMessageCounter {
  /** Null for an actor that is neither on a node nor in a replica. */
  readonly #byAddress = new Map<string, Place | null>();
  readonly #byName = new Map<string, Place>();
  readonly #senders: Place[] = [];
  readonly #placeOfNode: (node: string) => string;

  /** `placeOfNode` returns the place of a node: itself, or its zone. */
  constructor(placeOfNode: (node: string) => string) {
    this.#placeOfNode = placeOfNode;
  }

  /** Counts a message on each part of its way. */
  countWay({ from, options }: Message, receiver: string): void {
    let here = from;
    for (const hop of options?.via ?? []) {
      this.count(here, hop);
      here = hop;
    }
    this.count(here, receiver);
  }

  count(from: string, to: string): void {
    const source = this.#placeOf(from);
    const target = source && this.#placeOf(to);
    if (source === target || source === null || target === null) return;
    if (source.sent.size === 0) this.#senders.push(source);
    source.sent.set(target, (source.sent.get(target) ?? 0) + 1);
  }

  /** Forgets the place of an actor that has ended. */
  forget(address: string): void {
    this.#byAddress.delete(address);
  }

  /** Returns the counts since the last call. Nodes that share a place are counted together. */
  endSecond(): MessageCount[] {
    const sums = new Map<string, Map<string, number>>();
    for (const source of this.#senders.splice(0)) {
      const counts = sums.getOrInsertComputed(this.#shownName(source), () => new Map());
      for (const [target, count] of source.sent) {
        const to = this.#shownName(target);
        counts.set(to, count + (counts.get(to) ?? 0));
      }
      source.sent.clear();
    }
    return [...sums].flatMap(([from, counts]) => [...counts].map(([to, count]): MessageCount => [from, to, count]));
  }

  /** The zone of a node may be known only after its first messages, so it is looked up at the end. */
  #shownName({ name, isNode }: Place): string {
    return isNode ? this.#placeOfNode(name) : name;
  }

  #placeOf(address: string): Place | null {
    const known = this.#byAddress.get(address);
    if (known !== undefined) return known;
    const place = this.#findPlace(address);
    this.#byAddress.set(address, place);
    return place;
  }

  #findPlace(address: string): Place | null {
    const node = nodeOf(address);
    const name = node ?? replicaPrefix.exec(address)?.[0];
    if (name === undefined) return null;
    return this.#byName.getOrInsertComputed(name, () => ({ name, isNode: node !== undefined, sent: new Map() }));
  }
}
