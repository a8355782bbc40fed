/** What the calls do with a pseudo-terminal: opening it, waiting for its input, and the requests of tty_ioctl(4). */

import { type CallFailure, fail, refuse, restartable } from '../calls/errors.ts';
import type { DiskFile } from '../files/file-state.ts';
import { openFlags, writeOnly } from '../files/open-flags.ts';
import {
  announceToAll,
  changeSettings,
  characterOf,
  dropInput,
  has,
  signalForeground,
} from '../terminals/line-discipline.ts';
import type { Terminal, TerminalEnd } from '../terminals/terminal-state.ts';
import { leaveTerminal, openMaster, openSlave, terminalOf } from '../terminals/terminals.ts';
import type { LinuxKernel } from './linux-kernel.ts';

type Request = (k: LinuxKernel, terminal: Terminal, value: number, end: TerminalEnd) => unknown;

const noTerminal = 'Inappropriate ioctl for device';
const signals = { backgroundRead: 21, windowChanged: 28 } as const;
/** `struct termios` has four words of flags, a byte for its line, and 19 characters. `termios2` has two speeds more. */
const charactersAt = 17;
const settingsBytes = 36;
const speed = 38_400;

/** Returns the terminal that a device stands for, if it is one. */
export function openTerminal(
  k: LinuxKernel,
  { inode, flags }: DiskFile,
  takesControl: boolean,
): TerminalEnd | undefined {
  const { terminals } = k.state;
  const { pid, session = pid, group = pid } = k.process;
  const own = terminalOf(terminals, session);
  if (inode.path === '/dev/ptmx') return openMaster(k.tree, terminals, flags);
  if (inode.path === '/dev/tty') return openSlave(own ?? fail('No such device or address'), flags, inode);
  const terminal = terminals.values().find((one) => one.inode === inode);
  if (terminal === undefined) return undefined;
  const slave = openSlave(terminal, flags);
  const isFree = session === pid && own === undefined && terminal.session === 0;
  if (takesControl && isFree && (flags & openFlags.access) !== writeOnly) Object.assign(terminal, { session, group });
  return slave;
}

/** Stops a process that reads its terminal from the background. */
export function checkForeground(k: LinuxKernel, { terminal, isMaster }: TerminalEnd): CallFailure | undefined {
  const { pid, session = pid, group = pid } = k.process;
  if (isMaster || terminal.session !== session || terminal.group === group) return undefined;
  k.signalOwner(-group, signals.backgroundRead);
  return k.isInterrupted() ? restartable : fail('Input/output error');
}

/** Returns after how many ms a read ends without any input, if it ever does. */
export function patienceOf({ terminal, isMaster }: TerminalEnd): number | undefined {
  const waits = isMaster || has(terminal, 'canonical') || characterOf(terminal, 'least') > 0;
  return waits ? undefined : 100 * characterOf(terminal, 'time');
}

function writeSettings(size: number): Request {
  return (k, { settings: { input, output, control, local, characters } }, at) => {
    const bytes = Buffer.from(Int32Array.of(input, output, control, local, 0, 0, 0, 0, 0, speed, speed).buffer);
    bytes.set(characters, charactersAt);
    k.setBytes(at, bytes.subarray(0, size));
  };
}

/** Output is never under way, so nothing waits for it to drain. */
const setSettings: Request = (k, terminal, at) => {
  const bytes = k.memory.read(at, settingsBytes);
  const [input = 0, output = 0, control = 0, local = 0] = [0, 4, 8, 12].map((place) => bytes.readInt32LE(place));
  // Its characters have eight bits without parity, and it always receives.
  const characters = [...bytes.subarray(charactersAt)];
  changeSettings(terminal, { input, output, control: (control & ~0x100) | 0xb0, local, characters });
};

const flushAndSet: Request = (k, terminal, at, end) => {
  dropInput(terminal);
  setSettings(k, terminal, at, end);
};

/** Returns a terminal if it controls the caller's session, or the caller has its master. */
function controlling({ process }: LinuxKernel, { terminal, isMaster }: TerminalEnd): Terminal {
  return isMaster || terminal.session === (process.session ?? process.pid) ? terminal : fail(noTerminal);
}

const requests = {
  TCXONC(_, terminal, action) {
    // TCOOFF and TCOON. The other two would send a character to a serial line.
    if (action < 2) terminal.isStopped = action === 0;
    else if (action > 3) fail('Invalid argument');
  },
  TCFLSH(_, terminal, queue, { isMaster }) {
    // TCIFLUSH, TCOFLUSH and TCIOFLUSH
    if (queue >>> 0 > 2) fail('Invalid argument');
    if (queue !== 1 && isMaster) terminal.shown = [];
    else if (queue !== 1) dropInput(terminal);
  },
  TIOCSCTTY({ process, state }, terminal) {
    const { pid, session = pid, group = pid } = process;
    if (session === pid && terminal.session === session) return;
    if (session !== pid || terminal.session !== 0 || terminalOf(state.terminals, session))
      fail('Operation not permitted');
    Object.assign(terminal, { session, group });
  },
  TIOCNOTTY(k, _, _value, end) {
    if (controlling(k, end).session === k.process.pid) leaveTerminal(k.state.waits, k.state.terminals, k.process.pid);
    else refuse(k.host, 'TIOCNOTTY of a process that leads no session', noTerminal);
  },
  TIOCSPGRP(k, _, at, end) {
    controlling(k, end).group = k.int(at) < 0 ? fail('Invalid argument') : k.int(at);
  },
  TIOCSWINSZ(k, terminal, at) {
    const size = [0, 2, 4, 6].map((place) => k.memory.read(at + place, 2).readUInt16LE());
    if (`${size}` !== `${terminal.size}`) signalForeground(k.state.waits, terminal, signals.windowChanged);
    terminal.size = size;
  },
  TIOCSPTLCK(k, terminal, at, { isMaster }) {
    terminal.isLocked = isMaster ? k.int(at) !== 0 : fail(noTerminal);
  },
} satisfies Record<string, Request>;

const byNumber: ReadonlyMap<number, Request> = new Map<number, Request>([
  // TCGETS, TCSETS, TCSETSW and TCSETSF, and the same for `termios2`
  [0x5401, writeSettings(settingsBytes)],
  [0x5402, setSettings],
  [0x5403, setSettings],
  [0x5404, flushAndSet],
  [0x802c_542a, writeSettings(settingsBytes + 8)],
  [0x402c_542b, setSettings],
  [0x402c_542c, setSettings],
  [0x402c_542d, flushAndSet],
  // TCSBRK and TCSBRKP, for which a pseudo-terminal has nothing to do
  [0x5409, () => {}],
  [0x5425, () => {}],
  [0x540a, requests.TCXONC],
  [0x540b, requests.TCFLSH],
  [0x540e, requests.TIOCSCTTY],
  [0x5410, requests.TIOCSPGRP],
  [0x5414, requests.TIOCSWINSZ],
  [0x5422, requests.TIOCNOTTY],
  [0x4004_5431, requests.TIOCSPTLCK],
  // TIOCGPGRP, TIOCOUTQ, TIOCGWINSZ, TIOCGETD, TIOCGSID and TIOCGPTN
  [0x540f, (k, _, at, end) => k.setInts(at, [controlling(k, end).group])],
  [0x5411, (k, _, at) => k.setInts(at, [0])],
  [0x5413, (k, { size }, at) => k.setBytes(at, new Uint8Array(Uint16Array.from(size).buffer))],
  [0x5424, (k, _, at) => k.setInts(at, [0])],
  [0x5429, (k, _, at, end) => k.setInts(at, [controlling(k, end).session || fail(noTerminal)])],
  [0x8004_5430, (k, { number }, at, { isMaster }) => k.setInts(at, [isMaster ? number : fail(noTerminal)])],
]);
/** TIOCGPTPEER */
const peerRequest = 0x5441;

export function controlTerminal(k: LinuxKernel, end: TerminalEnd, number: number, value: number): number {
  const { terminal, isMaster } = end;
  if (terminal.master === undefined) fail('Input/output error');
  if (number === peerRequest) {
    const slave = isMaster
      ? openSlave(terminal, value & (openFlags.access | openFlags.nonBlocking))
      : fail('Input/output error');
    return k.add(slave, (value & openFlags.closeOnExec) !== 0);
  }
  const request = byNumber.get(number);
  // Programs also probe a terminal with the requests of other devices.
  if (request === undefined && ((number >> 8) & 0xff) === 0x54)
    k.host.notSimulated(`the ioctl 0x${number.toString(16)} of a terminal`);
  (request ?? fail(noTerminal))(k, terminal, value, end);
  announceToAll(k.state.waits, terminal);
  return 0;
}
