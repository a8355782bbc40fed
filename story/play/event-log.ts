/** Keeps the Events that components recorded, whether the API server accepted them or not. */

import { createdEvent, isEventResource } from '../../protocol/kubernetes/kinds/events/event-v1.ts';
import type { Message } from '../../protocol/message.ts';
import type { ObjectCreate, ObjectPatch } from '../../protocol/messages/api.ts';
import type { KubernetesEvent } from '../../protocol/objects.ts';
import { StarPattern } from '../../protocol/star-pattern.ts';
import type { EventCondition } from '../format/condition-fields.ts';

/** An Event and its number of occurrences. */
interface LoggedEvent {
  event: KubernetesEvent;
  count: number;
}

/** Matches the reasons of Events that report a change, which is news each time. Other Events repeat while a state lasts. */
const changeReasons =
  /^(Node(Not)?(Ready|Schedulable)|NodeHas\w+|TaintManagerEviction|ScalingReplicaSet|SuccessfulRescale)$/;

/** All Events of a run, by namespace and name. */
export class EventLog {
  private readonly logged = new Map<string, LoggedEvent>();
  readonly #tell: (event: KubernetesEvent, atMs: number) => void;

  constructor(tell: (event: KubernetesEvent, atMs: number) => void) {
    this.#tell = tell;
  }

  /** Reads an Event from a message that was sent. A repeated request changes nothing. */
  handleMessage(message: Pick<Message, 'type' | 'body'>, atMs: number): void {
    if (message.type === 'object.create') {
      const event = createdEvent((message as ObjectCreate).body);
      if (event !== undefined) this.#add(event, atMs);
    } else if (message.type === 'object.patch') {
      const { resource, namespace, name, patch } = (message as ObjectPatch).body;
      if (isEventResource(resource)) this.#count(`${namespace}/${name}`, patch, atMs);
    }
  }

  /** Returns how often the Event of a condition has occurred. */
  countOf(condition: EventCondition): number {
    return this.matching(condition).reduce((sum, { count }) => sum + count, 0);
  }

  /** Returns the Events of a condition. */
  matching({ reason, about, message }: EventCondition): LoggedEvent[] {
    const found: LoggedEvent[] = [];
    for (const logged of this.logged.values()) {
      const { event } = logged;
      if (event.reason !== reason) continue;
      if (about !== undefined && !objectTest(about)(event.involvedObject)) continue;
      if (message === undefined || event.message?.includes(message)) found.push(logged);
    }
    return found;
  }

  /** Returns the message of the latest Event with this reason. */
  latest(reason: string): string | undefined {
    return this.withReason(reason).at(-1)?.message;
  }

  /** The reasons of all Events. */
  get reasons(): string[] {
    return [...new Set([...this.logged.values()].flatMap(({ event }) => event.reason ?? []))];
  }

  /** Returns the Events with a reason. */
  withReason(reason: string): KubernetesEvent[] {
    return [...this.logged.values()].map(({ event }) => event).filter((event) => event.reason === reason);
  }

  #add(event: KubernetesEvent, atMs: number): void {
    const key = `${event.metadata.namespace}/${event.metadata.name}`;
    if (this.logged.has(key)) return;
    this.logged.set(key, { event, count: occurrencesOf(event) });
    this.#tell(event, atMs);
  }

  #count(key: string, patch: unknown, atMs: number): void {
    const one = this.logged.get(key);
    const count = occurrencesOf(patch as Partial<KubernetesEvent>);
    if (one === undefined || count <= one.count) return;
    one.count = count;
    if (changeReasons.test(one.event.reason ?? '')) this.#tell(one.event, atMs);
  }
}

/** Recorders for core/v1 count in `count`, those for events.k8s.io in `series`. */
function occurrencesOf({ count, series }: Partial<KubernetesEvent>): number {
  return series?.count || count || 1;
}

/** Makes the test whether the object of an Event is `kind/name` (or `name`), where `*` stands for any text. */
export function objectTest(about: string): (object: KubernetesEvent['involvedObject']) => boolean {
  const pattern = new StarPattern(about, { ignoresCase: true });
  const hasKind = about.includes('/');
  return ({ kind, name }) => pattern.test(hasKind ? `${kind ?? ''}/${name ?? ''}` : (name ?? ''));
}
