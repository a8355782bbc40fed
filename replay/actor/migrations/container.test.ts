/**
 * Goal: a container that was saved while its programs were fields of its state goes on as recorded.
 *
 * Method: the trace is from such a version, built to save each container after 19 messages. It has CoreDNS, an ingress
 * controller, servers with dependencies and a queue, exec probes, and a script that calls a server and reads a volume.
 * The ingress controller must go on serving; it takes its pods in today's order. All others but the script must repeat the record exactly. The script's messages are compared without what has changed since,
 * and until one of its timers differs: a replay cannot go on from there, since it fires only the recorded ones.
 */

import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { SavedActor } from '../../../engine/core/saved-actor.ts';
import type { TraceHeader } from '../../../trace/format/header.ts';
import { TraceReader } from '../../../trace/trace-reader.ts';
import type { OutputDifference } from '../actor-replayer.ts';
import { TraceReplay } from '../replay.ts';

/**
 * Files now have modes, and are not synced at once. Requests have headers, which add bytes, and the path of `http://back` is
 * no longer `//back`. A release says whether its connection was open.
 */
function withoutChanges(body: unknown): string {
  return JSON.stringify(body, (key, value) => {
    if (['attributes', 'isSynced', 'isCached', 'headers', 'bytes', 'isOpening'].includes(key)) return undefined;
    return value === '//back' ? '/' : value;
  });
}

/** Returns the type of a message that differs from the recorded one only by these changes. */
function typeOfSameMessage({ recorded, replayed }: OutputDifference): string | undefined {
  if (recorded?.what !== 'message.sent' || replayed?.what !== 'message.sent') return undefined;
  const { type, to, body } = recorded.message;
  const isSame = type === replayed.type && to === replayed.to && withoutChanges(body) === withoutChanges(replayed.body);
  return isSame ? type : undefined;
}

/** Returns whether one of the runs has only moved its next task forward. */
function isRescheduling({ recorded, replayed }: OutputDifference): boolean {
  return [recorded, replayed].every((one) => !one || (one.what === 'actor.stepped' && one.event === 'work.hastened'));
}

test('an older container goes on from each of its saved states', () => {
  const reader = new TraceReader(join(import.meta.dirname, 'container.troupe'));
  const records = [...reader.records({})];
  const differences: string[] = [];
  const sent = new Set<string>();
  const fields = new Set<string>();
  for (const [at, saved] of records.entries()) {
    if (saved.what !== 'actor.saved' || (saved.state as SavedActor).kind !== 'container') continue;
    for (const [field, value] of Object.entries((saved.state as SavedActor).memory as object))
      if (value) fields.add(field);
    const isScript = saved.address.endsWith('.container.a');
    const isProxy = Object((saved.state as SavedActor).memory).ingress !== undefined;
    let hasOtherTimers = false;
    const replay = new TraceReplay(reader.header as TraceHeader, (address) => address === saved.address, {
      onDifference(difference) {
        const { address, during, replayed, why } = difference;
        const isLost = /cannot start|has no state/.test(why ?? '') || replayed?.what === 'actor.ended';
        if (isProxy && !isLost) return;
        hasOtherTimers ||= why?.startsWith('the timer ') === true;
        const type = typeOfSameMessage(difference);
        const isExpected = hasOtherTimers || type !== undefined || (why === undefined && isRescheduling(difference));
        if (!isScript || isLost || !isExpected) differences.push(`${address} at ${during.atMs}`);
        else if (type !== undefined) sent.add(type);
      },
    });
    replay.resume(saved);
    for (const record of records.slice(at + 1, at + 2500))
      if (record.what !== 'actor.saved') replay.handleRecord(record);
    if (isProxy)
      expect(replay.replayers.get(saved.address)?.actor?.state).toMatchObject({
        programs: { proxy: { turns: expect.any(Map) } },
      });
  }
  expect([...fields]).toEqual(expect.arrayContaining(['ingress', 'dns', 'sessions', 'outgoing']));
  expect(differences).toEqual([]);
  expect([...sent]).toEqual(expect.arrayContaining(['volume.write', 'packet.forward']));
});
