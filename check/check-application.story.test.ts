import { describe, expect, test } from 'vitest';
import { filesInMemory } from '../cluster/files/files.ts';
import { runTrial } from '../lab/runs/trial/run-trial.ts';
import { parseStory } from '../story/parse-story.ts';
import type { CheckFinding, CheckReport } from './report/check-report.ts';
import {
  checkHere,
  claimOf,
  ingressTo,
  learntShopOf,
  objectOf,
  type ShopPart,
  shopOf,
  withDisk,
} from './testing/small-shop.ts';

const cluster = { nodes: 3, zones: 1 };
/** No node dies here, which saves the longest runs. */
const oneNode = { nodes: 1, zones: 1 };
const check = (parts: readonly ShopPart[], on = oneNode) => checkHere({ ...shopOf(parts), cluster: on });
const find = (parts: readonly ShopPart[], more: readonly object[] = [], on = oneNode) =>
  checkHere({ ...shopOf(parts, more), cluster: on, triesFixes: false });
const keysOf = (findings: readonly CheckFinding[]) => findings.map(({ key }) => key);
const titlesOf = (finding: CheckFinding | undefined) => finding?.fix?.changes.map(({ title }) => title);
const named = ({ findings, questions }: CheckReport, key: string) =>
  [...findings, ...questions].find((one) => one.key === key);

const bare = { 'spec.replicas': 1, 'container.readinessProbe': null, 'container.lifecycle': null };
const store = { facts: { role: 'store' }, call: { protocol: 'tcp' }, budget: null } as const;

describe('findings', () => {
  test('a well-built application has none, and a gRPC client without known pings is a question', async () => {
    const report = await find([{ name: 'ui' }, { name: 'stock', call: { protocol: 'grpc' } }], [], cluster);
    expect(report.verdict).toBe('nothing-found');
    expect(report.questions.map(({ question }) => question)).toEqual(['Does ui send gRPC keepalive pings to stock?']);
    expect(report.questions[0]?.advice).toContain('The fix is in the code of ui');
    expect(report.notTried.join()).toMatch(/More load.*Slow dependencies.*zone/);
  });

  test('a failure belongs to its cause, and neither to its callers nor to what they call', async () => {
    // With a pod on every node, the others lose one whenever cart does.
    const set = { 'spec.replicas': cluster.nodes };
    const report = await find(
      [
        { name: 'ui', set },
        { name: 'cart', set: { 'spec.replicas': 1 } },
        { name: 'stock', set },
      ],
      [],
      cluster,
    );
    expect(keysOf([...report.findings, ...report.questions])).toEqual(['node/cart']);
    expect(report.findings[0]?.chain).toEqual(['ui', 'cart']);
    expect(report.findings[0]?.headline).toMatch(/fail for about 6 minutes\. An eviction costs up to \d+ seconds/);
  });

  test('a database gets no replica, its disk keeps it on a dead node, and its rollout needs Recreate', async () => {
    const report = await checkHere({
      ...shopOf(
        [
          { name: 'db', kind: 'StatefulSet', set: bare, ...store },
          { name: 'files', set: { ...bare, ...withDisk }, ...store },
        ],
        [claimOf({ storageClassName: 'ours' })],
      ),
      cluster: { nodes: 2, zones: 1 },
    });
    expect(named(report, 'node/db')).toMatchObject({ isLasting: true, explanation: /StatefulSet/ });
    expect(named(report, 'node/files')?.explanation).toContain('Its disk stays attached');
    expect(keysOf(report.findings).filter((key) => key.startsWith('data/'))).toEqual(['data/db']);
    expect(report.findings.flatMap((one) => titlesOf(one) ?? [])).toEqual(['the strategy Recreate']);
  });

  test('a cloud balancer that sends to pods outlasts a short hook', async () => {
    const ingress = ingressTo('ui', undefined, { 'alb.ingress.kubernetes.io/target-type': 'ip' });
    const shop = learntShopOf([{ name: 'ui', set: { 'container.imagePullPolicy': 'Never' } }], [ingress]);
    const { findings, questions } = await checkHere({ ...shop, cluster: oneNode, triesFixes: false });
    expect(findings).toEqual([]);
    expect(questions).toMatchObject([{ question: 'Can your load balancer take 18 seconds to drop a pod of ui?' }]);
  });

  test('a hook covers a drain without a budget only if new pods start soon', async () => {
    const drained = (facts: object) => find([{ name: 'ui', budget: null, facts: { startupMs: 1000, ...facts } }]);
    expect((await drained({})).questions).toMatchObject([
      { key: 'drain/ui', question: expect.stringContaining('take 10 seconds until its container starts') },
    ]);
    expect(await drained({ launchMs: 1000 })).toMatchObject({ findings: [], questions: [] });
  });

  test('a server that does not finish its requests loses them on kept connections, but not behind a proxy', async () => {
    const report = await find([
      { name: 'ui', facts: { onSigterm: 'exit' }, call: { origin: { source: 'manifests', detail: 'Ingress ui' } } },
      { name: 'cart', facts: { onSigterm: 'ignore' } },
      { name: 'stock' },
      { name: 'prices', facts: { onSigterm: 'finish' } },
    ]);
    expect(report.findings).toMatchObject([{ headline: 'Each time you deploy cart, its requests in flight fail.' }]);
    expect(report.assumptions.join()).toContain('Pods of stock finish their requests at SIGTERM; otherwise');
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
    const report = await checkHere({
      ...shopOf([{ name: 'ui', set }]),
      cluster: { nodes: 3, zones: 2 },
      triesFixes: false,
    });
    expect(report.findings).toMatchObject([{ key: 'zone/ui', explanation: 'It is tied to one zone.' }]);
  });
});

describe('fixes', () => {
  test('a rollout needs a readiness probe and a preStop hook, and its story shows the loss', async () => {
    const report = await check([{ name: 'ui', set: bare, budget: null }], { nodes: 2, zones: 1 });
    const [weakest] = report.findings;
    expect(weakest?.headline).toBe('Each time you deploy ui, requests fail for 1 to 10 seconds.');
    expect(titlesOf(weakest)).toEqual(['a readiness probe', 'a preStop hook']);
    expect(weakest?.fix?.result).toBe('With both, no request failed. A second replica alone does not help.');
    expect(report.assumptions.join()).toContain('Pods of ui finish their requests at SIGTERM; otherwise');
    // On a real cluster it was 25 s.
    expect(named(report, 'node/ui')?.fix?.deadNodeLoss).toSatisfy((seconds: number) => seconds >= 10 && seconds <= 45);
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
});

describe('an application that fails by itself has a finding', () => {
  const policy = (spec: object) => objectOf('networking.k8s.io/v1', 'NetworkPolicy', 'closed', { spec });
  const slowStart = { facts: { startupMs: 60_000 }, set: { 'container.livenessProbe': { tcpSocket: { port: 8080 } } } };
  test('its probes kill it before it has started', async () => {
    const { findings } = await find([{ name: 'ui', ...slowStart }]);
    const headline = expect.stringContaining('ui takes 1m to start, but its probes kill it');
    expect(findings).toMatchObject([{ key: 'start/ui', headline }]);
  });

  test('each caller of a Service must be able to reach it', async () => {
    const ingress = [{ from: [{ podSelector: { matchLabels: { app: 'ui' } } }] }];
    const closed = policy({ podSelector: { matchLabels: { app: 'stock' } }, ingress });
    const { manifests, application } = shopOf([{ name: 'ui' }, { name: 'cart' }, { name: 'stock' }], [closed]);
    const calls = application.calls.flatMap((call) => (call.to === 'stock' ? [{ ...call, from: 'ui' }, call] : [call]));
    const { findings } = await checkHere({
      manifests,
      application: { ...application, calls },
      cluster: oneNode,
      triesFixes: false,
    });
    expect(findings).toMatchObject([{ headline: expect.stringContaining('cart cannot reach stock:80') }]);
  });

  test('the rest is judged as if a selector were right', async () => {
    const shop = learntShopOf([
      { name: 'ui', set: { 'container.readinessProbe': null }, service: { selector: { app: 'x' } } },
    ]);
    const { findings, questions } = await checkHere({ ...shop, cluster: oneNode, triesFixes: false });
    expect(keysOf([...findings, ...questions])).toEqual(['start/ui', 'rollout/ui']);
  });
});

test('pods that find no node are no finding, since the real cluster may have one', async () => {
  const term = { topologyKey: 'kubernetes.io/hostname', labelSelector: { matchLabels: { app: 'other' } } };
  const set = { 'pod.affinity': { podAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } } };
  expect(await find([{ name: 'ui', set }])).toMatchObject({ verdict: 'not-judged', findings: [] });
});

test('a workload that is scaled to zero is a question if clients need it, and else left out', async () => {
  const set = { 'spec.replicas': 0 };
  expect(await find([{ name: 'ui', set }])).toMatchObject({
    verdict: 'nothing-found',
    questions: [{ key: 'start/ui', headline: 'ui is scaled to zero, so clients cannot reach ui:80.' }],
  });
  expect(await find([{ name: 'ui' }, { name: 'ads', set, call: { isAssumed: true } }])).toMatchObject({
    verdict: 'nothing-found',
    questions: [],
    leftOut: [{ name: 'ads', isScaledToZero: true }],
  });
});

test('no other replica takes over from the one pod that a Service selects', async () => {
  const service = { selector: { 'statefulset.kubernetes.io/pod-name': 'ledger-1' } };
  const shop = learntShopOf([{ name: 'ledger', kind: 'StatefulSet', service }], [ingressTo('ledger')]);
  const report = await checkHere({ ...shop, cluster, triesFixes: false });
  expect(named(report, 'rollout/ledger')?.explanation).toContain('selects only ledger-1');
  expect(report.results.find(({ key }) => key === 'pod/ledger')?.loss.harsh).toBeGreaterThan(5);
  expect(named(report, 'node/ledger')?.isLasting).toBe(true);
});

test('workers alone get a report', async () => {
  const shop = shopOf([{ name: 'mailer', budget: { minAvailable: 2 } }]);
  const application = { ...shop.application, entries: [] };
  const { findings } = await checkHere({ ...shop, application, cluster: oneNode, triesFixes: false });
  expect(keysOf(findings)).toEqual(['drain/mailer']);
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
