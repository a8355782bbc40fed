import { describe, expect, test } from 'vitest';
import { filesInMemory } from '../cluster/files/files.ts';
import { learnApplication } from '../lab/application/learn/learn-application.ts';
import { parseStory } from '../lab/story/prepared-story.ts';
import { runTrial } from '../lab/trial/run-trial.ts';
import type { CheckFinding, CheckReport } from './report/check-report.ts';
import { checkHere, type ShopPart, shopOf } from './testing/small-shop.ts';

const cluster = { nodes: 3, zones: 1 };
const check = (parts: readonly ShopPart[], more: readonly object[] = []) =>
  checkHere({ ...shopOf(parts, more), cluster });
const find = (parts: readonly ShopPart[], more: readonly object[] = []) =>
  checkHere({ ...shopOf(parts, more), cluster, triesFixes: false });
const keysOf = (findings: readonly CheckFinding[]) => findings.map(({ key }) => key);
const titlesOf = (finding: CheckFinding | undefined) => finding?.fix?.changes.map(({ title }) => title);
const named = ({ findings, questions }: CheckReport, key: string) =>
  [...findings, ...questions].find((one) => one.key === key);

const bare = { 'spec.replicas': 1, 'container.readinessProbe': null, 'container.lifecycle': null };
const store = { facts: { role: 'store' }, call: { protocol: 'tcp' }, budget: null } as const;

describe('findings', () => {
  test('a well-built application has none, and a gRPC client without known pings is a question', async () => {
    const report = await find([{ name: 'ui' }, { name: 'stock', call: { protocol: 'grpc' } }]);
    expect(report.verdict).toBe('nothing-found');
    expect(report.questions.map(({ question }) => question)).toEqual(['Does ui send gRPC keepalive pings to stock?']);
    expect(report.questions[0]?.advice).toContain('The fix is in the code of ui');
    expect(report.notTried.join()).toMatch(/More load.*Slow dependencies.*zone/);
  });

  test('a failure belongs to its cause, and neither to its callers nor to what they call', async () => {
    // With a pod on every node, the others lose one whenever cart does.
    const set = { 'spec.replicas': cluster.nodes };
    const report = await find([
      { name: 'ui', set },
      { name: 'cart', set: { 'spec.replicas': 1 } },
      { name: 'stock', set },
    ]);
    expect(keysOf([...report.findings, ...report.questions])).toEqual(['node/cart']);
    expect(report.findings[0]?.chain).toEqual(['ui', 'cart']);
    expect(report.findings[0]?.headline).toMatch(/fail for about 6 minutes\. An eviction costs up to \d+ seconds/);
  });

  test('what only an optional call needs is no finding, and what an unsure one needs is a question', async () => {
    const single = { 'spec.replicas': 1 };
    const optional = await find([{ name: 'ui' }, { name: 'ads', set: single, call: { need: 'optional' } }]);
    expect([...optional.findings, ...optional.questions]).toEqual([]);
    const unsure = await find([{ name: 'ui' }, { name: 'ads', set: single, call: { need: 'unsure' } }]);
    expect(unsure.findings).toEqual([]);
    expect(named(unsure, 'node/ads')?.question).toBe('Does ui fail a request when ads does not answer?');
  });

  test('a database gets no replica, and neither a StatefulSet nor a disk leaves a dead node', async () => {
    const claim = {
      apiVersion: 'v1',
      kind: 'PersistentVolumeClaim',
      metadata: { name: 'data' },
      spec: { accessModes: ['ReadWriteOnce'], storageClassName: 'ours', resources: { requests: { storage: '1Gi' } } },
    };
    const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }];
    const mounts = [{ name: 'data', mountPath: '/data' }];
    const report = await check(
      [
        { name: 'db', kind: 'StatefulSet', set: bare, ...store },
        { name: 'files', set: { ...bare, 'pod.volumes': volumes, 'container.volumeMounts': mounts }, ...store },
      ],
      [claim],
    );
    expect(named(report, 'node/db')).toMatchObject({ isLasting: true, explanation: /StatefulSet/ });
    expect(named(report, 'node/files')?.explanation).toContain('Its disk stays attached');
    expect(keysOf(report.findings).filter((key) => key.startsWith('data/'))).toEqual(['data/db']);
    expect(report.findings.flatMap((one) => titlesOf(one) ?? [])).toEqual([]);
  });

  test('known timeouts and rates bring their scenarios', async () => {
    const limited = { 'container.resources': { limits: { cpu: '250m' } } };
    const report = await check([
      { name: 'ui', call: { rate: 5 }, facts: { cpuMsPerRequest: 80 }, set: limited },
      { name: 'cart', call: { client: { timeout: '100ms' } } },
    ]);
    expect(keysOf(report.findings).sort()).toEqual(['load/ui', 'slow/cart']);
    expect(titlesOf(named(report, 'load/ui'))).toEqual(['5 replicas']);
  });

  test('replicas that an affinity keeps in one zone fail with it', async () => {
    const set = { 'pod.nodeSelector': { 'topology.kubernetes.io/zone': 'eu-west-1a' } };
    const report = await checkHere({ ...shopOf([{ name: 'ui', set }]), triesFixes: false });
    expect(report.findings).toMatchObject([{ key: 'zone/ui', explanation: 'It is tied to one zone.' }]);
  });
});

describe('fixes', () => {
  test('a rollout needs a readiness probe and a preStop hook, and its story shows the loss', async () => {
    const report = await check([{ name: 'ui', set: bare, budget: null }]);
    const [weakest] = report.findings;
    expect(weakest?.headline).toBe('Each time you deploy ui, requests fail for 1 to 10 seconds.');
    expect(titlesOf(weakest)).toEqual(['a readiness probe', 'a preStop hook']);
    expect(weakest?.fix?.result).toBe('With both, no request failed. A second replica alone does not help.');
    expect(titlesOf(named(report, 'node/ui'))).toContain('a second replica');

    const story = parseStory(weakest?.story ?? '', { file: 'rollout.yaml', folder: '', files: filesInMemory({}) });
    const { passed, measures, violations } = runTrial(story);
    const lost = (measures.traffic[0]?.lost ?? []).reduce((sum, [, count]) => sum + count, 0);
    expect({ passed, violations, seconds: lost / 5 }).toEqual({
      passed: false,
      violations: [],
      seconds: weakest?.loss.harsh,
    });
  });

  test('a budget that blocks drains is loosened', async () => {
    const report = await check([{ name: 'ui', budget: { minAvailable: 2 } }]);
    expect(report.findings).toMatchObject([{ key: 'drain/ui', isLasting: true, loss: { kind: 0, harsh: 0 } }]);
    expect(report.findings[0]?.fix?.changes).toMatchObject([
      { path: ['spec', 'minAvailable'], value: null },
      { path: ['spec', 'maxUnavailable'], value: 1 },
    ]);
  });

  test('a replica for which the quota has no room is not offered', async () => {
    const quota = { apiVersion: 'v1', kind: 'ResourceQuota', metadata: { name: 'few' }, spec: { hard: { pods: '2' } } };
    const report = await check([{ name: 'ui', set: { 'spec.replicas': 1 } }], [quota]);
    expect(report.findings).toMatchObject([{ key: 'node/ui' }]);
    expect(report.findings[0]?.fix).toBeUndefined();
  });
});

describe('an application that fails by itself is not judged', () => {
  const deny = {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    metadata: { name: 'deny' },
    spec: { podSelector: {} },
  };
  const slowStart = { facts: { startupMs: 60_000 }, set: { 'container.livenessProbe': { tcpSocket: { port: 8080 } } } };
  test.each<[string, Partial<ShopPart>, object[]]>([
    ['leads to port 9090, which cart does not declare', { service: { ports: [{ port: 80, targetPort: 9090 }] } }, []],
    ['the Service has no pods', { set: { 'spec.replicas': 0 } }, []],
    ['cart takes 1m to start, but its probes kill it', slowStart, []],
    ['ui cannot reach cart:80', {}, [deny]],
  ])('%s', async (text, part, more) => {
    const report = await find([{ name: 'ui' }, { name: 'cart', ...part }], more);
    expect(report.verdict).toBe('not-judged');
    expect(report.obstacles.map(({ what }) => what)).toEqual([expect.stringContaining(text)]);
  });
});

test('each caller of a Service must be able to reach it', async () => {
  const ingress = [{ from: [{ podSelector: { matchLabels: { app: 'ui' } } }] }];
  const spec = { podSelector: { matchLabels: { app: 'stock' } }, ingress };
  const policy = { apiVersion: 'networking.k8s.io/v1', kind: 'NetworkPolicy', metadata: { name: 'only-ui' }, spec };
  const { manifests, application } = shopOf([{ name: 'ui' }, { name: 'cart' }, { name: 'stock' }], [policy]);
  const calls = application.calls.flatMap((call) => (call.to === 'stock' ? [{ ...call, from: 'ui' }, call] : [call]));
  const { obstacles } = await checkHere({ manifests, application: { ...application, calls }, cluster });
  expect(obstacles.map(({ what }) => what)).toEqual([expect.stringContaining('cart cannot reach stock:80')]);
});

test('a mistyped selector is no application without weak points', async () => {
  const { manifests } = shopOf([{ name: 'ui' }, { name: 'cart', service: { selector: { app: 'card' } } }]);
  const { obstacles } = await checkHere({ manifests, ...learnApplication({ manifests }) });
  expect(obstacles.map(({ what }) => what)).toEqual([expect.stringContaining('the Service cart selects no pods')]);
});

test.each([
  ['http://basket', []],
  ['http://payments', []],
  ['http://bakset', ['No Service in these files matches the address bakset that ui uses.']],
  ['http://basket:8080', ['No Service in these files matches the address basket:8080 that ui uses.']],
])('the address %s is a finding only if it just misses a Service', async (value, headlines) => {
  const ui = {
    name: 'ui',
    set: { 'container.env': [{ name: 'BASKET_URL', value }] },
    service: { type: 'LoadBalancer' },
  };
  const { manifests } = shopOf([ui, { name: 'basket' }]);
  const { findings } = await checkHere({ manifests, ...learnApplication({ manifests }), cluster, triesFixes: false });
  expect(findings.map(({ headline }) => headline)).toEqual(headlines);
});

test('a probe on a port that nothing declares is a question', async () => {
  const { questions } = await find([{ name: 'ui', set: { 'container.readinessProbe.httpGet.port': 8081 } }]);
  expect(questions.map(({ question }) => question)).toEqual(['Does ui listen on port 8081?']);
});

test('a restricted namespace admits init containers, and a hook can sleep in the script of a ConfigMap', async () => {
  const labels = { 'pod-security.kubernetes.io/enforce': 'restricted' };
  const namespace = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'default', labels } };
  const scripts = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'hooks' }, data: { 'stop.sh': 'sleep 5' } };
  const securityContext = {
    runAsNonRoot: true,
    allowPrivilegeEscalation: false,
    capabilities: { drop: ['ALL'] },
    seccompProfile: { type: 'RuntimeDefault' },
  };
  const set = {
    'pod.initContainers': [{ name: 'migrate', image: 'example.com/migrate:1', securityContext }],
    'pod.volumes': [{ name: 'hooks', configMap: { name: 'hooks' } }],
    'container.securityContext': securityContext,
    'container.volumeMounts': [{ name: 'hooks', mountPath: '/hooks' }],
    'container.lifecycle': { preStop: { exec: { command: ['sh', '/hooks/stop.sh'] } } },
  };
  const report = await find([{ name: 'ui', set }], [namespace, scripts]);
  expect(report).toMatchObject({ verdict: 'nothing-found', questions: [] });
});

test('no story has the value of a Secret or a variable', async () => {
  const secret = { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'keys' }, stringData: { key: 'hush-1' } };
  const env = [
    { name: 'KEY', valueFrom: { secretKeyRef: { name: 'keys', key: 'key' } } },
    { name: 'PASSWORD', value: 'hush-2' },
  ];
  const set = { ...bare, 'container.env': env, 'container.args': ['--token=hush-3'] };
  const { findings } = await find([{ name: 'ui', set }], [secret]);
  expect(findings[0]?.story).toContain('kind: Deployment');
  expect(JSON.stringify(findings)).not.toContain('hush');
});
