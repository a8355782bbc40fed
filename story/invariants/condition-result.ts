/** The result of evaluating a condition. */

/** Whether a condition holds, and what was observed. */
export interface ConditionResult {
  holds: boolean;
  /** The observation in a few words: `2 of 3 ready`. */
  seen: string;
}

/** Combines several results: all must hold. The text describes those that do not. */
export function combineResults(parts: readonly ConditionResult[]): ConditionResult {
  // The text may be a getter, computed only when it is printed.
  if (parts.length === 1 && parts[0] !== undefined) return parts[0];
  const failing = parts.filter(({ holds }) => !holds);
  const described = failing.length > 0 ? failing : parts;
  return { holds: failing.length === 0, seen: described.map(({ seen }) => seen).join('; ') };
}
