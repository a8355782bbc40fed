/** Paths of fields as Kubernetes writes them: `spec.containers[0].image`, `metadata.annotations[a.b/c]`. */

/**
 * Removes a map's key from the front of a path. Returns the rest of the path, or undefined where the path does not
 * begin with the key. Keys may contain dots, so the caller takes the longest key that matches.
 */
export function restAfterKey(path: string, key: string): string | undefined {
  if (path.startsWith(`[${key}]`)) return withoutDot(path.slice(key.length + 2));
  if (!path.startsWith(key)) return undefined;
  const rest = path.slice(key.length);
  return rest === '' || rest.startsWith('.') || rest.startsWith('[') ? withoutDot(rest) : undefined;
}

/** Removes a list's index from the front of a path. */
export function restAfterIndex(path: string): { index: number; rest: string } | undefined {
  const [match, index] = /^\[(\d+)\]/.exec(path) ?? [];
  return match === undefined ? undefined : { index: Number(index), rest: withoutDot(path.slice(match.length)) };
}

function withoutDot(path: string): string {
  return path.startsWith('.') ? path.slice(1) : path;
}

/** Splits the path of a field into its steps; an index of a list is a step of digits. */
export function stepsOf(path: string): string[] {
  return path.match(/[^.[\]]+/g) ?? [];
}

/** Joins steps into a path. */
export function pathOf(steps: readonly string[]): string {
  return steps.reduce(
    (path, step) => `${path}${/^\d+$/.test(step) ? `[${step}]` : path === '' ? step : `.${step}`}`,
    '',
  );
}

/** Returns the value at a path; undefined where there is none. */
export function valueAt(value: unknown, path: string): unknown {
  if (path === '') return value;
  const step = stepInto(value, path);
  return step === undefined ? undefined : valueAt(step.inner, step.rest);
}

/**
 * Returns the value without the field at a path. A list keeps its length, so that the paths of its other items stay
 * right: `emptyItem` takes the item's place.
 */
export function withoutField<T>(value: T, path: string, emptyItem: unknown): T {
  const step = stepInto(value, path);
  if (step === undefined) return value;
  const { key, inner, rest } = step;
  const changed = rest === '' ? emptyItem : withoutField(inner, rest, emptyItem);
  if (Array.isArray(value)) return value.with(Number(key), changed) as T;
  const { [key]: _, ...others } = value as Record<string, unknown>;
  return (rest === '' ? others : { ...(value as object), [key]: changed }) as T;
}

interface Step {
  key: string;
  inner: unknown;
  rest: string;
}

function stepInto(value: unknown, path: string): Step | undefined {
  if (typeof value !== 'object' || value === null) return undefined;
  if (Array.isArray(value)) {
    const step = restAfterIndex(path);
    return step && { key: String(step.index), inner: value[step.index], rest: step.rest };
  }
  let best: Step | undefined;
  for (const [key, inner] of Object.entries(value)) {
    const rest = restAfterKey(path, key);
    if (rest !== undefined && key.length >= (best?.key.length ?? 0)) best = { key, inner, rest };
  }
  return best;
}
