/** Tests of recorded inputs: repeated at their exact places, they give exactly the same run. */

import { expect, test } from 'vitest';
import type { Message } from '../protocol/message.ts';
import type { RecordedInput } from './core/engine-input.ts';
import type { FaultHandle, MessageFault } from './core/faults.ts';
import { Engine } from './engine.ts';
import { ReplayDivergedError, type RunCheckpoint } from './input-replay.ts';
import { doer, pinger } from './testing/actors.ts';

const definitions = [doer, pinger];

function setUp(recorded?: (RecordedInput | RunCheckpoint)[]): Engine {
  const engine = new Engine({ seed: 7, definitions, onFailure: 'crash' });
  engine.spawn('c.a', 'pinger', {}, { machine: 'm' });
  engine.spawn('c.b', 'pinger', { peer: 'c.a' }, { machine: 'n' });
  engine.spawn('c.d', 'doer', undefined, { machine: 'm' });
  if (recorded !== undefined) engine.record({ input: (input) => recorded.push(structuredClone(input)) });
  return engine;
}

/**
 * Runs a session that sends requests, opens streams, replies from within a handler and injects faults, at odd times.
 */
function runSession(engine: Engine, recordCheckpoint: () => void): void {
  let asked = 0;
  const answering = (message: Message): void => {
    if (message.type === 'ping') user.reply(message, 'pong', { asked: ++asked });
    if (message.type === 'do-more') user.send('c.d', 'heard', { asked });
  };
  const user = engine.addExternalActor('c.user', answering, { machine: 'x' });
  const other = engine.addExternalActor('c.other', (message) => user.send('c.d', 'gossip', { of: message.type }));
  let holding: FaultHandle | undefined;
  const decide: MessageFault = ({ type, seq }) => {
    if (type === 'pong') engine.pause('c.d', 1);
    return type !== 'ping' ? 'pass' : seq % 2 === 0 ? 'hold' : { delayMs: 2 };
  };
  for (let i = 0; i < 40; i++) {
    engine.runFor(3.137 * (i % 5));
    user.request('c.d', 'question', { i }, { deadlineMs: 40 });
    user.send('c.d', 'do', { do: 'request', to: 'c.user', type: 'ping', body: { i } });
    if (i % 3 === 0) user.send('c.d', 'do', { do: 'send', to: 'c.user', type: 'do-more' });
    if (i % 4 === 0) engine.runUntil(() => asked > i / 2, { withinMs: 20 });
    if (i % 5 === 0) other.send('c.other', 'rumour', new Map([['i', i]]));
    if (i === 11) engine.step();
    if (i % 7 === 0) user.close(user.open('c.d', 'watch', undefined));
    if (i === 12) engine.addMessageFault({ type: 'ping', probability: 0.3 }, 'drop');
    if (i === 13) holding = engine.intercept(decide);
    if (i === 17) holding?.heal();
    if (i === 18) engine.cut('m', 'x').heal();
    if (i === 20) engine.crash('c.d');
    if (i === 21) engine.restart('c.d');
    if (i === 25) engine.powerOff('n');
    if (i === 27) engine.powerOn('n');
    if (i === 30) engine.healAll();
    if (i === 31) engine.setClock('m', { driftPpm: 500 });
    if (i === 33) engine.inject('c.d', 'do', { do: 'fail', message: 'ouch' });
    if (i === 34) expect(() => user.send('', 'nowhere', undefined)).toThrow();
    if (i % 10 === 9) recordCheckpoint();
  }
}

test('a replayed session gives exactly the same run', () => {
  const entries: (RecordedInput | RunCheckpoint)[] = [];
  const engine = setUp(entries);
  runSession(engine, () => entries.push(engine.checkpoint()));
  const again = setUp();
  expect(again.replay(entries).play()).toMatchObject({ inputCount: entries.length - 4, checkpointCount: 4 });
  expect(again.fingerprint()).toBe(engine.fingerprint());
  expect(entries.some((entry) => 'deed' in entry && entry.during !== undefined)).toBe(true);
  const ofFault = entries.flatMap((entry) => ('deed' in entry && entry.during?.fault ? entry.deed : []));
  expect(new Set(ofFault.map((deed) => 'do' in deed && deed.do))).toEqual(new Set(['pause', 'verdict']));
});

test('a run that differs is reported with the last moment at which it was the same', () => {
  const entries: (RecordedInput | RunCheckpoint)[] = [];
  const engine = setUp(entries);
  runSession(engine, () => entries.push(engine.checkpoint()));
  const place = entries.findIndex((entry) => 'deed' in entry && 'say' in entry.deed && entry.deed.say === 'ask');
  const later = entries.findIndex((entry, i) => i > entries.length / 2 && 'deed' in entry && !entry.during);
  expect(place).toBeGreaterThanOrEqual(0);
  const replay = () =>
    setUp()
      .replay(entries.filter((_, i) => i !== later))
      .play();
  expect(replay).toThrow(ReplayDivergedError);
  expect(replay).toThrow(/^the run diverges from the recording after 2026-01-01T00:00:00\.\d+Z: expected/);
});

test('the run’s own set-up is not recorded as an input, and happens at its time', () => {
  const inputs: RecordedInput[] = [];
  const engine = new Engine({ seed: 1, definitions, recorder: { input: (input) => inputs.push(input) } });
  engine.spawn('c.d', 'doer', undefined);
  let doneAt = 0;
  const began = engine.now();
  engine.after(250, 'c.supervisor', () => {
    doneAt = engine.now() - began;
    engine.restart('c.d');
  });
  engine.runFor(1000);
  expect(doneAt).toBe(250);
  expect(engine.inspectActor('c.d')?.incarnation).toBe(2);
  expect(inputs.map(({ deed }) => deed)).toMatchObject([{ do: 'spawn' }]);
});

test('a modified run equals the recorded one until the change, and gets later inputs at their times', () => {
  const entries: (RecordedInput | RunCheckpoint)[] = [];
  const engine = setUp(entries);
  const user = engine.addExternalActor('c.user', undefined, { machine: 'x' });
  engine.runFor(100);
  const before = engine.checkpoint();
  user.send('c.d', 'do', { do: 'send', to: 'c.user', type: 'early' });
  engine.runFor(100);
  const cut = engine.cut('m', 'x');
  engine.runFor(100);
  cut.heal();
  user.send('c.d', 'do', { do: 'send', to: 'c.user', type: 'late' });
  engine.runFor(100);

  const other = setUp();
  const seen: string[] = [];
  other.record({ faultReported: (what, atMs) => seen.push(`${atMs - other.epochMs} ${what}`) });
  const replay = other.replay(entries).playTo(100_000);
  expect(other.checkpoint()).toEqual(before);
  other.cut('n', 'x');
  replay.playModified(400_000);
  expect(other.now()).toBe(engine.now());
  // Formerly the recorded end of a cut ended the new one, since both were the first of their run.
  expect(seen).toEqual([
    '100 cut n and x',
    '200 cut m and x',
    expect.stringMatching(/^300 healed after \d+ messages$/),
  ]);
  expect(other.findExternalActor('c.user')?.receivedCount).toBe(2);
  expect(other.heal('n', 'x')).toBe(0);
});
