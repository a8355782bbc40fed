/** Holds the healthy core against a judge that tries every set of members, on drawn faults. */

import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { FaultReach } from '../../play/fault-record.ts';
import { phasesOf, type TimedFault, withDowntime } from './healthy-core.ts';
import type { Party, ServedSystem } from './pod-lives.ts';

const forever = Number.POSITIVE_INFINITY;

function partyOf(name: string): Party {
  const runs = [{ fromMs: 0, untilMs: forever, hasExited: false }];
  return {
    name,
    podUid: name,
    machine: `node-${name}`,
    createdMs: 0,
    deletedMs: forever,
    runs,
    delays: [],
    starts: [],
  };
}

function systemOf(names: readonly string[]): ServedSystem {
  return { members: names.map(partyOf), clients: partyOf('clients'), others: [] };
}

interface Drawn {
  readonly effect: FaultReach['effect'];
  readonly at: readonly string[];
  readonly to?: readonly string[];
}

function faultOf({ effect, at, to }: Drawn, fromMs = 1000, untilMs = forever): TimedFault {
  const endsOf = (names: readonly string[]) => names.map((podUid) => ({ podUid }));
  return { what: effect, fromMs, untilMs, reach: { effect, at: endsOf(at), ...(to && { to: endsOf(to) }) } };
}

function drawnCases(names: string[]) {
  const some = fc.subarray([...names, 'clients'], { minLength: 1, maxLength: names.length - 1 });
  const ofMember = fc.record({
    effect: fc.constantFrom('stops', 'breaks', 'slows'),
    at: fc.subarray(names, { minLength: 1, maxLength: 1 }),
  });
  const ofLink = fc.record({ effect: fc.constantFrom('cuts', 'cuts', 'disturbs'), at: some, to: some });
  return fc.record({ names: fc.constant(names), drawn: fc.array(fc.oneof(ofMember, ofLink), { maxLength: 3 }) });
}

/** Returns whether some majority is whole, and whether one is that the other members cannot get in the way of. */
function judge(names: readonly string[], drawn: readonly Drawn[]) {
  const has = (name: string, effect?: string) =>
    drawn.some((one) => one.to === undefined && one.at.includes(name) && (effect ?? one.effect) === one.effect);
  const between = (a: string, b: string) =>
    drawn.filter(
      ({ at, to = [] }) => a !== b && ((at.includes(a) && to.includes(b)) || (at.includes(b) && to.includes(a))),
    );
  const sets = Array.from({ length: 2 ** names.length }, (_, bits) => names.filter((_, i) => (bits >> i) & 1));
  const reaches = (name: string, set: readonly string[]) =>
    [...set, 'clients'].every((other) => between(name, other).length === 0);
  const cores = sets.filter(
    (set) => 2 * set.length > names.length && set.every((one) => !has(one) && reaches(one, set)),
  );
  const isOutOfTheWay = (name: string, core: readonly string[]) =>
    has(name, 'stops') ||
    core.every((other) => between(name, other).some(({ effect }) => effect === 'cuts')) ||
    (has(name, 'breaks') && !has(name, 'slows') && reaches(name, core));
  const isClean = (core: readonly string[]) => names.every((name) => core.includes(name) || isOutOfTheWay(name, core));
  return { hasMajority: cores.length > 0, isClean: cores.some(isClean) };
}

test('service is demanded only of a whole majority, and of a plain Raft exactly if the rest is out of its way', async () => {
  const seen = new Set<string | undefined>();
  const cases = fc.oneof(drawnCases(['a', 'b', 'c']), drawnCases(['a', 'b', 'c', 'd', 'e']));
  const agrees = fc.property(cases, ({ names, drawn }) => {
    const faults = drawn.map((one) => faultOf(one));
    const { demand } = phasesOf(systemOf(names), faults, 2000).at(-1) ?? {};
    const { hasMajority, isClean } = judge(names, drawn);
    seen.add(demand);
    if (demand !== undefined) expect(hasMajority).toBe(true);
    expect(demand === 'nothing' || demand === 'minority').toBe(isClean);
  });
  await fc.assert(agrees, { numRuns: 3000 });
  expect(seen.size).toBe(5);
});

test('a member that was cut off joins the core only once its lost packets have arrived', () => {
  const cut = faultOf({ effect: 'cuts', at: ['a'], to: ['b', 'c'] }, 10_000, 40_000);
  const cutOff = { ...cut, reach: { ...(cut.reach as FaultReach), lingersMs: 30_000 } };
  const paused = faultOf({ effect: 'stops', at: ['b'] }, 45_000);
  const phases = phasesOf(systemOf(['a', 'b', 'c']), [cutOff, paused], 100_000);
  expect(phases.map(({ fromMs, demand, isNewTrouble }) => [fromMs / 1000, demand, isNewTrouble])).toEqual([
    [0, 'nothing', false],
    [10, 'minority', true],
    [40, 'minority', false],
    [45, undefined, true],
    [70, 'minority', false],
  ]);
});

test('nobody is blamed while a pod that the servers may need is cut off from the clients', () => {
  const system = { ...systemOf(['a', 'b', 'c']), others: [partyOf('store')] };
  const { demand, caveat } =
    phasesOf(system, [faultOf({ effect: 'cuts', at: ['store'], to: ['clients'] })], 2000)[1] ?? {};
  expect([demand, caveat]).toEqual([undefined, expect.stringMatching(/^store was not healthy or not reachable/)]);
});

test('a pause gets no time after its end', () => {
  const phases = phasesOf(systemOf(['a']), [faultOf({ effect: 'stops', at: ['a'] }, 10_000, 70_000)], 100_000);
  expect(phases.at(-1)).toMatchObject({ fromMs: 70_000, demand: 'nothing' });
});

test('without a fault, service is demanded even if no pod is known as a server, or another one exits by itself', () => {
  const crashing = { ...partyOf('store'), runs: [{ fromMs: 0, untilMs: 1000, hasExited: true }] };
  const system = { ...systemOf([]), others: [crashing] };
  expect(phasesOf(system, [], 5000).map(({ demand }) => demand)).toEqual(['nothing', 'nothing']);
});

test('a member may exit once after its fault, and is to blame for the next exit', () => {
  const runs = [0, 10, 20].map((at) => ({ fromMs: at * 1000, untilMs: at * 1000 + 5000, hasExited: at > 0 }));
  const system = { ...systemOf([]), members: [{ ...partyOf('a'), runs }] };
  const phases = phasesOf(system, [faultOf({ effect: 'kills', at: ['a'] }, 5000, 5000)], 30_000);
  expect(phases.filter(({ demand }) => demand === undefined).map(({ fromMs }) => fromMs)).toEqual([5000, 15_000]);
});

test('a member that stays unready counts as starting for only a minute', () => {
  const system = { ...systemOf([]), members: [{ ...partyOf('a'), starts: [{ fromMs: 0, untilMs: 90_000 }] }] };
  expect(phasesOf(system, [], 100_000).map(({ fromMs, starting }) => [fromMs, starting])).toEqual([
    [0, ['a']],
    [60_000, []],
  ]);
});

const ran = (fromMs: number, untilMs = forever) => ({ fromMs, untilMs, hasExited: false });

test.each<[string, Party['runs'], number[]]>([
  ['is restarted after a back-off', [ran(0, 1000), ran(11_000)], [1000, 11_000]],
  ['makes the fatal call later', [ran(0, 9000), ran(9500)], [9000, 9500]],
  ['is never restarted', [ran(0, 1000)], [1000, forever]],
  ['never makes that call', [ran(0)], [1000, 1000]],
  ['exits before that call', [{ ...ran(0, 9000), hasExited: true }], [1000, 1000]],
])('a kill lasts while its pod is down, if that %s', (_, runs, period) => {
  const system = { ...systemOf([]), members: [{ ...partyOf('a'), runs }, partyOf('b')] };
  const { fromMs, untilMs } = withDowntime(faultOf({ effect: 'kills', at: ['a'] }, 1000, 1000), system);
  expect([fromMs, untilMs]).toEqual(period);
});
