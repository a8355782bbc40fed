/**
 * Goal: a Go program finds in its container what it would on Linux, a seed repeats it, and nothing that it does can hang
 * the run.
 *
 * Method: the commands of `probe/` print what they see.
 */

import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { SavedState } from '../../engine/saved-state.ts';
import { issueServerCertificate, makeAuthority } from '../../gateway/certificates/authority.ts';
import type { ProcessExit } from '../../protocol/messages/container.ts';
import type { Pod, Service } from '../../protocol/objects.ts';
import { containerAddress } from '../../protocol/subjects.ts';
import { beginFaultIn } from '../fault-words.ts';
import { conditionOf, type TestCluster } from '../test-cluster.ts';
import { hasGo } from './has-go.ts';
import {
  buildProbe,
  create,
  endOf,
  finish,
  folder,
  notSimulatedIn,
  run,
  start,
  startCluster,
} from './probe-cluster.ts';

function serve(cluster: TestCluster, command: string, container: object = {}, spec: object = {}): void {
  start(cluster, [command], container, spec);
  const ports = [80, 443].map((port) => ({ name: `p${port}`, port }));
  create(cluster, 'Service', command, { spec: { selector: { app: command }, ports } });
  cluster.until('it is Ready', () => cluster.readyPods(`app=${command}`).length === 1);
  cluster.advance(3000);
}

/** Returns variables, each with a value or with a `resourceFieldRef`. */
function envOf(variables: object): object[] {
  return Object.entries(variables).map(([name, value]) =>
    typeof value === 'string' ? { name, value } : { name, valueFrom: { resourceFieldRef: value } },
  );
}

/** Returns the place of the first line of the probe that has a text. */
function placeOf(file: string, text: string): string {
  const lines = readFileSync(join(folder, file), 'utf8').split('\n');
  return `example.com/probe/${file}:${lines.findIndex((line) => line.includes(text)) + 1}`;
}

describe.skipIf(!hasGo)('a Go program', { timeout: 300_000 }, () => {
  beforeAll(buildProbe, 900_000);

  test('has the arguments, variables and files of its container', () => {
    const cluster = startCluster();
    create(cluster, 'ConfigMap', 'config', { data: { greeting: 'héllo' } });
    const volumeMounts = ['config', 'data'].map((name) => ({ name, mountPath: `/${name}` }));
    const volumes = [
      { name: 'config', configMap: { name: 'config' } },
      { name: 'data', emptyDir: {} },
    ];
    const env = [{ name: 'COLOUR', value: 'red' }];
    expect(
      run(cluster, ['files'], { command: ['/probe'], workingDir: '/data', env, volumeMounts }, { volumes }),
    ).toEqual([
      '/probe run-0 /data red',
      'héllo ok',
      'open /config/greeting: read-only file system',
      'open /etc/missing: no such file or directory',
      'ok ok',
      'ok',
      '[104 255 195 169 33] [/data/a/b /data/a/two] remove /data/a: directory not empty',
      'ok',
      '[]',
    ]);
    start(cluster, ['watch-file', '/config/greeting'], { volumeMounts }, { volumes });
    cluster.advance(10_000);
    const object = { ...cluster.get('configmaps', 'config'), data: { greeting: 'bye' } };
    cluster.call('object.replace', { resource: 'configmaps', namespace: 'default', name: 'config', object });
    cluster.advance(120_000);
    expect(cluster.logs('watch-file')).toEqual(['héllo', 'bye']);
  });

  test('sees what another container writes to a volume', () => {
    const cluster = startCluster();
    const volumeMounts = [{ name: 'data', mountPath: '/data' }];
    const containers = [
      { name: 'main', image: 'probe', args: ['watch-file', '/data/news'], volumeMounts },
      { name: 'writer', image: 'busybox', command: ['sh', '-c', 'sleep 20; printf hi >/data/news'], volumeMounts },
    ];
    start(cluster, ['reader'], {}, { containers, volumes: [{ name: 'data', emptyDir: {} }] });
    cluster.advance(60_000);
    expect(cluster.logs('reader')).toEqual(['hi']);
  });

  test('sleeps in virtual time', () => {
    const cluster = startCluster({ fastForward: true });
    start(cluster, ['clock']);
    expect(finish(cluster, 'clock', 1_200_000)).toEqual(['15m0s IST ok']);
  });

  test('has the same order of maps and goroutines for a seed, and others for other seeds', () => {
    const orders = [1, 1, 2, 3, 4, 5].map((seed) => run(startCluster({ seed, nodes: 1 }), ['order'])[0]?.split(' '));
    expect(orders[1]).toEqual(orders[0]);
    expect(new Set(orders.map((order) => order?.[0])).size).toBeGreaterThan(1);
    expect(new Set(orders.map((order) => order?.[1])).size).toBeGreaterThan(3);
  });

  test('exchanges bytes with another through a Service', () => {
    const cluster = startCluster();
    serve(cluster, 'mirror');
    expect(run(cluster, ['talk', 'mirror:80'])).toEqual(['true [0 255 195 169]']);
    expect(cluster.logs('mirror')).toEqual(['listen tcp :80: bind: address already in use']);
  });

  test('learns from its writes alone that its peer was killed', () => {
    const cluster = startCluster();
    serve(cluster, 'mirror');
    start(cluster, ['notify', 'mirror:80']);
    cluster.advance(10_000);
    beginFaultIn(cluster, 'crash pod/mirror');
    expect(finish(cluster, 'notify', 5000)).toEqual(['true']);
  });

  test.skipIf(process.platform !== 'linux')('gets the types and the errors of package net that Linux gives it', () => {
    const native = execFileSync('go', ['run', '.', 'sockets'], { cwd: folder, encoding: 'utf8' });
    expect(run(startCluster(), ['sockets'])).toEqual(native.trimEnd().split('\n'));
  });

  test('gets an error for what a socket cannot do here, and the run names it', () => {
    const cluster = startCluster();
    const named = notSimulatedIn(cluster);
    const env = [{ name: 'IP', valueFrom: { fieldRef: { fieldPath: 'status.podIP' } } }];
    expect(run(cluster, ['descriptors'], { env })).toEqual(['ok true true', 'true', 'true true']);
    expect(named).toEqual(['a raw IP socket', 'multicast or broadcast']);
  });

  test('has its network while its own packages are initialized', () => {
    const cluster = startCluster();
    serve(cluster, 'serve');
    const env = [{ name: 'EARLY_URL', value: 'http://serve/healthz' }];
    expect(run(cluster, ['early'], { env })).toEqual(['200 OK']);
  });

  test('exchanges datagrams through a Service, and with a peer that has started again', () => {
    const cluster = startCluster();
    const serviceFor = (app: string) => {
      create(cluster, 'Service', app, { spec: { selector: { app }, ports: [{ port: 7946, protocol: 'UDP' }] } });
      return cluster.get<Service>('services', app).spec.clusterIP ?? '';
    };
    // So peer-1 hears from the first process, and not from the second.
    start(cluster, ['gossip', serviceFor('peer-1')], {}, { restartPolicy: 'Always' });
    cluster.until('it is Ready', () => cluster.readyPods().length === 1);
    const { status, spec, metadata } = cluster.get<Pod>('pods', 'gossip');
    const addresses = [serviceFor('gossip'), status?.podIP ?? ''];
    for (const [i, address] of addresses.entries()) start(cluster, ['gossip', address], {}, {}, `peer-${i}`);
    const pongsOf = (i: number) => cluster.logs(`peer-${i}`).filter((line) => line.startsWith('pong'));
    const pongsIn = (ms: number) => {
      const before = addresses.map((_, i) => pongsOf(i).length);
      cluster.advance(ms);
      return addresses.map((_, i) => pongsOf(i).slice(before[i]));
    };
    const pongs = addresses.map((address) => Array(2).fill(`pong ${address}:7946`));
    cluster.until('all are Ready', () => cluster.readyPods().length === 3);
    cluster.advance(3000);
    expect(pongsIn(10_000)).toEqual(pongs);
    cluster.delete('services', 'peer-1');
    cluster.engine.inject<ProcessExit>(
      containerAddress('c', spec.nodeName ?? '', metadata.uid ?? '', 'main'),
      'process.exit',
      { exitCode: 1 },
    );
    cluster.advance(20_000);
    expect(cluster.get<Pod>('pods', 'gossip').status?.containerStatuses?.[0]?.restartCount).toBe(1);
    expect(pongsIn(10_000)).toEqual(pongs);
  });

  test.each([
    [{}, undefined, 'variable  procs 4 4 of 4', 4],
    [{ GOMAXPROCS: '16' }, undefined, 'variable 16 procs 16 16 of 4', 4],
    [{ GOMAXPROCS: 'many' }, '2500m', 'variable many procs 3 3 of 4', 3],
    [{ GOMAXPROCS: { resource: 'limits.cpu' } }, '500m', 'variable 1 procs 1 1 of 4', 2],
    [{ GOMAXPROCS: { resource: 'limits.cpu' } }, undefined, 'variable 4 procs 4 4 of 4', 4],
    [{ GODEBUG: 'containermaxprocs=0' }, '1', 'variable  procs 4 4 of 4', 4],
  ])('has the GOMAXPROCS of Linux with %j and a CPU limit of %s', (variables, cpu, first, usual) => {
    const container = { env: envOf(variables), resources: { limits: cpu && { cpu } } };
    expect(run(startCluster(), ['settings'], container).slice(0, 2)).toEqual([first, `set 7 default ${usual}`]);
  });

  test('takes the other settings of the runtime', () => {
    const cluster = startCluster();
    const named = notSimulatedIn(cluster);
    const GOMEMLIMIT = { resource: 'limits.memory' };
    const runWith = (command: string, variables: object) =>
      run(cluster, [command], { env: envOf(variables), resources: { limits: { memory: '100Mi' } } });
    expect(runWith('settings', { GOGC: '50', GOMEMLIMIT, GODEBUG: 'fips140=only' }).at(-1)).toBe('gc 50 100 16');
    expect(runWith('litter', { GOGC: 'off', GOMEMLIMIT })).toEqual(['done']);
    runWith('litter', { GOGC: 'off', GOMEMLIMIT: '200MiB' });
    expect(endOf(cluster, 'run-2')?.reason).toBe('OOMKilled');
    expect(runWith('panic', { GOTRACEBACK: 'crash' }).join()).not.toContain('WebAssembly');
    expect(endOf(cluster, 'run-3')?.exitCode).toBe(2);
    expect(named).toEqual(['FIPS 140 mode']);
  });

  test('calls simulated servers, and gets the errors of the network', () => {
    const cluster = startCluster();
    create(cluster, 'Pod', 'web', {
      spec: { containers: [{ name: 'web', image: 'web', ports: [{ containerPort: 80 }] }] },
    });
    cluster.until('it is Ready', () => cluster.readyPods().length === 1);
    const ip = cluster.get<Pod>('pods', 'web').status?.podIP;
    const urls = [`http://${ip}/`, `https://${ip}:80/`, `http://${ip}:81/`, 'http://nobody/'];
    expect(run(cluster, ['get', ...urls]).filter((line) => /^(200|Get)/.test(line))).toEqual([
      '200 Hostname: web',
      '200 Hostname: web',
      `Get "http://${ip}:81/": dial tcp ${ip}:81: connect: connection refused`,
      'Get "http://nobody/": dial tcp: lookup nobody: no such host',
    ]);
  });

  test('serves probes, webhooks and other programs with its own certificate', async () => {
    const cluster = startCluster();
    const lifetime = { notBeforeMs: cluster.engine.now(), notAfterMs: cluster.engine.now() + 86_400_000 };
    const authority = await makeAuthority('ours', lifetime);
    const other = await makeAuthority('other', lifetime);
    const { certificate, key } = await issueServerCertificate(authority, ['serve.default.svc'], [], lifetime);
    create(cluster, 'Secret', 'tls', { stringData: { 'tls.crt': certificate, 'tls.key': key } });
    const probeWith = (scheme: string) => ({
      volumeMounts: [{ name: 'tls', mountPath: '/tls' }],
      readinessProbe: { httpGet: { path: '/healthz', port: 443, scheme } },
    });
    const volumes = [{ name: 'tls', secret: { secretName: 'tls' } }];
    start(cluster, ['serve'], probeWith('HTTP'), { volumes }, 'plain');
    serve(cluster, 'serve', probeWith('HTTPS'), { volumes });
    cluster.advance(10_000);
    expect(cluster.events('plain')).toContain(
      'Unhealthy: Readiness probe failed: HTTP probe failed with statuscode: 400',
    );

    const getWith = (value: string) =>
      run(cluster, ['get', 'https://serve.default.svc/count'], { env: [{ name: 'AUTHORITY', value }] });
    expect(getWith(authority.certificate)).toEqual(['200 1 HTTP/2.0 true']);
    expect(getWith(other.certificate)[0]).toContain('x509: certificate signed by unknown authority');

    const refusalWith = (pem: string, resource: string, kind: string) => {
      const clientConfig = { caBundle: btoa(pem), service: { namespace: 'default', name: 'serve', path: '/validate' } };
      const rules = [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: [resource] }];
      const webhooks = [
        { name: 'a.example.com', clientConfig, rules, sideEffects: 'None', admissionReviewVersions: ['v1'] },
      ];
      create(cluster, 'ValidatingWebhookConfiguration', resource, { webhooks }, 'admissionregistration.k8s.io/v1');
      cluster.advance(1000);
      const object = { apiVersion: 'v1', kind, metadata: { name: 'one' } };
      return cluster.refusal('object.create', { resource, namespace: 'default', object }).message;
    };
    expect(refusalWith(authority.certificate, 'configmaps', 'ConfigMap')).toContain('denied the request: no');
    expect(refusalWith(other.certificate, 'secrets', 'Secret')).toContain('certificate signed by unknown authority');
  });

  test('finishes its requests after SIGTERM, or exits with 2 if it has no handler', () => {
    const cluster = startCluster();
    serve(cluster, 'serve');
    start(cluster, ['idle']);
    start(cluster, ['get', 'http://serve/slow']);
    cluster.until('both run', () => cluster.readyPods().length === 3);
    cluster.advance(2000);
    for (const name of ['serve', 'idle']) {
      const patch = { metadata: { finalizers: ['example.com/keep'] } };
      cluster.call('object.patch', { resource: 'pods', namespace: 'default', name, patchType: 'merge', patch });
      cluster.delete('pods', name);
    }
    expect(finish(cluster, 'get')).toEqual(['200 late']);
    cluster.advance(5000);
    expect([endOf(cluster, 'serve')?.exitCode, endOf(cluster, 'idle')?.exitCode]).toEqual([0, 2]);
  });

  test('answers nothing while it hangs', () => {
    const cluster = startCluster();
    serve(cluster, 'serve', { readinessProbe: { httpGet: { path: '/healthz', port: 80 }, periodSeconds: 1 } });
    const { spec, metadata } = cluster.get<Pod>('pods', 'serve');
    const tell = (type: string) => {
      cluster.tell(containerAddress('c', spec.nodeName ?? '', metadata.uid ?? '', 'main'), type);
      cluster.advance(10_000);
      return conditionOf(cluster.get<Pod>('pods', 'serve'), 'Ready');
    };
    expect([tell('container.hang'), tell('container.resume')]).toEqual(['False', 'True']);
    expect(cluster.logs('serve')).toEqual([]);
  });

  test('goes back to a checkpoint, also after it has ended', () => {
    const cluster = startCluster({ fingerprint: true });
    serve(cluster, 'serve');
    const count = () => run(cluster, ['get', 'http://serve/count'])[0];
    count();
    const saved = new SavedState([cluster.engine]);
    const play = () => {
      saved.restore();
      const counts = [count(), count()];
      cluster.delete('pods', 'serve');
      cluster.advance(10_000);
      return [...counts, cluster.engine.fingerprint()];
    };
    const first = play();
    expect(first.slice(0, 2)).toEqual(['200 2 HTTP/1.1 false', '200 3 HTTP/1.1 false']);
    expect(play()).toEqual(first);
  });

  test.each([
    ['spin', 'a goroutine never blocks', 'main.spin'],
    ['churn', 'a goroutine never blocks', 'main.churn'],
    ['recurse', 'stack overflow', 'main.pong'],
  ])('ends with its place if it runs away: %s', (command, what, name) => {
    const cluster = startCluster({ nodes: 1 });
    const log = run(cluster, [command]);
    expect(log[0]).toBe(`fatal error: ${what}`);
    expect(log[log.indexOf(`${name}(...)`) + 1]).toMatch(/^\texample.com\/probe\/runaways.go:\d+$/);
    expect(endOf(cluster, 'run-0')?.exitCode).toBe(2);
  });

  test.each([
    ['clock', 2],
    ['file', 2],
    ['timer', 2],
    ['clock', 600],
  ])('lets time pass while it polls a %s for %d s', (what, seconds) => {
    const cluster = startCluster({ nodes: 1 });
    const named = notSimulatedIn(cluster);
    start(cluster, ['poll', what, `${seconds}s`]);
    expect(finish(cluster, 'poll', 700_000)).toEqual([`${seconds}s`]);
    const { startedAt = '', finishedAt = '', exitCode } = endOf(cluster, 'poll') ?? {};
    expect(exitCode).toBe(0);
    expect([seconds, seconds + 1]).toContain((Date.parse(finishedAt) - Date.parse(startedAt)) / 1000);
    expect(named).toEqual(['the speed of a goroutine that reads the clock 100,000 times without blocking']);
  });

  test('is killed at its memory limit, and ends with a panic', () => {
    const cluster = startCluster();
    const log = run(cluster, ['leak'], { resources: { limits: { memory: '100Mi' } } });
    expect(log).toContain(`\t${placeOf('runaways.go', 'kept = append')}`);
    expect(endOf(cluster, 'run-0')).toMatchObject({ exitCode: 137, reason: 'OOMKilled' });
    expect(run(cluster, ['panic']).join('\n')).toContain(placeOf('runaways.go', 'args[7]'));
    expect(endOf(cluster, 'run-1')?.exitCode).toBe(2);
  });
});
