/** Schedules tasks that run by themselves while the story continues with its next steps. */

import { popHeap, pushHeap } from '../../protocol/heap.ts';

interface ScheduledTask {
  readonly atMs: number;
  /** Its place among the tasks with the same time. */
  readonly number: number;
  readonly task: () => void;
}

const isBefore = (a: ScheduledTask, b: ScheduledTask) => (a.atMs === b.atMs ? a.number < b.number : a.atMs < b.atMs);

/** Tasks ordered by time. */
export class ScheduledTasks {
  private readonly entries: ScheduledTask[] = [];
  private count = 0;

  /** Schedules a task, in ms since the epoch. It runs after earlier tasks with the same time. */
  add(atMs: number, task: () => void): void {
    pushHeap(this.entries, { atMs, number: this.count++, task }, isBefore);
  }

  get isEmpty(): boolean {
    return this.entries.length === 0;
  }

  /** ms since the epoch of the next task; Infinity for none. */
  get nextMs(): number {
    return this.entries[0]?.atMs ?? Number.POSITIVE_INFINITY;
  }

  /** Runs all tasks that are due. */
  runDue(nowMs: number): void {
    // The engine counts whole µs.
    while (this.nextMs < nowMs + 0.001) popHeap(this.entries, isBefore)?.task();
  }
}
