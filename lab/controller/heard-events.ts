/** Tells which events a controller had just heard of when it wrote: one of them led to the write. */

import type { ClientWrite } from '../../faults/client-write.ts';
import { objectKey } from '../../protocol/kubernetes/meta.ts';
import type { Message } from '../../protocol/message.ts';
import type { ObjectChanged, RequestSucceeded } from '../../protocol/messages/api.ts';
import { stableKey } from './stable-objects.ts';

/** What may have led to a write. */
export interface WriteCause {
  /** The objects whose changes had just reached the controller. It is one of them; which one is known if there is one. */
  readonly objects: readonly string[];
  /** Whether the controller had just listed objects, as at its start, and had heard of no change since. */
  readonly isStart: boolean;
}

/** ms without a request or an event after which a controller was idle: what comes then has another cause. */
const idleMs = 1_000;
/** The events that are remembered. */
const eventsMax = 200;

interface HeardEvent {
  /** The stable name of the object. */
  readonly name: string;
  readonly revision: number;
  /** Where it tells of a deletion: the object. */
  readonly deleted: string | undefined;
}

/** Follows the events of one controller. */
export class HeardEvents {
  private readonly now: () => number;
  private lastAt = Number.POSITIVE_INFINITY;
  private isStart = true;
  private events: HeardEvent[] = [];
  private readonly ownRevisions = new Set<number>();
  /** What the controller has deleted itself since it was idle. */
  private readonly ownDeletions = new Set<string>();

  /** `now` returns the time in ms. */
  constructor(now: () => number) {
    this.now = now;
  }

  /** Notes that the controller is started. */
  noteStart(): void {
    this.isStart = true;
    this.events = [];
    // It may need a while until it reads something.
    this.lastAt = Number.POSITIVE_INFINITY;
  }

  /** Notes that the controller does something. */
  noteActivity(): void {
    const now = this.now();
    if (now - this.lastAt > idleMs) {
      this.isStart = false;
      this.events = [];
      this.ownDeletions.clear();
    }
    this.lastAt = now;
  }

  /** Notes that the controller lists objects for its cache: it looks at all of them. */
  noteList(): void {
    this.noteActivity();
    this.isStart = true;
  }

  /** Notes what a watch has brought. */
  noteEvents(resource: string, messages: readonly Message[]): void {
    for (const { type, body } of messages) {
      if (type !== 'object.changed') continue;
      const change = body as ObjectChanged['body'];
      const { object } = change;
      if (object.metadata?.name === undefined || change.type === 'BOOKMARK') continue;
      this.noteActivity();
      const key = objectKey(object);
      const event = {
        name: stableKey(resource, key, object),
        revision: Number(object.metadata.resourceVersion),
        deleted: change.type === 'DELETED' ? `${resource} ${key}` : undefined,
      };
      this.events = [...this.events, event].slice(-eventsMax);
    }
  }

  /** Notes a write of the controller that was done, and returns what may have led to it. */
  noteWrite({ verb, resource, namespace, name }: ClientWrite, reply: Message): WriteCause {
    const { object } = (reply as RequestSucceeded).body;
    const revision = Number(object?.metadata?.resourceVersion ?? Number.POSITIVE_INFINITY);
    if (verb === 'delete') this.ownDeletions.add(`${resource} ${namespace === '' ? name : `${namespace}/${name}`}`);
    // The event of a write may come before its answer.
    const before = verb === 'delete' ? this.events : this.events.filter((event) => event.revision < revision);
    this.ownRevisions.add(revision);
    const others = before.filter((event) => !this.isOwn(event));
    const heard = others.length > 0 ? others : before;
    return { objects: [...new Set(heard.map((event) => event.name))], isStart: this.isStart && heard.length === 0 };
  }

  private isOwn({ revision, deleted }: HeardEvent): boolean {
    return this.ownRevisions.has(revision) || (deleted !== undefined && this.ownDeletions.has(deleted));
  }
}

/** Objects that are named of those that may have led to a write. */
const shownObjects = 4;

/** Describes what led to a write, as far as it can be known from outside. */
export function describeCause({ objects, isStart }: WriteCause): string {
  const [first, ...others] = objects;
  if (isStart) return 'no event: it had just relisted all objects, as at startup';
  if (first === undefined) return 'no event: a timer, a retry or a long wait';
  if (others.length === 0) return `a change to ${first}`;
  const more = objects.length - shownObjects;
  const names = [...objects.slice(0, shownObjects), ...(more > 0 ? [`${more} more`] : [])].join(', ');
  return `unknown, because several objects had just changed: ${names}`;
}
