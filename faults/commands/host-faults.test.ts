/** Tests of the faults of hosts: the effect of a command on each host, and when it ends. */

import { beforeEach, describe, expect, test } from 'vitest';
import { setup } from 'xstate';
import type { RecordedInput } from '../../engine/core/engine-input.ts';
import type { FaultBoundary } from '../../engine/core/faults.ts';
import { noLatency } from '../../engine/core/latency.ts';
import { Engine } from '../../engine/engine.ts';
import type { ExternalActor } from '../../engine/external-actor.ts';
import { doer } from '../../engine/testing/actors.ts';
import { defineActor } from '../../protocol/actor.ts';
import { actions } from '../../protocol/declare-names.ts';
import type { ClusterInventory } from '../cluster-inventory.ts';
import { componentTableOf } from '../component-table.ts';
import { TestTime } from '../testing/test-time.ts';
import type { FaultSpec } from './fault-command.ts';
import type { FaultAnswer, FaultReport } from './fault-requests.ts';
import { HostFaults } from './host-faults.ts';

const inventory: ClusterInventory = {
  cluster: 'c',
  components: componentTableOf(),
  machines: new Map([
    ['n1', { zone: 'east', hosts: ['here'] }],
    ['n2', { zone: 'east', hosts: ['here'] }],
    ['n3', { zone: 'west', hosts: ['here'] }],
    ['far', { zone: 'west', hosts: ['there'] }],
  ]),
  hosts: ['here', 'there'],
};

let time: TestTime;
let engine: Engine;
let faults: HostFaults;
let externalActors: Record<'n1' | 'n2' | 'n3', ExternalActor>;
let reportedFaults: { what: string; atMs: number; band: FaultBoundary }[];
let inputs: RecordedInput[];
let begun: number;

/** A container that records the types of its messages. */
const listener = defineActor({
  kind: 'container',
  machine: setup({ actions: actions('note') }).createMachine({ id: 'container', on: { '*': { actions: 'note' } } }),
  initialState: (): { heard: string[] } => ({ heard: [] }),
  implementations: {
    actions: {
      note: ({ state }, { type, body }) => {
        state.heard.push(body === undefined ? type : `${type} ${JSON.stringify(body)}`);
      },
    },
  },
});

/** An actor for the faults that do not affect external actors. It is alive and handles nothing. */
const definitions = [doer, listener];

beforeEach(async () => {
  time = new TestTime();
  reportedFaults = [];
  inputs = [];
  engine = new Engine({ seed: 1, definitions, latency: noLatency, wall: { time, speed: 10 } });
  engine.record({
    faultReported: (what, atMs, band) => band && reportedFaults.push({ what, atMs: atMs - begun, band }),
    input: (input) => inputs.push(input),
  });
  for (const [name, { zone }] of inventory.machines) engine.placeMachine(name, { zone });
  const externalActor = (node: string) => engine.addExternalActor(`c.node.${node}.voice`, undefined, { machine: node });
  externalActors = { n1: externalActor('n1'), n2: externalActor('n2'), n3: externalActor('n3') };
  engine.spawn('c.node.n1.kubelet', 'doer', {}, { machine: 'n1' });
  engine.spawn('c.node.n2.kubelet', 'doer', {}, { machine: 'n2' });
  begun = engine.now();
  faults = new HostFaults({ engine, host: 'here', inventory: () => inventory, time });
  void engine.start();
  time.advance(1);
  inputs.length = 0;
});

function command(fault: FaultSpec, rest: object = {}): FaultAnswer {
  return faults.answer({ do: 'fault', command: { id: 'f1', by: 'test', at: 0, fault, ...rest } });
}

/** Returns whether a message gets from one machine to another now. */
function isReachable(from: keyof typeof externalActors, to: keyof typeof externalActors): boolean {
  externalActors[to].takeReceived();
  externalActors[from].send(externalActors[to].address, 'thing.said', 1);
  time.advance(2);
  return externalActors[to].takeReceived().length > 0;
}

const ids = (reports: readonly FaultReport[]) => reports.map(({ id }) => id);

describe('a fault lasts as long as its command says', () => {
  test('for a number of ms of the run, and not a µs longer, however late this process checks', () => {
    command({ kind: 'cut', a: 'n1', b: 'n2' }, { forMs: 5_000 });
    expect(isReachable('n1', 'n2')).toBe(false);
    // The process is stopped for an hour of the run, and catches up.
    time.jump(360_000);
    time.advance(100);
    const fault = { kind: 'cut', a: 'n1', b: 'n2' };
    expect(reportedFaults.map(({ what, band }) => [what, band])).toEqual([
      ['cut n1 and n2', { id: 'f1', is: 'begin', fault }],
      ['cut n1 and n2: ended, since it expired; it has affected 1', { id: 'f1', is: 'end', fault }],
    ]);
    expect(Number(reportedFaults[1]?.atMs) - Number(reportedFaults[0]?.atMs)).toBeCloseTo(5_000, 1);
    expect(isReachable('n1', 'n2')).toBe(true);
    expect(faults.inForce()).toEqual([]);
  });

  test('as long as its commander repeats it, and no longer than a lease after the commander has died', () => {
    command({ kind: 'cut', a: 'n1', b: 'n2' });
    for (let i = 0; i < 5; i++) {
      time.advance(8_000);
      expect(command({ kind: 'cut', a: 'n1', b: 'n2' })).toMatchObject({ did: 'known' });
    }
    expect(isReachable('n1', 'n2')).toBe(false);
    time.advance(10_001);
    expect(isReachable('n1', 'n2')).toBe(true);
    expect(reportedFaults.at(-1)?.what).toContain('its command stopped renewing it');
    // The commander was only away. When it repeats the command, the fault is in force again.
    expect(command({ kind: 'cut', a: 'n1', b: 'n2' })).toMatchObject({ did: 'begun' });
  });

  test('with a lease, not for its whole duration once its commander has died', () => {
    command({ kind: 'cut', a: 'n1', b: 'n2' }, { forMs: 600_000, isLeased: true });
    expect(isReachable('n1', 'n2')).toBe(false);
    time.advance(10_001);
    expect(isReachable('n1', 'n2')).toBe(true);
  });

  test('for ever, until it is healed', () => {
    command({ kind: 'cut', a: 'n1', b: '*' }, { isForever: true });
    time.advance(1_000_000);
    expect(isReachable('n3', 'n1')).toBe(false);
    expect(faults.answer({ do: 'heal', ids: ['f1', 'f9'] })).toMatchObject({
      healed: [{ id: 'f1', touched: 1, words: 'cut n1 and everything' }],
      unknown: ['f9'],
    });
    expect(isReachable('n3', 'n1')).toBe(true);
    expect(command({ kind: 'cut', a: 'n1', b: '*' }, { isForever: true })).toMatchObject({ did: 'healed' });
    expect(isReachable('n3', 'n1')).toBe(true);
  });
});

test('a repeated command is carried out once, and another fault under its ID is refused', () => {
  expect(command({ kind: 'crash', whom: 'node.n1.kubelet' })).toMatchObject({
    did: 'done',
    met: ['c.node.n1.kubelet'],
  });
  engine.restart('c.node.n1.kubelet');
  expect(command({ kind: 'crash', whom: 'node.n1.kubelet' })).toMatchObject({ did: 'done', touched: 1 });
  expect(engine.inspectActor('c.node.n1.kubelet')).toMatchObject({ isAlive: true, incarnation: 2 });
  expect(command({ kind: 'crash', whom: 'node.n2.kubelet' })).toMatchObject({ did: 'refused', field: 'command.id' });
});

test('a command can heal all faults, and the list of faults says what each has affected and how long it lasts', () => {
  command({ kind: 'cut', a: 'n1', b: 'n2' }, { forMs: 60_000 });
  command({ kind: 'lose', message: 'thing.said', between: ['n2', 'west'], oneWay: true }, { id: 'f2' });
  isReachable('n2', 'n3');
  isReachable('n3', 'n2');
  const found = (faults.answer({ do: 'faults' }) as Extract<FaultAnswer, { did: 'faults' }>).faults;
  expect(found).toMatchObject([
    { id: 'f1', touched: 0, by: 'test', forMs: 60_000 },
    { id: 'f2', touched: 1, words: 'lose thing.said from n2 to west' },
  ]);
  expect(found[0]?.leftMs).toBeLessThan(60_000);
  expect(found[1]?.leaseLeftMs).toBeLessThan(10_000);
  expect(faults.answer({ do: 'heal', all: true })).toMatchObject({ healed: [{ id: 'f1' }, { id: 'f2' }], unknown: [] });
  expect(faults.inForce()).toEqual([]);
  expect(isReachable('n2', 'n3')).toBe(true);
});

describe('the effects of faults', () => {
  test('messages are delayed, duplicated, overtaken or held', () => {
    const bodies = (name: keyof typeof externalActors) => externalActors[name].takeReceived().map(({ body }) => body);
    command({ kind: 'slow', from: 'node.n1.>', by: '100ms' }, { id: 'late' });
    command({ kind: 'duplicate', from: 'node.n2.>', after: '10ms' }, { id: 'twice' });
    externalActors.n1.send(externalActors.n3.address, 'thing.said', 'late');
    externalActors.n2.send(externalActors.n3.address, 'thing.said', 'twice');
    time.advance(5);
    expect(bodies('n3')).toEqual(['twice', 'twice']);
    time.advance(10);
    expect(bodies('n3')).toEqual(['late']);
    faults.answer({ do: 'heal', all: true });
    command({ kind: 'reorder', message: 'thing.said', by: '50ms', from: 'node.n1.>', count: 1 }, { id: 'overtaken' });
    for (const word of ['first', 'second']) externalActors.n1.send(externalActors.n3.address, 'thing.said', word);
    time.advance(10);
    expect(bodies('n3')).toEqual(['second', 'first']);
    command({ kind: 'hold', to: 'node.n3.>' }, { id: 'held' });
    externalActors.n1.send(externalActors.n3.address, 'thing.said', 'held');
    time.advance(1_000);
    expect(bodies('n3')).toEqual([]);
    faults.answer({ do: 'heal', ids: ['held'] });
    time.advance(1);
    expect(bodies('n3')).toEqual(['held']);
  });

  test('a link is slow', () => {
    command({ kind: 'slow', between: ['east', 'west'], by: '1s' });
    expect([isReachable('n1', 'n2'), isReachable('n1', 'n3')]).toEqual([true, false]);
    time.advance(100);
    expect(externalActors.n3.takeReceived()).toHaveLength(1);
  });

  test('a link ends at a process, also at one that is down, and other processes of its machine are reachable', () => {
    const isDelivered = () => {
      let dropped = 0;
      const stop = engine.record({ dropped: () => dropped++ });
      externalActors.n3.send('c.node.n1.kubelet', 'thing.said', 1);
      time.advance(2);
      stop();
      return dropped === 0;
    };
    engine.crash('c.node.n1.kubelet');
    expect(command({ kind: 'cut', a: 'node.n1.kubelet', b: ['west', 'n2'] })).not.toHaveProperty('missingEnds');
    engine.restart('c.node.n1.kubelet');
    expect([isDelivered(), isReachable('n3', 'n1')]).toEqual([false, true]);
    faults.answer({ do: 'heal', all: true });
    expect(isDelivered()).toBe(true);
    expect(command({ kind: 'cut', a: 'node.n1.kublet', b: '*' }, { id: 'f2' })).toMatchObject({
      missingEnds: ['node.n1.kublet'],
      near: 'c.node.n1.kubelet',
    });
  });

  test('the disk and the machine of a process that is down can still be damaged', () => {
    engine.inject('c.node.n1.kubelet', 'do', { do: 'append', file: 'wal', record: 1 });
    engine.inject('c.node.n1.kubelet', 'do', { do: 'sync' });
    time.advance(10);
    engine.crash('c.node.n1.kubelet');
    expect(command({ kind: 'decay', whom: 'node.n1.kubelet' })).toMatchObject({
      met: ['c.node.n1.kubelet: record 0 of wal'],
    });
    expect(command({ kind: 'disk', whom: 'node.n1.kubelet', full: true }, { id: 'f2' })).toMatchObject({ met: ['n1'] });
  });

  test('processes crash by pattern, each as a whole, and external actors are not affected', () => {
    expect(command({ kind: 'crash', whom: 'node.*.>' })).toMatchObject({ touched: 2, did: 'done' });
    expect(engine.actors('c.node.n1.>')).toEqual(['c.node.n1.voice']);
    expect(command({ kind: 'restart', whom: 'node.n1.kubelet' }, { id: 'f2' })).toMatchObject({ touched: 1 });
    expect(engine.inspectActor('c.node.n1.kubelet')?.isAlive).toBe(true);
  });

  test('a fault without a target affects nothing, and names the closest existing address', () => {
    expect(command({ kind: 'crash', whom: 'node.n1.kublet' })).toMatchObject({
      touched: 0,
      near: 'c.node.n1.kubelet',
    });
  });

  test('a pause ends after its time, by command, and with the last of several pauses', () => {
    const pausedUntil = () => {
      engine.inject('c.node.n1.kubelet', 'thing.said', 1);
      time.advance(1);
      return engine.inspectActor('c.node.n1.kubelet')?.inbox.length;
    };
    command({ kind: 'pause', whom: 'here' }, { id: 'p1', forMs: 3_000 });
    command({ kind: 'pause', whom: 'node.n1.kubelet' }, { id: 'p2', forMs: 9_000 });
    expect(pausedUntil()).toBe(1);
    expect(command({ kind: 'pause', whom: 'there' }, { id: 'p0' })).toMatchObject({ met: [] });
    faults.answer({ do: 'heal', ids: ['p2'] });
    expect(pausedUntil()).toBe(2);
    time.advance(300);
    expect(pausedUntil()).toBe(0);
    command({ kind: 'pause', whom: 'node.n1.>' }, { id: 'p3' });
    expect(pausedUntil()).toBe(1);
    faults.answer({ do: 'heal', all: true });
    time.advance(1);
    expect(pausedUntil()).toBe(0);
  });

  test('machines of this host lose their power, and get it back when the last fault has ended', () => {
    expect(command({ kind: 'crash', whom: '*' }, { forMs: 1_000 })).toMatchObject({ met: ['n1', 'n2', 'n3'] });
    command({ kind: 'crash', whom: 'n1' }, { id: 'f2', forMs: 2_000 });
    expect(engine.isUp('n1')).toBe(false);
    expect(command({ kind: 'restart', whom: 'node.n1.kubelet' }, { id: 'f5' })).toMatchObject({
      did: 'refused',
      what: 'node.n1.kubelet is on n1, which is powered off',
    });
    time.advance(101);
    expect([engine.isUp('n1'), engine.isUp('n2')]).toEqual([false, true]);
    expect(engine.inspectActor('c.node.n2.kubelet')?.isAlive).toBe(true);
    time.advance(101);
    expect(engine.isUp('n1')).toBe(true);
    command({ kind: 'crash', whom: 'n1' }, { id: 'f3', isForever: true });
    expect(command({ kind: 'restart', whom: 'n1' }, { id: 'f4' })).toMatchObject({ did: 'done', met: ['n1'] });
    expect(engine.isUp('n1')).toBe(true);
    expect(faults.inForce()).toEqual([]);
    expect(faults.endedFaultIds).toContain('f3');
  });

  test('a milder fault of a disk does not hide a worse one, and an offset keeps what a drift has gained', () => {
    command({ kind: 'disk', whom: 'n1', fsync: '200ms' }, { id: 'd1' });
    command({ kind: 'disk', whom: 'n1', fsync: '5ms' }, { id: 'd2' });
    expect(engine.machines().find(({ name }) => name === 'n1')?.disk.fsyncMs).toBe(200);
    command({ kind: 'skew', whom: 'n1', drift: '100000ppm' }, { id: 'c1' });
    time.advance(1000);
    command({ kind: 'skew', whom: 'n1', ahead: '1m' }, { id: 'c2' });
    expect((externalActors.n1.self.now() - engine.now()) / 1000).toBeCloseTo(61);
  });

  test('a held message does not meet a cut that is healed with the hold', () => {
    command({ kind: 'hold', between: ['n1', 'n2'] });
    expect(isReachable('n1', 'n2')).toBe(false);
    command({ kind: 'cut', a: 'n1', b: 'n2' }, { id: 'f2' });
    faults.answer({ do: 'heal', all: true });
    time.advance(2);
    expect(externalActors.n2.takeReceived()).toHaveLength(1);
  });

  test('disks and clocks get their old settings back when the last fault has ended', () => {
    engine.setDisk('n1', { fsyncMs: 7 });
    const disk = () => engine.machines().find(({ name }) => name === 'n1')?.disk;
    command({ kind: 'disk', whom: 'n1', fsync: '200ms' }, { id: 'd1' });
    command({ kind: 'disk', whom: 'n1', failure: 'no space', tearsWrites: true }, { id: 'd2' });
    expect(disk()).toMatchObject({ fsyncMs: 200, failure: 'no space', tearsWrites: true });
    faults.answer({ do: 'heal', ids: ['d1'] });
    expect(disk()).toMatchObject({ fsyncMs: 7, failure: 'no space' });
    faults.answer({ do: 'heal', ids: ['d2'] });
    expect(disk()).toEqual({ fsyncMs: 7, failure: undefined, tearsWrites: false });
    const clock = () => Math.round(externalActors.n1.self.now() - engine.now());
    command({ kind: 'skew', whom: 'n1', ahead: '1m' }, { id: 'c1' });
    command({ kind: 'skew', whom: 'n1', behind: '5s' }, { id: 'c2' });
    expect(clock()).toBe(-5_000);
    faults.answer({ do: 'heal', ids: ['c2'] });
    expect(clock()).toBe(60_000);
    faults.answer({ do: 'heal', ids: ['c1'] });
    expect(clock()).toBe(0);
  });
});

describe('faults of single actors', () => {
  /** Starts a container, and returns the messages that it gets. */
  const container = (name: string, pod: string) => {
    const input = { pod, namespace: 'shop', pause: `c.node.n1.${pod}.pause`, config: { name } };
    engine.spawn(`c.node.n1.${pod}.${name}`, 'container', input, { machine: 'n1' });
  };
  const received = (address: string) => (engine.inspectActor(address)?.state as { heard: string[] } | undefined)?.heard;

  test('a program hangs, leaks and fails its probes, selected by its pod, until the last fault of that kind has ended', () => {
    container('web', 'a');
    container('log', 'a');
    container('web', 'b');
    const whom = 'shop/pod/a';
    const match = '/live';
    expect(command({ kind: 'hang', whom, container: 'web' }, { forMs: 5_000 })).toMatchObject({
      did: 'begun',
      met: ['c.node.n1.a.web'],
    });
    command({ kind: 'failProbes', whom, match }, { id: 'p1' });
    command({ kind: 'failProbes', whom, match: '/ready' }, { id: 'p2' });
    command({ kind: 'leak', whom: 'n1', rate: '2Ki/s' }, { id: 'l1' });
    time.advance(600);
    faults.answer({ do: 'heal', ids: ['p1'] });
    time.advance(1);
    expect(received('c.node.n1.a.web')).toEqual([
      'container.hang',
      'probe.fail {"match":"/live"}',
      'probe.fail {"match":"/ready"}',
      'memory.leak {"bytesPerSecond":2048}',
      'container.resume',
      'probe.recover',
      'probe.fail {"match":"/ready"}',
    ]);
    expect(received('c.node.n1.a.log')).not.toContain('container.hang');
    expect(received('c.node.n1.b.web')).toEqual(['memory.leak {"bytesPerSecond":2048}']);
    expect(command({ kind: 'hang', whom: 'pod/a' }, { id: 'h2' })).toMatchObject({ met: [] });
  });

  test('a restarted actor has its fault no more, and gets no message about its end', () => {
    container('web', 'a');
    command({ kind: 'hang', whom: 'shop/pod/a' });
    engine.restart('c.node.n1.a.web');
    faults.answer({ do: 'heal', all: true });
    time.advance(1);
    expect(received('c.node.n1.a.web')).toEqual([]);
  });

  test('a fault of an earlier incarnation does not return when the same fault ends for the present one', () => {
    container('web', 'a');
    command({ kind: 'hang', whom: 'shop/pod/a' }, { id: 'before' });
    engine.restart('c.node.n1.a.web');
    command({ kind: 'hang', whom: 'shop/pod/a' }, { id: 'now' });
    faults.answer({ do: 'heal', ids: ['now'] });
    time.advance(1);
    expect(received('c.node.n1.a.web')).toEqual(['container.hang', 'container.resume']);
  });
});

test('a host that joins later takes over the faults of others for the time that is left, and none that are over', () => {
  command({ kind: 'cut', a: 'n1', b: 'n2' }, { id: 'timed', forMs: 60_000 });
  command({ kind: 'cut', a: 'n1', b: 'n3' }, { id: 'leased' });
  command({ kind: 'cut', a: 'n2', b: 'n3' }, { id: 'ended' });
  time.advance(3_000);
  const late = new HostFaults({ engine, host: 'there', inventory: () => inventory, time });
  late.adoptFrom(faults.inForce(), faults.endedFaultIds);
  expect(ids(late.inForce())).toEqual(['timed', 'leased', 'ended']);
  expect(late.inForce()[0]?.leftMs).toBeLessThan(30_100);
  expect(late.inForce()[1]?.leaseLeftMs).toBeLessThan(7_001);
  faults.answer({ do: 'heal', ids: ['ended'] });
  late.adoptFrom(faults.inForce(), faults.endedFaultIds);
  expect(ids(late.inForce())).toEqual(['timed', 'leased']);
  // A fault that has ended here does not begin again.
  faults.adoptFrom([...late.inForce(), { ...(late.inForce()[0] as FaultReport), id: 'ended' }], []);
  expect(ids(faults.inForce())).toEqual(['timed', 'leased']);
  time.advance(4_000);
  // The lease is nearly over, so the commander may be gone.
  const later = new HostFaults({ engine, host: 'there', inventory: () => inventory, time });
  later.adoptFrom(late.inForce(), late.endedFaultIds);
  expect(later.inForce()).toEqual([]);
  for (const one of [late, later]) one.stop();
});

test('all effects of faults are recorded as inputs, so that the run can be played again', () => {
  command({ kind: 'cut', a: 'n1', b: 'n2' }, { forMs: 5_000 });
  isReachable('n1', 'n2');
  time.advance(1_000);
  isReachable('n1', 'n2');
  const verbs = inputs.map(({ deed }) => ('do' in deed ? deed.do : deed.say));
  expect(verbs.filter((verb) => verb !== 'send')).toEqual(['fault', 'tellFault', 'lift', 'tellFault']);
});

describe('an invalid fault is refused with the field and the fix, and nothing is done', () => {
  test.each<[object, string, string, string]>([
    [{ kind: 'cutt', a: 'n1', b: 'n2' }, 'fault.kind', 'there is no kind "cutt"', 'did you mean "cut"?'],
    [
      { kind: 'cut', b: 'n1' },
      'fault.a',
      'is missing',
      'give a machine, a zone, a host, an address, or a list of them',
    ],
    [{ kind: 'cut', a: 'n1', b: 'nn2' }, 'fault.b', 'there is no machine, zone or host "nn2"', 'did you mean "n2"?'],
    [{ kind: 'slow', between: ['n1', 'n2'], by: 3 }, 'fault.by', 'is 3', 'give a duration such as 40s, 500ms or 1m30s'],
    [{ kind: 'lose', shre: 1 }, 'fault.shre', 'there is no such field', 'did you mean "share"?'],
    [{ kind: 'lose', share: '200%' }, 'fault.share', 'is "200%"', 'give a percentage such as 5%'],
    [{ kind: 'lose', from: 'node.n4.kubelet' }, 'fault.from', 'there is no machine "n4"', 'did you mean "n1"?'],
    [
      { kind: 'lose', to: 'mastr.etcd.0' },
      'fault.to',
      '"mastr.etcd.0" is not an address in this cluster',
      'did you mean "master.etcd.0"?',
    ],
    [
      { kind: 'lose', to: 'a..b' },
      'fault.to',
      '"a..b" is not an address',
      'write one such as node.NODE.kubelet or master.scheduler.0',
    ],
    [{ kind: 'lose', oneWay: true }, 'fault.oneWay', 'only applies to a link', 'give its two ends as between'],
    [
      { kind: 'crash', whom: 'n1', silent: true },
      'fault.silent',
      'only applies to a process; powering off a machine already implies it',
      'remove it',
    ],
    [
      { kind: 'crash', whom: 'n1', afterFileCalls: 2 },
      'fault.afterFileCalls',
      '--after-file-calls only applies to a pod',
      'remove it, or choose another target',
    ],
    [{ kind: 'pause' }, 'fault.whom', 'is missing', 'give a string'],
    [
      { kind: 'disk', whom: 'n1' },
      'fault',
      'a disk does nothing without parameters',
      'add fsync, failure, full or tearsWrites',
    ],
    [
      { kind: 'skew', whom: 'n1', ahead: '1s', behind: '1s' },
      'fault.behind',
      'a clock is ahead or behind, not both',
      'remove one of them',
    ],
    [{ kind: 'skew', whom: 'zone/est', drift: '3ppm' }, 'fault.whom', 'there is no zone "est"', 'did you mean "east"?'],
  ])('%j', (fault, field, what, fix) => {
    expect(command(fault as FaultSpec)).toEqual({ host: 'here', did: 'refused', field, what, fix });
    expect(faults.inForce()).toEqual([]);
  });

  test('a name that several things have is refused', () => {
    const twice = {
      ...inventory,
      machines: new Map([...inventory.machines, ['east', { zone: 'west', hosts: ['here'] }]]),
    };
    const other = new HostFaults({ engine, host: 'here', inventory: () => twice, time });
    expect(other.answer({ do: 'fault', command: { fault: { kind: 'cut', a: 'east', b: '*' } } })).toMatchObject({
      field: 'fault.a',
      what: '"east" is a machine and a zone',
      fix: 'write machine/east or zone/east',
    });
  });

  test.each<[object, string]>([
    [{ do: 'brake' }, 'do'],
    [{ do: 'heal' }, 'ids'],
    [{ do: 'fault' }, 'fault.kind'],
    [{ do: 'fault', command: { fault: { kind: 'crash', whom: 'node.n1.kubelet' }, forMs: 5 } }, 'command.forMs'],
    [{ do: 'fault', command: { fault: { kind: 'cut', a: 'n1', b: '*' }, forMs: 0 } }, 'command.forMs'],
    [
      { do: 'fault', command: { fault: { kind: 'cut', a: 'n1', b: '*' }, forMs: 5, isForever: true } },
      'command.isForever',
    ],
    [{ do: 'fault', command: { id: 'a.b', fault: { kind: 'cut', a: 'n1', b: '*' } } }, 'command.id'],
  ])('%j', (request, field) => {
    expect(faults.answer(request)).toMatchObject({ did: 'refused', field });
  });
});
