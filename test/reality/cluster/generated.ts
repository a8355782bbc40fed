/** Draws a small application and a disruption from a seed. */

import { seedOf, splitRandom } from '../../../engine/hash/random.ts';
import { type ClusterStory, nodesWithSpare, type StoryParts, storyOf } from './stories.ts';

/** Returns one of the choices. */
export type Draw = <T>(...choices: T[]) => T;

/** Returns the draws of a seed. */
export function drawsOf(seed: number | string): Draw {
  const random = splitRandom(seedOf(seed), 0, 0, 0);
  return (...choices) => choices[random.below(choices.length)] as (typeof choices)[number];
}

const clients = ['go', 'python-requests'];
const strategies = {
  surge: { type: 'RollingUpdate' },
  'no surge': { type: 'RollingUpdate', rollingUpdate: { maxSurge: 0, maxUnavailable: 1 } },
  recreate: { type: 'Recreate' },
};

/** The seeds whose real figures are kept. The model was not mended by them. */
export const keptSeeds = Array.from({ length: 40 }, (_, i) => 2001 + i);

/** Returns the story of each seed. */
export function generatedStories(seeds: readonly (number | string)[] = keptSeeds): ClusterStory[] {
  return seeds.map((seed) => storyOf(`generated: ${seed}`, drawCase(seed).parts));
}

/** Returns a chain of one to three workloads, and what happens to one of them. */
export function drawCase(seed: number | string) {
  const draw = drawsOf(seed);
  const names = ['web', 'orders', 'stock'].slice(0, draw(1, 2, 3));
  const workloads = names.map((name, i) => drawWorkload(draw, name, names[i + 1]));
  const target = draw(...names);
  const disruption = draw('rollout', 'rollout', 'rollout', 'deletion', 'deletion', 'drain', 'drain', 'cut');
  const isPacked = (disruption === 'drain' || disruption === 'cut') && draw(true, false);
  const node = { node: { most: `app=${target}` } };
  const action = {
    rollout: {
      patch: { [`deployment/${target}`]: { spec: { template: { metadata: { labels: { release: 'b' } } } } } },
    },
    deletion: { delete: { pod: { matching: `app=${target}` } } },
    drain: { drain: node },
    cut: { cut: node, for: `${draw(3, 5, 8)}s` },
  }[disruption];
  const flow = { to: 'http://web/', rate: '25/s', steady: true, from: '15s', timeout: '2s', node: 'node-1' };
  const parts: StoryParts = {
    nodes: isPacked ? nodesWithSpare : [nodesWithSpare[0], { count: 2 }],
    programs: Object.fromEntries(workloads.map((one) => [one.name, programOf(one)])),
    // A pod finds only the Services that are older than itself.
    manifests: [...names.map(serviceOf), ...workloads.flatMap(objectsOf)],
    traffic: [{ name: 'visitors', ...flow, client: draw(...clients) }],
    story: [
      { when: { ready: 'all' }, within: '15s' },
      ...(isPacked ? [{ patch: { 'node/node-3': { spec: { taints: null } } } }] : []),
      { at: '16s', ...action },
      { after: disruption === 'cut' ? '9s' : '2s', when: { ready: 'all' } },
      { when: { pods: { status: 'Terminating', count: 0 } } },
      { after: '4s' },
    ],
  };
  return { workloads, target, disruption, parts };
}

function drawWorkload(draw: Draw, name: string, next: string | undefined) {
  const preStopSeconds = draw(0, 0, 1, 3, 5);
  return {
    name,
    next,
    replicas: draw(1, 1, 2, 2, 3),
    probe: draw<object | undefined>(undefined, { tcpSocket: { port: 8080 } }, { httpGet: { port: 8080 } }),
    probeSeconds: draw(1, 2, 3),
    preStopSeconds,
    graceSeconds: Math.max(1, preStopSeconds + draw(0, 2, 4)),
    strategy: draw<keyof typeof strategies>('surge', 'surge', 'surge', 'no surge', 'recreate'),
    hasBudget: draw(false, true),
    startupMs: draw(300, 1500, 2500, 3500),
    latencyMs: draw(5, 20, 60),
    onSigterm: draw('finish', 'exit', 'ignore'),
    client: draw(...clients),
  };
}

type DrawnWorkload = ReturnType<typeof drawWorkload>;

function programOf({ next, startupMs, latencyMs, onSigterm, client }: DrawnWorkload): object {
  const dependencies = next === undefined ? [] : [{ target: `${next}:80`, client, timeoutMs: 1000 }];
  return { startupMs, latencyMs, onSigterm, dependencies };
}

function serviceOf(name: string): object {
  const spec = { selector: { app: name }, ports: [{ port: 80, targetPort: 8080 }] };
  return { apiVersion: 'v1', kind: 'Service', metadata: { name }, spec };
}

function objectsOf(workload: DrawnWorkload): object[] {
  const { name, next, replicas, probe, preStopSeconds } = workload;
  // The real server reads here what `programOf` tells Troupe.
  const env = {
    STARTUP: `${workload.startupMs}ms`,
    LATENCY: `${workload.latencyMs}ms`,
    ON_SIGTERM: workload.onSigterm,
    ...(next !== undefined && { NEXT_URL: `http://${next}/`, CLIENT: workload.client }),
  };
  const container = {
    name,
    image: `images.invalid/${name}:1`,
    ports: [{ containerPort: 8080 }],
    env: Object.entries(env).map(([variable, value]) => ({ name: variable, value })),
    ...(probe !== undefined && { readinessProbe: { ...probe, periodSeconds: workload.probeSeconds } }),
    ...(preStopSeconds > 0 && { lifecycle: { preStop: { sleep: { seconds: preStopSeconds } } } }),
  };
  const metadata = { name };
  const labels = { app: name };
  const selector = { matchLabels: labels };
  const pod = { terminationGracePeriodSeconds: workload.graceSeconds, containers: [container] };
  const spec = {
    replicas,
    selector,
    strategy: strategies[workload.strategy],
    template: { metadata: { labels }, spec: pod },
  };
  const budget = {
    apiVersion: 'policy/v1',
    kind: 'PodDisruptionBudget',
    metadata,
    spec: { selector, maxUnavailable: 1 },
  };
  return [{ apiVersion: 'apps/v1', kind: 'Deployment', metadata, spec }, ...(workload.hasBudget ? [budget] : [])];
}
