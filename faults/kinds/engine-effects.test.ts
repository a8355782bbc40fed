/** Tests what the faults of machines, processes and links do to an engine, and what their end undoes. */

import { describe, expect, test } from 'vitest';
import { endedLifetime, newLifetime } from '../../cluster/certificates/certificates.ts';
import { tcpTimeoutMs } from '../../engine/bus/tcp.ts';
import type { EngineInput } from '../../engine/core/engine-input.ts';
import { apiErrorDecision } from '../api-errors.ts';
import { inventory, refusalOf, SmallHost } from '../testing/small-host.ts';

const kubelet = 'c.node.n1.kubelet';
const main = 'c.node.n1.pod.web.container.main';
const proxy = 'c.node.n1.pod.web.container.proxy';
const db = 'c.node.n2.pod.db.container.main';
const etcd = 'c.master.etcd.0';

function fullHost(...fields: ConstructorParameters<typeof SmallHost>): SmallHost {
  const host = new SmallHost(...fields);
  host.start('kubelet', kubelet);
  host.start('network', 'c.node.n1.network');
  host.start('etcd', etcd);
  host.startPod('n1', 'web');
  host.startPod('n2', 'db', {}, 'shop');
  return host;
}

/** Returns the arguments of the commands with a verb that an engine gets during an action. */
function commandsOf(host: SmallHost, verb: string, act: () => unknown): unknown[][] {
  const deeds: EngineInput[] = [];
  const stop = host.engine.record({ input: ({ deed }) => deeds.push(deed) });
  act();
  stop();
  return deeds.filter((deed) => 'do' in deed && deed.do === verb).map(({ args }) => args);
}

describe('a fault of messages', () => {
  const link = { between: { a: ['n1'], b: ['n2'] } };
  const processes = (...addresses: string[]) => addresses.map((process) => ({ process }));

  test.each<[string, object, unknown]>([
    ['cut east west', link, 'drop'],
    ['cut n1 --one-way', { between: { a: ['n1'], b: ['*'], isOneWay: true } }, 'drop'],
    [
      'cut pod/web shop/pod/db --one-way',
      {
        between: {
          a: processes(main, proxy),
          b: [{ process: db }, expect.anything()],
          isOneWay: true,
          isOfPackets: true,
        },
      },
      'drop',
    ],
    [`cut ${main} ${proxy}`, { between: { a: processes(main), b: processes(proxy) } }, 'drop'],
    [`cut ${main} n2`, { between: { a: processes(main), b: ['n2'] } }, 'drop'],
    ['cut master.etcd.7 n2', { between: { a: processes('c.master.etcd.7'), b: ['n2'] } }, 'drop'],
    ['lose --from n1 --to n2', { between: { ...link.between, isOneWay: true } }, 'drop'],
    ['lose --from master.etcd.0 --to n2', { from: etcd, between: { a: ['*'], b: ['n2'], isOneWay: true } }, 'drop'],
    ['lose --from n1 --to master.etcd.0', { to: etcd, between: { a: ['n1'], b: ['*'], isOneWay: true } }, 'drop'],
    ['lose --message a.b --share 5% --skip 2 --count 3', { type: 'a.b', probability: 0.05, skip: 2, count: 3 }, 'drop'],
    ['lose --resource deploy', { body: { resource: 'deployments.apps' } }, 'drop'],
    ['lose --resource widgets.example.com', { body: { resource: 'widgets.example.com' } }, 'drop'],
    ['slow n1 n2 --by 2s', link, { delayMs: 2000 }],
    ['reorder --by 2s', {}, { delayMs: 2000, isOvertaken: true }],
    ['hold', {}, 'hold'],
    ['corrupt', {}, 'corrupt'],
    ['duplicate', {}, { duplicateAfterMs: 0 }],
    ['throttle --rate 2Ki/s', {}, { bytesPerSecond: 2048 }],
    ['refuse --error 503', { type: 'object.*' }, apiErrorDecision(503, undefined)],
    ['refuse --error 429 --retry-after 2s --message object.get', { type: 'object.get' }, apiErrorDecision(429, 2000)],
    ['flush-routes *', { between: { a: ['n1'], b: ['*'] } }, 'drop'],
  ])('selects and decides as its line says: %s', (line, match, verdict) => {
    const host = fullHost();
    expect(commandsOf(host, 'fault', () => host.apply(line))).toEqual([[match, verdict]]);
  });

  test('forgets the connections that are open now, until TCP gives them up', () => {
    const host = fullHost();
    const nowMs = host.engine.now();
    const match = { ...link, openedBeforeMs: nowMs, untilMs: nowMs + tcpTimeoutMs };
    expect(commandsOf(host, 'fault', () => host.apply('forget n1 n2'))).toEqual([[match, 'drop']]);
  });

  test('names the ends at which nothing runs', () => {
    expect(fullHost().apply('reset pod/gone pod/web').missingEnds).toEqual(['pod/gone']);
  });

  test.each([
    [kubelet, [kubelet, `${kubelet}.>`, 'c.node.n1.pod.*', 'c.node.n1.pod.*.worker.*']],
    [etcd, [etcd, `${etcd}.>`]],
    ['c.master.>', ['c.master.>']],
  ])('tells other hosts which actors are in %s', (address, actors) => {
    const host = fullHost({ inventory: { ...inventory, hosts: ['local', 'far'] } });
    expect(commandsOf(host, 'fault', () => host.apply(`cut ${address} n2`))).toMatchObject([
      [{ between: { a: [{ actors }] } }, 'drop'],
    ]);
  });

  test.each(['its end', 'a reboot'])('leaves a node without routes until %s', (end) => {
    const host = fullHost();
    const sender = host.engine.addExternalActor('c.node.n2.voice', undefined, { machine: 'n2' });
    const isReached = () => {
      sender.send(kubelet, 'thing.said', undefined);
      return host.takeHeard(kubelet).length > 0;
    };
    const fault = host.apply('flush-routes n1');
    host.engine.restart(main);
    expect([isReached(), fault.affectedCount(), fault.isEndedByRestart?.()]).toEqual([false, 1, false]);
    if (end === 'its end') fault.end();
    else host.apply('restart n1');
    expect([isReached(), fault.isEndedByRestart?.()]).toEqual([true, true]);
    expect(commandsOf(host, 'lift', fault.end)).toEqual([]);
  });
});

test.each(['flush-routes', 'crash', 'shutdown'])('no restart ends a %s of a machine of another host', (verb) => {
  const fault = fullHost({ host: 'far' }).apply(`${verb} n1`);
  expect([fault.targets, fault.isEndedByRestart?.()]).toEqual([[], false]);
});

describe('a crash', () => {
  test.each([
    ['pod/web', [main, proxy]],
    ['pods/app=web --container proxy', [proxy]],
    ['shop/pods/app --container main', [db]],
    ['pods/app=db', []],
    ['pod/db', []],
    ['etcd', [etcd]],
    ['node.*.kubelet', [kubelet]],
  ])('of %s ends those processes, and its end starts them again', (target, addresses) => {
    const host = fullHost();
    const before = host.engine.actors();
    const fault = host.apply(`crash ${target}`);
    expect(fault.targets).toEqual(addresses);
    expect(before.filter((address) => !host.isAlive(address))).toEqual(addresses);
    fault.end();
    expect(host.engine.actors()).toEqual(before);
  });

  test.each([
    ['', {}],
    ['--silent', { silent: true }],
    ['--lose-unsynced', { loseUnsynced: true }],
  ])('passes the option "%s" on', (option, options) => {
    const host = fullHost();
    expect(commandsOf(host, 'crash', () => host.apply(`crash etcd ${option}`))).toEqual([[etcd, options]]);
  });

  test('of a pause container is a message to it', () => {
    const host = fullHost();
    const pause = 'c.node.n1.pod.web.pause';
    expect(host.apply('crash pod/web --container pause').targets).toEqual([pause]);
    expect(host.takeHeard(pause)).toEqual([['pause.kill']]);
  });

  test.each(['restart node.n1.kubelet', 'crash n1'])('starts nothing at its end after %s', (line) => {
    const host = fullHost();
    const fault = host.apply('crash node.n1.kubelet');
    host.apply(line);
    expect(commandsOf(host, 'restart', fault.end)).toEqual([]);
  });

  test('is not needed for a restart, of a process or of a machine', () => {
    const host = fullHost();
    for (const target of ['etcd', 'n1']) host.apply(`restart ${target}`);
    expect([etcd, kubelet].map((address) => host.engine.summarizeActor(address)?.incarnation)).toEqual([2, 2]);
  });
});

test('an outage cuts the power of a zone until it ends', () => {
  const host = fullHost();
  const fault = host.apply('outage east');
  expect([host.engine.isUp('n1'), host.engine.isUp('n2')]).toEqual([false, true]);
  fault.end();
  expect(host.engine.isUp('n1')).toBe(true);
});

describe('a shutdown', () => {
  const progress = { boot: 1, delayMs: 5000, isOver: false };

  test.each([
    ['while the kubelet needs time', progress, 4000, true],
    ['when the kubelet is done', { ...progress, isOver: true }, 10, false],
    ['when the grace period is over', progress, 5000, false],
    ['after somebody has restarted the machine', { ...progress, boot: 2 }, 6000, true],
  ])('leaves the power on or not %s', (_, shutdown, ms, isUp) => {
    const host = fullHost();
    host.setState(kubelet, { shutdown: progress });
    const fault = host.apply('shutdown n1');
    expect(host.takeHeard(kubelet)).toEqual([['node.shutdown']]);
    host.setState(kubelet, { shutdown });
    host.engine.runFor(ms);
    host.engine.inject(etcd, 'thing.said', undefined);
    host.engine.runFor(1);
    expect([host.engine.isUp('n1'), fault.isEndedByRestart?.()]).toEqual([isUp, shutdown.boot === 2]);
    const isWaiting = shutdown === progress && isUp;
    expect(commandsOf(host, 'powerOff', fault.end)).toHaveLength(isWaiting ? 1 : 0);
    expect(host.engine.isUp('n1')).toBe(true);
  });

  test('of a machine without a kubelet cuts its power at once, until a restart', () => {
    const host = fullHost();
    host.setState(kubelet, { shutdown: progress });
    const fault = host.apply('shutdown master-0');
    expect([host.engine.isUp('master-0'), fault.isEndedByRestart?.()]).toEqual([false, false]);
    host.apply('restart master-0');
    expect(fault.isEndedByRestart?.()).toBe(true);
  });
});

describe('a fault of certificates', () => {
  test.each([
    ['n1', ['kubelet of n1']],
    ['master.etcd.0', ['etcd-server of master-0', 'etcd-peer of master-0']],
    ['master-0 --certificate ca', ['ca of master-0']],
    ['* --certificate kubelet', ['kubelet of n1', 'kubelet of n2']],
    ['master.etcd.7', []],
  ])('on %s changes %j', (target, changed) => {
    expect(fullHost().apply(`expire ${target}`).targets).toEqual(changed);
  });

  test('on a whole machine spares the CAs', () => {
    const { targets } = fullHost().apply('expire master-0');
    expect([targets.includes('admin.conf of master-0'), targets.includes('ca of master-0')]).toEqual([true, false]);
  });

  test.each([
    ['n1 --certificate apiserver', 'n1 has no certificate apiserver'],
    ['node.n1.network', 'n1 has no certificates'],
  ])('on %s is refused', (target, what) => {
    expect(refusalOf(() => fullHost().apply(`renew ${target}`))).toContain(what);
  });

  test('ends the old one now, or writes a new one', () => {
    const host = fullHost();
    const nowMs = host.engine.now();
    expect(commandsOf(host, 'setCertificate', () => ['expire n1', 'renew n2'].map((line) => host.apply(line)))).toEqual(
      [
        ['n1', 'kubelet', endedLifetime('kubelet', nowMs), true],
        ['n2', 'kubelet', newLifetime('kubelet', nowMs), false],
      ],
    );
  });
});

test.each([
  ['--full', { failure: 'no space left on device' }],
  ['--failure broken', { failure: 'broken' }],
  ['--fsync 2s', { fsyncMs: 2000 }],
  ['--tears-writes', { tearsWrites: true }],
])('disk %s changes only that setting, and its end brings back what was set before each time', (option, changed) => {
  const host = fullHost();
  const disk = () => host.engine.machines().find(({ name }) => name === 'n1')?.disk;
  for (const fsyncMs of [3, 4]) {
    host.engine.setDisk('n1', { fsyncMs });
    const fault = host.apply(`disk n1 ${option}`);
    expect(disk()).toEqual({ fsyncMs, tearsWrites: false, ...changed });
    fault.end();
    expect(disk()).toEqual({ fsyncMs, tearsWrites: false });
  }
});

test('a clock keeps what it has gained while it drifts, and is right again afterwards', () => {
  const host = fullHost();
  const aheadAfter = (ms: number) => {
    host.engine.runFor(ms);
    return Math.round(host.engine.selfOf(kubelet).now() - host.engine.now());
  };
  for (let round = 0; round < 2; round++) {
    const drift = host.apply('skew pod/web --drift 100000ppm');
    expect(aheadAfter(1000)).toBe(100);
    const offset = host.apply('skew n1 --behind 1s');
    expect(aheadAfter(1000)).toBe(-800);
    offset.end();
    expect(aheadAfter(1000)).toBe(300);
    drift.end();
    expect(aheadAfter(1000)).toBe(0);
  }
});

test('a process is paused until the longest of its remaining pauses is over', () => {
  const host = fullHost();
  const endless = host.apply('pause east');
  host.apply('pause node.n1.kubelet', 3000);
  host.engine.runFor(1000);
  expect([kubelet, main, db].map((address) => host.engine.isPaused(address))).toEqual([true, true, false]);
  endless.end();
  host.engine.runFor(1999);
  expect([kubelet, main].map((address) => host.engine.isPaused(address))).toEqual([true, false]);
  host.engine.runFor(2);
  expect(host.engine.isPaused(kubelet)).toBe(false);
  expect(commandsOf(host, 'resume', endless.end)).toEqual([]);
});

test('decay damages the record that it names, if there is any', () => {
  const host = fullHost();
  expect(host.apply('decay etcd').targets).toEqual([]);
  host.store(etcd, 'snapshot', 'a');
  host.store(etcd, 'wal', 'a', 'b', 'c');
  host.draws.push(0.5, 0.5, 0.5, 0.5);
  expect(commandsOf(host, 'damage', () => host.apply('decay etcd'))).toEqual([[etcd, 'wal', 1]]);
  expect(host.apply('decay etcd').detail).toBe('record 1 of wal');
});
