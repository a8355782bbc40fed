/** Plays a small cluster with the smallest and largest values that flags and programs take. */

import { componentFlags } from '../../cluster/components.ts';
import { ingressControllers } from '../../protocol/container-program.ts';
import type { Flags } from '../../protocol/flags.ts';
import type { CloudNodeGroup } from '../../protocol/messages/cloud.ts';
import type { LogRead } from '../../protocol/messages/streaming.ts';
import type { KubernetesObject } from '../../protocol/objects.ts';
import { parseProgram } from '../../protocol/parse-program.ts';
import { programSchema } from '../../protocol/program-schema.ts';
import { startTestCluster, TestCluster } from '../test-cluster.ts';
import { idlePod, webPods, webService } from '../web.ts';
import { type FieldPath, withValue } from './numeric-fields.ts';

/** The steps of all actors in a second. A timer that fires every ms stays below this. */
const maxStepsPerSecond = 25_000;

/** Lets time pass. @throws Error if an actor fails, or the cluster takes too many steps */
function advance({ engine }: TestCluster, seconds: number): void {
  const most = engine.statistics.steps + seconds * maxStepsPerSecond;
  if (engine.runUntil(() => engine.statistics.steps > most, { withinMs: seconds * 1000 }))
    throw new Error('too many steps');
}

function failureOf(what: string, play: () => void): string[] {
  try {
    play();
    return [];
  } catch (error) {
    return [`${what}: ${(error as Error).message.split('\n')[0]}`];
  }
}

/** Returns the first of some rising values that is valid, and the last. */
function extremesOf<Value>(values: readonly Value[], isValid: (value: Value) => boolean): Set<Value> {
  return new Set(values.filter(isValid).filter((_, i, valid) => i === 0 || i === valid.length - 1));
}

const numbers = [-1, 0, 1e-20, 1, 5, 16, 32, 100, 10_000, 2 ** 31 - 1, 1e300];
const durations = ['-1s', '0s', '0.000001ms', '1ms', '10ms', '1s', `${'9'.repeat(30)}h`];

const capacity = { cpu: '2', memory: '8Gi', pods: '110', 'ephemeral-storage': '20Gi' };
const group: CloudNodeGroup = {
  name: 'a',
  minSize: 0,
  maxSize: 2,
  bootMs: 0,
  node: { labels: {}, taints: [], capacity },
};
const autoscaler = {
  apiVersion: 'autoscaling/v2',
  kind: 'HorizontalPodAutoscaler',
  metadata: { name: 'web' },
  spec: { maxReplicas: 2, scaleTargetRef: { apiVersion: 'v1', kind: 'ReplicationController', name: 'web' } },
};
const quota = { apiVersion: 'v1', kind: 'ResourceQuota', metadata: { name: 'all' }, spec: { hard: { pods: '9' } } };
const objects: readonly (readonly [string, KubernetesObject])[] = [
  ['replicationcontrollers', webPods(1)],
  ['services', webService()],
  ['pods', idlePod({ name: 'waiting' }, { nodeSelector: { no: 'node' } })],
  ['horizontalpodautoscalers.autoscaling', autoscaler],
  ['resourcequotas', quota],
];

/** Plays the smallest value of each flag of a component, and the largest ones together. Returns what went wrong. */
export function playFlags(component: keyof typeof componentFlags): string[] {
  const extremes = Object.entries(componentFlags[component] as Flags)
    .filter(([, { fallback }]) => typeof fallback === 'number')
    .map(([name, { read, write }]) => {
      const values = extremesOf<unknown>(write ? durations : numbers, (value) => read(value) !== undefined);
      return [...values].map((value) => [name, value] as const);
    });
  // With the largest of these, the component would never begin to work.
  const isOfStart = ([name]: readonly [string, unknown]) => /^leader|^election|^heartbeat/.test(name);
  const largest = extremes.flatMap((pair) => pair.slice(1));
  const cases = [
    ...extremes.map((pair) => pair.slice(0, 1)),
    largest.filter(isOfStart),
    largest.filter((flag) => !isOfStart(flag)),
  ];
  return cases.flatMap((flags) =>
    failureOf(flags.map(([name, value]) => `--${name}=${value}`).join(' '), () => {
      const quick = { 'leader-elect': flags.some(isOfStart) };
      const own = { ...(component === 'kube-controller-manager' && quick), ...Object.fromEntries(flags) };
      const cluster = new TestCluster({
        nodes: 1,
        settings: { 'kube-controller-manager': quick, [component]: own },
        controlPlane: { etcd: component === 'etcd' ? 3 : 1 },
        nodeGroups: component === 'cluster-autoscaler' ? [group] : [],
      });
      advance(cluster, 4);
      // The flags may keep the cluster from answering.
      const user = cluster.engine.addExternalActor('c.client.writer');
      for (const [resource, object] of objects)
        user.request(cluster.cluster.apiserver, 'object.create', { resource, namespace: 'default', object } as never);
      cluster.traffic('visitors', { target: 'http://web/', ratePerSecond: 1 });
      advance(cluster, 4);
    }),
  );
}

interface ProgramPart {
  readonly type?: string | readonly string[];
  readonly title?: string;
  readonly items?: ProgramPart;
  readonly properties?: Readonly<Record<string, ProgramPart>>;
}

/** Returns the paths of the numbers and durations in a program, with values to try. */
function placesIn({ type, title, items, properties = {} }: ProgramPart, path: FieldPath): [FieldPath, unknown[]][] {
  if (type === 'number' || type === 'integer')
    return [[path, numbers.filter((one) => one !== 0 || type === 'integer')]];
  if (title?.startsWith('a duration')) return [[path, durations]];
  if (items !== undefined) return placesIn(items, [...path, 0]);
  return Object.entries(properties).flatMap(([name, part]) => placesIn(part, [...path, name]));
}

/** The numbers and durations that a program can have. */
export const programPlaces = placesIn(programSchema, []);

/** What a program needs beside a number in each of its parts. */
const programParts: Readonly<Record<string, object>> = {
  writes: { writes: [{ to: '/tmp', bytesPerSecond: 1 }] },
  failProbes: { failProbes: [{ match: '/' }] },
  dependencies: { dependencies: [{ target: 'web:81', client: { like: 'grpc', retries: 3, backoff: '0s' } }] },
  lists: { lists: [{ resource: 'pods', everyMs: 1000 }] },
  routing: { ingressController: ingressControllers[0] },
  says: { says: [{ line: 'hello' }] },
  replies: { replies: [{ onPath: '/' }] },
  commands: { commands: [{ match: 'check' }] },
};

/** Reads the log of the only pod, whose lines are made only for a reader. */
function readLog({ engine }: TestCluster): void {
  const [container = ''] = engine.actors('c.node.*.pod.*.container.server');
  const reader = engine.addExternalActor('c.client.reader');
  reader.open<LogRead>(container, 'log.read', { containerId: '', follow: true });
  engine.runFor(1000);
}

/** Plays each number and duration in a field of a program, in a pod that gets requests. Returns what went wrong. */
export function playProgramField(field: string): string[] {
  const places = programPlaces.filter(([path]) => path[0] === field);
  return places.flatMap(([path, values]) => {
    const textOf = (value: unknown) => JSON.stringify(withValue(programParts[path[0] ?? ''] ?? {}, path, value));
    const extremes = extremesOf(values, (value) => typeof parseProgram(textOf(value)) !== 'string');
    if (extremes.size === 0) return `${path.join('.')}: no value is valid; add what it needs to programParts`;
    return [...extremes].flatMap((value) =>
      failureOf(`${path.join('.')}=${value}`, () => {
        const settings = { 'kube-controller-manager': { 'leader-elect': false } };
        const cluster = startTestCluster({ nodes: 1, settings });
        const annotations = { 'troupe/workload': textOf(value) };
        const readinessProbe = { exec: { command: ['check'] }, periodSeconds: 1 };
        const pods = webPods(1, path[0] === 'commands' ? { readinessProbe } : {});
        cluster.create(withValue(pods, ['spec', 'template', 'metadata', 'annotations'], annotations));
        cluster.create(webService({ ports: [80, 81].map((port) => ({ name: `p${port}`, port })) }));
        cluster.traffic('visitors', { target: 'http://web/', ratePerSecond: 1 });
        advance(cluster, 8);
        if (path[0] === 'says') readLog(cluster);
      }),
    );
  });
}
