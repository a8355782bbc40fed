/** Draws more work than a small cluster can run at once, all of which fits in turn. */

import { type Draw, drawsOf } from '../reality/cluster/generated.ts';

/** A Job, a CronJob or a Deployment. Its pods have its name as their label `app`. */
export interface QueuedWorkload {
  readonly name: string;
  readonly manifest: object;
  /** How many pods it may make, besides those that replace preempted ones. */
  readonly podsMax: number;
  /** What must hold in the end, in CEL. */
  readonly done: string;
}

const priorities = ['low', 'medium', 'high'];
/** The CronJob is suspended after this many minutes. */
const cronMinutes = 2;

/** Returns the workloads of a seed, and the story that runs them. */
export function drawWork(seed: number): { workloads: QueuedWorkload[]; story: object } {
  const draw = drawsOf(seed);
  const nodes = draw(1, 2, 3);
  // A node has two cores. The Deployment leaves at least one core of the cluster to the Jobs and to its own surge.
  const replicas = draw(1, nodes, 2 * nodes - 1);
  const sizesMilli = replicas < nodes ? [500, 1000, 2000] : [500, 1000];
  const workloads = [
    drawDeployment(draw, replicas, nodes),
    ...['first', 'second', 'third'].slice(0, draw(1, 2, 3)).map((name) => drawJob(draw, name, draw(...sizesMilli))),
    drawCronJob(draw, draw(...sizesMilli)),
    ...draw([], [drawFailingJob(draw)]),
  ];
  const rollout = { spec: { template: { metadata: { labels: { release: 'new' } } } } };
  const story = {
    name: `queued work ${seed}`,
    cluster: { nodes: [{ count: nodes, capacity: { cpu: 2, memory: '8Gi' } }], images: drawImages(draw) },
    manifests: priorities.map((name, value) => ({
      apiVersion: 'scheduling.k8s.io/v1',
      kind: 'PriorityClass',
      metadata: { name },
      value,
    })),
    story: [
      ...workloads.map(({ manifest }) => ({ after: `${draw(1, 1, 4, 9)}s`, apply: manifest })),
      { after: `${draw(1, 5, 20)}s`, patch: { 'deployment/web': rollout } },
      { at: `${60 * cronMinutes + 10}s`, patch: { 'cronjob/report': { spec: { suspend: true } } } },
    ],
    expect: workloads.map(({ name, done }) => ({ say: `${name} is done`, cel: done, within: '30m' })),
  };
  return { workloads, story };
}

function drawImages(draw: Draw): object[] {
  const programs = {
    web: {},
    sidecar: {},
    task: { exitAfterMs: draw(500, 3000, 8000) },
    broken: { exitAfterMs: 2000, exitCode: 1 },
  };
  return Object.entries(programs).map(([name, program]) => ({
    image: `example.com/${name}`,
    workload: { ...program, onSigterm: draw('finish', 'exit', 'ignore'), shutdownMs: draw(10, 2000) },
  }));
}

/** Returns the spec of a pod that requests `cpuMilli` in all. */
function drawPodSpec(draw: Draw, image: string, cpuMilli: number, hostPort?: number) {
  const sidecarMilli = draw(0, 100);
  const sidecar = { ...containerOf('sidecar', sidecarMilli), restartPolicy: 'Always' };
  const ports = hostPort === undefined ? [] : [{ containerPort: hostPort, hostPort }];
  return {
    priorityClassName: draw(...priorities),
    terminationGracePeriodSeconds: draw(1, 5, 10),
    initContainers: sidecarMilli > 0 ? [sidecar] : [],
    containers: [{ ...containerOf(image, cpuMilli - sidecarMilli), ports }],
  };
}

function containerOf(name: string, cpuMilli: number): object {
  return { name, image: `example.com/${name}`, resources: { requests: { cpu: `${cpuMilli}m` } } };
}

function templateOf(app: string, spec: object): object {
  return { metadata: { labels: { app } }, spec };
}

function drawDeployment(draw: Draw, replicas: number, nodes: number): QueuedWorkload {
  const name = 'web';
  const maxSurge = draw(0, 0, 1, 2);
  const hasFreePort = replicas + Math.min(maxSurge, 1) <= nodes;
  const rolling = { rollingUpdate: { maxSurge, maxUnavailable: maxSurge === 0 ? 1 : 0 } };
  const spec = {
    replicas,
    strategy: draw<object>(rolling, rolling, { type: 'Recreate' }),
    selector: { matchLabels: { app: name } },
    template: templateOf(name, drawPodSpec(draw, name, 1000, hasFreePort ? draw(80, undefined) : undefined)),
  };
  const pods = `pods.filter(p, p.metadata.labels.app == '${name}')`;
  return {
    name,
    manifest: { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name }, spec },
    podsMax: 2 * replicas,
    done: `${pods}.size() == ${replicas} && ${pods}.all(p, 'release' in p.metadata.labels && p.status.phase == 'Running')`,
  };
}

function drawJobSpec(draw: Draw, name: string, cpuMilli: number, completions: number): object {
  const pod = drawPodSpec(draw, 'task', cpuMilli, draw(9000, undefined));
  return {
    completions,
    parallelism: draw(3, completions),
    completionMode: draw('NonIndexed', 'Indexed'),
    podReplacementPolicy: draw('Failed', 'TerminatingOrFailed'),
    // Preempted pods count as failures.
    backoffLimit: 50,
    template: templateOf(name, { ...pod, restartPolicy: draw('Never', 'OnFailure') }),
  };
}

function drawJob(draw: Draw, name: string, cpuMilli: number): QueuedWorkload {
  const completions = draw(4, 8, 12);
  const spec = drawJobSpec(draw, name, cpuMilli, completions);
  const manifest = { apiVersion: 'batch/v1', kind: 'Job', metadata: { name }, spec };
  return { name, manifest, podsMax: completions, done: jobsAre(name, 'Complete') };
}

function drawCronJob(draw: Draw, cpuMilli: number): QueuedWorkload {
  const name = 'report';
  const completions = draw(1, 3);
  const spec = {
    schedule: '* * * * *',
    concurrencyPolicy: draw('Allow', 'Forbid', 'Replace'),
    jobTemplate: { spec: drawJobSpec(draw, name, cpuMilli, completions) },
  };
  const manifest = { apiVersion: 'batch/v1', kind: 'CronJob', metadata: { name }, spec };
  return { name, manifest, podsMax: cronMinutes * completions, done: jobsAre(name, 'Complete') };
}

/** Returns a Job whose pods make room by failing: in an init container, in the main one, or at their deadline. */
function drawFailingJob(draw: Draw): QueuedWorkload {
  const name = 'failing';
  const pod = drawPodSpec(draw, 'broken', 1000, draw(9000, undefined));
  const init = { name: 'init', image: 'example.com/broken' };
  const cause = draw<object>({}, { initContainers: [...pod.initContainers, init] }, { activeDeadlineSeconds: 1 });
  // A preempted pod could exit with 0.
  const template = templateOf(name, { ...pod, ...cause, restartPolicy: 'Never', priorityClassName: 'high' });
  const manifest = { apiVersion: 'batch/v1', kind: 'Job', metadata: { name }, spec: { backoffLimit: 1, template } };
  return { name, manifest, podsMax: 2, done: jobsAre(name, 'Failed') };
}

function jobsAre(name: string, condition: string): string {
  const jobs = `jobs.filter(j, j.metadata.name.startsWith('${name}'))`;
  return `${jobs}.size() > 0 && ${jobs}.all(j, has(j.status.conditions) && j.status.conditions.exists(c, c.type == '${condition}'))`;
}
