/** A run of one of an image's executables, as the shell and the kernel both know it. */

import type { LogLine } from '../../protocol/messages/streaming.ts';

/** A command that runs an executable of the image. */
export interface Invocation {
  readonly program: string;
  readonly argv: readonly string[];
  readonly env: Readonly<Record<string, string>>;
}

/** An executable that runs. Its parent takes what it has printed, and resets `isNoticed` to be woken again. */
export interface RunningExecutable extends Invocation {
  /** The kernel knows it as a program of this name. */
  readonly name: string;
  /** Undefined for the container's first process, whose output is the log. */
  readonly parent: { readonly program: string; readonly note: unknown } | undefined;
  readonly printed: { readonly stream: LogLine['stream']; readonly text: string }[];
  exitCode: number | undefined;
  isNoticed: boolean;
  /** The numbers of the requests that it has not answered yet. */
  held?: Set<number>;
  /** Whether it exits when it has answered them. */
  isClosing?: boolean;
}
