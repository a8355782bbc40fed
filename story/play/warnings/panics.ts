/** The panics of users' programs in a run, and whether an injected disk error explains them. */

import { type ProgramPanic, programPanicked } from '../../../protocol/container-program.ts';
import { nodeOf } from '../../../protocol/subjects.ts';
import type { FaultInjection } from '../fault-record.ts';

/** A panic with its place. Times are in ms since the start. */
export interface SeenPanic extends ProgramPanic {
  readonly node: string | undefined;
  readonly startedMs: number;
  readonly atMs: number;
}

/** The most that are kept of one place in a pod's code. A server that recovers can have one for each request. */
const panicsMax = 1000;

export class Panics {
  private readonly all: SeenPanic[] = [];
  private readonly counts = new Map<string, number>();

  handleLog(address: string, message: string, fields: object | undefined, atMs: number): void {
    if (message !== programPanicked) return;
    const panic = fields as ProgramPanic;
    const place = `${panic.pod} ${panic.stack}`;
    const count = this.counts.get(place) ?? 0;
    if (count >= panicsMax) return;
    this.counts.set(place, count + 1);
    this.all.push({ ...panic, node: nodeOf(address), startedMs: atMs - panic.ageMs, atMs });
  }

  /** Returns the panics that are no answer to a disk error. To stop at once is a sound answer to that. */
  findUnexplained(faults: readonly FaultInjection[]): SeenPanic[] {
    return this.all.filter((panic) => !faults.some((fault) => explains(fault, panic)));
  }
}

/** Returns whether a fault has failed calls of the process, or has damaged its files at any time before. */
function explains({ atMs, effects }: FaultInjection, panic: SeenPanic): boolean {
  return effects.some(({ diskHarm, target, untilMs = Number.POSITIVE_INFINITY }) => {
    if (diskHarm === undefined || atMs > panic.atMs) return false;
    const isThere = target.split(/[ :]/).some((word) => word === panic.node || word.split('/').at(-1) === panic.pod);
    return isThere && (diskHarm === 'damage' || untilMs >= panic.startedMs);
  });
}

/** Describes a panic in one line, with the innermost calls. */
export function describePanic({ pod, text, stack }: ProgramPanic): string {
  const place = stack.length === 0 ? '' : `, in ${stack.slice(0, 2).join(', called by ')}`;
  return `pod/${pod}: ${text}${place}`;
}
