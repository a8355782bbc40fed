/** Notes what each write of a controller has changed, and what may have led to it. */

import type { ClientWrite } from '../../faults/client-write.ts';
import type { Message } from '../../protocol/message.ts';
import type { RequestSucceeded } from '../../protocol/messages/api.ts';
import type { ObjectWrite } from '../../story/invariants/cluster/stored-objects.ts';
import { compareObjects } from './differences.ts';
import { HeardEvents, type WriteCause } from './heard-events.ts';
import { type JsonValue, stableKey, stableObject } from './stable-objects.ts';
import type { NotedWrite } from './write-difference.ts';

/** The notes of a run end after so many writes: a controller that writes without end has left its course long before. */
const notesMax = 500;
/** The stored versions that are remembered: a reply comes right after its write. */
const storedMax = 1_000;

/** The notes of one run. */
export class WriteNotes {
  readonly heard: HeardEvents;
  readonly notes: NotedWrite[] = [];
  /** The stored versions by their revisions. */
  private readonly stored = new Map<number, ObjectWrite>();
  private readonly answered = new WeakMap<ClientWrite, { readonly revision: number; readonly cause: WriteCause }>();

  /** `now` returns the time in ms. */
  constructor(now: () => number) {
    this.heard = new HeardEvents(now);
  }

  /** Notes what anybody has written. */
  noteStored(write: ObjectWrite): void {
    this.stored.set(write.revision, write);
    const [oldest] = this.stored.keys();
    if (this.stored.size > storedMax && oldest !== undefined) this.stored.delete(oldest);
  }

  /** Notes the answer to a write of the controller. */
  noteReply(write: ClientWrite, reply: Message): void {
    if (reply.type !== 'request.succeeded') return;
    const { object } = (reply as RequestSucceeded).body;
    const cause = this.heard.noteWrite(write, reply);
    this.answered.set(write, { revision: Number(object?.metadata?.resourceVersion), cause });
  }

  /** Notes a write that counts, by its description. Its answer has come. */
  noteDone(write: ClientWrite, text: string): void {
    const answer = this.answered.get(write);
    if (answer === undefined || this.notes.length >= notesMax) return;
    const { resource, namespace, name, verb } = write;
    const stored = verb === 'delete' ? undefined : this.stored.get(answer.revision);
    const key = stored?.key ?? (namespace === '' ? name : `${namespace}/${name}`);
    this.notes.push({
      write: text,
      object: stableKey(resource, key, stored?.now),
      effect: stored === undefined ? null : effectOf(stored),
      cause: answer.cause,
    });
  }
}

/** Returns the changed fields by their paths, or the whole new object. */
function effectOf({ resource, before, now }: ObjectWrite): JsonValue {
  if (now === undefined) return null;
  if (before === undefined) return stableObject(resource, now);
  const [mismatch] = compareObjects({ it: stableObject(resource, before) }, { it: stableObject(resource, now) });
  return Object.fromEntries((mismatch?.fields ?? []).map(({ path, actual }) => [path, actual ?? null]));
}
