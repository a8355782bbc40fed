/** Tests what follows a run for all invariants: etcd's data, faults, leaders and forbidden writes. */

import { describe, expect, test } from 'vitest';
import { compact } from '../../../actors/control-plane/etcd/store/compaction.ts';
import { emptyMvcc, type Mvcc, putVersion } from '../../../actors/control-plane/etcd/store/mvcc.ts';
import type { RecordedInput } from '../../../engine/core/engine-input.ts';
import type { EndedActor, SpawnedActor } from '../../../engine/core/recorder.ts';
import type { Engine } from '../../../engine/engine.ts';
import { fastForwardLogs } from '../../../protocol/fast-forward.ts';
import type { Message } from '../../../protocol/message.ts';
import { CommittedLog } from './committed-log.ts';
import { EtcdView } from './etcd-view.ts';
import { FaultFreePeriods } from './fault-free-periods.ts';
import { ForbiddenWrites } from './forbidden-writes.ts';
import { LeaderLeases, schedulerLease } from './leader-leases.ts';
import { OpenRequests } from './open-requests.ts';
import { RecentValues } from './recent-values.ts';
import { objectOf, ownedBy, podOf } from './testing/made-up-objects.ts';

function put(store: Mvcc, key: string): void {
  putVersion(store, key, podOf('a'), 0, 1);
  store.revision++;
}

describe("the view of etcd's data", () => {
  function viewOfTwoMembers() {
    const stores: Record<string, Mvcc> = { one: emptyMvcc(), two: emptyMvcc() };
    const selfOf = (address: string) => ({ state: { store: { mvcc: stores[address] } } });
    const engine = { isFastForwarding: false, statistics: { steps: 0 }, selfOf };
    const view = new EtcdView();
    for (const address of ['one', 'two']) view.handleSpawned({ kind: 'etcd', address } as SpawnedActor);
    view.handleSpawned({ kind: 'kubelet', address: 'other' } as SpawnedActor);
    const keys: string[] = [];
    const read = () => view.read(engine as unknown as Engine, ({ key }) => keys.push(key));
    return { one: stores.one as Mvcc, two: stores.two as Mvcc, engine, view, keys, read };
  }

  test('has each write of an object once, from the living member that is ahead', () => {
    const { one, two, view, keys, read } = viewOfTwoMembers();
    for (const store of [one, two]) put(store, '/registry/pods/default/a');
    for (const key of ['compact_rev_key', '/registry/pods/default/b']) put(two, key);
    read();
    expect(view.log.newest).toBe(two);
    put(two, '/registry/pods/default/c');
    view.handleEnded({ address: 'two' } as EndedActor);
    read();
    expect(keys).toEqual(['default/a', 'default/b']);
  });

  test('is skipped only while the run fast-forwards and no actor does anything', () => {
    const { engine, read } = viewOfTwoMembers();
    expect([read(), read()]).toEqual([true, true]);
    engine.isFastForwarding = true;
    expect([read(), read()]).toEqual([true, false]);
    engine.statistics.steps++;
    expect([read(), read()]).toEqual([true, false]);
  });

  test.each([
    [900, 1000, false],
    [1200, 3000, false],
    [1200, 1500, true],
  ])('forgets compacted changes only in bulk: %i of %i', (compacted, count, isForgotten) => {
    const store = emptyMvcc();
    const log = new CommittedLog();
    const members = new Map([['one', store]]);
    for (let i = 0; i < count; i++) put(store, 'key');
    log.read(members, () => {});
    compact(store, compacted);
    log.read(members, () => {});
    expect(log.changes).toHaveLength(isForgotten ? store.changes.length : count);
  });
});

describe('the periods without faults', () => {
  const actor = (kind: string, fields: object = {}) =>
    ({ address: kind, kind, machine: 'n1', parent: '', ...fields }) as SpawnedActor & EndedActor;
  const input = (verb: string, machine: string) =>
    ({ deed: { do: verb, args: [machine] } }) as unknown as RecordedInput;

  function afterEnd(kind: string, reason: string, parent = ''): FaultFreePeriods {
    const periods = new FaultFreePeriods();
    periods.handleSpawned(actor(kind, { parent }), 0);
    periods.handleEnded(actor(kind, { parent, reason }));
    return periods;
  }

  test('begin a minute after the last of all faults has ended', () => {
    const periods = new FaultFreePeriods();
    expect(periods.isFaultFree(0)).toBe(true);
    for (const id of ['a', 'b']) periods.recordFault(1000, { id, is: 'begin' });
    periods.recordFault(2000, { id: 'a', is: 'end' });
    expect([periods.isHealed, periods.isFaultFree(900_000)]).toEqual([false, false]);
    periods.recordFault(3000, { id: 'b', is: 'end' });
    periods.recordFault(4000, { id: 'c', is: 'once' });
    expect(periods).toMatchObject({ isHealed: true, lastFaultMs: 4000 });
    expect([periods.isFaultFree(64_000), periods.isFaultFree(64_001)]).toEqual([false, true]);
  });

  test.each([
    ['kubelet', 'crashed', '', false, []],
    ['container', 'crashed', '', false, []],
    ['kubelet', 'stopped', '', false, ['kubelet']],
    ['kubelet', 'done', '', false, ['kubelet']],
    ['etcd', 'stopped', '', false, ['etcd']],
    ['etcd', 'done', '', true, []],
    ['traffic', 'stopped', '', true, []],
    ['container', 'crashed', 'runtime', true, []],
  ])('after a %s has ended as %s, with the parent "%s"', (kind, reason, parent, isHealed, stopped) => {
    const periods = afterEnd(kind, reason, parent);
    expect(periods).toMatchObject({ isHealed, stopped });
    expect(periods.isFaultFree(0)).toBe(stopped.length === 0);
    periods.handleSpawned(actor(kind), 5000);
    expect(periods).toMatchObject({ isHealed: true, lastFaultMs: stopped.length === 0 ? -Infinity : 5000 });
  });

  test.each(['crashed', 'stopped'])('nobody misses a process that has %s on a machine that is removed', (reason) => {
    const periods = afterEnd('kubelet', reason);
    periods.handleInput(input('remove', 'n2'));
    periods.handleInput(input('powerOn', 'n1'));
    expect(periods.isHealed).toBe(false);
    periods.handleInput(input('remove', 'n1'));
    periods.handleEnded(actor('kubelet', { reason }));
    expect(periods.isHealed).toBe(true);
  });
});

describe('a leader works steadily', () => {
  function renew(leases: LeaderLeases, holderIdentity: string, atMs: number, fields: object = {}): void {
    const now = objectOf('lease', { spec: { holderIdentity } });
    const write = { resource: 'leases.coordination.k8s.io', key: schedulerLease, revision: 2, now, before: undefined };
    leases.handleWrite({ ...write, ...fields }, atMs);
  }

  test.each([
    ['one', 6000, 1000],
    ['one', 6001, 6001],
    ['two', 2000, 2000],
  ])('if %s renews the Lease of one at %i ms: since %i ms', (holder, atMs, sinceMs) => {
    const leases = new LeaderLeases();
    expect(leases.steadySince(schedulerLease, 0)).toBe(Infinity);
    renew(leases, 'one', 1000);
    renew(leases, holder, atMs);
    for (const fields of [{ resource: 'configmaps' }, { now: undefined }, { key: 'other' }])
      renew(leases, 'nobody', atMs, fields);
    expect([leases.holderOf(schedulerLease), leases.holderOf('other')]).toEqual([holder, '']);
    expect([5000, 5001].map((ms) => leases.steadySince(schedulerLease, atMs + ms))).toEqual([sinceMs, Infinity]);
  });

  test('while the run leaves its renewals out', () => {
    const leases = new LeaderLeases();
    renew(leases, 'one', 1000);
    leases.handleLog(fastForwardLogs.began, 2000);
    leases.handleLog('something else', 3000);
    expect(leases.steadySince(schedulerLease, 90_000)).toBe(1000);
    leases.handleLog(fastForwardLogs.ended, 90_000);
    leases.handleLog('something else', 94_000);
    expect([95_000, 95_001].map((ms) => leases.steadySince(schedulerLease, ms))).toEqual([1000, Infinity]);
  });
});

describe('a controller is hindered', () => {
  const owned = podOf('a', { metadata: ownedBy('ReplicaSet', 'web') });
  const forbidden = { reason: 'Forbidden' };

  function write(writes: ForbiddenWrites, verb: string, reply: string, status?: object, object: object = owned): void {
    const request = { type: verb, from: 'manager', request: 1, body: { resource: 'pods', object } };
    writes.delivered[verb]?.(request as Message, 'server');
    writes.delivered[reply]?.({ type: reply, request: 1, body: { status } } as Message, 'manager');
  }

  test.each([
    [forbidden, true],
    [{ reason: 'InternalError', message: 'failed calling webhook "strict"' }, true],
    [{ reason: 'Invalid', message: "ValidatingAdmissionPolicy 'strict' denied request" }, true],
    [{ reason: 'Conflict', message: 'the object has been modified' }, false],
  ])('by the refusal %j: %s', (status, isHindered) => {
    const writes = new ForbiddenWrites();
    write(writes, 'object.create', 'request.refused', status);
    expect(['web', 'a', undefined].map((uid) => writes.isHindered(uid))).toEqual([isHindered, false, false]);
  });

  test('until the same kind of write succeeds', () => {
    const writes = new ForbiddenWrites();
    write(writes, 'object.create', 'request.refused', forbidden, {});
    write(writes, 'object.create', 'request.refused', forbidden);
    write(writes, 'object.replace', 'request.succeeded');
    write(writes, 'object.create', 'request.expired');
    expect(writes.isHindered('web')).toBe(true);
    write(writes, 'object.create', 'request.succeeded');
    expect(writes.isHindered('web')).toBe(false);
  });
});

test('the note on a request is returned once, for its own client and number', () => {
  const open = new OpenRequests<string>();
  open.add({ from: 'one', request: 1 }, 'first');
  open.add({ from: 'one', request: 2 }, 'second');
  expect(open.take('two', 1)).toBeUndefined();
  expect([2, 1, 1].map((request) => open.take('one', request))).toEqual(['second', 'first', undefined]);
});

test('a value is known for a minute after it was replaced', () => {
  const values = new RecentValues();
  values.set('a', 9, 0);
  values.set('a', 1, 10_000);
  values.set('a', 5, 20_000);
  const rangeAt = (atMs: number) => [values.smallest('a', atMs), values.largest('a', atMs)].join(' to ');
  expect([70_000, 70_001, 80_001].map(rangeAt)).toEqual(['1 to 9', '1 to 5', '5 to 5']);
  values.delete('a');
  expect(values.largest('a', 90_000)).toBeUndefined();
});
