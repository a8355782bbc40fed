/** Tests what a host reports and logs about its faults, and that it leaves no timer and no blocked run behind. */

import { describe, expect, test } from 'vitest';
import type { FaultBoundary } from '../../engine/core/faults.ts';
import type { Engine } from '../../engine/engine.ts';
import { scheduleAt } from '../schedule-at.ts';
import { inventory, SmallHost, specOf } from '../testing/small-host.ts';
import { TestTime } from '../testing/test-time.ts';
import type { FaultReport } from './fault-requests.ts';
import { HostFaults } from './host-faults.ts';

function reportingHost(names = inventory) {
  const host = new SmallHost();
  const { engine } = host;
  const time = new TestTime();
  const lines: string[] = [];
  const bands: FaultBoundary[] = [];
  const plannedEnds = new Set<() => void>();
  const callAt = (_: number, call: () => void) => {
    plannedEnds.add(call);
    return () => void plannedEnds.delete(call);
  };
  engine.record({ faultReported: (_what, _atMs, band) => band && bands.push(band) });
  const log = (line: string) => lines.push(line);
  const faults = new HostFaults({ engine, host: 'local', inventory: () => names, time, callAt, log });
  const command = (id: string, line: string, fields: object = {}) =>
    faults.answer({ do: 'fault', command: { id, by: 'me', fault: specOf(line), ...fields } });
  return { host, faults, command, time, lines, bands, plannedEnds };
}

test('a host logs every fault, and marks in the run those that last or have met something', () => {
  const { host, faults, command, lines, bands } = reportingHost();
  host.start('etcd', 'c.master.etcd.0');
  command('met', 'crash etcd');
  command('missed', 'crash dns');
  command('node', 'cut n1');
  command('server', 'cut master-0');
  faults.answer({ do: 'heal', ids: ['node'] });
  expect(lines).toEqual([
    'crash etcd: 1 here (met, by me)',
    'crash dns: 0 here (missed, by me)',
    'begins: cut n1 and everything (node, by me)',
    'begins: cut master-0 and everything (server, by me)',
    'ends: cut n1 and everything (node): it was healed',
  ]);
  expect(bands.map(({ id, is, isOnApiPath = false }) => [id, is, isOnApiPath].join(' '))).toEqual([
    'met once false',
    'node begin false',
    'server begin true',
    'node end false',
  ]);
  expect(faults.endedFaultIds).toEqual(['node']);
});

test('a fault that is healed, or whose host stops, leaves no timer', () => {
  const { faults, command, time, plannedEnds } = reportingHost();
  for (const id of ['healed', 'stopped']) command(id, 'cut n1', { forMs: 5000, isLeased: true });
  faults.answer({ do: 'heal', ids: ['healed'] });
  expect(plannedEnds.size).toBe(1);
  time.advance(5000);
  faults.stop();
  expect([plannedEnds.size, faults.inForce()]).toEqual([0, []]);
  command('stopped', 'cut n1', { isForever: true });
  time.advance(60_000);
  expect(faults.inForce()).toHaveLength(1);
});

test('repeating a command gives no lease to a fault without one', () => {
  const { faults, command, time } = reportingHost();
  for (let i = 0; i < 2; i++) command('a', 'cut n1', { forMs: 90_000 });
  time.advance(60_000);
  expect(faults.inForce()).toMatchObject([{ leftMs: 90_000 }]);
  expect(faults.inForce()[0]).not.toHaveProperty('leaseLeftMs');
});

test('a host finds the containers of pods', () => {
  const { host, faults } = reportingHost();
  const { main, proxy } = host.startPod('n1', 'web');
  const found = { 'pod/web': [main, proxy], 'pod/gone': [] };
  expect(faults.answer({ do: 'find', pods: Object.keys(found) })).toEqual({ host: 'local', did: 'find', found });
});

test.each([
  [null, 'do', 'is undefined'],
  [{ do: 'find', pods: [] }, 'find.pods', 'is []'],
  [{ do: 'heal', ids: [1] }, 'ids', 'is missing'],
  [
    { do: 'fault', command: { fault: specOf('reset n1'), isForever: true } },
    'command.isForever',
    'a reset is instantaneous',
  ],
  [
    { do: 'fault', command: { fault: specOf('crash dns'), forMs: 1 } },
    'command.forMs',
    'a crashed process is restarted automatically',
  ],
])('the request %j is refused', (request, field, what) => {
  expect(reportingHost().faults.answer(request)).toMatchObject({ did: 'refused', field, what });
});

test.each([
  ['crash n9', inventory, 0],
  ['crash n9', { ...inventory, groups: new Map() }, 1],
  ['cut n9', inventory, 1],
])(
  "another host's %s is logged as impossible, unless its machine may be of a node group: case %#",
  (line, names, count) => {
    const { faults, lines } = reportingHost(names);
    faults.adoptFrom([{ id: 'a', fault: specOf(line), words: line, isForever: true } as FaultReport], []);
    expect(lines).toEqual(Array(count).fill(expect.stringContaining('cannot be applied here')));
  },
);

describe('a call at a time of the run', () => {
  /** Plans a call for 1000 ms in a run that only moves when the test moves it. */
  function planned(speed: number | 'max', call = () => {}) {
    const run = { nowMs: 400, reachableMs: 400, isBlocked: false, waitsMs: [] as number[], check: () => {} };
    const engine = {
      now: () => run.nowMs,
      time: { pace: { speed } },
      catchUp: () => Object.assign(run, { nowMs: run.reachableMs }),
      blockAt: () => {
        run.isBlocked = true;
        return { release: () => Object.assign(run, { isBlocked: false }) };
      },
    };
    const wait = (ms: number, check: () => void) => {
      run.waitsMs.push(ms);
      run.check = check;
      return () => void Object.assign(run, { check: () => {} });
    };
    const cancel = scheduleAt(engine as unknown as Engine, { now: () => 0, wait }, 1000, call);
    const reach = (reachableMs: number) => Object.assign(run, { reachableMs }).check();
    return { run, cancel, reach };
  }

  test.each([
    [1, [250, 100]],
    [10, [60, 10]],
    ['max', [5, 5]],
  ] as const)('at speed %s is made while the run is blocked there, and then lets it go on', (speed, waitsMs) => {
    const wasBlocked: boolean[] = [];
    const { run, reach } = planned(speed, () => void wasBlocked.push(run.isBlocked));
    reach(900);
    expect(wasBlocked).toEqual([]);
    reach(999.999);
    expect([wasBlocked, run.isBlocked, run.waitsMs]).toEqual([[true], false, waitsMs]);
  });

  test('lets the run go on if it is cancelled, and is not made', () => {
    let calls = 0;
    const { run, cancel, reach } = planned(1, () => calls++);
    reach(900);
    cancel();
    reach(1000);
    expect([calls, run.isBlocked]).toEqual([0, false]);
  });

  test('lets the run go on if it fails', () => {
    const { run, reach } = planned(1, () => {
      throw new Error('the run has failed');
    });
    reach(1000);
    expect(run.isBlocked).toBe(false);
  });
});
