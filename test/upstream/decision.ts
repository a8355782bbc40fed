/** A decision of ours that Kubernetes takes by a function of its own, and random inputs to hold one against the other. */

import type * as fc from 'fast-check';

export interface Decision<Input = unknown, Output = unknown> {
  /** The name under which a file in `go/` registers Kubernetes's function. */
  name: string;
  /** Kubernetes's function, as `package.Function`. */
  upstream: string;
  input: fc.Arbitrary<Input>;
  /** What ours decides, in the form of Kubernetes's answer: compared as JSON, where `undefined` is left out. */
  decide(input: Input): Output;
  /** Tells differences that `docs/reference/kubernetes-api.md` explains, each by a sentence from there. */
  explained?: { [sentence: string]: (input: Input, ours: Output, theirs: Output) => boolean };
  /**
   * Whether `go/` does not have Kubernetes's function, because it is in another module. The samples are its answers all
   * the same, and stay as they are.
   */
  isSampled?: boolean;
  /** How many answers are kept as samples. The default is 100. */
  kept?: number;
}

/** Checks the types of a decision, and forgets them, so that a file can list several. */
export function decision<Input, Output>(known: Decision<Input, Output>): Decision {
  return known as unknown as Decision;
}
