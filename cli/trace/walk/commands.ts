/** The commands of `troupe trace walk`. */

import { ownField } from '../../../protocol/copy-object.ts';
import { closestWord } from '../../../protocol/spelling.ts';
import { matchesSubject } from '../../../protocol/subjects.ts';
import { ActorNames } from '../../../replay/actor-names.ts';
import { findActorIn } from '../../../replay/walk/addresses.ts';
import { goalWords, walkUntil } from '../../../replay/walk/goal.ts';
import { livingAt } from '../../../replay/walk/living-actors.ts';
import { receiverOf } from '../../../replay/walk/record-index.ts';
import { lossesBefore } from '../../../replay/walk/unknown-state.ts';
import { WalkError } from '../../../replay/walk/walk-error.ts';
import { formatColumns } from '../../shared/columns.ts';
import { subjectPatterns } from '../../shared/subject-patterns.ts';
import { formatRecordTime } from '../record-line.ts';
import type { MaskedCursor } from './masked-cursor.ts';
import { printActor } from './print-actor.ts';
import { printCauseChain, printEffects } from './print-causes.ts';
import { printLogs } from './print-logs.ts';
import { printObjects } from './print-objects.ts';
import { printFault, printReceived, printStep } from './print-step.ts';

/** A command; `run` returns the lines to print. @throws WalkError */
interface Command {
  readonly usage: string;
  readonly does: string;
  /** Whether its lines must not be cut to the width of a terminal. */
  readonly isWhole?: true;
  /** Whether it prints users' data, in which nothing is taken for an address. */
  readonly isVerbatim?: true;
  run(cursor: MaskedCursor, words: readonly string[]): string[];
}

/** The number of steps that `list` prints by default. */
const defaultListLength = 10;

const commands: Readonly<Record<string, Command>> = {
  until: {
    usage: 'until GOAL',
    does: 'goes to a time, a message, a state... (help until)',
    run: (walk, words) => {
      const goal = words.join(' ');
      walkUntil(walk, goal);
      return goal === 'fault' ? printFault(walk) : printStep(walk);
    },
  },
  next: {
    usage: 'next [ACTOR] [N]',
    does: 'takes the next step, or N steps, of any actor or of one',
    run: (walk, words) => move(walk, 'next', words),
  },
  back: {
    usage: 'back [ACTOR] [N]',
    does: 'goes back one step',
    run: (walk, words) => move(walk, 'back', words),
  },
  step: { usage: 'step', does: 'shows the last step again', run: (walk) => printStep(walk) },
  list: {
    usage: 'list [ACTOR] [N]',
    does: 'shows the next steps without moving',
    run: list,
  },
  actor: {
    usage: 'actor ACTOR [PATH]',
    does: 'shows its state, timers, mailbox and data, or one path in these: queue.active',
    isWhole: true,
    run: (walk, [name = '', path]) => printActor(walk, resolveActor(walk, name), path),
  },
  actors: {
    usage: 'actors [SUBJECT]',
    does: 'lists the running actors, or those that match a subject: node.*.kubelet, pod/web-a',
    run: listLivingActors,
  },
  get: {
    usage: 'get RESOURCE [NAME] [-n NAMESPACE | -A] [-o wide|yaml|json|name]',
    does: 'lists the objects in etcd, like kubectl get',
    isWhole: true,
    isVerbatim: true,
    run: printObjects,
  },
  logs: {
    usage: 'logs POD [-c CONTAINER] [-n NAMESPACE] [--previous] [--tail N]',
    does: 'shows the log of a container, also of one that has ended',
    isWhole: true,
    isVerbatim: true,
    run: printLogs,
  },
  why: {
    usage: 'why [ACTOR | MESSAGE]',
    does: "shows the causes of the last step, of an actor's state, or of a message",
    run: (walk, [what]) => printCauseChain(walk, what),
  },
  effects: {
    usage: 'effects [MESSAGE]',
    does: 'shows the effects of the last step, or of a message',
    run: (walk, [what]) => printEffects(walk, what),
  },
  help: { usage: 'help [until]', does: 'shows this help', run: (_, [about]) => help(about) },
};

/** The names of all commands. */
export const commandNames = Object.keys(commands);

/** The output of a command. */
export interface CommandOutput {
  readonly lines: readonly string[];
  /** Whether the lines must not be cut to the width of a terminal. */
  readonly isUncut: boolean;
}

/** Runs a command line and returns its output. Command names can be abbreviated. @throws WalkError */
export function runWalkCommand(cursor: MaskedCursor, line: string): CommandOutput {
  const [name = '', ...words] = splitWords(line);
  if (name === '') return { lines: [], isUncut: true };
  const found = commandNames.filter((one) => one.startsWith(name));
  // `l` has always meant `list`.
  const command =
    ownField(commands, name) ?? (found.length === 1 || name === 'l' ? commands[found[0] as string] : undefined);
  if (command !== undefined) {
    const lines = command.run(cursor, words);
    const { withNames } = ActorNames.of(cursor.records.reader);
    return { lines: command.isVerbatim ? lines : lines.map(withNames), isUncut: command.isWhole === true };
  }
  const close = found.length > 1 ? found.join(' or ') : closestWord(name, commandNames);
  throw new WalkError(
    `there is no command "${name}"`,
    close === undefined ? 'help lists all commands' : `did you mean ${close}?`,
  );
}

/** Splits a line into words; quotes keep several words together. */
function splitWords(line: string): string[] {
  return [...line.matchAll(/'([^']*)'|"([^"]*)"|\S+/g)].map(([whole, single, double]) => single ?? double ?? whole);
}

function help(about: string | undefined): string[] {
  const rows = about === 'until' ? goalWords.map(([way, what]) => [`until ${way}`, what]) : usages();
  return formatColumns(rows.map((row) => [...row]));
}

function usages(): string[][] {
  return [...Object.values(commands).map(({ usage, does }) => [usage, does]), ['quit', 'ends the walk']];
}

function move(cursor: MaskedCursor, direction: 'next' | 'back', words: readonly string[]): string[] {
  const { address, count } = readMove(cursor, words, 1);
  const isWanted =
    address === undefined ? undefined : (record: Parameters<typeof receiverOf>[0]) => receiverOf(record) === address;
  const blocks = address === undefined ? undefined : cursor.records.blocksOf(address);
  for (let i = 0; i < count; i++) {
    if (cursor[direction](isWanted, blocks)) continue;
    if (i > 0) break;
    const end = direction === 'next' ? 'the trace ends' : 'the trace begins';
    throw new WalkError(
      `${end} here${address === undefined ? '' : ` for ${address}`}`,
      `${direction === 'next' ? 'back' : 'next'} goes the other way`,
    );
  }
  return printStep(cursor);
}

function list(cursor: MaskedCursor, words: readonly string[]): string[] {
  const { address, count } = readMove(cursor, words, defaultListLength);
  const lines: string[] = [];
  const blocks = address === undefined ? undefined : cursor.records.blocksOf(address);
  for (const { record } of cursor.records.from(cursor.position, blocks)) {
    if (record.what === 'message.sent' || record.what === 'actor.stepped' || record.what === 'run.marked') continue;
    if (address !== undefined && receiverOf(record) !== address) continue;
    lines.push(printReceived(record, cursor));
    if (lines.length === count) break;
  }
  return lines.length === 0 ? ['nothing more'] : lines;
}

/** Parses `[ACTOR] [N]`. */
function readMove(
  cursor: MaskedCursor,
  words: readonly string[],
  defaultCount: number,
): { address: string | undefined; count: number } {
  const [last = ''] = words.slice(-1);
  const isCounted = /^\d+$/.test(last);
  const [name] = isCounted ? words.slice(0, -1) : words;
  return {
    address: name === undefined ? undefined : resolveActor(cursor, name),
    count: isCounted ? Number(last) : defaultCount,
  };
}

function listLivingActors(cursor: MaskedCursor, [subject]: readonly string[]): string[] {
  const names = ActorNames.of(cursor.records.reader);
  const patterns = names.subjectsOf(subject ?? '').flatMap((one) => subjectPatterns(cursor.header.cluster?.name, one));
  const living = livingAt(cursor).filter(({ address }) => patterns.some((pattern) => matchesSubject(pattern, address)));
  if (living.length === 0)
    throw new WalkError(`no actor is running under ${subject} now`, 'actors lists the running ones');
  const rows = living.map(({ address, kind, incarnation, sinceMs }) => {
    const since = sinceMs === undefined ? 'before' : formatRecordTime({ clockMs: sinceMs }, cursor.beginMs).trimStart();
    return [names.withNames(address), kind, incarnation === undefined ? '-' : String(incarnation), since];
  });
  const lines = formatColumns([['ADDRESS', 'KIND', 'LIFE', 'SINCE'], ...rows]);
  if (lossesBefore(cursor).length === 0) return lines;
  return [...lines, 'Records are missing before this point: actors may have started or ended unseen.'];
}

function resolveActor(cursor: MaskedCursor, name: string): string {
  if (name === '') throw new WalkError('whose?', 'write actor kubelet, or actor c.master.scheduler.0');
  return findActorIn(cursor, name);
}
