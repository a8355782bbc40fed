/** Keeps the last lines that crashed containers have printed, since a story has no `kubectl logs`. */

import { findCrashReason } from '../../../protocol/crash-reason.ts';
import type { Message } from '../../../protocol/message.ts';
import type { ProcessExited } from '../../../protocol/messages/container.ts';
import type { Pod } from '../../../protocol/objects.ts';
import { unescapeToken } from '../../../protocol/subjects.ts';
import type { CrashLog } from '../../outcome.ts';
import type { ContainerExit } from '../../timeline/container-exits.ts';

/** How many containers are shown. */
const containersMax = 5;
/** How many lines are shown of each, and of a panic with the stack of its goroutine. */
const linesMax = 10;
const panicLinesMax = 24;
const lineLengthMax = 300;

/** The last lines that Troupe writes for a program, which tell no more than its exit code. */
const madeUpEnd = /^(exiting|fatal: exit status \d+)$/;

/** Returns the one line of a log that best tells why its program has ended. */
export function lastWordsOf(all: readonly { readonly text: string }[] = []): string | undefined {
  const lines = all.filter(({ text }) => !madeUpEnd.test(text));
  return lines.at(findCrashReason(lines))?.text;
}

/** Returns the lines of a log that tell why its program has ended. */
export function lastLinesOf<Line extends { readonly text: string }>(lines: readonly Line[]): Line[] {
  const panic = findCrashReason(lines);
  const from = Math.max(0, lines.length - linesMax);
  if (panic < 0) return lines.slice(from);
  const start = Math.min(panic, from);
  const [, otherStack] = lines.flatMap(({ text }, i) => (i > panic && /^goroutine \d+ /.test(text) ? i : []));
  return lines.slice(start, Math.min(start + panicLinesMax, otherStack ?? lines.length));
}

/** The logs of the last crash of each container of each workload. */
export class CrashLogs {
  /** By the UID of the pod and the name of the container. The status of the pod tells of an exit later. */
  private readonly printed = new Map<string, Map<string, readonly string[]>>();
  private readonly crashes = new Map<string, CrashLog>();
  /** The containers in which a user's program has printed something. */
  private readonly ownPrograms = new Set<string>();

  noteOwnProgram(address: string): void {
    this.ownPrograms.add(address);
  }

  /** Handles a message that was sent. */
  handleMessage(message: Message): void {
    if (message.type !== 'process.exited') return;
    const [, , , , uid = '', , container = ''] = message.from.split('.');
    const all = (message as ProcessExited).body.log?.lines ?? [];
    const isMadeUp = madeUpEnd.test(all.at(-1)?.text ?? '');
    const lines = lastLinesOf(!isMadeUp ? all : this.ownPrograms.delete(message.from) ? all.slice(0, -1) : []);
    const texts = lines.map(({ text }) => text.slice(0, lineLengthMax));
    const ofPod = this.printed.get(uid) ?? new Map<string, readonly string[]>();
    this.printed.set(uid, ofPod.set(unescapeToken(container), texts));
  }

  handleCrash(workload: string, { metadata }: Pod, { container, end }: ContainerExit): void {
    const lines = this.printed.get(metadata.uid ?? '')?.get(container) ?? [];
    if (lines.length === 0) return;
    const key = `${metadata.namespace} ${workload} ${container}`;
    // The latest crashes come last.
    this.crashes.delete(key);
    this.crashes.set(key, { pod: metadata.name, container, exitCode: end.exitCode, lines });
  }

  handleDeletion({ metadata }: Pod): void {
    this.printed.delete(metadata.uid ?? '');
  }

  get latest(): CrashLog[] {
    return [...this.crashes.values()].slice(-containersMax);
  }
}
