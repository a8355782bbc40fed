/**
 * Evidence: what actors report about users' programs and about the limits of the simulation. Verdicts, the search and the
 * page act on it. Traces have it, so its types and fields are part of their format.
 */

import type { OmissionFound } from './assumptions.ts';
import type { ProgramAssertion } from './program-assertions.ts';
import type { StatechartStep } from './program-statecharts.ts';

export type Evidence =
  ProgramPanic | ProgramLogged | ProgramAsserted | ServerAwaited | StatechartStepped | KilledAfterCall | OmissionFound;

/** A panic or a failed assertion in Go, or an uncaught exception in JavaScript. */
export interface ProgramPanic {
  readonly type: 'program.panicked';
  readonly pod: string;
  /** The first line: `panic: assignment to entry in nil map`. */
  readonly text: string;
  /** The calls that led to it, the innermost first: `main.start (main.go:48)`. */
  readonly stack: readonly string[];
  /** Set for a failed assertion, after which the program goes on. */
  readonly isAssertion?: true;
  /** Set if it is the error of a call to the disk that has failed in this process. */
  readonly isDiskError?: true;
  /** The files whose damage it could be about. */
  readonly files?: readonly PanicFile[];
  /** How long the process had run. */
  readonly ageMs: number;
  /** Set for a program of `defineProgram`. It makes no system calls, so only the text can show a fault of the disk. */
  readonly isFromModule?: true;
}

/** A file of a volume, and how long the process had run when it last read that. */
export type PanicFile = { readonly path: string; readonly readAtMs: number };

/** A program of `defineProgram` has written a line to its container's log. */
export interface ProgramLogged {
  readonly type: 'program.logged';
  readonly pod: string;
  readonly stream: 'stdout' | 'stderr';
  readonly text: string;
}

/** A program has these assertions, or has reached them. */
export interface ProgramAsserted {
  readonly type: 'program.asserted';
  readonly assertions: readonly ProgramAssertion[];
}

/** A process has begun or ceased to wait for a server that it needs at its start. */
export interface ServerAwaited {
  readonly type: 'server.awaited';
  readonly pod: string;
  /** A name that it looks up, or the number of a port. */
  readonly server: string | number;
  /** Whether it has reached the server, or has asked for it on behalf of a client. */
  readonly isOver: boolean;
}

/** An XState actor inside a program has taken a step. */
export interface StatechartStepped extends StatechartStep {
  readonly type: 'statechart.stepped';
  readonly pod: string;
}

/** A fault has killed a container right after a call that changed a file. */
export interface KilledAfterCall {
  readonly type: 'container.killed-after-call';
  readonly pod: string;
  readonly container: string;
  /** With its path: `rename /data/new`. */
  readonly call: string;
}
