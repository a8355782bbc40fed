/** Tests of the log of a run. */

import { expect, test } from 'vitest';
import { Engine } from '../../engine/engine.ts';
import { type Log, silentLog } from './log.ts';
import { RunLog } from './run-log.ts';

test('an invalid Event of a client reaches the API server, and is not logged', () => {
  const engine = new Engine({ seed: 1, definitions: [] });
  const lines: string[] = [];
  const log: Log = { ...silentLog, isOn: () => true, write: (_level, line) => void lines.push(line) };
  const client = engine.addExternalActor('c.client.me');
  const server = engine.addExternalActor('c.master.apiserver.0');
  engine.record(new RunLog(engine, log));
  client.request(server.address, 'object.create', { resource: 'events', object: { type: 'Warning' } });
  engine.runFor(100);
  expect([server.receivedCount, lines]).toEqual([1, []]);
});
