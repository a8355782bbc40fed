/** Tests that `troupe import` makes stories which repeat what other tools have recorded. */

import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { Packr } from 'msgpackr';
import { afterAll, describe, expect, test } from 'vitest';
import { captureOutput } from './shared/testing/captured-output.ts';
import { runTroupe } from './troupe.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-import-'));
afterAll(() => rmSync(folder, { recursive: true }));
const output = captureOutput();

/** Writes a file and imports it. Returns the exit code and the path of the story. */
async function importFile(name: string, content: string | Uint8Array, ...options: string[]) {
  const path = join(folder, name);
  writeFileSync(path, content);
  const story = join(folder, `${name}.yaml`);
  return { code: await runTroupe(['import', path, '-o', story, ...options]), story };
}

/** Plays a story and returns the output. */
async function run(story: string): Promise<string> {
  output.out = '';
  expect(await runTroupe(['run', story]), output.out + output.err).toBe(0);
  return output.out;
}

/** Reads the number of running pods at each second from the printed table; seconds count from the first change. */
function shownPods(out: string): [second: number, pods: number][] {
  return [...out.matchAll(/^ *(\d+):(\d+)\.0 +\d+ +(\d+)$/gm)].map(([, minutes, seconds, pods]) => [
    Number(minutes) * 60 + Number(seconds) - 20,
    Number(pods),
  ]);
}

/** Compares the number of running pods with the expected one, except in the seconds around a change. */
function expectPods(out: string, expected: readonly [fromSecond: number, pods: number][]): void {
  const settled = shownPods(out).filter(([at]) => expected.every(([from]) => at < from - 2 || at > from + 5));
  expect(settled.length).toBeGreaterThan(5);
  expect(settled).toEqual(settled.map(([at]) => [at, expected.findLast(([from]) => from <= at)?.[1] ?? 0]));
}

const template = (more: object = {}) => ({
  metadata: { labels: { app: 'web' } },
  spec: { containers: [{ name: 'main', image: 'busybox', command: ['./serve', '--all'] }], ...more },
});
const web = (replicas: number) => ({
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  metadata: { name: 'web', namespace: 'shop' },
  spec: { replicas, selector: { matchLabels: { app: 'web' } }, template: template() },
});

describe('troupe import of a SimKube trace', () => {
  const start = 1_750_000_000;
  const report = {
    apiVersion: 'batch/v1',
    kind: 'Job',
    metadata: { name: 'report', namespace: 'shop' },
    spec: { completions: 2, template: template({ restartPolicy: 'Never' }) },
  };
  /** The fields as SimKube writes them: as maps, one of which has lists as keys. */
  const trace = (version = 2): Buffer => {
    const lives = [{ Finished: [start + 1, start + 21] }, { Finished: [start + 23, start + 63] }];
    const events = [
      { ts: start, applied_objs: [web(2), report], deleted_objs: [] },
      { ts: start + 40, applied_objs: [web(5)], deleted_objs: [] },
      { ts: start + 80, applied_objs: [], deleted_objs: [web(5)] },
      { ts: start + 100, applied_objs: [], deleted_objs: [] },
    ];
    const fields = new Map<string, unknown>([
      ['version', version],
      ['config', { trackedObjects: { 'apps/v1.Deployment': {}, 'batch/v1.Job': { trackLifecycle: true } } }],
      ['events', events],
      ['index', {}],
      ['pod_lifecycles', new Map([[['batch/v1.Job', 'shop/report'], new Map([[2n ** 63n + 1n, lives]])]])],
    ]);
    return new Packr({ useRecords: false }).pack(fields);
  };

  test('runs as many pods at each time as recorded, each for as long as recorded', async () => {
    const { code, story } = await importFile('shop.sktrace', trace());
    expect(code).toBe(0);
    expect(output.out).toContain('objects   1 Deployment, 1 Job');
    expect(output.out).toContain('changes   3 created, 1 changed, 1 deleted');
    expect(output.out).toContain('pods      at most 6 run at once; 2 finish when they did in the recording');
    const out = await run(story);
    expect(out).toContain('as many pods ran as recorded 100% of the time');
    expectPods(out, [
      [0, 3],
      [21, 2],
      [23, 3],
      [40, 6],
      [63, 5],
      [80, 0],
    ]);
  });

  test('can play faster, and on another cluster', async () => {
    const { story } = await importFile('fast.sktrace', gzipSync(trace()), '--speed', '4', '--nodes', '3', '--cpu', '8');
    expect(output.out).toContain('1m40s, replayed in 25s');
    expect(output.out).toContain('nodes     3 with 8 CPUs and 8Gi');
    const changes = readFileSync(join(folder, 'fast.sktrace.changes.jsonl'), 'utf8');
    expect(changes).toContain('{"at":"10s","patch":{"shop/deployment/web":{"spec":{"replicas":5}}}}');
    expect(changes).toContain('{"at":"20s","delete":"shop/deployment/web"}');
    expect(changes).toContain('{"exitAfterMs":5000}');
    const out = await run(story);
    expect(out).toMatch(/0:20\.\d +user +created .*deploy\/web/);
    expect(out).toMatch(/0:40\.\d +user +deleted deploy\/web/);
  });

  test.each([
    ['of another version', trace(3), 'is a SimKube trace of version 3', 'export it again with SimKube 2'],
    ['that is cut off', trace().subarray(0, 700), 'is truncated after 700 bytes', 'copy the complete trace again'],
    [
      'without events',
      new Packr({ useRecords: false }).pack(new Map([['version', 2]])),
      'events: ',
      'pass another file',
    ],
  ])('refuses a trace %s', async (_what, bytes, what, fix) => {
    expect((await importFile('bad.sktrace', bytes)).code).toBe(1);
    expect(output.err).toContain(`bad.sktrace: ${what}`);
    expect(output.err).toContain(`fix: ${fix}`);
    expect(existsSync(join(folder, 'bad.sktrace.yaml'))).toBe(false);
  });
});

describe('troupe import of an audit log of kube-apiserver', () => {
  const deployments = '/apis/apps/v1/namespaces/shop/deployments';
  const event = (second: number, verb: string, name: string, more: object = {}) =>
    JSON.stringify({
      kind: 'Event',
      apiVersion: 'audit.k8s.io/v1',
      level: 'Request',
      stage: 'ResponseComplete',
      requestURI: `${deployments}/${name}`,
      verb,
      user: { username: 'jane@example.com' },
      objectRef: { resource: 'deployments', namespace: 'shop', name, apiGroup: 'apps', apiVersion: 'v1' },
      responseStatus: { metadata: {}, code: verb === 'create' ? 201 : 200 },
      stageTimestamp: new Date(Date.UTC(2026, 4, 1, 8, 0, second)).toISOString(),
      ...more,
    });
  const log = [
    event(0, 'create', 'web', { requestObject: web(2) }),
    event(1, 'get', 'web'),
    event(2, 'create', 'secret', { requestObject: web(9), responseStatus: { code: 403 } }),
    event(3, 'update', 'web', {
      requestObject: web(9),
      user: { username: 'system:serviceaccount:kube-system:deployment-controller' },
    }),
    event(30, 'patch', 'web', { requestObject: { spec: { replicas: 4 } } }),
    event(60, 'delete', 'web'),
    event(65, 'delete', 'unknown'),
    event(80, 'list', ''),
  ];

  test('repeats the requests of users, and leaves the rest to the controllers', async () => {
    const { code, story } = await importFile('audit.log', `${log.join('\n')}\n`);
    expect(code).toBe(0);
    expect(output.out).toContain('changes   2 created, 1 changed, 1 deleted');
    expect(output.out).toContain('left out  1 create deployments: because the API server rejected them');
    expect(output.out).toContain('left out  1 delete deployments: because the log lacks their earlier state');
    expectPods(await run(story), [
      [0, 2],
      [30, 4],
      [60, 0],
    ]);
  });

  test.each([
    [
      'Azure',
      (events: string[]) => events.map((log) => JSON.stringify({ category: 'kube-audit', properties: { log } })),
    ],
    [
      'CloudWatch, with lines of other components',
      (events: string[]) => [
        JSON.stringify({ events: ['I0501 started', ...events].map((message) => ({ message })) }, null, 2),
      ],
    ],
    [
      'a list, newest first',
      (events: string[]) => [JSON.stringify(events.map((one) => JSON.parse(one)).reverse(), null, 2)],
    ],
    [
      'an old group and no version',
      (events: string[]) =>
        events.map((one) =>
          one
            .replace('"apiVersion":"audit.k8s.io/v1"', '"auditID":"x"')
            .replace('"apiGroup":"apps"', '"apiGroup":"extensions"'),
        ),
    ],
  ])('reads it as clouds hand it out: %s', async (name, write) => {
    const { code } = await importFile(`${name.slice(0, 5)}.json`, write(log).join('\n'));
    expect(code, output.err).toBe(0);
    expect(output.out).toContain('changes   2 created, 1 changed, 1 deleted');
  });

  test('reads entries of Google Cloud, without those of other services', async () => {
    const entry = (second: number, method: string, more: object) =>
      JSON.stringify({
        timestamp: new Date(Date.UTC(2026, 4, 1, 8, 0, second)).toISOString(),
        protoPayload: {
          '@type': 'type.googleapis.com/google.cloud.audit.AuditLog',
          authenticationInfo: { principalEmail: 'jane@example.com' },
          methodName: method,
          resourceName: 'apps/v1/namespaces/shop/deployments/web',
          ...more,
        },
      });
    const lines = [
      entry(0, 'io.k8s.apps.v1.deployments.create', { request: { '@type': 'apps.k8s.io/v1.Deployment', ...web(2) } }),
      entry(10, 'google.container.v1.ClusterManager.GetCluster', { resourceName: 'projects/x/clusters/y' }),
      entry(20, 'io.k8s.apps.v1.deployments.patch', { request: { spec: { replicas: 9 } }, status: { code: 7 } }),
      entry(30, 'io.k8s.apps.v1.deployments.patch', { request: { spec: { replicas: 4 } } }),
      entry(60, 'io.k8s.apps.v1.deployments.delete', {}),
    ];
    const { code } = await importFile('google.json', lines.join('\n'));
    expect(code, output.err).toBe(0);
    expect(output.out).toContain('changes   2 created, 1 changed, 1 deleted');
    expect(output.out).toContain('left out  1 patch deployments: because the API server rejected them');
  });

  test('deletes of a collection only what both selectors choose', async () => {
    const all = event(60, 'deletecollection', '', {
      requestURI: `${deployments}?labelSelector=&fieldSelector=metadata.name%3Dother`,
    });
    await importFile('collection.log', [log[0], all, event(70, 'list', '')].join('\n'));
    expect(output.out).toContain('changes   2 created, 0 changed, 0 deleted');
  });

  test('leaves out a deletion whose selector is not valid', async () => {
    const all = event(60, 'deletecollection', '', { requestURI: `${deployments}?labelSelector=a%20in%20(` });
    const { code } = await importFile('selector.log', [log[0], all, event(70, 'list', '')].join('\n'));
    expect(code).toBe(0);
    expect(output.out).toContain('left out  1 deletecollection deployments: because their selector is invalid');
  });

  test('runs pods for as long as recorded if the log has the status updates of kubelets', async () => {
    const job = { apiVersion: 'batch/v1', kind: 'Job', metadata: { name: 'report', namespace: 'shop' } };
    const ownerReferences = [{ apiVersion: 'batch/v1', kind: 'Job', name: 'report', uid: 'x', controller: true }];
    const pod = {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name: 'report-x7k2p', namespace: 'shop', ownerReferences },
    };
    const ofPods = (second: number, verb: string, name: string, phase: string) =>
      event(second, verb, name, {
        user: { username: name === '' ? 'system:serviceaccount:kube-system:job-controller' : 'system:node:n1' },
        objectRef: { resource: 'pods', namespace: 'shop', name, subresource: name === '' ? '' : 'status' },
        responseObject: { ...pod, status: { phase } },
      });
    const create = event(0, 'create', 'report', {
      objectRef: { resource: 'jobs', namespace: 'shop', name: 'report', apiGroup: 'batch' },
      requestObject: { ...job, spec: { template: template({ restartPolicy: 'Never' }) } },
    });
    const lives = [
      ofPods(0, 'create', '', 'Pending'),
      ofPods(2, 'patch', 'report-x7k2p', 'Running'),
      ofPods(47, 'patch', 'report-x7k2p', 'Succeeded'),
    ];
    const { story } = await importFile('jobs.log', [create, ...lives, event(60, 'list', '')].join('\n'));
    expect(output.out).toContain('pods      at most 1 run at once; 1 finish when they did in the recording');
    expectPods(await run(story), [
      [2, 1],
      [47, 0],
    ]);
  });

  test('refuses a log without the written objects, as nothing of it can be played', async () => {
    expect((await importFile('meta.log', event(0, 'create', 'web'))).code).toBe(1);
    expect(output.err).toContain(
      'meta.log: has nothing to import\n    left out: 1 create deployments: because the log',
    );
    expect(output.err).toContain('(the Request or RequestResponse level would)');
  });

  test('refuses a log with an incomplete line, and names the line', async () => {
    expect((await importFile('cut.log', `${log[0]}\n${log[1]?.slice(0, 90)}\n`)).code).toBe(1);
    expect(output.err).toContain('cut.log:2: the line is not valid JSON\n    fix: it may be truncated');
  });
});

describe('troupe import of a KWOK recording', () => {
  const pod = (phase: string) => `{containerStatuses: [], phase: ${phase}}`;
  const patch = (second: number, method: string, resource: string, name: string, content?: string) => `---
apiVersion: action.kwok.x-k8s.io/v1alpha1
kind: ResourcePatch
resource: {version: v1, resource: ${resource}}
target: {name: ${name}, namespace: default}
durationNanosecond: ${second * 1e9}
method: ${method}
${content === undefined ? '' : `template: ${content}`}
`;
  const job = (name: string) => `
  apiVersion: v1
  kind: Pod
  metadata: {name: ${name}, namespace: default, creationTimestamp: $(time-offset-nanosecond -5000000)}
  spec: {restartPolicy: Never, nodeName: kwok-0, containers: [{name: main, image: acme/job}]}`;
  const recording = `apiVersion: v1
kind: Node
metadata: {name: kwok-0, labels: {type: kwok, kubernetes.io/hostname: kwok-0}}
status: {capacity: {cpu: "32", memory: 256Gi, pods: "110"}}
---
apiVersion: v1
kind: Namespace
metadata: {name: default}
${patch(2, 'create', 'pods', 'first', job('first'))}${patch(3, 'patch', 'pods', 'first', `{status: ${pod('Running')}}`)}
${patch(10, 'create', 'pods', 'second', job('second'))}${patch(11, 'patch', 'pods', 'second', `{status: ${pod('Running')}}`)}
${patch(33, 'patch', 'pods', 'first', `{status: ${pod('Succeeded')}}`)}${patch(50, 'delete', 'pods', 'second')}
${patch(60, 'create', 'widgets', 'w', '{}')}`;

  test('ends pods when they ended, on nodes like the recorded ones', async () => {
    const { code, story } = await importFile('recording.yaml', recording);
    expect(code).toBe(0);
    expect(output.out).toContain('changes   2 created, 0 changed, 1 deleted');
    expect(output.out).toContain('nodes     1 with 32 CPUs and 256Gi: as recorded');
    expect(output.out).toContain('left out  1 widgets: because Troupe does not support these kinds');
    expectPods(await run(story), [
      [2, 1],
      [11, 2],
      [33, 1],
      [50, 0],
    ]);
  });

  test('refuses an invalid document, and names its line', async () => {
    expect((await importFile('bad.yaml', recording.replace('method: create', 'method: [create'))).code).toBe(1);
    expect(output.err).toMatch(/bad\.yaml:\d+: not valid YAML: /);
    expect((await importFile('half.yaml', recording.replace('method: create', 'method: creat'))).code).toBe(1);
    expect(output.err).toMatch(/half\.yaml:\d+: method: is not one of create, patch, delete/);
  });
});

test('troupe import repeats the pods of a kube-scheduler-simulator record', async () => {
  const line = (second: number, event: string, phase?: string) => {
    const pod = {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name: 'one', namespace: 'default' },
      spec: template().spec,
    };
    const time = new Date(Date.UTC(2026, 4, 1, 8, 0, second)).toISOString();
    return JSON.stringify({ time, event, resource: { ...pod, ...(phase && { status: { phase } }) } });
  };
  const lines = [line(0, 'Add'), line(1, 'Update', 'Running'), line(40, 'Delete'), line(60, 'Delete')];
  const { code, story } = await importFile('record.json', lines.join('\n'));
  expect(code).toBe(0);
  expectPods(await run(story), [
    [1, 1],
    [40, 0],
  ]);
});

describe('troupe import', () => {
  test('refuses an unknown format with a fix', async () => {
    expect((await importFile('letter.txt', 'Dear all,')).code).toBe(1);
    expect(output.err).toContain('letter.txt: is not in a known format\n    fix: pass one of simkube, audit');
    expect(await runTroupe(['import', join(folder, 'nowhere')])).toBe(1);
    expect(output.err).toContain('nowhere: there is no such file');
  });

  test('never overwrites the imported file', async () => {
    const log = join(folder, 'objects.yaml');
    writeFileSync(log, 'apiVersion: v1\nkind: Namespace\nmetadata: {name: shop}\n');
    expect(await runTroupe(['import', log, '-o', log])).toBe(2);
    expect(output.err).toContain('cannot be read and written at once');
    expect(await runTroupe(['import', log, '-o', folder])).toBe(0);
    expect(await runTroupe(['import', log, '-o', folder])).toBe(2);
    expect(output.err).toContain('objects.story.yaml already exists');
  });
});
