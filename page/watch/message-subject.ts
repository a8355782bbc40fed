/** What a message is about, in a few words. */

import type { Message } from '../../protocol/message.ts';
import type { ActorEvent } from '../snapshot/page-messages.ts';

/** Returns what a message is about: its resource and the name of its object, where it has them. */
export function subjectOf(body: unknown): string {
  const { resource, name, object } = (body ?? {}) as {
    resource?: unknown;
    name?: unknown;
    object?: { metadata?: { name?: unknown } };
  };
  return [resource, name ?? object?.metadata?.name].filter((part) => typeof part === 'string' && part !== '').join(' ');
}

/** Returns the event of a lost message for its sender or its receiver; undefined for other actors. */
export function lostEventOf(
  { type, from, body }: Pick<Message, 'type' | 'from' | 'body'>,
  receiver: string,
  why: string,
  address: string,
  atMs: number,
): ActorEvent | undefined {
  if (from !== address && receiver !== address) return undefined;
  return {
    atMs,
    is: 'lost',
    event: type,
    peer: from === address ? receiver : from,
    about: `${subjectOf(body)} (${why})`,
  };
}
