/** Why a request has failed: sentences, what a diagram shows of them, and the fault or change that they lead to. */

import { later } from './origins.ts';
import type { OutsideEvent } from './outside-events.ts';

/** Something that a diagram shows: a message to another lane, or else a note. */
export interface DiagramEvent {
  readonly atMs: number;
  readonly lane: string;
  readonly to?: string;
  readonly text: string;
}

export interface Explanation {
  /** The kinds of the steps, without names or times. Requests with the same are listed together. */
  readonly kind: string;
  readonly sentences: readonly string[];
  readonly marks?: readonly DiagramEvent[];
  /** The event from which the trace shows an unbroken chain to the failure. */
  readonly cause?: OutsideEvent | undefined;
  /** Without a cause: the last event whose consequences reached the place of the failure. */
  readonly suspect?: OutsideEvent | undefined;
}

export const noExplanation: Explanation = { kind: '', sentences: [] };

/** Returns an explanation with sentences before its own. */
export function after(
  kind: string,
  sentences: readonly string[],
  rest: Explanation,
  marks: readonly DiagramEvent[] = [],
): Explanation {
  return { ...withMore(rest, [], marks), kind: `${kind} ${rest.kind}`, sentences: [...sentences, ...rest.sentences] };
}

/** Returns an explanation with sentences after its own. */
export function withMore(
  first: Explanation,
  sentences: readonly string[],
  marks: readonly DiagramEvent[] = [],
): Explanation {
  return { ...first, sentences: [...first.sentences, ...sentences], marks: [...(first.marks ?? []), ...marks] };
}

/** Returns an explanation whose link to the failure the trace does not show: its cause is only a suspect. */
export function asSuspect({ cause, suspect, ...rest }: Explanation, other?: OutsideEvent): Explanation {
  return { ...rest, suspect: later(cause ?? suspect, other) };
}
