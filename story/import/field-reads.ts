/**
 * Notes which fields of a record an importer reads. These are the fields that it understands. It names all others, so
 * that nothing is left out in silence.
 */

/** A record whose reads are noted. */
interface TrackedRecord {
  readonly value: object;
  /** What was read, by field: a tracked record, or a plain value. */
  readonly read: Map<PropertyKey, unknown>;
}

const trackedRecords = new WeakMap<object, TrackedRecord>();

/** Returns a record with the same fields that notes which of them are read, at any depth. */
export function trackReads<T>(value: T): T {
  if (typeof value !== 'object' || value === null || trackedRecords.has(value)) return value;
  const read = new Map<PropertyKey, unknown>();
  const tracked = new Proxy(value, {
    get(fields, name) {
      const field: unknown = Reflect.get(fields, name);
      if (!Object.hasOwn(fields, name)) return field;
      if (!read.has(name)) read.set(name, trackReads(field));
      return read.get(name);
    },
  });
  trackedRecords.set(tracked, { value, read });
  return tracked;
}

/** Returns a record without the tracking. To look at it reads nothing. */
export function untracked(record: unknown): unknown {
  return (typeof record === 'object' && record !== null && trackedRecords.get(record)?.value) || record;
}

/** Notes fields as known, with all that is in them: those without an effect here, and those reported already. */
export function ignoreFields<T extends object>(record: T | undefined, ...names: string[]): void {
  const tracked = record && trackedRecords.get(record);
  for (const name of names) tracked?.read.set(name, Reflect.get(tracked.value, name));
}

/** Returns the paths of all fields that were not read, such as `delay.jitter`. Empty ones say nothing, and are no loss. */
export function unreadFields(record: unknown, path = ''): string[] {
  const tracked = typeof record === 'object' && record !== null ? trackedRecords.get(record) : undefined;
  if (tracked === undefined) return [];
  return Object.entries(tracked.value).flatMap(([name, value]) => {
    const inner = Array.isArray(tracked.value) ? `${path}[${name}]` : path === '' ? name : `${path}.${name}`;
    if (tracked.read.has(name)) return unreadFields(tracked.read.get(name), inner);
    return isEmpty(value) ? [] : [inner];
  });
}

function isEmpty(value: unknown): boolean {
  if (value === '' || value === null || value === undefined) return true;
  return typeof value === 'object' && Object.keys(value).length === 0;
}
