/**
 * Draws a pod from a seed: one step of its life takes 20 s, and something interrupts that step.
 *
 * No outcome may hang on a race. So the story counts its time from the Event that begins the step, whatever competes is
 * several seconds apart, and the story ends before a container can die twice and get into a back-off.
 */

import type { Probe } from '../../../protocol/objects.ts';
import { type Draw, drawsOf } from './generated.ts';
import { type ClusterStory, storyOf } from './stories.ts';

/** The seeds whose real figures are kept. */
export const keptPodSeeds = Array.from({ length: 60 }, (_, i) => 1 + i);

const slowSeconds = 20;
/** When the slow step is interrupted, from its beginning. */
const interruptionSeconds = 8;
/** How long a pod runs before it begins to stop. */
const runningSeconds = 10;
/** When a probe fails. After a restart, the story is over before it fails again. */
const probeDelaySeconds = 18;
const openPort = 8080;
const closedPort = 9999;

type ContainerName = 'init' | 'sidecar' | 'web' | 'worker';

interface DrawnContainer {
  readonly name: ContainerName;
  onSigterm: 'finish' | 'exit' | 'ignore';
  startupSeconds: number;
  shutdownSeconds: number;
  preStopSeconds: number;
  postStart?: object;
  exit?: { afterSeconds: number; code: number };
  readonly probes: { readinessProbe?: Probe; livenessProbe?: Probe; startupProbe?: Probe };
}

interface DrawnPod {
  readonly name: string;
  /** In the order of their starts. */
  readonly containers: readonly DrawnContainer[];
  restartPolicy: 'Always' | 'OnFailure' | 'Never';
  graceSeconds: number;
  deadlineSeconds?: number;
  isVolumeMissing?: true;
}

/** How a story gets to the slow step of its pod. */
interface SlowStep {
  readonly leadIn: readonly object[];
  /** About when it begins, from the start of the pod. */
  readonly beginSeconds: number;
  /** The other containers that run during it. */
  readonly bystanders: readonly DrawnContainer[];
  /** What has told the pod to stop by then. */
  readonly stoppedBy?: 'deletion' | 'deadline';
}

interface SlowStepKind {
  /** The containers that can be the slow one. Each entry of each kind is drawn equally often. */
  readonly subjects: readonly ContainerName[];
  /** Changes the pod so that it has the step. */
  arrange(pod: DrawnPod, subject: DrawnContainer, draw: Draw): SlowStep;
}

const servers: readonly ContainerName[] = ['web', 'web', 'worker', 'sidecar'];

const slowSteps: Readonly<Record<string, SlowStepKind>> = {
  'postStart hook': {
    subjects: servers,
    arrange(pod, subject) {
      subject.postStart = { sleep: { seconds: slowSeconds } };
      return fromStartOf(pod, subject);
    },
  },
  'kill after a failed postStart hook': {
    subjects: servers,
    arrange(pod, subject, draw) {
      subject.postStart = { httpGet: { port: closedPort } };
      slowDownStop(pod, subject, draw);
      // Otherwise SIGTERM races with the program's setting up of its handler.
      subject.preStopSeconds ||= 2;
      return fromStartOf(pod, subject);
    },
  },
  'kill after a liveness probe': killAfter('livenessProbe'),
  'kill after a startup probe': killAfter('startupProbe'),
  'start-up': {
    subjects: ['init', 'init', 'sidecar'],
    arrange(pod, subject, draw) {
      if (subject.name === 'init') subject.exit = { afterSeconds: slowSeconds, code: draw(0, 0, 1) };
      else {
        subject.startupSeconds = slowSeconds;
        subject.probes.startupProbe = { tcpSocket: { port: portOf(subject) }, periodSeconds: 2, failureThreshold: 30 };
      }
      return fromStartOf(pod, subject);
    },
  },
  stop: {
    subjects: servers,
    arrange(pod, subject, draw) {
      slowDownStop(pod, subject, draw);
      const stoppedBy = draw('deletion', 'deletion', 'deadline');
      const stop = stoppedBy === 'deletion' ? deletionOf(pod) : pastDeadlineOf(pod);
      return {
        leadIn: [whenEvent('Started', pod.containers.length), { after: `${runningSeconds}s`, ...stop }],
        beginSeconds: startSecondsOf(pod) + runningSeconds,
        // Only a sidecar is sure to outlast SIGTERM.
        bystanders: pod.containers.filter((one) => one.name === 'sidecar' && one !== subject),
        stoppedBy,
      };
    },
  },
  'stop after the work has ended': {
    subjects: ['sidecar', 'sidecar', 'sidecar'],
    arrange(pod, subject, draw) {
      slowDownStop(pod, subject, draw);
      pod.restartPolicy = draw('Never', 'Never', 'OnFailure');
      const canFail = pod.restartPolicy === 'Never';
      for (const one of pod.containers.filter(isMain))
        one.exit = { afterSeconds: runningSeconds, code: canFail ? draw(0, 1) : 0 };
      const next = pod.containers[pod.containers.indexOf(subject) + 1];
      if (canFail && next?.name === 'init') next.exit = { afterSeconds: runningSeconds, code: 1 };
      return {
        leadIn: [whenEvent('Killing')],
        beginSeconds: startSecondsOf(pod, next) + runningSeconds,
        bystanders: [],
      };
    },
  },
  'missing volume': {
    subjects: ['web'],
    arrange(pod) {
      pod.isVolumeMissing = true;
      return { leadIn: [whenEvent('Scheduled')], beginSeconds: 0, bystanders: [] };
    },
  },
};

function killAfter(probe: 'livenessProbe' | 'startupProbe'): SlowStepKind {
  return {
    subjects: servers,
    arrange(pod, subject, draw) {
      slowDownStop(pod, subject, draw);
      subject.probes[probe] = {
        tcpSocket: { port: closedPort },
        initialDelaySeconds: probeDelaySeconds,
        periodSeconds: 1,
        failureThreshold: 1,
      };
      const holdsUpOthers = probe === 'startupProbe' && subject.name === 'sidecar';
      return {
        leadIn: [whenEvent('Killing')],
        beginSeconds: startSecondsOf(pod, subject) + probeDelaySeconds,
        bystanders: holdsUpOthers ? [] : pod.containers.filter((one) => one !== subject && one.name !== 'init'),
      };
    },
  };
}

function fromStartOf(pod: DrawnPod, subject: DrawnContainer): SlowStep {
  const earlier = pod.containers.slice(0, pod.containers.indexOf(subject));
  return {
    leadIn: [whenEvent('Started', earlier.length + 1)],
    beginSeconds: startSecondsOf(pod, subject),
    bystanders: earlier.filter(({ name }) => name !== 'init'),
  };
}

/** Makes a container take 20 s to stop: in its hook, in its shutdown, or until SIGKILL. */
function slowDownStop(pod: DrawnPod, container: DrawnContainer, draw: Draw): void {
  const cause = draw('hook', 'shutdown', 'stubborn', 'stubborn');
  container.preStopSeconds = cause === 'hook' ? slowSeconds : 0;
  container.shutdownSeconds = cause === 'shutdown' ? slowSeconds : 0;
  container.onSigterm = ({ hook: draw('finish', 'exit'), shutdown: 'finish', stubborn: 'ignore' } as const)[cause];
  pod.graceSeconds = cause === 'stubborn' ? slowSeconds : 30;
}

/** Estimates when a container starts, by default the last one. */
function startSecondsOf({ containers }: DrawnPod, container?: DrawnContainer): number {
  const earlier = containers.slice(0, container === undefined ? -1 : containers.indexOf(container));
  return earlier.filter((one) => !isMain(one)).reduce((sum, { exit }) => sum + 1 + (exit?.afterSeconds ?? 0), 1);
}

const isMain = ({ name }: DrawnContainer) => name === 'web' || name === 'worker';
const portOf = ({ name }: DrawnContainer) => openPort + ['web', 'worker', 'sidecar', 'init'].indexOf(name);
const whenEvent = (reason: string, count = 1) => ({ when: { event: { reason, count: `>= ${count}` } } });
const deletionOf = ({ name }: DrawnPod) => ({ delete: { pod: name } });
const pastDeadlineOf = ({ name }: DrawnPod) => ({ patch: { [`pod/${name}`]: { spec: { activeDeadlineSeconds: 1 } } } });

/** The story of a drawn pod. */
export interface PodStory extends ClusterStory {
  /** Its slow step, and what interrupts it. */
  readonly about: string;
}

/** Returns the story of a seed. */
export function drawPodStory(seed: number | string): PodStory {
  const draw = drawsOf(seed);
  const choices = Object.entries(slowSteps).flatMap(([title, { subjects, arrange }]) =>
    subjects.map((subjectName) => ({ title, subjectName, arrange })),
  );
  const { title, subjectName, arrange } = draw(...choices);
  const subject = drawContainer(draw, subjectName);
  const pod = drawPod(draw, `pod-${seed}`, subject);
  const step = arrange(pod, subject, draw);

  const interruptions: Interruption[] = ['deletion', 'deletion', 'second deletion', 'deadline', 'deadline'];
  if (step.bystanders.length > 0) interruptions.push('exit', 'exit', 'exit');
  const interruption = draw(...interruptions.filter((one) => one !== step.stoppedBy));
  const action = interrupt(pod, step, interruption, draw);
  const restSeconds = watchedSecondsOf(pod, interruption) - interruptionSeconds;
  const story = storyOf(`drawn pod: ${seed}`, {
    nodes: [{ count: 1 }],
    programs: Object.fromEntries(pod.containers.map((one) => [one.name, programOf(one)])),
    manifests: [manifestOf(pod)],
    story: [...step.leadIn, { after: `${interruptionSeconds}s`, ...action }, { after: `${restSeconds}s` }],
  });
  const about = `${interruption} during the ${title} (${subjectName})`;
  return { ...story, about, ...(interruption === 'second deletion' && { secondDeletionMs: 4000 }) };
}

type Interruption = 'deletion' | 'second deletion' | 'deadline' | 'exit';

/** Returns the action that interrupts the step, or changes the pod so that it needs none. */
function interrupt(pod: DrawnPod, step: SlowStep, interruption: Interruption, draw: Draw): object {
  if (interruption === 'deletion' || interruption === 'second deletion')
    return step.stoppedBy === 'deletion' ? {} : deletionOf(pod);
  const atSeconds = step.beginSeconds + interruptionSeconds;
  if (interruption === 'deadline') {
    // A busy host starts the pod late, and the deadline does not wait for it.
    pod.deadlineSeconds = atSeconds + 3;
    return {};
  }
  const victim = draw(...step.bystanders);
  const exit = { afterSeconds: atSeconds - startSecondsOf(pod, victim), code: draw(0, 1) };
  const isFinal = pod.restartPolicy === 'Never' || (pod.restartPolicy === 'OnFailure' && exit.code === 0);
  const staysDown = step.stoppedBy !== undefined || (isMain(victim) && isFinal);
  // A short-lived program would exit again after its restart, so it is killed instead.
  if (!staysDown && exit.afterSeconds < slowSeconds) return { crash: { pod: pod.name, container: victim.name } };
  victim.exit = exit;
  return {};
}

/** Returns how long the story lasts from the beginning of the slow step. */
function watchedSecondsOf(pod: DrawnPod, interruption: Interruption): number {
  // The pod may live on. This is in the quiet time between the slow step and the end of its repetition.
  if (interruption === 'exit') return slowSeconds + 13;
  // The kubelet waits for a volume for 123 s.
  if (pod.isVolumeMissing && interruption === 'deadline') return 145;
  return slowSeconds + pod.graceSeconds + 15;
}

function drawPod(draw: Draw, name: string, subject: DrawnContainer): DrawnPod {
  const order = [...draw<ContainerName[]>(['init', 'sidecar'], ['sidecar', 'init']), ...(['web', 'worker'] as const)];
  const containers = order
    .filter((one) => one === 'web' || one === subject.name || draw(true, false))
    .map((one) => (one === subject.name ? subject : drawContainer(draw, one)));
  return { name, containers, restartPolicy: draw('Always', 'Always', 'OnFailure', 'Never'), graceSeconds: slowSeconds };
}

function drawContainer(draw: Draw, name: ContainerName): DrawnContainer {
  const onSigterm = draw('finish', 'finish', 'exit', 'exit', 'ignore');
  const shutdownSeconds = onSigterm === 'finish' ? draw(0, 5) : 0;
  const container: DrawnContainer = {
    name,
    onSigterm,
    startupSeconds: 0,
    shutdownSeconds,
    preStopSeconds: 0,
    probes: {},
  };
  if (name === 'init') return { ...container, exit: { afterSeconds: 2, code: 0 } };
  if (shutdownSeconds === 0) container.preStopSeconds = draw(0, 0, 5);
  if (draw(true, false)) container.probes.readinessProbe = { tcpSocket: { port: portOf(container) }, periodSeconds: 2 };
  return container;
}

function programOf(container: DrawnContainer): object {
  const { onSigterm, startupSeconds, shutdownSeconds, exit } = container;
  return {
    ports: [portOf(container)],
    onSigterm,
    startupMs: 1000 * startupSeconds,
    ...(shutdownSeconds > 0 && { shutdownMs: 1000 * shutdownSeconds }),
    ...(exit && { exitAfterMs: 1000 * exit.afterSeconds, exitCode: exit.code }),
  };
}

function manifestOf(pod: DrawnPod): object {
  const spec = {
    dnsPolicy: 'Default',
    restartPolicy: pod.restartPolicy,
    terminationGracePeriodSeconds: pod.graceSeconds,
    activeDeadlineSeconds: pod.deadlineSeconds,
    initContainers: pod.containers.filter((one) => !isMain(one)).map((one) => containerSpecOf(pod, one)),
    containers: pod.containers.filter(isMain).map((one) => containerSpecOf(pod, one)),
    volumes: pod.isVolumeMissing && [{ name: 'settings', configMap: { name: 'missing' } }],
  };
  return { apiVersion: 'v1', kind: 'Pod', metadata: { name: pod.name }, spec };
}

function containerSpecOf(pod: DrawnPod, container: DrawnContainer): object {
  const { name, exit, postStart, preStopSeconds } = container;
  // The real program reads here what `programOf` tells Troupe.
  const env = {
    PORT: String(portOf(container)),
    LATENCY: '10ms',
    ON_SIGTERM: container.onSigterm,
    STARTUP: `${container.startupSeconds}s`,
    SHUTDOWN: `${container.shutdownSeconds}s`,
    ...(exit && { DURATION: `${exit.afterSeconds}s`, EXIT_CODE: String(exit.code) }),
  };
  const preStop = preStopSeconds > 0 ? { sleep: { seconds: preStopSeconds } } : undefined;
  return {
    name,
    image: `images.invalid/${name}:1`,
    restartPolicy: name === 'sidecar' ? 'Always' : undefined,
    env: Object.entries(env).map(([variable, value]) => ({ name: variable, value })),
    lifecycle: (postStart ?? preStop) && { postStart, preStop },
    volumeMounts: pod.isVolumeMissing && [{ name: 'settings', mountPath: '/settings' }],
    ...container.probes,
  };
}
