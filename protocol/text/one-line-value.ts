/** A user's plain data in one short line. */

/** Returns a value as JavaScript writes it, cut to a length. An empty object, and no value at all, give an empty text. */
export function describeData(value: unknown, length: number): string {
  const text = value === undefined ? '' : describe(value, 3).replace(/^\{ {2}\}$/, '');
  return text.length > length ? `${text.slice(0, length - 1)}…` : text;
}

/** Returns a message or an event of a user's actor: its type, and the beginning of its body. */
export function describeOwnMessage(type: string, body: unknown): string {
  return `${type} ${describeData(body, 80)}`.trim();
}

/** More parts of one object or list would not fit in a line. */
const partsMax = 12;

function describe(value: unknown, depth: number): string {
  if (typeof value !== 'object' || value === null) return String(value);
  // A reference to an actor.
  if ('xstate$$type' in value && 'address' in value) return String(value.address);
  const inner = (part: unknown) => (depth === 0 ? '…' : describe(part, depth - 1));
  const entries = value instanceof Map ? [...value] : Symbol.iterator in value ? undefined : Object.entries(value);
  if (entries === undefined) return `[${[...(value as Iterable<unknown>)].slice(0, partsMax).map(inner).join(', ')}]`;
  const fields = entries.slice(0, partsMax).map(([key, part]) => `${key}: ${inner(part)}`);
  return `{ ${fields.join(', ')} }`;
}
