/** Converts the exits of containers into timeline events, since no Kubernetes Event reports them. */

import type { ContainerStatus, Pod } from '../../protocol/objects.ts';
import type { TimelineEvent } from './timeline-event.ts';

/** The end of one run of a container. */
export interface ContainerExit {
  readonly container: string;
  readonly end: NonNullable<ReturnType<typeof endOf>>;
}

/** Returns the exits of containers in a change of their pod, unless it is being deleted. */
export function newExitsOf(now: Pod | undefined, before: Pod | undefined): ContainerExit[] {
  if (now === undefined || before === undefined || now.metadata.uid !== before.metadata.uid) return [];
  if (now.metadata.deletionTimestamp !== undefined) return [];
  return statusesOf(now).flatMap((status) => {
    const end = endOf(status);
    if (end?.finishedAt === undefined) return [];
    const old = statusesOf(before).find(({ name }) => name === status.name);
    return old !== undefined && endOf(old)?.finishedAt === end.finishedAt ? [] : [{ container: status.name, end }];
  });
}

/** Returns a timeline event for each container that has exited in a change of its pod. */
export function exitsIn(now: Pod | undefined, before: Pod | undefined, atMs: number): TimelineEvent[] {
  return newExitsOf(now, before).map((exit) => ({
    atMs,
    who: 'kubelet',
    weight: exit.end.exitCode === 0 ? 'plain' : 'bad',
    before: '',
    subject: now?.metadata.name ?? '',
    after: `: ${describeExit(exit)}`,
  }));
}

/** Describes an exit for the timeline and for diagrams. */
export function describeExit({ container, end: { exitCode, reason } }: ContainerExit, memoryLimit?: string): string {
  const limit = reason === 'OOMKilled' && memoryLimit !== undefined ? `, with a limit of ${memoryLimit}` : '';
  const why = reason === undefined || reason === 'Error' || reason === 'Completed' ? '' : ` (${reason}${limit})`;
  return `container ${container} exited with ${exitCode}${why}`;
}

function statusesOf({ status }: Pod): ContainerStatus[] {
  return [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])];
}

/** Returns how a container last ended. */
function endOf({ state, lastState }: ContainerStatus) {
  return state?.terminated ?? lastState?.terminated;
}
