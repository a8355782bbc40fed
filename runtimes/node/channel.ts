/**
 * What the engine and a Node.js process say to each other: lines of JSON on a socket. Each end blocks until the other has
 * answered, so only one of them runs at a time. Bytes travel as the text of `byte-text.ts`.
 */

import type { ProcessUser } from '../../kernel/files/users.ts';
import type { CallOf, ProgramReports } from '../preload/reports.ts';
import type { Frame } from '../process/network/frames.ts';

/** The descriptors on which the process finds the socket, and the file of its image. */
export const channelDescriptor = 3;
export const imageDescriptor = 4;

export type TextFrame = Frame & { readonly body?: string };

/** What a process is, apart from its image. */
export interface ProcessSetup {
  /** The script, and its arguments. */
  readonly argv: readonly string[];
  readonly execArgv: readonly string[];
  /** The modules of `--require` and of `--import`. */
  readonly required: readonly string[];
  readonly imported: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly directory: string;
  /** Whether no other process starts it. Linux then drops the signals for which it has no handler. */
  readonly isInit: boolean;
  /** Whether its container has clients, which need the script to be an adapter. */
  readonly isAdapter: boolean;
  readonly hostname: string;
  readonly ip: string;
  readonly user: ProcessUser;
  readonly kernelRelease: string;
  readonly uptimeMs: number;
  readonly cores: number;
  readonly coresMax: number;
  readonly memoryBytes: number;
  readonly memoryLimitBytes: number;
  /** Where the container has mounts or files of its own, which hide those of the image. */
  readonly ownPaths: readonly string[];
  readonly seed: readonly number[];
  /** The real path of the library with which it calls OpenSSL. */
  readonly ffiPath: string;
}

/** Begins a step. */
export interface StepInput {
  /** The time since the start of the process, and that of its node's clock. */
  readonly ms: number;
  readonly wallMs: number;
  readonly frames: readonly TextFrame[];
  /** The callers whose sync has ended, each with 0 or a negated error. */
  readonly woken: readonly (readonly [number, number])[];
  readonly interleaveMs?: number | undefined;
  readonly setup?: ProcessSetup;
}

/** The calls that have no result. They travel with the next message. */
export interface Notices extends ProgramReports {
  send(frame: TextFrame): void;
  consume(stream: number, bytes: number): void;
  print(stream: 'stdout' | 'stderr', text: string): void;
  /** Names something that is not simulated. */
  omit(what: string): void;
  /** An exception that nothing has caught, and that is Troupe's refusal of something. */
  uncaughtRefusal(what: string): void;
}

/** The result of a call for files. If it `waits`, it has begun a sync, and counts only when its caller is woken. */
export interface FileReply {
  readonly value?: unknown;
  readonly errno?: number;
  readonly waits?: true;
}

/** The calls that have a result. */
export interface Questions {
  reserve(stream: number, bytes: number): number;
  file(caller: number, name: string, args: readonly unknown[]): FileReply;
  /** Only delivers the notices so far. */
  flush(): null;
}

/** How a process stops: for an answer, until its next timer or another event, or for ever. */
export type Stop =
  | { readonly is: 'asking'; readonly question: CallOf<Questions> }
  | { readonly is: 'idle'; readonly wakeMs: number | null }
  | { readonly is: 'exit'; readonly code: number };

export type ProcessMessage = Stop & { readonly notices: readonly CallOf<Notices>[] };

/** Collects bytes until they end a line. An end sends its next line only after an answer, so none follows that one. */
export function readLine(read: (into: Buffer) => number): string | undefined {
  const parts: Buffer[] = [];
  for (;;) {
    const count = read(scratch);
    if (count === 0) return undefined;
    const isLast = scratch[count - 1] === newline;
    if (isLast && parts.length === 0) return scratch.toString('utf8', 0, count);
    parts.push(Buffer.from(scratch.subarray(0, count)));
    if (isLast) return Buffer.concat(parts).toString();
  }
}

const newline = 10;
const scratch = Buffer.allocUnsafeSlow(256 * 1024);
