/** Reports what users' programs write to stderr, since a story has no `kubectl logs`, and what faults do to their writes. */

import type { Evidence } from '../../protocol/evidence.ts';
import { describeLoss, type FileLoss, writesLost } from '../../protocol/files/power-cut.ts';
import { plural } from '../../protocol/text/counts.ts';
import type { TimelineEvent } from './timeline-event.ts';

/** The most lines of one pod. A program may log an error for each request. */
const linesMax = 10;

/** Converts evidence into timeline events. */
export class ProgramErrors {
  private readonly counts = new Map<string, number>();

  /** Returns undefined for evidence that the timeline does not show. */
  eventOf(evidence: Evidence, atMs: number): TimelineEvent | undefined {
    if (evidence.type === 'container.killed-after-call') {
      const after = `: container ${evidence.container} is killed after ${evidence.call}`;
      return { atMs, who: 'story', weight: 'bad', before: '', subject: evidence.pod, after };
    }
    if (evidence.type !== 'program.logged' || evidence.stream !== 'stderr') return undefined;
    const { pod, text } = evidence;
    const count = (this.counts.get(pod) ?? 0) + 1;
    this.counts.set(pod, count);
    if (count > linesMax + 1) return undefined;
    const after = `: ${count > linesMax ? '(further lines are only in its log)' : text.slice(0, 300)}`;
    return { atMs, who: 'program', weight: 'bad', before: '', subject: pod, after };
  }
}

/** Returns the event for a log line about the writes that a power cut has lost; undefined for other lines. */
export function lostWritesEventOf(
  message: string,
  fields: Record<string, unknown> | undefined,
  atMs: number,
): TimelineEvent | undefined {
  if (message !== writesLost) return undefined;
  const [first, ...others] = (fields as { losses: [FileLoss, ...FileLoss[]] }).losses;
  const after = others.length === 0 ? '' : `, and changes of ${plural(others.length, 'more file', 'more files')}`;
  return { atMs, who: 'disk', weight: 'bad', before: 'lost in the power cut: ', subject: describeLoss(first), after };
}
