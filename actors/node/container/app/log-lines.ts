/** The composition of a container's log: its command's output, its program's periodic lines, and logged requests. */

import type { ContainerProgram } from '../../../../protocol/container-program.ts';
import type { ContainerConfig } from '../../../../protocol/messages/cri.ts';
import type { LogLine, LogRead } from '../../../../protocol/messages/streaming.ts';
import type { QueryResult, ShellEnvironment, TimedOutput } from './command/command-run.ts';
import { simulateCommand } from './command/simulate-command.ts';
import { volumePathOf } from './files.ts';
import { commandOf, findReply, programOf } from './process-plan.ts';

/** The facts that a log is composed from. Simulated lines are not stored, but simulated again for each reader. */
export interface LogFacts {
  config: ContainerConfig;
  /** The program of the image. */
  image: ContainerProgram;
  hostname: string;
  /** The start time in ms since the epoch. */
  startedAt: number;
  /** The ms since the start until which lines are wanted. */
  untilMs: number;
  hasEnded: boolean;
  answers: readonly QueryResult[];
  readFile: ShellEnvironment['readFile'];
  listFiles: () => readonly string[];
  /** The lines that were logged while it ran. */
  lines: readonly LogLine[];
}

/** The most lines of one kind that a program logs periodically. Older ones are left out. */
const maxPeriodicLines = 2000;

/** Composes a log, sorted by time. */
export function composeLog(facts: LogFacts): readonly LogLine[] {
  const { config, image, lines } = facts;
  const argv = commandOf(config);
  if (argv === undefined) return mergeByTime(periodicLines(programOf(config, image), facts, 0), lines);
  const outcome = simulateCommand(argv, {
    env: { HOSTNAME: facts.hostname, ...config.env },
    readFile: facts.readFile,
    listFiles: facts.listFiles,
    pathInVolume: (path) => volumePathOf(config, path)?.path,
    replyOf: (words) => findReply(programOf(config, image), words),
    answers: facts.answers,
    startedAt: facts.startedAt,
    untilMs: facts.untilMs,
    repeatsAnswers: true,
  });
  const isOver = outcome.end === 'exits' || facts.hasEnded;
  const printed = printedLines(outcome.printed, facts, isOver);
  return mergeByTime(
    outcome.end === 'serves' ? [...printed, ...periodicLines(image, facts, outcome.atMs)] : printed,
    lines,
  );
}

/** Splits the output so far into lines. An incomplete last line is left out while more may come. */
function printedLines(pieces: readonly TimedOutput[], { startedAt, untilMs }: LogFacts, isOver: boolean): LogLine[] {
  const lines: LogLine[] = [];
  const open = { stdout: '', stderr: '' };
  let at = startedAt;
  for (const { atMs, stream, text } of pieces) {
    if (atMs > untilMs) continue;
    at = startedAt + atMs;
    const parts = (open[stream] + text).split('\n');
    open[stream] = parts.pop() ?? '';
    for (const part of parts) lines.push({ at, stream, text: part });
  }
  for (const stream of ['stdout', 'stderr'] as const) {
    if (isOver && open[stream] !== '') lines.push({ at, stream, text: open[stream] });
  }
  return lines;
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
