/** The assertions of the Antithesis SDK in a user's program, and which of them runs have reached. */

export const assertionKinds = ['Sometimes', 'Reachable', 'Always', 'AlwaysOrUnreachable', 'Unreachable'] as const;

export interface ProgramAssertion {
  readonly kind: (typeof assertionKinds)[number];
  /** As in the SDK, it identifies the assertion. It is empty if the source computes it, and no run has got there. */
  readonly message: string;
  /** The import path of its package, its file and its line. */
  readonly place: string;
  /** Whether a run has got there. A `Sometimes` must also have held. */
  readonly isReached: boolean;
}

/** Returns each assertion once, as reached if any of its reports says so. */
export function mergeAssertions(all: readonly ProgramAssertion[]): ProgramAssertion[] {
  const named = new Set(all.flatMap(({ message, place }) => (message === '' ? [] : place)));
  const merged = new Map<string, ProgramAssertion>();
  for (const one of all) {
    if (one.message === '' && named.has(one.place)) continue;
    const key = `${one.kind} ${one.message || one.place}`;
    if (!merged.get(key)?.isReached) merged.set(key, one);
  }
  return [...merged.values()];
}
