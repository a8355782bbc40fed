/** The faults that bugs of programs need: unsynced writes that are lost, either order after a pause, a wrong clock. */

import { mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { cluster, type World } from '../../cli/testing-api.ts';

const folder = realpathSync(mkdtempSync(join(tmpdir(), 'troupe-program-faults-')));
afterAll(() => rmSync(folder, { recursive: true }));

const module = join(folder, 'programs.ts');
writeFileSync(
  module,
  `import { checkLinearizability, defineProgram } from 'troupe/actors';
const define = (handlers) => defineProgram({ initialState: () => ({}), ...handlers });
const say = (p, text) => p.log(String(text), 'stderr');
// It adds an x after each start. With SYNC it syncs a little later.
export const writer = define({
  onStart(p) { say(p, p.readFile('/data/file') ?? 'nothing'); p.setTimer(3000, 'write') },
  onTimer(p, note) {
    if (note === 'sync') return p.syncFiles(null);
    p.writeFile('/data/file', (p.readFile('/data/file') ?? '') + 'x');
    if (p.env.SYNC) p.setTimer(100, 'sync');
  },
  onSynced(p) { if (p.env.SYNC === 'aloud') say(p, 'synced') },
});
// It rewrites a large file ten times a second, and a small one after it.
export const ledger = define({
  onStart(p) { say(p, p.readFile('/data/large')?.trim() === p.readFile('/data/small')); p.setTimer(100, 1) },
  onTimer(p, count) {
    p.writeFile('/data/large', String(count).padEnd(300000));
    p.writeFile('/data/small', String(count));
    p.setTimer(100, count + 1);
  },
});
export const reader = define({
  onStart: (p) => p.listen(7000, 'tcp'),
  onData(p, socket, text) { if (text !== '.') say(p, text) },
});
export const ticker = define({
  onStart: (p) => p.setTimer(3000, null),
  onConnection: (p, socket) => p.setTimer(1000, socket),
  onTimer(p, socket) {
    if (socket === null) return void p.connect({ host: 'reader', port: 7000 }, null);
    p.send(socket, '.');
    p.setTimer(1000, socket);
  },
});
export const racer = define({
  onStart: (p) => p.setTimer(100, null),
  onTimer(p) {
    const order = p.monotonic() - p.state.tickMs > 500 && (p.state.askedMs === p.monotonic() ? 'request first' : 'timer first');
    if (order && !p.state[order]) say(p, (p.state[order] = order));
    p.state.tickMs = p.monotonic();
    p.setTimer(100, null);
  },
  onRequest(p, request) { p.state.askedMs = p.monotonic(); p.respond(request) },
});
export const caller = define({
  onStart: (p) => p.setTimer(2000, null),
  onTimer(p) { p.call({ url: 'http://racer/', timeoutMs: 9000 }, null); p.setTimer(4000, null) },
});
export const watch = define({
  onStart(p) { p.state.offset = p.now() - p.monotonic(); p.setTimer(1000, null) },
  onTimer(p) { say(p, Math.round((p.now() - p.monotonic() - p.state.offset) / 1000)); p.setTimer(5000, null) },
});
export const checker = define({
  onStart(p) {
    const register = { initial: 0, step: (value, call) => call.write ?? (call.read === value ? value : undefined), isSame: Object.is };
    for (const startMs of [1, 3]) say(p, checkLinearizability([{ startMs: 0, endMs: 2, write: 1 }, { startMs, endMs: 4, read: 0 }], register).verdict);
  },
});`,
);

const images = ['writer', 'ledger', 'reader', 'ticker', 'racer', 'caller', 'watch', 'checker'].map((image) => ({
  image,
  workload: { program: `${module}#${image}` },
}));

function podOf(name: string, image: string, container: object = {}, spec: object = {}) {
  const containers = [{ name: 'main', image, ...container }];
  return { apiVersion: 'v1', kind: 'Pod', metadata: { name, labels: { app: name } }, spec: { containers, ...spec } };
}

function linesOf(world: World, pod: string): string[] {
  return world.timeline.flatMap(({ text }) => (text.startsWith(`${pod}: `) ? text.slice(pod.length + 2) : []));
}

const syncing = { env: [{ name: 'SYNC', value: 'yes' }] };
const hostPath = { hostPath: { path: '/mnt' } };

test.each([
  ['loses an unsynced write', {}, hostPath, '10s', 'nothing'],
  ['loses an unsynced write to an emptyDir', {}, { emptyDir: {} }, '10s', 'nothing'],
  ['keeps a synced write', syncing, hostPath, '10s', 'x'],
  ['keeps a synced write to an emptyDir', syncing, { emptyDir: {} }, '10s', 'x'],
  ['keeps a write that is older than 30 s', {}, hostPath, '45s', 'x'],
])('a power cut %s', (_, container, volume, after, found) => {
  const world = cluster({ nodes: 1, images });
  const mounted = { ...container, volumeMounts: [{ name: 'data', mountPath: '/data' }] };
  world.apply([podOf('writer', 'writer', mounted, { volumes: [{ name: 'data', ...volume }] })]);
  world.runFor(after);
  world.do({ crash: { node: 'node-1' }, for: '1s' });
  world.runFor('25s');
  expect(linesOf(world, 'writer').filter((line) => !line.startsWith('container'))).toEqual(['nothing', found]);
});

test('a power cut of a CSI disk loses nothing, so it is no pass, unlike a kill', () => {
  const [apiVersion, provisioner] = ['storage.k8s.io/v1', 'ebs.csi.aws.com'];
  const spec = { accessModes: ['ReadWriteOnce'], storageClassName: 'a', resources: { requests: { storage: '1Gi' } } };
  const mounted = { volumeMounts: [{ name: 'data', mountPath: '/data' }] };
  const endAfter = (crash: { node: string } | { pod: string; container: string }) => {
    const world = cluster({ nodes: 1, images });
    world.apply([
      { apiVersion, kind: 'CSIDriver', metadata: { name: provisioner }, spec: { attachRequired: true } },
      { apiVersion, kind: 'StorageClass', metadata: { name: 'a' }, provisioner },
      { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name: 'a' }, spec },
      podOf('writer', 'writer', mounted, { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'a' } }] }),
    ]);
    world.runFor('1m');
    world.do({ crash, ...('node' in crash && { for: '1s' }) });
    world.runFor('1m');
    world.end();
  };
  expect(() => endAfter({ node: 'node-1' })).toThrow('a real power cut loses what was not synced');
  expect(() => endAfter({ pod: 'writer', container: 'main' })).not.toThrow();
});

test('a kill loses no write of a large file', () => {
  const world = cluster({ nodes: 1, images });
  const mounted = { volumeMounts: [{ name: 'data', mountPath: '/data' }] };
  world.apply(podOf('ledger', 'ledger', mounted, { volumes: [{ name: 'data', emptyDir: {} }] }));
  world.runFor('10s');
  world.do({ crash: { pod: 'ledger', container: 'main' } });
  world.runFor('5s');
  expect(linesOf(world, 'ledger').filter((line) => !line.startsWith('container'))).toEqual(['true', 'true']);
});

test('what is sent during a pause comes in one read', () => {
  const world = cluster({ nodes: 1, images });
  const spec = { clusterIP: 'None', selector: { app: 'reader' } };
  world.apply({ apiVersion: 'v1', kind: 'Service', metadata: { name: 'reader' }, spec });
  world.apply([podOf('reader', 'reader'), podOf('ticker', 'ticker')]);
  world.runFor('20s');
  world.do({ pause: { pod: 'reader', container: 'main' }, for: '3s' });
  world.runFor('10s');
  expect(linesOf(world, 'reader')).toEqual(['...']);
});

test('a sync ends only when the disk works again', () => {
  const world = cluster({ nodes: 1, images });
  const mounted = { env: [{ name: 'SYNC', value: 'aloud' }], volumeMounts: [{ name: 'data', mountPath: '/data' }] };
  world.apply([podOf('writer', 'writer', mounted, { volumes: [{ name: 'data', hostPath: { path: '/mnt' } }] })]);
  while (linesOf(world, 'writer').length === 0) world.runFor('1s');
  world.do({ disk: { node: 'node-1', failure: 'broken' }, for: '20s' });
  world.runFor('19s');
  expect(linesOf(world, 'writer')).toEqual(['nothing']);
  world.runFor('7s');
  expect(linesOf(world, 'writer')).toEqual(['nothing', 'synced']);
});

test('a graceful shutdown saves unsynced writes', () => {
  const world = cluster({ nodes: 1, images, settings: { kubelet: { 'shutdown-grace-period': '5s' } } });
  const mounted = { volumeMounts: [{ name: 'data', mountPath: '/data' }] };
  const volumes = [{ name: 'data', hostPath: { path: '/mnt' } }];
  world.apply(podOf('writer', 'writer', mounted, { volumes }));
  world.runFor('10s');
  world.do({ shutdown: { node: 'node-1' }, for: '10s' });
  world.runFor('30s');
  world.apply(podOf('reader', 'writer', mounted, { volumes }));
  world.runFor('10s');
  expect(linesOf(world, 'reader')).toEqual(['x']);
});

test.each(['kept', 'new'])(
  'a program that resumes meets its timer and a request in either order: %s connections',
  (kind) => {
    const closesConnections = kind === 'new';
    const world = cluster({
      nodes: 1,
      images: images.map(({ image, workload }) => ({ image, workload: { ...workload, closesConnections } })),
    });
    const service = { selector: { app: 'racer' }, ports: [{ port: 80 }] };
    world.apply([
      podOf('racer', 'racer', { ports: [{ containerPort: 80 }] }),
      podOf('caller', 'caller'),
      { apiVersion: 'v1', kind: 'Service', metadata: { name: 'racer' }, spec: service },
    ]);
    world.runFor('10s');
    for (let i = 0; i < 8; i++) {
      world.do({ pause: { pod: 'racer' }, for: '6s' });
      world.runFor('8s');
    }
    expect(linesOf(world, 'racer').sort()).toEqual(['request first', 'timer first']);
  },
);

test.each([
  ['pause', { tcpSocket: { port: 80 } }, true],
  ['pause', { httpGet: { port: 80 } }, false],
  ['hang', { tcpSocket: { port: 80 } }, true],
])('the kernel accepts a connection during a %s, but answers no request: %j', (fault, readinessProbe, isReady) => {
  const world = cluster({ nodes: 1 });
  world.apply(podOf('web', 'nginx', { readinessProbe }));
  world.runFor('30s');
  world.do(fault === 'pause' ? { pause: { pod: 'web' }, for: '1m' } : { hang: { pod: 'web' }, for: '1m' });
  world.runFor('50s');
  expect(world.get('pods')[0]?.status?.containerStatuses?.[0]?.ready).toBe(isReady);
});

test('the clock of one pod is wrong, and not that of its neighbour', () => {
  const world = cluster({ nodes: 1, images });
  world.apply([podOf('one', 'watch'), podOf('other', 'watch'), podOf('checker', 'checker')]);
  world.runFor('10s');
  world.do({ skew: { pod: 'one', behind: '10m' }, for: '6s' });
  world.runFor('15s');
  const offsetsOf = (pod: string) => linesOf(world, pod).filter((line, i, all) => line !== all[i - 1]);
  expect([offsetsOf('one'), offsetsOf('other')]).toEqual([['0', '-600', '0'], ['0']]);
  expect(linesOf(world, 'checker')).toEqual(['linearizable', 'violation']);
});
