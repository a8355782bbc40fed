/** The processor of an isolated actor. It has no time: work is done only when the replay says so. */

import type { Processor, ProcessorWork } from '../../protocol/processor.ts';
import type { SyncNotes } from '../core/isolated-actor-disk.ts';

/** A processor that only keeps the notes of the work that it was given. */
export class IsolatedProcessor implements Processor<unknown> {
  #notes = new Map<number, unknown>();
  #count = 0;

  /** Sets the work that the current incarnation has begun. */
  setJobs({ asked, notes }: SyncNotes): void {
    this.#count = asked;
    this.#notes = new Map(notes);
  }

  get jobs(): SyncNotes {
    return { asked: this.#count, notes: [...this.#notes] };
  }

  /** Removes and returns the note of work that is done now. */
  takeNote(number: number): unknown {
    const note = this.#notes.get(number);
    this.#notes.delete(number);
    return note;
  }

  setGroup(): void {}

  removeGroup(): void {}

  setLoad(): void {}

  begin({ note }: ProcessorWork<unknown>): number {
    this.#notes.set(++this.#count, note);
    return this.#count;
  }

  cancel(work: number): void {
    this.#notes.delete(work);
  }

  cancelAll(isMeant: (note: unknown) => boolean): unknown[] {
    const meant = [...this.#notes].filter(([, note]) => isMeant(note));
    for (const [number] of meant) this.#notes.delete(number);
    return meant.map(([, note]) => note);
  }

  isWorkingOn(isMeant: (note: unknown) => boolean): boolean {
    return [...this.#notes.values()].some(isMeant);
  }

  measure(_group: string, note?: unknown): void {
    this.#notes.set(++this.#count, note);
  }
}
