/** The sockets of a script's programs: how their events reach them, and their end with the program. */

import type { PortsList } from '../../../../protocol/messages/network.ts';
import { isBusyBoxImage } from '../../image-tools.ts';
import type { SessionSockets } from '../command-run.ts';
import { findProcess, type RunningScript, type SocketNews } from '../script.ts';
import type { CommandSession, ShellHost, ShellNote } from './shell-state.ts';

/** Returns the access of a session's programs to sockets. */
export function socketsOf(process: ShellHost, session: CommandSession): SessionSockets {
  session.hasSockets = true;
  const { actor, input } = process;
  return {
    process,
    session: session.number,
    isBusyBox: isBusyBoxImage(input.config.image),
    listPorts: (pid) =>
      actor.request<PortsList>(input.pause, 'ports.list', undefined, {
        deadlineMs: 600_000,
        retries: 120,
        note: { session: session.number, pid },
      }),
  };
}

function eventsOf(script: RunningScript, pid = 0): SocketNews[] | undefined {
  const frames = findProcess(script, pid)?.frames ?? [];
  return frames.flatMap((frame) => (frame.kind === 'call' && frame.socketEvents ? [frame.socketEvents] : [])).at(-1);
}

/** Hands an event to the program that waits for it. Returns its session, which can go on. */
export function passNews(
  { state }: ShellHost,
  note: ShellNote | undefined,
  news: SocketNews,
): CommandSession | undefined {
  const session = state.sessions.get(note?.session ?? -1);
  if (session === undefined) return undefined;
  eventsOf(session.script, note?.pid)?.push(news);
  const proc = findProcess(session.script, note?.pid ?? 0);
  if (proc?.wait?.for === 'socket' || proc?.wait?.for === 'room') proc.wait = undefined;
  return session;
}

/** Closes the ports and sockets of a session's programs that were killed, or of all. */
export function closeLeftSockets(
  process: ShellHost,
  { number, script, hasSockets }: CommandSession,
  isAll = false,
): void {
  if (hasSockets) process.closeSockets((note) => note?.session === number && (isAll || !eventsOf(script, note.pid)));
}
