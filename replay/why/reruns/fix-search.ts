/** Finds the candidates without which a symptom is gone. It only decides what to try; its caller plays the reruns. */

/** `unknown`: the rerun was not played, or proves nothing, since nobody asks in it or it lacks more than was planned. */
export type FixResult = 'fixed' | 'partial' | 'failing' | 'unknown';

export interface FoundFix<Candidate> {
  /** Without any one of these, the symptom is gone. */
  readonly needed: Candidate[];
  /** Each of these causes it, so it is gone only without all of them. */
  readonly joint: Candidate[];
}

type TryWithout<Candidate> = (left: readonly Candidate[]) => FixResult;

/** Up to this many candidates are left out one by one. Of more, all but the first two are tried in halves. */
const singlesMax = 4;
/** The most that are left out one by one after that. Each rerun stays in memory. */
const completedMax = 32;

/** Searches among candidates, of which the likeliest comes first. A suspect that is not needed may be one of two causes. */
export function findFix<Candidate>(
  candidates: readonly Candidate[],
  tryWithout: TryWithout<Candidate>,
  isSuspect: (one: Candidate) => boolean,
): FoundFix<Candidate> {
  const neededAmong = (group: readonly Candidate[]): Candidate[] => {
    if (group.length === 0) return [];
    const result = tryWithout(group);
    if (group.length === 1) return result === 'fixed' ? [...group] : [];
    const half = Math.ceil(group.length / 2);
    return result === 'failing' ? [] : [group.slice(0, half), group.slice(half)].flatMap(neededAmong);
  };
  const singles = candidates.slice(0, candidates.length > singlesMax ? 2 : singlesMax);
  const needed = [...singles.map((one) => [one]), candidates.slice(singles.length)].flatMap(neededAmong);
  const others = candidates.filter((one) => !needed.includes(one));
  const isOpen = needed.length === 0 || others.some((one) => isSuspect(one) && tryWithout([one]) === 'failing');
  return { needed, joint: isOpen ? findJoint(others, tryWithout) : [] };
}

/**
 * Leaves out the likeliest candidates one by one, and adds those that fix. A group that still fails clears none of its
 * members: it may hold the cause, and also a step that a healthy run needs.
 */
export function completeFix<Candidate>(
  candidates: readonly Candidate[],
  tryWithout: TryWithout<Candidate>,
  found: FoundFix<Candidate>,
): FoundFix<Candidate> {
  const needed = candidates.filter(
    (one, i) => found.needed.includes(one) || (i < completedMax && tryWithout([one]) === 'fixed'),
  );
  return { needed, joint: found.joint.some((one) => needed.includes(one)) ? [] : found.joint };
}

function findJoint<Candidate>(candidates: readonly Candidate[], tryWithout: TryWithout<Candidate>): Candidate[] {
  if (candidates.length < 2 || tryWithout(candidates) !== 'fixed') return [];
  let joint = [...candidates];
  for (const candidate of candidates.toReversed()) {
    const rest = joint.filter((one) => one !== candidate);
    const result = rest.length > 0 ? tryWithout(rest) : 'failing';
    // A harmless one may still be among them.
    if (result === 'unknown') return [];
    if (result === 'fixed') joint = rest;
  }
  return joint;
}
