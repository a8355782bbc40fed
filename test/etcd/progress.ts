/**
 * Checks recovery after all faults: every member handles a write and a read, and every watch receives all events,
 * within a time limit.
 */

import type { ExternalActor } from '../../engine/external-actor.ts';
import type { Message } from '../../protocol/message.ts';
import { prefixEnd } from '../../protocol/messages/etcd.ts';
import { clientAddress } from '../../protocol/subjects.ts';
import type { RecordedCall } from './clients/history.ts';
import { clientStateOf, type EtcdGroup, keyPrefix } from './world.ts';

/** The time limit, in ms after the end of the last fault. */
const progressWithinMs = 30_000;
const stepMs = 200;

/** The result: the calls that were made, the last revision, and what did not work in time, as text. */
export interface RecoveryResult {
  readonly calls: readonly RecordedCall[];
  readonly revision: number;
  readonly missing: readonly string[];
}

/** Checks that the group recovers. */
export function checkRecovery(world: EtcdGroup): RecoveryResult {
  const prober = new Prober(world);
  const missing: string[] = [];
  const { engine, healMs } = world;
  const deadlineMs = healMs + progressWithinMs;
  for (const member of world.members) {
    for (const what of ['write', 'read'] as const) {
      if (!prober.succeeds(member, what, deadlineMs)) missing.push(`no ${what} at ${member} succeeds`);
    }
  }
  // Clients continue for a short while. Watches must receive their last writes as well.
  engine.runUntil(Math.max(engine.now(), healMs + 8_000));
  const member = world.members[0]!;
  const isRead = missing.length === 0 && prober.succeeds(member, 'read', engine.now() + progressWithinMs);
  if (missing.length === 0 && !isRead) missing.push(`no last read at ${member} succeeds`);
  const behind = () => world.clients.filter((client) => clientStateOf(world, client).next <= prober.revision);
  const untilMs = engine.now() + progressWithinMs;
  while (behind().length > 0 && engine.now() < untilMs) engine.runFor(stepMs);
  for (const client of behind()) {
    missing.push(
      `the watch of ${client} has not come to revision ${prober.revision}, only before ${clientStateOf(world, client).next}`,
    );
  }
  const within = `within ${progressWithinMs / 1000} s after all faults were healed`;
  return { calls: prober.calls, revision: prober.revision, missing: missing.map((what) => `${what} ${within}`) };
}

/** Repeats calls until they are answered. */
class Prober {
  readonly calls: RecordedCall[] = [];
  revision = 0;
  readonly #world: EtcdGroup;
  readonly #externalActor: ExternalActor;

  constructor(world: EtcdGroup) {
    this.#world = world;
    this.#externalActor = world.engine.addExternalActor(clientAddress('c', 'prober'), undefined, { machine: 'prober' });
  }

  succeeds(member: string, what: 'write' | 'read', deadlineMs: number): boolean {
    const { engine } = this.#world;
    do if (this.#ask(member, what)) return true;
    while (engine.now() < deadlineMs);
    return false;
  }

  #ask(member: string, what: 'write' | 'read'): boolean {
    const { engine } = this.#world;
    const request = what === 'write' ? this.#write() : read;
    const call: RecordedCall = {
      client: 'prober',
      member,
      asked: request,
      startMs: engine.now(),
      endMs: Number.POSITIVE_INFINITY,
      answered: undefined,
    };
    this.calls.push(call);
    this.#externalActor.request<Message>(member, request.type, request.body, { deadlineMs: 2_000 });
    engine.runUntil(() => this.#externalActor.received.length > 0, { withinMs: 3_000 });
    const [answer] = this.#externalActor.takeReceived();
    if (answer?.type === 'kv.committed' || answer?.type === 'kv.ranged') {
      call.endMs = engine.now();
      call.answered = { type: answer.type, body: answer.body } as NonNullable<RecordedCall['answered']>;
      this.revision = Math.max(this.revision, (answer.body as { revision: number }).revision);
      // A call that began at this very time would count as overlapping.
      engine.runFor(1);
      return true;
    }
    engine.runFor(stepMs);
    return false;
  }

  #write(): RecordedCall['asked'] {
    const put = { op: 'put', key: `${keyPrefix}probe`, value: `prober:${this.calls.length}` } as const;
    return { type: 'kv.txn', body: { compare: [], success: [put], failure: [] } };
  }
}

const read: RecordedCall['asked'] = { type: 'kv.range', body: { key: keyPrefix, rangeEnd: prefixEnd(keyPrefix) } };
