/** Finds the candidates without which a symptom is gone. It only decides what to try; its caller plays the reruns. */

/** `unknown`: the rerun was not played, or proves nothing, since nobody asks in it or it lacks more than was planned. */
export type CureResult = 'cured' | 'partial' | 'failing' | 'unknown';

export interface FoundCure<Candidate> {
  /** Without any one of these, the symptom is gone. */
  readonly needed: Candidate[];
  /** If none is needed: it is gone only without all of these. */
  readonly joint: Candidate[];
}

/** Up to this many candidates are left out one by one. Of more, all but the first two are tried in halves. */
const singlesMax = 4;

/** Searches among candidates, of which the likeliest comes first. */
export function findCure<Candidate>(
  candidates: readonly Candidate[],
  tryWithout: (left: readonly Candidate[]) => CureResult,
): FoundCure<Candidate> {
  const neededAmong = (group: readonly Candidate[]): Candidate[] => {
    if (group.length === 0) return [];
    const result = tryWithout(group);
    if (group.length === 1) return result === 'cured' ? [...group] : [];
    const half = Math.ceil(group.length / 2);
    return result === 'failing' ? [] : [group.slice(0, half), group.slice(half)].flatMap(neededAmong);
  };
  const singles = candidates.slice(0, candidates.length > singlesMax ? 2 : singlesMax);
  const needed = [...singles.map((one) => [one]), candidates.slice(singles.length)].flatMap(neededAmong);
  if (needed.length > 0 || candidates.length < 2 || tryWithout(candidates) !== 'cured') return { needed, joint: [] };
  let joint = [...candidates];
  for (const candidate of candidates.toReversed()) {
    const rest = joint.filter((one) => one !== candidate);
    const result = rest.length > 0 ? tryWithout(rest) : 'failing';
    // A harmless one may still be among them.
    if (result === 'unknown') return { needed, joint: [] };
    if (result === 'cured') joint = rest;
  }
  return { needed, joint };
}
