/** A run of an image's program or of one of its executables, as the shell and the kernel both know it. */

import type { LogLine } from '../../protocol/messages/streaming.ts';

/** A command that runs an executable of the image. */
export interface Invocation {
  readonly program: string;
  readonly argv: readonly string[];
  readonly env: Readonly<Record<string, string>>;
}

/** Whether SIGTERM reaches a program. It is `ignored` by a shell in front of it, and `assumed` if that shell is not known. */
export type TermDelivery = 'delivered' | 'assumed' | 'ignored';

/** How a container's command has started the image's program. */
export interface ProgramStart {
  readonly argv: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly term: TermDelivery;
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
