/** The store of the NATS server on this machine, and what is known of it. `store-recovery.ts` has the rules. */

import { join } from 'node:path';
import type { ServerFolder } from './server-folder.ts';
import type { StoreRecord } from './store-recovery.ts';

const ofRebuild =
  "the hosts rebuild it from their folders, with all the cluster's objects, but recordings and labs that were stored in NATS are lost";

/** A store. The server must be down for all methods but `markRefilled`. They throw DataError. */
export class LocalStore {
  readonly #folder: ServerFolder;
  readonly #warn: (line: string) => void;
  #record: StoreRecord | undefined;

  constructor(folder: ServerFolder, warn: (line: string) => void) {
    this.#folder = folder;
    this.#warn = warn;
  }

  get record(): StoreRecord {
    this.#record ??= this.#folder.readStoreRecord();
    return this.#record;
  }

  /** Gives a server that is new among the three an empty store of their generation. */
  begin(generation: number): void {
    this.#folder.discardStore('replica');
    this.#write({ generation });
  }

  /** Notes whether the server that is about to start may leave writes unsynced. */
  open(syncsWrites: boolean): void {
    const { isUnsynced, ...rest } = this.record;
    if (syncsWrites === (isUnsynced === true)) this.#write({ ...rest, ...(!syncsWrites && { isUnsynced: true }) });
  }

  /** Makes the store durable after the server has stopped. */
  close(): void {
    const { isUnsynced, ...rest } = this.record;
    if (!isUnsynced) return;
    this.#folder.syncStore('replica');
    this.#write(rest);
  }

  /** Empties the store of the only server. */
  discardOnly(reason: string): void {
    this.#folder.discardStore('jetstream');
    this.#report(reason, ofRebuild);
  }

  /** Empties the store of one of three servers, which its peers then fill. */
  discardReplica(reason: string): void {
    this.#write({ ...this.record, isEmptied: true });
    this.#folder.discardStore('replica');
    this.#report(reason, 'the other servers fill it');
  }

  markRefilled(): void {
    const { isEmptied, ...rest } = this.record;
    this.#write(rest);
  }

  /** Empties the store for a later generation. */
  beginGeneration(generation: number): void {
    const { isEmptied, ...rest } = this.record;
    this.#folder.discardStore('replica');
    this.#write({ ...rest, generation });
    this.#report('the NATS servers cannot recover their store', ofRebuild);
  }

  #write(record: StoreRecord): void {
    this.#folder.writeStoreRecord(record);
    this.#record = record;
  }

  #report(reason: string, effect: string): void {
    const old = join(this.#folder.path, 'discarded');
    this.#warn(`${reason}: starting with an empty store; ${effect}. The old one is in ${old}`);
  }
}
