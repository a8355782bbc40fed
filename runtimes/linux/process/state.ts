/** A container with Linux programs: what the kernel knows of it, its real processes, and the commands that were started in it. */

import type { Timer } from '../../../actors/programs/program.ts';
import type { PipeEnd } from '../../../kernel/pipes.ts';
import type { ContainerKernelState } from '../../../kernel/processes/container-kernel.ts';
import type { Process } from '../../../kernel/processes/process-table.ts';
import type { TerminalEnd } from '../../../kernel/terminals/terminal-state.ts';
import type { StreamKey } from '../../../protocol/actor.ts';
import type { ContainerExec } from '../../../protocol/messages/cri.ts';
import type { ReportedState } from '../../preload/report-handler.ts';
import type { RelayingState } from '../../process/network/relaying-host.ts';
import type { KernelProcess } from '../../process/process-state.ts';
import type { RealProcessor } from '../tracing/real-processor.ts';
import type { ThreadMeter } from './computing.ts';

/** A process that the container runtime has started: the first one, a probe, a hook, or that of `kubectl exec`. */
export interface Command {
  readonly number: number;
  readonly argv: readonly string[];
  /** Undefined until the next step starts it. */
  process: Process | undefined;
  /** The runtime's ends of its pipes, or the master of its terminal. They stay open as long as any process can write to them. */
  outputs: { readonly stream: 'stdout' | 'stderr'; readonly end: PipeEnd | TerminalEnd }[];
  /** What was typed and has not fitted into its pipe yet, and the stream that brings more, or 0. */
  readonly input: { end: PipeEnd | TerminalEnd | undefined; waiting: Uint8Array; isOpen: boolean; stream: number };
  readonly hasTerminal: boolean;
  /** Those who get its output and its exit code. */
  viewers: StreamKey[];
  /** For a probe or a hook: the kubelet's request, what it has printed, and its timeout. */
  asked: { readonly question: ContainerExec; output: string; readonly timer: Timer } | undefined;
  /** Set once nobody waits for it, so that the next step kills it. */
  isCancelled: boolean;
}

export interface LinuxState extends RelayingState, ContainerKernelState, ReportedState {
  readonly memory: RealProcessor;
  readonly computing: ThreadMeter;
  /** The paths of the mounts that links of the image lead elsewhere, by where they are. */
  readonly movedMounts: Map<string, string>;
  readonly commands: Map<number, Command>;
  commandCount: number;
  /** Whether its `startupMs` is over. Probes and hooks may run before that, while the first command's thread is held. */
  hasStartedUp: boolean;
  heldThread: number | undefined;
  /** What its processes had touched when that was last measured, and when that was. */
  usedBytes: number;
  measuredMs: number;
  /** Whether the run has said that the pages which forks copy could take it above its limit. */
  mayExceedLimit: boolean;
  /** When its mapped files were last written back. */
  savedMs: number;
  /** The end of what it has written to its log, where a program says why it aborts. */
  lastWords: string;
}

export type LinuxProcess = KernelProcess<LinuxState>;

/** The number of the container's own command. */
export const mainCommand = 0;

/** Returns whether a process is that command's, and not that of a probe, a hook or `kubectl exec`. */
export function isOfMainCommand({ pid, parent }: Process): boolean {
  return parent === undefined ? pid === 1 : isOfMainCommand(parent);
}
