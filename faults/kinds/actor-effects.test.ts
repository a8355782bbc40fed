/** Tests the messages that begin and end each fault of single actors, and what counts as its impact. */

import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { readAddonModule } from '../../cluster/addons/load-addons.ts';
import type { Evidence } from '../../protocol/evidence.ts';
import { statusOf } from '../api-errors.ts';
import { componentTableOf } from '../component-table.ts';
import * as inBrowsers from '../no-addon-faults.ts';
import { inventory, refusalOf, SmallHost } from '../testing/small-host.ts';

const main = 'c.node.n1.pod.web.container.main';
const proxy = 'c.node.n1.pod.web.container.proxy';
const server = 'c.master.apiserver.0';
const runtime = 'c.node.n1.runtime';
const driver = 'c.node.n1.gpu-driver';
const cloud = 'c.client.cloud';
const registry = 'c.registry';

function fullHost(): SmallHost {
  const host = new SmallHost();
  host.startPod('n1', 'web', { workload: { go: 'example.com/web' } });
  host.startPod('n2', 'db');
  host.start('kube-apiserver', server);
  host.start('container-runtime', runtime);
  host.start('cloud', cloud);
  host.start('registry', registry);
  host.setState(host.start('device-driver', driver), { devices: { node: 'n1', names: ['a', 'b'], hasTaints: true } });
  return host;
}

type Heard = [type: string, body?: unknown];
const failing = (fields: object): Heard => ['cloud.fail', { is: 'failing', ...fields }];
const recover: Heard = ['cloud.recover'];

test.each<[string, string, Heard, Heard]>([
  ['hang pod/web --container main', main, ['container.hang'], ['container.resume']],
  [
    'leak pod/web --container main --rate 1Ki/s',
    main,
    ['memory.leak', { bytesPerSecond: 1024 }],
    ['memory.leak', { bytesPerSecond: 0 }],
  ],
  [
    'skew pod/web --container main --ahead 2s',
    main,
    ['clock.skew', { offsetMs: 2000 }],
    ['clock.skew', { offsetMs: 0 }],
  ],
  [
    'skew pod/web --container main --behind 2s',
    main,
    ['clock.skew', { offsetMs: -2000 }],
    ['clock.skew', { offsetMs: 0 }],
  ],
  ['interleave pods/app=web --by 1s', main, ['goroutines.interleave', { byMs: 1000 }], ['goroutines.interleave', {}]],
  ['lag kube-apiserver --by 3s', server, ['cache.lag', { byMs: 3000 }], ['cache.lag', { byMs: 0 }]],
  ['fill n1', runtime, ['disk.fill', { leftShare: 0 }], ['disk.fill', {}]],
  ['fill n1 --left 25%', runtime, ['disk.fill', { leftShare: 0.25 }], ['disk.fill', {}]],
  ['break-gpu n1', driver, ['device.break', { device: 'a', effect: 'NoSchedule' }], ['device.repair', { device: 'a' }]],
  [
    'break-gpu east --device b --evicts',
    driver,
    ['device.break', { device: 'b', effect: 'NoExecute' }],
    ['device.repair', { device: 'b' }],
  ],
  ['registry silent', registry, ['registry.fail', { how: 'silent' }], ['registry.recover']],
  ['sold-out --group workers', cloud, ['cloud.fail', { is: 'sold out', group: 'workers' }], recover],
  ['fail-cloud', cloud, failing({ share: 1, message: 'Internal error. Please try again.' }), recover],
  ['fail-cloud north --share 50% --silent', cloud, failing({ share: 0.5, zone: 'north' }), recover],
  ['slow-cloud --by 1s', cloud, ['cloud.fail', { is: 'slow', delayMs: 1000 }], recover],
  ['outage west', cloud, ['cloud.fail', { is: 'off', zone: 'west' }], recover],
])('%s begins and ends with a message to %s', (line, address, begin, end) => {
  const host = fullHost();
  const fault = host.apply(line);
  expect(host.takeHeard(address)).toEqual([begin]);
  expect(fault.affectedCount()).toBe(1);
  fault.end();
  expect(host.takeHeard(address)).toEqual([end]);
  expect(host.takeHeard('c.node.n2.pod.db.container.main')).toEqual([]);
});

test.each([
  ['hang pod/web', true],
  ['break-gpu n1', true],
  ['flush-routes n1', true],
  ['interleave pod/web --by 1s', undefined],
])('%s ends with the process that has it: %s', (line, endsWithProcess) => {
  expect(fullHost().apply(line).endsWithProcess).toBe(endsWithProcess);
});

test.each([
  ['lag kube-apiserver --by 1s', 'lag kube-apiserver --by 9s', server],
  ['fill n1 --left 20%', 'fill n1 --left 5%', runtime],
  ['break-gpu n1', 'break-gpu n1 --evicts', driver],
  ['interleave pod/web --by 1s', 'interleave pod/web --by 9s', main],
])('%s waits until the worse %s has ended', (mild, worse, address) => {
  const alone = fullHost();
  alone.apply(mild);
  const host = fullHost();
  const first = host.apply(worse);
  expect(host.takeHeard(address)).toHaveLength(1);
  host.apply(mild);
  expect(host.takeHeard(address)).toEqual([]);
  first.end();
  expect(host.takeHeard(address)).toEqual(alone.takeHeard(address));
});

test.each([
  ['leak pod/web --rate 1/s', main],
  ['fail-probes pod/web --match /', main],
  ['sold-out', cloud],
])('two of %s add up, so the end of one begins the other again', (line, address) => {
  const host = fullHost();
  const first = host.apply(line);
  host.apply(line);
  const [begin] = host.takeHeard(address);
  first.end();
  expect(host.takeHeard(address)).toEqual([expect.not.arrayContaining(begin ?? []), begin]);
});

test('of the faults that outlast a restart, only the worst is repeated, and only for the container that starts', () => {
  const host = fullHost();
  for (const by of ['1s', '2s']) host.apply(`interleave pod/web --by ${by}`);
  for (const address of [main, proxy]) host.takeHeard(address);
  host.engine.restart(main);
  host.engine.inject(main, 'thing.said', undefined);
  expect(host.takeHeard(main)).toContainEqual(['goroutines.interleave', { byMs: 2000 }]);
  expect(host.takeHeard(proxy)).toEqual([]);
});

test('a kill after file calls waits for a container that is down, and each killed container counts once', () => {
  const host = fullHost();
  const line = 'crash pod/web --container main --after-file-calls 3';
  host.engine.crash(main);
  const counter = host.measure(line);
  expect(host.apply(line).targets).toEqual([main]);
  host.engine.runFor(10);
  host.engine.restart(main);
  host.engine.inject(proxy, 'thing.said', undefined);
  expect(host.takeHeard(main)).toEqual([['kill.arm', { afterFileCalls: 3 }]]);
  const killed: Evidence = { type: 'container.killed-after-call', pod: 'db', container: 'main', call: 'fsync /data' };
  const printed: Evidence = { type: 'program.logged', pod: 'db', stream: 'stdout', text: 'started' };
  const countAfter = (address: string, evidence: Evidence) => {
    host.engine.selfOf(address).report(evidence);
    return counter?.count();
  };
  expect([countAfter(proxy, killed), countAfter(main, printed)]).toEqual([0, 0]);
  expect([countAfter(main, killed), countAfter(main, killed)]).toEqual([1, 1]);
});

test.each([
  ['break-gpu pod/web', 'only nodes have GPUs'],
  ['break-gpu n1 --device z', 'n1 has no device "z"; fix: there are a, b'],
  ['break-gpu n1 --evicts', 'a device plugin has no taints'],
  ['break-gpu n1', undefined],
  ['break-gpu n2 --device z', undefined],
])('with a device plugin on n1, %s is refused with: %s', (line, what) => {
  const host = fullHost();
  host.setState(driver, { devices: { node: 'n1', names: ['a', 'b'], hasTaints: false } });
  expect(refusalOf(() => host.apply(line))).toEqual(what && expect.stringContaining(what));
});

describe('a fault of a client in a pod', () => {
  const write = 'delete pods/a';

  test.each([
    ['freeze pod/web --resource pods', [main, proxy], { resource: 'pods', isSkipped: false }],
    [
      'freeze pod/web --container proxy --resource pods --skip --revision 7',
      [proxy],
      { resource: 'pods', isSkipped: true, revision: 7 },
    ],
    [`withhold pod/web --write '${write}'`, [main, proxy], { write, isCarriedOut: true }],
    [
      `fail-write pod/web --write '${write}' --error 500`,
      [main, proxy],
      { write, error: statusOf(500), isCarriedOut: false },
    ],
    [
      `fail-write pod/web --write '${write}' --error 409 --done`,
      [main, proxy],
      { write, error: statusOf(409), isCarriedOut: true },
    ],
  ])('is applied by the API servers: %s', (line, clients, effect) => {
    const host = fullHost();
    const id = `f1 ${clients[0]}`;
    host.apply(line).end();
    expect(host.takeHeard(server)).toEqual([
      ['client-fault.begin', { id, clients, servers: [server], effect }],
      ['client-fault.end', { id }],
    ]);
  });

  test.each(['freezes', 'writes'])('keeps its count of %s after the API server has forgotten it', (field) => {
    const host = fullHost();
    const fault = host.apply('freeze pod/web --resource pods');
    expect(fault.affectedCount()).toBe(0);
    host.setState(server, { clientFaults: { [field]: new Map([[`f1 ${main}`, { affected: 3 }]]) } });
    fault.end();
    host.setState(server, { clientFaults: undefined });
    expect(fault.affectedCount()).toBe(3);
  });
});

describe('the impact', () => {
  const request = (path: string, method = 'GET', kind = 'request') => ({ payload: { kind, method, path } });

  test.each<[string, string, string, unknown, number]>([
    ['lag master.apiserver.0 --by 1s', server, 'key.changed', {}, 1],
    ['lag master.apiserver.0 --by 1s', server, 'object.get', {}, 0],
    ['lag master.apiserver.0 --by 1s', main, 'key.changed', {}, 0],
    ['skew n1 --ahead 1s', runtime, 'thing.said', {}, 1],
    ['skew n1 --ahead 1s', server, 'thing.said', {}, 0],
    ['skew pod/web --ahead 1s', main, 'thing.said', {}, 1],
    ['skew pod/web --ahead 1s', runtime, 'thing.said', {}, 0],
    ['disk n1 --full', runtime, 'do', { do: 'append', file: 'log', record: 1 }, 1],
    ['disk n1 --full', server, 'do', { do: 'append', file: 'log', record: 1 }, 0],
    [`hang ${main}`, main, 'packet.forward', request('/'), 1],
    [`hang ${main}`, proxy, 'packet.forward', request('/'), 0],
    [`hang ${main}`, main, 'packet.forward', request('/', 'CONNECT'), 0],
    [`hang ${main}`, main, 'packet.forward', request('/', 'GET', 'response'), 0],
    [`hang ${main}`, main, 'thing.said', {}, 0],
    [`fail-probes ${main} --match /live`, main, 'container.exec', { command: ['cat', '/live'] }, 1],
    [`fail-probes ${main} --match /live`, main, 'packet.forward', request('/ready'), 0],
    ['registry silent', registry, 'layer.fetch', {}, 1],
    ['registry silent', registry, 'registry.fail', {}, 0],
    ['registry silent', main, 'layer.fetch', {}, 0],
    ['crash pod/web', 'c.node.n1.pod.web.pause', 'pause.kill', {}, 1],
    ['crash pod/web', main, 'thing.said', {}, 0],
  ])('of %s, when %s gets %s with %j, grows by %i until it is stopped', (line, address, type, body, count) => {
    const host = fullHost();
    const counter = host.measure(line);
    for (const isLast of [false, true, false]) {
      host.engine.inject(address, type, body);
      host.engine.runFor(1);
      if (isLast) counter?.stop?.();
    }
    expect(counter?.count()).toBe(2 * count);
  });

  test('of a skew includes the timers of its machine', () => {
    const host = fullHost();
    host.engine.inject(runtime, 'tick', undefined);
    host.engine.runFor(1);
    const counters = ['n1', 'n2'].map((node) => host.measure(`skew ${node} --ahead 1s`));
    host.engine.runFor(1500);
    expect(counters.map((counter) => counter?.count())).toEqual([1, 0]);
  });

  test("of a leak and of the cloud's refusals counts from the beginning of the fault", () => {
    const host = fullHost();
    host.setState(cloud, { refusals: 5 });
    const counters = [host.measure('leak pod/web --rate 1k/s'), host.measure('sold-out')];
    host.engine.runFor(2500);
    host.setState(cloud, { refusals: 7 });
    expect(counters.map((counter) => counter?.count())).toEqual([2500, 2]);
    expect(new SmallHost().measure('sold-out')?.count()).toBe(0);
  });
});

describe('the fault of an add-on', () => {
  const addons = [readAddonModule(join(import.meta.dirname, '../../cluster/testing/jamming-addon.ts'))];
  const hostWithAddon = () =>
    new SmallHost({ inventory: { ...inventory, addons, components: componentTableOf(addons) } });

  test('reaches its actors with the parameters, and ends', () => {
    const host = hostWithAddon();
    const agent = host.start('agent', 'c.node.n1.agent');
    host.start('container-runtime', runtime);
    const fault = host.apply('inject n1 --fault jam --with level=3');
    fault.end();
    expect(fault).toMatchObject({ targets: [agent], endsWithProcess: true });
    expect(host.takeHeard(agent)).toEqual([['jam.begun', { level: 3 }], ['jam.ended']]);
  });

  test.each([
    ['--fault jamm', /no add-on has a fault "jamm"; fix: did you mean "jam"/],
    ['--fault explode', /fix: use one of jam$/],
    ['--fault jam --with speed=1', /^fault.with: .*; fix: jam takes level \(/],
  ])('is refused with %s', (options, message) => {
    expect(refusalOf(() => hostWithAddon().apply(`inject n1 ${options}`))).toMatch(message);
  });

  test('is refused without add-ons, and in browsers', () => {
    expect(refusalOf(() => new SmallHost().apply('inject n1 --fault jam'))).toContain('load an add-on');
    expect(refusalOf(inBrowsers.beginAddonFault)).toContain('an add-on cannot run in a browser');
  });
});

test('only containers have goroutines to interleave', () => {
  expect(fullHost().apply('interleave n1 --by 1s').targets).toEqual([]);
});
