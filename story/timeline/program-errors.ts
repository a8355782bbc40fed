/** Reports what users' programs write to stderr, since a story has no `kubectl logs`, and what faults do to their writes. */

import { programLogged } from '../../protocol/container-program.ts';
import { describeLoss, type FileLoss, writesLost } from '../../protocol/files/power-cut.ts';
import { killedAfterCall } from '../../protocol/messages/container.ts';
import { plural } from '../../protocol/text/counts.ts';
import type { TimelineEvent } from './timeline-event.ts';

/** The most lines of one pod. A program may log an error for each request. */
const linesMax = 10;

/** Converts log entries into timeline events. */
export class ProgramErrors {
  private readonly counts = new Map<unknown, number>();

  /** Returns undefined for other entries. */
  eventOf(
    message: string,
    { pod, stream, text, losses, container, call }: Record<string, unknown> = {},
    atMs = 0,
  ): TimelineEvent | undefined {
    if (message === writesLost) return lossEvent(losses as [FileLoss], atMs);
    if (message === killedAfterCall) {
      const after = `: container ${container} is killed after ${call}`;
      return { atMs, who: 'story', weight: 'bad', before: '', subject: String(pod), after };
    }
    if (message !== programLogged || stream !== 'stderr') return undefined;
    const count = (this.counts.get(pod) ?? 0) + 1;
    this.counts.set(pod, count);
    if (count > linesMax + 1) return undefined;
    const after = `: ${count > linesMax ? '(further lines are only in its log)' : String(text).slice(0, 300)}`;
    return { atMs, who: 'program', weight: 'bad', before: '', subject: String(pod), after };
  }
}

function lossEvent([first, ...others]: readonly [FileLoss, ...FileLoss[]], atMs: number): TimelineEvent {
  const after = others.length === 0 ? '' : `, and changes of ${plural(others.length, 'more file', 'more files')}`;
  return { atMs, who: 'disk', weight: 'bad', before: 'lost in the power cut: ', subject: describeLoss(first), after };
}
