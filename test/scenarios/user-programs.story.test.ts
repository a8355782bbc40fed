/**
 * Goal: a user's program gets all that its interface promises, and its mistakes end only its container.
 *
 * Method: each program writes what it sees to stderr, which the timeline shows.
 */

import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { cluster } from '../../cli/testing/world/cluster.ts';
import type { World } from '../../cli/testing/world/world.ts';
import type { Pod } from '../../protocol/objects.ts';
import { parseStory } from '../../story/parse-story.ts';

const folder = realpathSync(mkdtempSync(join(tmpdir(), 'troupe-programs-')));
afterAll(() => rmSync(folder, { recursive: true }));

/** Writes a module that exports a program with these handlers under each name. The first is in line 3. */
function write(file: string, programs: Readonly<Record<string, string>>): string {
  const lines = Object.entries(programs).map(
    ([name, handlers]) =>
      `export ${name === 'default' ? name : `const ${name} =`} defineProgram({ initialState: () => ({ n: 0 }), ${handlers} });`,
  );
  const head =
    "import { defineProgram } from 'troupe/actors';\nconst say = (p, ...all) => p.log(all.join(' '), 'stderr');";
  mkdirSync(dirname(join(folder, file)), { recursive: true });
  writeFileSync(join(folder, file), [head, ...lines].join('\n'));
  return join(folder, file);
}

/** Starts a cluster in which each program is the image of its name. */
function clusterWith(file: string, programs: Readonly<Record<string, string>>): World {
  const path = write(file, programs);
  const images = Object.keys(programs).map((name) => ({ image: name, workload: { program: `${path}#${name}` } }));
  return cluster({ nodes: 1, images });
}

function podOf(name: string, container: object = {}, spec: object = {}, metadata: object = {}) {
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, labels: { app: name }, ...metadata },
    spec: { restartPolicy: 'Never', containers: [{ name: 'main', image: name, ...container }], ...spec },
  };
}

const service = (name: string) => ({
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name },
  spec: { selector: { app: name }, ports: [{ port: 80 }] },
});

const linesOf = (world: World, pod: string) =>
  world.timeline.flatMap(({ who, text }) =>
    who === 'program' && text.startsWith(`${pod}: `) ? text.slice(pod.length + 2) : [],
  );
const endOf = (world: World, pod: string) =>
  world.find<Pod>(`pod/${pod}`)?.status?.containerStatuses?.[0]?.state?.terminated;

test('the bytes of a socket arrive in order, though packets are lost', () => {
  const world = clusterWith('sockets.ts', {
    upper: `onStart(p) { p.listen(80, 'tcp') }, onData(p, socket, text) { p.send(socket, text.toUpperCase()) }`,
    talker: `onStart(p) { const socket = p.connect({ host: 'upper', port: 80 }, 'note'); p.state.n = '';
        for (const letter of 'abcdefghijklmnop') p.send(socket, letter);
        p.end(socket); p.connect({ host: 'localhost', port: 1 }, 'closed') },
      onData(p, socket, text) { p.state.n += text },
      onClose(p, socket, error, note) { say(p, note, error, p.state.n); p.close(socket) }`,
  });
  world.apply([podOf('upper'), service('upper')]);
  world.until({ endpoints: { upper: 1 } });
  world.runFor('3s');
  world.do({ lose: { pod: 'upper', share: '20%' } });
  world.apply([podOf('talker')]);
  world.runFor('2m');
  expect(linesOf(world, 'talker')).toEqual(['closed refused ', 'note  ABCDEFGHIJKLMNOP']);
});

describe('a program', () => {
  let world: World;
  beforeAll(() => {
    world = clusterWith('good.ts', {
      echo: `onRequest(p, r) { r.isProbe ? p.respond(r) : p.setTimer(200, r) },
        onTimer(p, r) { p.respond(r, { status: 201, headers: { 'X-Count': String(++p.state.n) }, body: r.method + r.path + r.body + r.headers.token }) }`,
      caller: `onStart(p) {
          p.call({ url: 'http://echo/a?b', method: 'PUT', headers: { Token: '!' }, body: '-c' }, 'whole');
          p.call({ url: 'http://echo', timeoutMs: 100 }, 'slow'); p.call({ url: 'http://nobody' }, 'unknown') },
        onResponse(p, r, note) { say(p, note, r.status, r.error, r.body) }`,
      facts: `onStart(p) { say(p, p.hostname, p.namespace, p.env.A, p.args); p.clearTimer(p.setTimer(5, 'cleared')); p.setTimer(9, 'set') },
        onTimer(p, note) { say(p, note); p.exit(7); say(p, 'after the exit') }`,
      store: `onStart(p) { const n = Number(p.readFile('/data/n') ?? 0); say(p, 'read', n, p.readFile('/tmp/n'));
          p.writeFile('/tmp/n', 'own'); p.writeFile('/data/n', String(n + 1)); p.syncFiles(n) },
        onSynced(p, n) { if (n === 0) p.exit(1) }`,
      syncer: `onStart(p) { p.setTimer(1, 0) }, onTimer(p) { p.writeFile('/data/n', 'a'); p.syncFiles(p.monotonic()) },
        onSynced(p, from) { if (p.monotonic() - from < 2000) p.setTimer(1000, 0); else say(p, 'waited') }`,
      lame: `onSignal(p, signal) { say(p, signal); p.setTimer(4000, p.monotonic()) }, onTimer(p) { say(p, 'closing'); p.shutDown() }`,
      busy: `onStart(p) { p.compute(500, p.monotonic()) }, onComputed(p, from) { say(p, Math.round((p.monotonic() - from) / 1000)) }`,
      hog: `onStart(p) { p.setTimer(1, 0) }, onTimer(p) { p.state.n++; p.setTimer(10, 0) }, memoryBytes: (p) => p.state.n * 1e6`,
      reader: `onStart(p) { p.callApi({ verb: 'get', resource: 'services', namespace: 'default', name: 'echo' }, 0);
          p.callApi({ verb: 'list', resource: 'secrets' }, 0) },
        onApiReply(p, { object, error }) { if (object) object.spec.type = 'changed'; say(p, object?.metadata.name ?? error.reason) }`,
      ticker: `onStart(p) { p.setTimer(1000, p.monotonic()) },
        onTimer(p, from) { if (p.monotonic() - from > 2000) say(p, 'stood still'); p.setTimer(1000, p.monotonic()) }`,
    });
    const rbac = { apiVersion: 'rbac.authorization.k8s.io/v1', metadata: { name: 'reader' } };
    world.apply([
      podOf('echo', { ports: [{ containerPort: 80 }], readinessProbe: { httpGet: { port: 80 }, periodSeconds: 1 } }),
      service('echo'),
      podOf('lame'),
      podOf('ticker'),
      { ...rbac, kind: 'Role', rules: [{ apiGroups: [''], resources: ['services'], verbs: ['get'] }] },
      {
        ...rbac,
        kind: 'RoleBinding',
        roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'Role', name: 'reader' },
        subjects: [{ kind: 'ServiceAccount', name: 'default' }],
      },
      {
        apiVersion: 'v1',
        kind: 'PersistentVolumeClaim',
        metadata: { name: 'data' },
        spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
      },
    ]);
    world.until({ endpoints: { echo: 1 } });
    const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }];
    world.apply([
      podOf('caller'),
      podOf('facts', { args: ['--x', 'y'], env: [{ name: 'A', value: 'a' }] }),
      podOf('store', { volumeMounts: [{ name: 'data', mountPath: '/data' }] }, { restartPolicy: 'Always', volumes }),
      podOf('busy', { resources: { limits: { cpu: '100m' } } }),
      podOf('hog', { resources: { limits: { memory: '100Mi' } } }),
      podOf('reader'),
      podOf(
        'syncer',
        { volumeMounts: [{ name: 'data', mountPath: '/data' }] },
        { volumes: [{ name: 'data', hostPath: { path: '/data' } }] },
      ),
    ]);
    world.runFor('40s');
    world.do({ hang: { pod: 'ticker' }, for: '5s' });
    world.do({ delete: 'pod/lame' });
    world.runFor('10s');
    world.do({ disk: { node: 'node-1', fsync: '2s' }, for: '4s' });
    world.runFor('10s');
  });

  test('calls a Service with a body, and its server answers later', () => {
    expect(linesOf(world, 'caller').sort()).toEqual([
      'slow 0 timeout ',
      'unknown 0 unknown-name ',
      'whole 201  PUT/a?b-c!',
    ]);
  });

  test('knows its pod, clears a timer, and does nothing after its exit', () => {
    expect(linesOf(world, 'facts')).toEqual(['facts default a --x,y', 'set']);
    expect(endOf(world, 'facts')?.exitCode).toBe(7);
  });

  test('finds the files of its volume after a restart, and no others', () => {
    expect(linesOf(world, 'store')).toEqual(['read 0 ', 'read 1 ']);
  });

  test('waits in syncFiles until the disk has its writes', () => {
    expect(linesOf(world, 'syncer')).toEqual(['waited']);
  });

  test('decides itself when it shuts down after SIGTERM', () => {
    const [signal, closing] = world.timeline.filter(({ text }) => text.startsWith('lame: '));
    expect([signal?.text, closing?.text]).toEqual(['lame: SIGTERM', 'lame: closing']);
    expect((closing?.atMs ?? 0) - (signal?.atMs ?? 0)).toBeCloseTo(4000, -1);
    expect(world.find('pod/lame')).toBeUndefined();
  });

  test('is throttled by its CPU limit, and killed at its memory limit', () => {
    expect(linesOf(world, 'busy')).toEqual(['5']);
    expect(endOf(world, 'hog')?.reason).toBe('OOMKilled');
  });

  test('has the rights of its pod in the API, and gets copies of objects', () => {
    expect(linesOf(world, 'reader').sort()).toEqual(['Forbidden', 'echo']);
    expect(world.find('service/echo')).toMatchObject({ spec: { type: 'ClusterIP' } });
  });

  test('stands still while its container hangs', () => {
    expect(linesOf(world, 'ticker')).toEqual(['stood still']);
  });
});

describe('a mistake in a program', () => {
  const mistakes = {
    throws: ['onStart(p) { p.state.a.b = 1 }', /^TypeError: Cannot set properties.*\n +at .*wrong\.ts:3\)?$/],
    impure: ['onStart(p) { p.state.at = new Date(0) }', /state\.at is an instance of Date, which is not plain data/],
    endless: ['onStart() { while (true); }', /this loop has not ended/],
    protocol: ["onStart(p) { p.listen(80, 'TCP') }", /a protocol must be one of http, tcp, udp/],
    data: ["onStart(p) { p.send(p.connect({ host: 'a', port: 1 }, 0), 5) }", /the data of a socket must be a string/],
    body: ["onStart(p) { p.call({ url: 'http://a', body: {} }, 0) }", /a body must be a string/],
    field: ["onStart(p) { p.call({ url: 'http://a', timeout: 5 }, 0) }", /no field "timeout".*fix: use url/s],
    twice: [
      "onStart(p) { p.call({ url: 'http://localhost' }, 0) }, onRequest(p, r) { p.respond(r); p.respond(r) }",
      /GET \/ is answered twice/,
    ],
  } as const;
  let world: World;
  beforeAll(() => {
    world = clusterWith('wrong.ts', Object.fromEntries(Object.entries(mistakes).map(([name, [code]]) => [name, code])));
    const annotations = { 'troupe/workload': JSON.stringify({ program: write('unloaded.ts', { default: '' }) }) };
    world.apply([
      ...Object.keys(mistakes).map((name) => podOf(name, { ports: [{ containerPort: 80 }] })),
      podOf('annotated', {}, {}, { annotations }),
    ]);
    expect(() => world.runFor('30s')).toThrow(/no program crashes: pod\/throws: .*wrong\.ts:3/);
  });

  test.each(Object.entries(mistakes))('crashes its container, and says why: %s', (name, [, message]) => {
    expect(endOf(world, name)?.exitCode).toBe(1);
    expect(linesOf(world, name).join('\n')).toMatch(message);
    expect(linesOf(world, name).join()).not.toContain(folder);
  });

  test('an annotation loads no module', () => {
    expect(endOf(world, 'annotated')?.exitCode).toBe(127);
  });
});

describe('a story is refused if its program', () => {
  const read =
    (...workloads: object[]) =>
    () => {
      const images = workloads.map((workload, i) => ({ image: `image-${i}`, workload }));
      parseStory(JSON.stringify({ name: 'a', cluster: { images } }), { file: 'story.yaml', folder });
    };

  test.each([
    ['is not there', () => [{ program: 'gone.ts' }], /gone\.ts: there is no such file/],
    [
      'is another export',
      () => [{ program: write('named.ts', { one: '' }) }],
      /no program as its default export\n.*named\.ts#one/,
    ],
    [
      'has a misspelt handler',
      () => [{ program: write('typo.ts', { default: 'onReqest() {}' }) }],
      /onReqest.*\n.*write onRequest/,
    ],
    [
      'reads the real clock',
      () => [{ program: write('clock.ts', { default: 'onStart() { Date.now() }' }) }],
      /clock\.ts:3.*\n.*process\.now\(\)/,
    ],
    [
      'shares its name',
      () => ['a', 'b'].map((one) => ({ program: write(`${one}/x.ts`, { default: `onStart() { '${one}' }` }) })),
      /has the same name as/,
    ],
    ['would get no requests', () => [{ program: 'good.ts', forward: '80' }], /both "program" and "forward"/],
  ])('%s', (_, workloads, message) => {
    expect(read(...workloads())).toThrow(message);
  });
});

test('an annotation in a domain with the name of a program is not said to be without effect', () => {
  const world = clusterWith('reloader.ts', { reloader: '' });
  const annotations = { 'reloader.example.com/auto': 'true', 'other.example.com/auto': 'true' };
  world.apply(podOf('reloader', {}, {}, { annotations }));
  const items = world.assumptions.flatMap(({ name, items }) => (name === 'annotations' ? items : []));
  expect(items.map(({ name }) => name)).toEqual(['annotations:other.example.com/auto']);
});
