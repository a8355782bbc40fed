/** The state of a container's shell: its scripts, and those who watch them. */

import type { StreamKey } from '../../../../protocol/actor.ts';
import type { ContainerExec } from '../../../../protocol/messages/cri.ts';
import type { BuiltInProcess } from '../../built-in-program.ts';
import type { RunningExecutable } from '../../executable.ts';
import type { Timer } from '../../program.ts';
import type { RunningScript } from '../script.ts';
import type { TerminalLine } from './terminal.ts';

/** A script that runs in the container. */
export interface CommandSession {
  readonly number: number;
  /** Whether it is the container's own command, one of the kubelet, or one of somebody outside. */
  readonly place: 'command' | 'probe' | 'hook' | 'exec';
  readonly script: RunningScript;
  /** The kubelet's request until it is answered, and the output for it. */
  exec: { readonly question: ContainerExec; output: string } | undefined;
  /** Whether it waits for the CPU or for the contents of volumes. */
  isHeld: boolean;
  wake: Timer | undefined;
  /** Whether it has looked into a volume since their contents came. */
  readsVolumes: boolean;
  hasSockets?: boolean;
  /** Whether its command may read the kernel's counters, and whether it has just waited for them. */
  counters?: 'needed' | 'fetched';
  busyCores: number;
  memoryBytes: number;
  /** The executables of the image that its processes have started. */
  executables?: { readonly pid: number; readonly running: RunningExecutable }[];
}

/** The clients and the terminal of a session that somebody outside watches. It has that session's number. */
export interface InteractiveSession {
  readonly number: number;
  /** The clients that see the output, and the stream that brings the input (0 if there is none). */
  viewers: StreamKey[];
  input: number;
  readonly argv: readonly string[];
  readonly terminal: TerminalLine | undefined;
  /** Whether the client sends input at all, and whether more may come. */
  readonly hasInput: boolean;
  isInputOpen: boolean;
  /** Whether it is a shell that runs one line of its input after the other. */
  readonly isShell: boolean;
}

/** All sessions of a container. It has no such state until a command runs in it. */
export interface ShellState {
  /** The scripts that run, by number. */
  readonly sessions: Map<number, CommandSession>;
  lives: Map<number, InteractiveSession> | undefined;
  /** The number of the latest session. */
  sessionCount: number;
  /** What it has reported as not run. */
  notRun: Set<string> | undefined;
}

/** The kubelet's request to run a command, and whether the program hangs now. */
export interface ExecRequest {
  readonly question: ContainerExec;
  readonly isHung: boolean;
}

/** What waits: a session, one of its processes, a command that has not begun, or the kubelet for its timeout. */
export interface ShellNote {
  session?: number;
  readonly pid?: number;
  readonly exec?: ExecRequest;
  readonly timedOut?: ContainerExec;
}

/** The number of the session of the container's own command or shell. */
export const mainSessionNumber = 0;

/** The container's process, as the shell sees it. */
export type ShellHost = BuiltInProcess<ShellState, ShellNote>;
