/**
 * Goal: a container that was saved while its programs were fields of its state goes on exactly as recorded.
 *
 * Method: the trace is from such a version, built to save each container after 19 messages. It has CoreDNS, an ingress
 * controller, servers with dependencies and a queue, exec probes, and a script that calls a server and reads a volume.
 * The script's requests now have headers and its files have modes, so it only has to go on calling and writing.
 */

import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { SavedActor } from '../../engine/core/saved-actor.ts';
import type { TraceHeader } from '../../trace/format/header.ts';
import { TraceReader } from '../../trace/trace-reader.ts';
import { TraceReplay } from './replay.ts';

test('an older container goes on from each of its saved states', () => {
  const reader = new TraceReader(join(import.meta.dirname, 'older-container.troupe'));
  const records = [...reader.records({})];
  const differences: string[] = [];
  const sent = new Set<string>();
  const fields = new Set<string>();
  for (const [at, saved] of records.entries()) {
    if (saved.what !== 'actor.saved' || (saved.state as SavedActor).kind !== 'container') continue;
    for (const [field, value] of Object.entries((saved.state as SavedActor).memory as object))
      if (value) fields.add(field);
    const isScript = saved.address.endsWith('.container.a');
    const replay = new TraceReplay(reader.header as TraceHeader, (address) => address === saved.address, {
      onDifference({ address, during, replayed, why = '' }) {
        const isLost = /cannot start|has no state/.test(why) || replayed?.what === 'actor.ended';
        if (!isScript || isLost) differences.push(`${address} at ${during.atMs}`);
        else if (replayed?.what === 'message.sent') sent.add(replayed.type);
      },
    });
    replay.resume(saved);
    for (const record of records.slice(at + 1, at + 2500))
      if (record.what !== 'actor.saved') replay.handleRecord(record);
  }
  expect([...fields]).toEqual(expect.arrayContaining(['ingress', 'dns', 'sessions', 'outgoing']));
  expect(differences).toEqual([]);
  expect([...sent]).toEqual(expect.arrayContaining(['volume.write', 'packet.forward']));
});
