/** The panics of users' programs in a run, and whether an injected disk error explains them. */

import { diskErrorsIn, speaksOfDamage } from '../../../kernel/files/error-words.ts';
import type { PanicFile, ProgramPanic } from '../../../protocol/evidence.ts';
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

  add(address: string, panic: ProgramPanic, atMs: number): void {
    const place = `${panic.pod} ${panic.stack}`;
    const count = this.counts.get(place) ?? 0;
    if (count >= panicsMax) return;
    this.counts.set(place, count + 1);
    this.all.push({ ...panic, node: nodeOf(address), startedMs: atMs - panic.ageMs, atMs });
  }

  /** Returns the panics that are not themselves the error of a faulty disk. To stop at once is a sound answer to that. */
  findUnexplained(faults: readonly FaultInjection[]): SeenPanic[] {
    return this.all.filter((panic) => !faults.some((fault) => explains(fault, panic)));
  }
}

/** Returns whether a panic is the error of a call that a fault has failed, or of a file that it has damaged. */
function explains({ atMs, effects }: FaultInjection, panic: SeenPanic): boolean {
  const { text, node, pod, startedMs, files = [] } = panic;
  const words = panic.isFromModule ? text : '';
  return effects.some(({ diskHarm, target, untilMs = Number.POSITIVE_INFINITY }) => {
    if (diskHarm === undefined || atMs > panic.atMs) return false;
    const names = target.split(/[ :]/);
    const isOfNode = names.some((name) => name === node);
    if (!isOfNode && !names.some((name) => name.split('/').at(-1) === pod)) return false;
    if (diskHarm === 'errors') return untilMs >= startedMs && (panic.isDiskError || diskErrorsIn(words).length > 0);
    // The damage of a pod names its file. That of a node can be in any.
    const isRead = ({ path, readAtMs }: PanicFile) =>
      startedMs + readAtMs >= atMs && (isOfNode || target.includes(` ${path} `));
    return files.some(isRead) || speaksOfDamage(words);
  });
}

/** Describes a panic in one line, with the innermost calls. */
export function describePanic({ pod, text, stack }: ProgramPanic): string {
  const place = stack.length === 0 ? '' : `, in ${stack.slice(0, 2).join(', called by ')}`;
  return `pod/${pod}: ${text}${place}`;
}
