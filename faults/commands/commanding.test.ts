/** Tests what lies between a commander and the hosts: preparing commands, shared counters, and reading the answers. */

import { describe, expect, test } from 'vitest';
import type { Engine } from '../../engine/engine.ts';
import type { ClusterInventory } from '../cluster-inventory.ts';
import { aimedFaultOf, inventory, refusalOf, SmallHost, specOf } from '../testing/small-host.ts';
import { acrossHosts, checkAcrossHosts, needsCounter } from './across-hosts.ts';
import { type AppliedFault, beginFault, missingTarget } from './begin-fault.ts';
import { askAllHosts, type FaultClient, mainRefusal, mergeFaults, prepareCommand } from './fault-client.ts';
import type { FaultAnswer, FaultReport } from './fault-requests.ts';
import { HostFaults } from './host-faults.ts';
import { SharedCounters } from './shared-counters.ts';

const refusal = (field: string) => ({ did: 'refused', field, what: '', fix: '' });

/** Returns a client for hosts that each give one answer to everything, or none. */
function clientOf(answers: Readonly<Record<string, object | undefined>>): FaultClient {
  return {
    cluster: 'c',
    hostNames: async () => Object.keys(answers),
    request: async (host) => answers[host] && ({ host, ...answers[host] } as FaultAnswer),
  };
}

test('the hosts that do not answer are named', async () => {
  const found = await askAllHosts(clientOf({ a: undefined, b: { did: 'prepare' } }), { do: 'faults' });
  expect(found).toEqual({ answers: [{ host: 'b', did: 'prepare' }], unansweredHosts: ['a'] });
});

test('the reports of hosts add up, with the longest time that is left, and the oldest fault first', () => {
  const report = (id: string, at: number, fields: object) =>
    ({ id, at, touched: 2, met: ['x'], ...fields }) as unknown as FaultReport;
  const merged = mergeFaults([
    { host: 'a', faults: [report('new', 9, { leftMs: 1, leaseLeftMs: 7 }), report('old', 3, {})] },
    { host: 'b', faults: [report('new', 9, { leftMs: 5, leaseLeftMs: 8, met: ['x', 'y'] }), report('old', 3, {})] },
  ]);
  expect(merged).toStrictEqual([
    { id: 'old', at: 3, touched: 4, met: ['x'], hosts: ['a', 'b'] },
    { id: 'new', at: 9, touched: 4, met: ['x', 'y'], hosts: ['a', 'b'], leftMs: 5, leaseLeftMs: 8 },
  ]);
});

test.each([
  [['fault.whom', 'fault.by'], 'fault.by'],
  [['fault.whom'], 'fault.whom'],
  [[], undefined],
])('of the refusals %j, the one that says most is chosen', (fields, chosen) => {
  const answers = [{ did: 'prepare' }, ...fields.map(refusal)] as FaultAnswer[];
  expect(mainRefusal(answers)?.field).toBe(chosen);
});

describe('a command', () => {
  const counting = { did: 'prepare', counter: 'x' };

  test.each([
    ['lose --count 1', { a: counting }, 'x'],
    ['freeze me --resource pods', { local: counting, b: counting }, 'x'],
    ['lose --count 1', { local: counting }, undefined],
    ['lose --count 1', { a: refusal('fault.to'), b: counting }, undefined],
    ['lose --count 1', { a: undefined }, undefined],
    ['lose', { a: counting }, undefined],
    ['freeze pod/a --resource pods', { a: refusal('fault.whom'), b: refusal('fault.whom') }, undefined],
  ])('%s on the hosts %j gets the counter %s', async (line, answers, counter) => {
    const command = await prepareCommand(clientOf(answers), { fault: specOf(line), counter: undefined });
    expect(command.counter).toBe(counter);
  });
});

describe('a fault on a single host', () => {
  function hostWithKubelet(): HostFaults {
    const host = new SmallHost();
    host.start('kubelet', 'c.node.n1.kubelet');
    return new HostFaults({ engine: host.engine, host: 'local', inventory: () => inventory, callAt: () => () => {} });
  }

  test.each([
    ['cut n1', {}, 'begun', [{ isForever: true }]],
    ['cut n1', { forMs: 5 }, 'begun', [{ forMs: 5 }]],
    ['crash node.n1.kubelet', {}, 'done', []],
  ])('lasts for its time, or for ever, unless it is over at once: %s %j', async (line, duration, did, inForce) => {
    const faults = hostWithKubelet();
    const answer = await beginFault((request) => faults.answer(request), { fault: specOf(line), ...duration });
    expect(answer).toMatchObject({ did, id: expect.stringMatching(/^(cut|crash)-[\da-f]{6}$/) });
    expect(faults.inForce()).toMatchObject(inForce);
  });

  test.each([
    ['cut n7', 'there is no machine, zone or host "n7"'],
    ['pause node.n1.kublet', 'nothing is running at node.n1.kublet; fix: did you mean "node.n1.kubelet"?'],
    ['cut n1 pod/gone', 'nothing is running at pod/gone; fix: name something that runs'],
    ['hang n1', 'no program is running at n1'],
    ['sold-out', 'the cloud is not running'],
  ])('is refused, and leaves nothing in force: %s', async (line, message) => {
    const faults = hostWithKubelet();
    await expect(beginFault((request) => faults.answer(request), { fault: specOf(line) })).rejects.toThrow(message);
    expect(faults.inForce()).toEqual([]);
  });
});

test.each(['pause etcd', 'cut etcd', 'sold-out'])('one host that has the target of %s is enough', (line) => {
  const answers = [{ met: [], missingEnds: ['etcd'] }, { met: ['it'] }] as unknown as AppliedFault[];
  expect(missingTarget(specOf(line), answers)).toBeUndefined();
});

describe('on several hosts', () => {
  const spread: ClusterInventory = {
    ...inventory,
    hosts: ['local', 'far'],
    machines: new Map([...inventory.machines, ['n2', { zone: 'west', hosts: ['far'], isOfCloud: true }]]),
  };

  test.each([
    ['lose --count 1', true],
    ['lose --skip 1 --from node.*.kubelet', true],
    ['lose --count 1 --from node.n1.kubelet', false],
    ['lose --count 1 --from node.n1.kubelet --to master.etcd.0', false],
    ['lose --count 1 --from node.n1.kubelet --to master.apiserver.0', true],
    ['lose --count 1 --from node.n1.kubelet --to n2', true],
    ['lose', false],
    ['freeze me --resource pods', true],
    ['freeze pod/a --resource pods', false],
    ['registry silent', false],
  ])('%s needs a shared counter: %s', (line, isNeeded) => {
    expect(needsCounter(aimedFaultOf(line))).toBe(isNeeded);
  });

  test.each<[string, ClusterInventory, object, RegExp]>([
    ['lose --count 1', inventory, {}, /^fine$/],
    ['lose --count 1', spread, {}, /each host would count separately/],
    ['lose --count 1', spread, { counter: 'x' }, /^fine$/],
    ['cut east n2', spread, {}, /^fine$/],
    ['throttle --rate 1/s', spread, {}, /^each host applies the rate limit separately/],
    ['throttle --rate 1/s --from node.n1.kubelet', spread, {}, /^fine$/],
    ['expire n1', spread, {}, /^fine$/],
    ['expire node.n1.kubelet', spread, {}, /^fine$/],
    ['renew n2', spread, {}, /checked on other hosts/],
    ['expire *', spread, {}, /checked on other hosts/],
    ['expire node.*.kubelet', spread, {}, /checked on other hosts/],
    ['expire etcd', spread, {}, /^kubelets on other hosts do not notice it/],
    ['expire master-0 --certificate ca', spread, {}, /^kubelets on other hosts do not notice it/],
    ['expire master-0 --certificate apiserver', spread, {}, /^fine$/],
    ['expire master-0 --certificate apiserver-kubelet-client', spread, {}, /checked on other hosts/],
  ])('%s is fine, has a caveat or is refused: case %#', (line, names, command, verdict) => {
    let caveat: string | undefined;
    const refused = refusalOf(() => {
      caveat = checkAcrossHosts(names, aimedFaultOf(line), command);
    });
    expect(refused ?? caveat ?? 'fine').toMatch(verdict);
  });

  /** Returns the counters of the host `a`, and those of `b`, which asks `a` for turns. */
  function twoHosts(engine = new SmallHost().engine) {
    const warnings: string[] = [];
    const link = { isUp: true };
    const warn = (line: string) => warnings.push(line);
    const a = new SharedCounters({ engine, host: 'a', request: async () => undefined, warn });
    const answer = (request: object) => acrossHosts('a', a).answer({ ...request }, () => spread);
    const request = async (_: string, sent: object) => (link.isUp ? answer(sent) : undefined);
    return { a, b: new SharedCounters({ engine, host: 'b', request, warn }), answer, link, warnings };
  }

  test('a host opens a counter only for a fault that needs one, and checks requests for turns', () => {
    const { answer } = twoHosts();
    expect(answer({ do: 'prepare', fault: specOf('lose') })).toStrictEqual({ host: 'a', did: 'prepare' });
    expect(answer({ do: 'prepare', fault: specOf('lose --count 1') })).toHaveProperty('counter');
    expect(answer({ do: 'count', counter: 'unknown', count: 1 })).toStrictEqual({ host: 'a', did: 'count' });
    expect(refusalOf(() => answer({ do: 'count', counter: 'x', count: -1 }))).toContain('count.count');
    expect(answer({ do: 'dance' })).toBeUndefined();
  });

  test('all hosts take turns from one counter, and one that has lost it warns once and never counts again', async () => {
    const { a, b, link, warnings } = twoHosts();
    const name = a.open();
    a.open();
    const own = a.use(name);
    const remote = b.use(name);
    expect([await own.take(2), await remote.take(3), await own.take(1), warnings]).toEqual([0, 2, 5, []]);
    for (const isUp of [false, true]) {
      link.isUp = isUp;
      expect(await remote.take(1)).toBeUndefined();
    }
    expect(warnings).toEqual([expect.stringContaining('host a, which counts for it')]);
  });

  test('waiting messages get their turns with one request at a time', async () => {
    const shared = { needed: 0, onWait: () => {} };
    const granted: number[][] = [];
    const grantTurns = (_: number, first: number, count: number) => {
      granted.push([first, count]);
      shared.needed -= count;
    };
    const { a } = twoHosts({ sharedCountOf: () => shared, grantTurns } as unknown as Engine);
    a.use(a.open()).countMessages(0);
    for (const messages of [3, 1]) {
      for (let i = 0; i < messages; i++) {
        shared.needed++;
        shared.onWait();
      }
      await new Promise((resolve) => process.nextTick(resolve));
    }
    expect(granted).toEqual([
      [0, 1],
      [1, 2],
      [3, 1],
    ]);
  });
});
