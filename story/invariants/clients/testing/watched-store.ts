/** A store of registers in memory that also deletes, compacts and answers watches, with one mistake or none. */

import type { AdapterCall } from '../../../../protocol/client-history.ts';
import { Store } from './play-clients.ts';

export type WatchMistake =
  | 'ignores deletes'
  | 'has no events for deletes'
  | 'drops some events for all'
  | 'compacts the last delete away'
  | 'goes on after a compaction'
  | 'repeats the last event'
  | 'damages values'
  | 'falls silent'
  | 'refuses all';

export class WatchedStore extends Store {
  #log: { readonly revision: number; readonly key: string; readonly value: string }[] = [];
  #revision = 0;
  #oldest = 1;
  readonly #mistake: WatchMistake | undefined;

  constructor(mistake?: WatchMistake) {
    super();
    this.#mistake = mistake;
    this.calls.write = ({ key, value }) => void this.#change(key, value);
    this.calls.delete = ({ key }) => void this.#change(key, '');
    this.calls.compareAndSwap = ({ key, old, value }) => {
      const isSame = this.registers.get(key) === old;
      if (isSame) this.#change(key, value);
      return [String(isSame)];
    };
    this.calls.maintain = () => void this.#compact();
    this.calls.watch = (call) => this.#watch(call);
  }

  #change(key: string, value: string): void {
    if (value !== '') this.registers.set(key, value);
    else if (this.#mistake === 'ignores deletes' || !this.registers.delete(key)) return;
    const revision = ++this.#revision;
    if (this.#mistake === 'has no events for deletes' && value === '') return;
    if (this.#mistake === 'drops some events for all' && revision % 50 === 0) return;
    this.#log.push({ revision, key, value });
  }

  #compact(): void {
    this.#oldest = this.#revision;
    const dropsDelete = this.#mistake === 'compacts the last delete away';
    this.#log = this.#log.filter(({ revision, value }) => revision === this.#oldest && !(dropsDelete && value === ''));
  }

  #watch(call: AdapterCall): string[] {
    const mistake = this.#mistake;
    const from = Number(call.value) - Number(mistake === 'repeats the last event');
    if (mistake === 'refuses all') return [`oldest ${from + 1}`];
    if (mistake === 'falls silent' && this.#revision > 50) return [];
    if (Number(call.value) < this.#oldest && mistake !== 'goes on after a compaction')
      return [`oldest ${this.#oldest}`];
    return this.#log
      .filter(({ revision }) => revision >= from)
      .map(({ revision, key, value }) => `${revision} ${key} ${value}${mistake === 'damages values' ? '!' : ''}`);
  }
}
