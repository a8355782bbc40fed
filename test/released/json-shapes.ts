/** The fields that a program can find in the JSON of a command. */

/** Returns every field of a value with its type, such as `end.verdicts[].atMs: number`. */
export function shapesOf(path: string, value: unknown): string[] {
  if (Array.isArray(value)) return value.flatMap((item) => shapesOf(`${path}[]`, item));
  if (typeof value !== 'object' || value === null) return [`${path}: ${typeof value}`];
  // The keys of these are measured, not named: latencies and reasons of failures.
  const isMeasured = /\.(latency|failures)$/.test(path);
  return Object.entries(value).flatMap(([key, item]) => shapesOf(`${path}.${isMeasured ? '*' : key}`, item));
}
