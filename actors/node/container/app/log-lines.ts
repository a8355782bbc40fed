/** The composition of a container's log: its program's periodic lines, and the lines that were logged while it ran. */

import type { ContainerProgram } from '../../../../protocol/container-program.ts';
import type { ContainerConfig } from '../../../../protocol/messages/cri.ts';
import type { LogLine, LogRead } from '../../../../protocol/messages/streaming.ts';
import { commandOf, programOf } from '../../../programs/process-plan.ts';

/** The facts that a log is composed from. Periodic lines are not stored, but made again for each reader. */
export interface LogFacts {
  config: ContainerConfig;
  /** The program of the image, and the ms after which the container's command became that program. */
  image: ContainerProgram;
  servesFromMs: number | undefined;
  /** The start time in ms since the epoch. */
  startedAt: number;
  /** The ms since the start until which lines are wanted. */
  untilMs: number;
}

/** The most lines of one kind that a program logs periodically. Older ones are left out. */
export const maxPeriodicLines = 2000;

/** Adds the periodic lines to those that were logged, sorted by time. */
export function composeLog(facts: LogFacts, lines: readonly LogLine[] = []): readonly LogLine[] {
  const { config, image, servesFromMs } = facts;
  if (commandOf(config) === undefined) return mergeByTime(periodicLines(programOf(config, image), facts, 0), lines);
  return servesFromMs === undefined ? lines : mergeByTime(lines, periodicLines(image, facts, servesFromMs));
}

/** Returns the lines that a program logs by itself, starting `fromMs` after the process. */
function periodicLines({ says }: ContainerProgram, { startedAt, untilMs }: LogFacts, fromMs: number): LogLine[] {
  if (says === undefined) return [];
  const lines: LogLine[] = [];
  for (const { line, afterMs = 0, everyMs = 0, stream = 'stdout' } of says) {
    const first = fromMs + afterMs;
    if (first > untilMs) continue;
    const last = everyMs > 0 ? Math.floor((untilMs - first) / everyMs) : 0;
    for (let back = Math.min(last, maxPeriodicLines); back >= 0; back--) {
      lines.push({
        at: Math.min(startedAt + first + (last - back) * everyMs, startedAt + untilMs),
        stream,
        text: line,
      });
    }
  }
  return lines.sort((a, b) => a.at - b.at);
}

function mergeByTime(a: readonly LogLine[], b: readonly LogLine[]): readonly LogLine[] {
  if (a.length === 0) return b;
  if (b.length === 0) return a;
  return [...a, ...b].sort((one, other) => one.at - other.at);
}

/** Returns the lines that a request selects: the last ones, or those since a time, as the kubelet does. */
export function selectLines(lines: readonly LogLine[], { tailLines, sinceMs }: LogRead['body']): readonly LogLine[] {
  const last = tailLines === undefined ? lines : tailLines === 0 ? [] : lines.slice(-tailLines);
  return sinceMs === undefined ? last : last.filter(({ at }) => at >= sinceMs);
}
