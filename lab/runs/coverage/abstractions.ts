/** Reduces messages, texts and states to their kind, so that a program has few of them and a new one means something. */

import { writeOf } from '../../../protocol/kubernetes/client-requests.ts';
import type { Message } from '../../../protocol/message.ts';
import type { VolumeWrite } from '../../../protocol/messages/container.ts';
import type { Packet } from '../../../protocol/messages/network.ts';
import { nodeOf, podOf } from '../../../protocol/subjects.ts';
import type { Phrase } from './phrase.ts';

/** Replaces each word that has a digit, or capitals in places where camel case has none. */
export function withoutValues(text: string): string {
  return text.replace(/\b(?=\w*(?:\d|[a-z][A-Z](?:[A-Z]{1,2}[a-z]|[a-z][A-Z]|\b)))\w+/g, '#');
}

/** Returns the kind of a message that a program sends or receives; undefined for those of Kubernetes, such as probes. */
export function describeEvent({ type, body }: Message): string | undefined {
  if (type === 'packet.forward') return describePacket(body as Packet);
  if (type === 'volume.write') {
    const { path, content, batch } = body as VolumeWrite['body'];
    const last = batch?.changes.at(-1);
    if (last !== undefined) return `${last.do} ${withoutValues(last.path)}`;
    return `${content === undefined ? 'remove' : 'write'} ${withoutValues(path)}`;
  }
  if (!type.startsWith('object.') && type !== 'request.refused') return undefined;
  const { resource = '', code = '' } = (body ?? {}) as { resource?: string; code?: number };
  return `${type} ${resource}${code}`;
}

/** Returns what a request watches, or selects the writes like it, as faults take them; undefined for any other message. */
export function describeRequest({ type, body }: Message): string | undefined {
  if (!type.startsWith('object.')) return undefined;
  const { resource } = body as { resource: string };
  if (type === 'object.watch') return `watch ${resource}`;
  const write = resource.split('.')[0] === 'events' ? undefined : writeOf(type, body as object);
  return write && `${write.verb} ${resource}/* ${write.subresource}`.trimEnd();
}

function describePacket({ origin, payload }: Packet): string | undefined {
  if (nodeOf(origin) !== undefined && podOf(origin) === undefined) return undefined;
  if (payload.kind === 'request') return `${payload.method} ${withoutValues(payload.path.slice(0, 40))}`;
  if (payload.kind === 'response') return String(payload.status);
  if (payload.kind === 'reset') return payload.reason;
  if (payload.kind !== 'data' && payload.kind !== 'datagram') return undefined;
  const start = /^[ -~]*/.exec(payload.text.slice(0, 40))?.[0] ?? '';
  if (start.startsWith('HTTP/')) return start.slice(9, 12);
  // A writer with a small buffer cuts its JSON anywhere.
  if (/^[^ {["]*"/.test(start)) return 'more';
  // Binary protocols often begin with the type of their message.
  return start.length >= 4 || start === payload.text ? withoutValues(start) : `byte ${payload.text.charCodeAt(0)}`;
}

/** The most fields that a record has. An object with more is a table. */
const fieldsMax = 16;

/** Adds the shape of a program's state to a phrase: its flags and words, which numbers are 0, and which collections are empty. */
export function plusShape(start: Phrase, value: unknown, depth = 2): Phrase {
  if (typeof value === 'number') return start.plus(String(Math.sign(value)));
  if (typeof value === 'string') return start.plus(/^[a-z_-]{0,20}$/i.test(value) ? value : '#');
  if (typeof value !== 'object' || value === null) return start.plus(String(value));
  if (Array.isArray(value) || value instanceof Uint8Array) return plusSize(start, value.length);
  if (value instanceof Map || value instanceof Set) return plusSize(start, value.size);
  const names = Object.keys(value);
  if (depth === 0 || names.length > fieldsMax || names.some(hasDigit)) return plusSize(start, names.length);
  let shape = start.plus('{');
  for (const name of names) {
    if (name !== names[0]) shape = shape.plus(',');
    shape = plusShape(shape.plus(name).plus(':'), (value as Record<string, unknown>)[name], depth - 1);
  }
  return shape.plus('}');
}

function plusSize(start: Phrase, size: number): Phrase {
  return start.plus(size === 0 ? '[0]' : size === 1 ? '[1]' : '[2]');
}

function hasDigit(name: string): boolean {
  return /\d/.test(name);
}
