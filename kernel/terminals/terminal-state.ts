/** A pseudo-terminal as plain data: its settings, what is on its way in each direction, and its two ends. */

import type { Description } from '../calls/readiness.ts';
import type { KnownInode } from '../files/file-state.ts';

/** The flags of termios(3) that have an effect. The others are for serial lines. */
export const inputFlags = {
  strip: 0x20,
  newlineToReturn: 0x40,
  ignoreReturn: 0x80,
  returnToNewline: 0x100,
  flowControl: 0x400,
  utf8: 0x4000,
} as const;
export const outputFlags = { process: 0x1, addReturn: 0x4, returnToNewline: 0x8 } as const;
export const localFlags = {
  signals: 0x1,
  canonical: 0x2,
  echo: 0x8,
  echoErase: 0x10,
  echoKill: 0x20,
  echoNewline: 0x40,
  noFlush: 0x80,
  echoControl: 0x200,
  eraseKilled: 0x800,
  extended: 0x8000,
} as const;
/** The places of the special characters. `time` and `least` say how long a read waits for how many bytes. */
export const specials = {
  interrupt: 0,
  quit: 1,
  erase: 2,
  kill: 3,
  end: 4,
  time: 5,
  least: 6,
  start: 8,
  stop: 9,
  suspend: 10,
  endOfLine: 11,
  eraseWord: 14,
  literal: 15,
} as const;

export interface TerminalSettings {
  readonly input: number;
  readonly output: number;
  readonly control: number;
  readonly local: number;
  readonly characters: readonly number[];
}

/** `tty_std_termios` */
export const usualSettings: TerminalSettings = {
  input: 0x500,
  output: 0x5,
  control: 0xbf,
  local: 0x8a3b,
  characters: [3, 28, 127, 21, 4, 0, 1, 0, 17, 19, 26, 0, 18, 15, 23, 22, 0, 0, 0],
};

export interface Terminal {
  readonly number: number;
  settings: TerminalSettings;
  /** Its rows and columns, and its size in pixels. */
  size: readonly number[];
  /** What the programs can read: in canonical mode one entry for each line. */
  typed: number[][];
  /** The line that is being edited, and whether the next character is taken as it is. */
  line: number[];
  isLiteral: boolean;
  /** What the master can read, and whether somebody has stopped the programs from adding to it. */
  shown: number[];
  isStopped: boolean;
  /** Undefined once it is closed. */
  master: TerminalEnd | undefined;
  readonly slaves: Set<TerminalEnd>;
  hasHadSlave: boolean;
  isLocked: boolean;
  /** The session that it controls, and the group in the foreground, or 0. */
  session: number;
  group: number;
  /** Its name in `/dev/pts`. */
  readonly inode: KnownInode;
}

export interface TerminalEnd extends Description {
  readonly kind: 'terminal';
  readonly terminal: Terminal;
  readonly isMaster: boolean;
  /** That by which it was opened. */
  readonly inode: KnownInode;
}
