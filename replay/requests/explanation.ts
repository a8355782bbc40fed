/** Why a request has failed: sentences, and the fault or change that they lead to. */

import { later } from './origins.ts';
import type { OutsideEvent } from './outside-events.ts';

export interface Explanation {
  /** The kinds of the steps, without names or times. Requests with the same are listed together. */
  readonly kind: string;
  readonly sentences: readonly string[];
  /** The event from which the trace shows an unbroken chain to the failure. */
  readonly cause?: OutsideEvent | undefined;
  /** Without a cause: the last event whose consequences reached the place of the failure. */
  readonly suspect?: OutsideEvent | undefined;
}

/** Returns an explanation with sentences before its own. */
export function after(kind: string, sentences: readonly string[], rest: Explanation): Explanation {
  return { ...rest, kind: `${kind} ${rest.kind}`, sentences: [...sentences, ...rest.sentences] };
}

/** Returns an explanation with sentences after its own. */
export function withMore(first: Explanation, sentences: readonly string[]): Explanation {
  return { ...first, sentences: [...first.sentences, ...sentences] };
}

/** Returns an explanation whose link to the failure the trace does not show: its cause is only a suspect. */
export function asSuspect({ kind, sentences, cause, suspect }: Explanation, other?: OutsideEvent): Explanation {
  return { kind, sentences, suspect: later(cause ?? suspect, other) };
}
