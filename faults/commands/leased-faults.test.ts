/** Leased faults end when their commander is killed, also those with a duration, and crashed machines come back. */

import { beforeEach, expect, test } from 'vitest';
import { nodesOf } from '../../cluster/cluster-spec.ts';
import { Engine } from '../../engine/engine.ts';
import { ProcessClock, VirtualTime } from '../../engine/testing/virtual-time.ts';
import { makeInventory } from '../make-inventory.ts';
import { commandLeaseMs } from './fault-command.ts';
import { HostFaults } from './host-faults.ts';
import { LeasedFaults } from './leased-faults.ts';

let time: VirtualTime;
let commander: ProcessClock;
let engine: Engine;
let leased: LeasedFaults;

beforeEach(() => {
  time = new VirtualTime();
  commander = new ProcessClock(time);
  const real = { now: () => time.now(), wait: time.wait.bind(time), yield: (call: () => void) => time.wait(0, call) };
  engine = new Engine({ seed: 1, definitions: [], wall: { time: real } });
  engine.placeMachine('node-1', {});
  void engine.start();
  const inventory = makeInventory({ name: 'c' }, [{ host: 'a', masters: {}, nodes: nodesOf([{ count: 1 }]) }]);
  const faults = new HostFaults({ engine, host: 'a', inventory: () => inventory, time: real });
  const request = async (_: string, asked: object) => faults.answer(asked);
  leased = new LeasedFaults({ cluster: 'c', hostNames: async () => ['a'], request }, commander);
});

const crash = (more: object) =>
  leased.begin({ id: 'x', by: 'a test', at: 0, fault: { kind: 'crash', whom: 'node-1' }, ...more });

test.each([{ forMs: 600_000 }, { isForever: true }])(
  'with %o, it lasts until the commander is killed',
  async (more) => {
    await crash(more);
    await time.pass(60_000);
    expect(engine.isUp('node-1')).toBe(false);
    commander.stop();
    await time.pass(commandLeaseMs + 1);
    expect(engine.isUp('node-1')).toBe(true);
  },
);

test('renewals do not extend its duration', async () => {
  await crash({ forMs: 20_000 });
  await time.pass(19_000);
  expect(engine.isUp('node-1')).toBe(false);
  await time.pass(7_000);
  expect(engine.isUp('node-1')).toBe(true);
});

test('closing heals it at once', async () => {
  await crash({});
  await leased.close();
  expect(engine.isUp('node-1')).toBe(true);
});
