/** Reports what users' programs write to stderr, since a story has no `kubectl logs`. */

import { programLogged } from '../../../protocol/container-program.ts';
import type { TimelineEvent } from './timeline-event.ts';

/** The most lines of one pod. A program may log an error for each request. */
const linesMax = 10;

/** Converts log entries into timeline events. */
export class ProgramErrors {
  private readonly counts = new Map<unknown, number>();

  /** Returns undefined for other entries. */
  eventOf(message: string, { pod, stream, text }: Record<string, unknown> = {}, atMs = 0): TimelineEvent | undefined {
    if (message !== programLogged || stream !== 'stderr') return undefined;
    const count = (this.counts.get(pod) ?? 0) + 1;
    this.counts.set(pod, count);
    if (count > linesMax + 1) return undefined;
    const after = `: ${count > linesMax ? '(further lines are only in its log)' : String(text).slice(0, 300)}`;
    return { atMs, who: 'program', weight: 'bad', before: '', subject: String(pod), after };
  }
}
