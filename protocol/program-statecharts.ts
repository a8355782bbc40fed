/** The XState machines inside a user's program, as its container reports them. */

/** One step of an actor inside a program. */
export interface StatechartStep {
  /** The IDs of its ancestors and its own, with slashes. Roots of the same machine are numbered: `order`, `order#2`. */
  readonly actor: string;
  /** The ID of its machine. */
  readonly machine: string;
  /** The event and the context are outlines for people, which leave out what is too large or too deep. No claim reads them. */
  readonly event: { readonly type: string };
  readonly value: unknown;
  /** Left out if the step has not changed it. */
  readonly context?: unknown;
  readonly status: 'active' | 'done' | 'error' | 'stopped';
  /** Only in the first step of a machine in its process. */
  readonly chart?: ProgramChart;
}

/** What it takes to draw a machine. States are named by their paths: `paying.charging`. */
export interface ProgramChart {
  /** Each after its parent. */
  readonly states: readonly string[];
  /** Those that their parents begin with. */
  readonly initial: readonly string[];
  readonly transitions: readonly { readonly from: string; readonly event: string; readonly to: readonly string[] }[];
}
