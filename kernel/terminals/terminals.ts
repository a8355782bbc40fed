/** Opening and closing the pseudo-terminals of a container: pty(7). */

import { fail } from '../calls/errors.ts';
import { newDescription } from '../calls/readiness.ts';
import type { WaitState } from '../calls/waits.ts';
import type { KnownInode } from '../files/file-state.ts';
import type { FileTree } from '../files/file-tree.ts';
import { formatAttributes, type Inode } from '../files/inodes.ts';
import { readWrite } from '../files/open-flags.ts';
import { announceToAll, signalForeground } from './line-discipline.ts';
import { type Terminal, type TerminalEnd, usualSettings } from './terminal-state.ts';

/** The terminals whose master is open, by their numbers. */
export type Terminals = Map<number, Terminal>;

/** As containerd mounts `/dev/pts`. */
const terminalGroup = 5;
const sighup = 1;
const sigcont = 18;

/** Makes a terminal, which is locked, and returns its master. */
export function openMaster(tree: FileTree, terminals: Terminals, flags: number): TerminalEnd {
  const { store, user } = tree.system;
  const modifiedMs = Math.floor(store.now());
  const status: Inode = { type: 'device', mode: 0o620, uid: user.uid, gid: terminalGroup, size: 0, modifiedMs };
  let number = 0;
  while (terminals.has(number)) number++;
  store.write(`/dev/pts/${number}`, undefined, formatAttributes(status));
  const terminal: Terminal = {
    number,
    settings: usualSettings,
    size: [0, 0, 0, 0],
    typed: [],
    line: [],
    isLiteral: false,
    shown: [],
    isStopped: false,
    master: undefined,
    slaves: new Set(),
    hasHadSlave: false,
    isLocked: true,
    session: 0,
    group: 0,
    inode: tree.find(`/dev/pts/${number}`),
  };
  terminals.set(number, terminal);
  terminal.master = {
    kind: 'terminal',
    ...newDescription(flags),
    terminal,
    isMaster: true,
    inode: tree.find('/dev/ptmx'),
  };
  return terminal.master;
}

export function openSlave(terminal: Terminal, flags: number, inode: KnownInode = terminal.inode): TerminalEnd {
  if (terminal.isLocked) fail('Input/output error');
  const slave: TerminalEnd = { kind: 'terminal', ...newDescription(flags), terminal, isMaster: false, inode };
  terminal.slaves.add(slave);
  terminal.hasHadSlave = true;
  return slave;
}

/** Returns both ends of a new terminal, which controls the session of a process that leads one. */
export function makeTerminal(
  tree: FileTree,
  terminals: Terminals,
  leader: number,
): [master: TerminalEnd, slave: TerminalEnd] {
  const master = openMaster(tree, terminals, readWrite);
  Object.assign(master.terminal, { isLocked: false, session: leader, group: leader });
  return [master, openSlave(master.terminal, readWrite)];
}

/** Returns the terminal that controls a session. */
export function terminalOf(terminals: Terminals, session: number): Terminal | undefined {
  return session === 0 ? undefined : terminals.values().find((one) => one.session === session);
}

/** Takes its terminal from a session whose leader ends, or gives it up. */
export function leaveTerminal(waits: WaitState, terminals: Terminals, session: number): void {
  const terminal = terminalOf(terminals, session);
  if (terminal === undefined) return;
  signalForeground(waits, terminal, sighup);
  terminal.session = 0;
  terminal.group = 0;
}

/** With its master, a terminal loses its name, and hangs up. */
export function closeTerminal(tree: FileTree, terminals: Terminals, end: TerminalEnd): void {
  const { terminal } = end;
  const { waits, inodes } = tree.state;
  terminal.slaves.delete(end);
  if (end.isMaster) {
    const { number, inode, session } = terminal;
    terminal.master = undefined;
    terminals.delete(number);
    tree.system.store.write(inode.path, undefined, undefined);
    inodes.delete(inode.path);
    inode.isLinked = false;
    if (session !== 0) for (const signal of [sighup, sigcont]) waits.signals.push({ pid: session, signal });
  }
  if (end.isMaster || terminal.slaves.size === 0) announceToAll(waits, terminal);
}
