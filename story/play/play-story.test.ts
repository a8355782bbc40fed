/** Runs of small stories: the targets of their actions, and their outcomes. */

import { expect, test } from 'vitest';
import type { RunOutcome } from '../outcome.ts';
import { parseStory } from '../parse-story.ts';
import { formatTable } from '../tables/table.ts';
import { playStory } from './play-story.ts';
import type { PrintedTable, RunReporter } from './run-reporter.ts';

/** Runs a story. Returns its outcome and the story's own lines of the timeline. */
function run(text: string): { outcome: RunOutcome; lines: string[] } {
  const lines: string[] = [];
  const reporter: RunReporter = {
    begin: () => {},
    line: ({ who, text }) => who === 'story' && lines.push(text),
    table: () => {},
    end: () => {},
  };
  return { outcome: playStory(parseStory(text, { file: 'a.yaml', folder: '' }), reporter), lines };
}

const pod = (name: string, rest = '') => `
      apiVersion: v1
      kind: Pod
      metadata: { name: ${name}, labels: { app: ${name} } }
      spec: { containers: [{ name: main, image: "example/${name}", ports: [{ containerPort: 80 }]${rest} }] }`;

test('restart affects the replicas that are down, not the current leader', () => {
  // Regression: it killed the new leader, and the old one stayed down.
  const { lines } = run(`
name: a
cluster: { nodes: 1, controlPlane: { kube-scheduler: 2 } }
story:
  - at: 10s
    crash: { component: kube-scheduler }
  - after: 30s
    restart: { component: kube-scheduler }
`);
  const [crashed] = lines.filter((line) => line.startsWith('crash')).map((line) => line.split(' ')[1]);
  expect(crashed).toMatch(/^kube-scheduler-[01]$/);
  expect(lines.at(-1)).toBe(`restart ${crashed}`);
});

test('a fault in a process ends with the process, so that the cluster can recover', () => {
  // Regression: it never ended, since nothing healed it.
  const { outcome, lines } = run(`
name: a
cluster: { nodes: 1 }
traffic:
  - { name: visitors, to: "http://web:80", rate: 5/s, from: 20s }
story:
  - apply:
      apiVersion: v1
      kind: Service
      metadata: { name: web }
      spec: { selector: { app: web }, ports: [{ port: 80 }] }
  - apply:${pod('web', ', livenessProbe: { httpGet: { port: 80 }, periodSeconds: 5 }, readinessProbe: { httpGet: { port: 80 }, periodSeconds: 1 }')}
  - at: 30s
    hang: { pod: web }
  - when: { pods: { restarts: 1, ready: true } }
    within: 2m
  - after: 30s
expect:
  - ready: all
  - traffic: { during: after, success: "== 100%" }
`);
  expect(outcome.verdicts.map(({ holds, seen }) => [holds, seen])).toEqual([
    [true, '2 objects are ready'],
    [true, expect.stringMatching(/^100% of \d+ requests answered$/)],
  ]);
  expect(lines).toContain('everything applied is ready again');
  expect(outcome.traffic.map(({ phase }) => phase)).toEqual(['before', 'fault', 'after']);
});

test('a Job of a program that nobody describes completes, and there is no Service that has to answer', () => {
  const { outcome } = run(`
name: a
cluster: { nodes: 1 }
story:
  - apply:
      apiVersion: batch/v1
      kind: Job
      metadata: { name: migrate }
      spec: { template: { spec: { restartPolicy: Never, containers: [{ name: c, image: "example/migrate:1" }] } } }
  - when: { ready: all }
    within: 5m
expect:
  - answers: all
`);
  expect(outcome).toMatchObject({ passed: true, verdicts: [{ holds: true, seen: 'there is no Service to call' }] });
});

test('without a fault all requests are in one phase', () => {
  const { outcome } = run(`
name: a
cluster: { nodes: 1 }
traffic:
  - { name: visitors, to: "http://node-1:80", rate: 5/s, from: 10s, until: 30s }
end: 40s
`);
  expect(outcome.traffic.map(({ name, phase }) => [name, phase])).toEqual([['visitors', 'all']]);
});

test('a request to an API server that is down stops the story with kubectl’s message', () => {
  const { outcome } = run(`
name: a
cluster: { nodes: 1 }
story:
  - at: 10s
    crash: { component: kube-apiserver }
  - scale: { rc/web: 3 }
`);
  expect(outcome.passed).toBe(false);
  expect(outcome.stop?.what).toMatch(/^The connection to the server .* was refused/);
});

test('a seed gives the same run as a number and as digits, and the replay command repeats the options', () => {
  const text = 'name: a\ncluster: { nodes: 1 }\nend: 10s\n';
  const outcomes = [7, '7'].map((seed) => {
    const script = parseStory(text, { file: 'a.yaml', folder: '' }, { seed, set: ['cluster.nodes=2', "about=it's"] });
    return playStory(script, { begin: () => {}, line: () => {}, table: () => {}, end: () => {} });
  });
  expect(outcomes[0]).toEqual(outcomes[1]);
  expect(outcomes[0]?.replay).toBe(`troupe run a.yaml --seed 7 --set cluster.nodes=2 --set 'about=it'\\''s'`);
});

test('a Deployment is ready when all pods have its newest template and are available, as in kubectl rollout status', () => {
  // Regression: pods with the old template counted as well.
  const { outcome } = run(`
name: a
cluster: { nodes: 1 }
story:
  - apply:
      apiVersion: apps/v1
      kind: Deployment
      metadata: { name: web }
      spec:
        replicas: 2
        minReadySeconds: 10
        selector: { matchLabels: { app: web } }
        template:
          metadata: { labels: { app: web } }
          spec: { containers: [{ name: main, image: "example/web:1" }] }
  - when: { ready: all }
  - patch:
      deploy/web: { spec: { paused: true, template: { metadata: { labels: { version: two } } } } }
  - after: 10s
expect:
  - ready: all
`);
  const [{ holds, seen, atMs } = { holds: true, seen: '', atMs: 0 }] = outcome.verdicts;
  expect([holds, seen]).toEqual([false, 'deploy/web has 0 of 2 replicas up to date']);
  expect(atMs).toBeGreaterThan(25_000);
});

test('a Job is ready when it has completed, and never after it has failed', () => {
  const { outcome } = run(`
name: a
cluster:
  nodes: 1
  images: [{ image: example/broken, workload: { exitAfterMs: 1000, exitCode: 1 } }]
story:
  - apply:
      apiVersion: batch/v1
      kind: Job
      metadata: { name: once }
      spec:
        backoffLimit: 0
        template: { spec: { restartPolicy: Never, containers: [{ name: main, image: example/broken }] } }
  - when: { event: { reason: BackoffLimitExceeded } }
expect:
  - ready: job/once
`);
  expect(outcome.verdicts[0]?.seen).toBe('job/once has failed (BackoffLimitExceeded)');
});

test('a Deployment is shown with its ReplicaSet, and empty tables are left out', () => {
  const tables: PrintedTable[] = [];
  const text = `
name: a
cluster: { nodes: 1 }
story:
  - show: [replicasets, deployments]
  - apply:
      apiVersion: apps/v1
      kind: Deployment
      metadata: { name: web }
      spec:
        replicas: 2
        selector: { matchLabels: { app: web } }
        template:
          metadata: { labels: { app: web } }
          spec: { containers: [{ name: main, image: "example/web" }] }
  - when: { ready: all }
    show: [replicationcontrollers, deployments, replicasets]
`;
  const table = (one: PrintedTable) => tables.push(one);
  playStory(parseStory(text, { file: 'a.yaml', folder: '' }), {
    begin: () => {},
    line: () => {},
    table,
    end: () => {},
  });
  expect(tables.map(({ title, rows }) => [title, ...formatTable(rows)])).toEqual([
    ['kubectl get replicasets', 'No resources found in default namespace.'],
    [
      'kubectl get deployments',
      'NAME   READY   UP-TO-DATE   AVAILABLE   AGE',
      expect.stringMatching(/^web {4}2\/2 {5}2 {12}2 {11}\ds$/),
    ],
    [
      'kubectl get replicasets',
      expect.stringMatching(/^NAME +DESIRED +CURRENT +READY +AGE$/),
      expect.stringMatching(/^web-[a-z0-9]+ +2 +2 +2 +\ds$/),
    ],
  ]);
});

test('a fault that changes no object is over when it ends', () => {
  // Regression: it never was, since only a changed object triggered the check.
  const { outcome } = run(`
name: a
cluster: { nodes: 1 }
story:
  - apply:${pod('web')}
  - when: { ready: all }
  - after: 5s
    crash: { component: kube-scheduler }
    for: 5s
  - after: 20s
`);
  expect(outcome.recoveryMs).toBeLessThan(1000);
});

test('a request that fails with a server error is retried while the rest of the story continues', () => {
  const { outcome, lines } = run(`
name: a
cluster: { nodes: 1 }
story:
  - at: 10s
    crash: { component: kube-apiserver }
    for: 15s
  - apply: { apiVersion: v1, kind: ConfigMap, metadata: { name: web } }
`);
  expect(outcome.stop).toBeUndefined();
  expect(outcome.faults).toMatchObject([{ atMs: 10_000, untilMs: 25_000 }]);
  expect(lines.some((line) => /was refused .*: retrying$/.test(line))).toBe(true);
});

test('the story continues while kubectl drains a node: other requests are sent, and faults end', () => {
  // Regression: everything else stood still for an hour, until the drain gave up.
  const { outcome, lines } = run(`
name: a
cluster: { nodes: 2 }
story:
  - apply:
      apiVersion: v1
      kind: ReplicationController
      metadata: { name: web }
      spec:
        replicas: 1
        selector: { app: web }
        template:
          metadata: { labels: { app: web } }
          spec: { containers: [{ name: main, image: "example/web:1" }] }
  - when: { ready: all }
  - pause: { node: { most: app=web, as: victim } }
  - steps:
      - after: 5s
        scale: { rc/web: 2 }
      - when: { pods: { matching: app=web, count: 3 } }
        heal: all
  - drain: victim
`);
  expect(outcome.stop).toBeUndefined();
  const verbs = lines.flatMap((line) => /^(kubectl \w+|pause|heal)|is drained/.exec(line)?.[0] ?? []);
  expect(verbs).toEqual(['kubectl apply', 'pause', 'kubectl drain', 'kubectl scale', 'heal', 'is drained']);
});

test('a fault ends while kubectl waits for an answer', () => {
  // Regression: the API server stayed silent until kubectl gave up.
  const { outcome, lines } = run(`
name: a
cluster: { nodes: 1 }
story:
  - at: 10s
    pause: { component: kube-apiserver }
    for: 3s
  - cordon: node-1
`);
  expect(outcome.stop).toBeUndefined();
  expect(lines).toEqual(['pause kube-apiserver', 'heal kube-apiserver', 'kubectl cordon node-1']);
  expect(outcome.virtualMs).toBeLessThan(14_000);
});

test('a Service that a NetworkPolicy closes to clients is meant to be closed', () => {
  // Regression: the database of a shop did not answer strangers, and that was a failure.
  const service = (name: string) => `
  - apiVersion: v1
    kind: Service
    metadata: { name: ${name} }
    spec: { selector: { app: ${name} }, ports: [{ port: 80 }] }`;
  const from = '{ from: [{ podSelector: { matchLabels: { app: shop } } }] }';
  const story = (ingress: string, answers: string) => `
name: a
cluster: { nodes: 1 }
manifests:
  -${pod('db')}
  -${pod('shop')}${service('db')}${service('shop')}
  - apiVersion: networking.k8s.io/v1
    kind: NetworkPolicy
    metadata: { name: only-shop }
    spec: { podSelector: { matchLabels: { app: db } }, policyTypes: [Ingress], ingress: [${ingress}] }
story: [{ when: { ready: all } }]
expect: [{ answers: ${answers}, within: 30s }]
`;
  const seen = (ingress: string, answers: string) => {
    const [result] = run(story(ingress, answers)).outcome.verdicts;
    return [result?.holds, result?.seen];
  };
  const closed = 'shop.default:80 answers; db.default:80 is closed to clients by NetworkPolicy only-shop';
  expect(seen(from, 'all')).toEqual([true, closed]);
  expect(seen('{ ports: [{ port: 80 }] }', 'all')).toEqual([true, 'db.default:80, shop.default:80 answer']);
  // Who names the Service wants an answer.
  expect(seen(from, '"http://db"')).toEqual([false, 'db does not answer (NetworkPolicy only-shop blocks clients)']);
});

const quota = `name: a
cluster: { nodes: 1 }
manifests:
  - { apiVersion: v1, kind: ResourceQuota, metadata: { name: few }, spec: { hard: { pods: 0 } } }
story:
  - when: { ready: all }
  - after: 5s
    refused: "REFUSAL"
    apply:${pod('web')}
expect:
  - ready: all`;

test('a step can expect that the cluster refuses it', () => {
  const { outcome, lines } = run(quota.replace('REFUSAL', 'exceeded quota: few'));
  expect(lines.at(-1)).toMatch(/^refused, as expected: .*exceeded quota: few/);
  // The refused pod is not there, and nobody waits for it.
  expect(outcome.passed).toBe(true);
});

test('a step that expects a refusal fails without it, and with another one', () => {
  const other = run(quota.replace('REFUSAL', 'denied by a webhook')).outcome;
  expect(other.stop?.what).toMatch(/exceeded quota: few.*: refused, but not with "denied by a webhook"$/);
  const allowed = run(quota.replace('REFUSAL', 'exceeded quota').replace('pods: 0', 'pods: 1')).outcome;
  expect(allowed.stop?.what).toBe('expected the cluster to refuse this with "exceeded quota", but it did not');
});
