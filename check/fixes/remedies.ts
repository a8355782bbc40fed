/** The changes of manifests that can help a workload. Runs decide which of them do. */

import { scaledValue } from '../../actors/control-plane/controller-manager/pods/scaled-value.ts';
import { istioRoleOf } from '../../protocol/istio.ts';
import { amountsOf } from '../../protocol/kubernetes/kinds/core/pod/pod-resources.ts';
import { hostnameLabel } from '../../protocol/node-config.ts';
import type { Container, Deployment, Service } from '../../protocol/objects.ts';
import { isObserver } from '../../story/application/learn/vocabulary.ts';
import { lacksReadiness } from '../../story/application/play/guesses.ts';
import { mayListen } from '../../story/application/play/programs.ts';
import {
  autoscalerSpecOf,
  type DeployedWorkload,
  ownSelectorOf,
  targetPortOf,
} from '../../story/application/play/workloads.ts';
import type { Change } from '../report/check-report.ts';
import { busyRateOf } from '../scenarios/known-figures.ts';
import type { PlayedScenario } from '../scenarios/scenario-player.ts';
import { findPin, zoneLabel } from '../setup/played-objects.ts';
import { balancerLagMs } from '../setup/pod-balancers.ts';
import type { CheckedApplication } from '../setup/test-bed.ts';
import { allowOneEviction } from './budget-remedy.ts';
import { setField, setInContainer, setInWorkload } from './changes.ts';
import { findHostFolder, hasOwnDisk, isScaledElsewhere, keepsData, whyOnlyOne } from './choices.ts';

/** What a remedy is asked about. */
export interface Patient {
  readonly workload: DeployedWorkload;
  readonly checked: CheckedApplication;
  /** The scenarios in which it loses requests. */
  readonly troubles: ReadonlySet<PlayedScenario>;
}

/** A kind of change. */
interface Remedy {
  /** The scenarios in which it can make a difference. */
  readonly helps: readonly PlayedScenario[];
  /** Returns none where the workload has it already, or cannot have it. */
  changesFor(patient: Patient): Change[];
}

const orderly = ['rollout', 'pod', 'drain'] as const;

/** All remedies, in the order in which a report lists them. */
export const remedies = {
  replicas: {
    helps: [...orderly, 'node', 'zone'],
    changesFor: (patient) =>
      patient.workload.replicas === 1 && canScale(patient) ? scaleTo(patient.workload, 2, 'a second replica') : [],
  },
  capacity: { helps: ['load'], changesFor: addCapacity },
  strategy: { helps: ['rollout'], changesFor: surgeFirst },
  readiness: { helps: orderly, changesFor: probeReadiness },
  onlyReady: {
    helps: [...orderly, 'node', 'zone'],
    // The members of a cluster find each other that way before they are ready.
    changesFor: ({ workload, checked }) =>
      (keepsData(workload, checked.manifests) ? [] : workload.services)
        .filter(
          ({ object }) =>
            (object as Service).spec.publishNotReadyAddresses && (object as Service).spec.clusterIP !== 'None',
        )
        .map((service) =>
          setField(service, 'a Service with only ready pods', ['spec', 'publishNotReadyAddresses'], null),
        ),
  },
  preStop: { helps: orderly, changesFor: delayStop },
  budget: { helps: ['drain'], changesFor: addBudget },
  spread: { helps: ['node', 'zone'], changesFor: spreadPods },
} satisfies Record<string, Remedy>;

export type RemedyName = keyof typeof remedies;
export const remedyNames = Object.keys(remedies) as RemedyName[];

/** Returns whether a remedy can make a difference in a scenario. */
export function helps(name: RemedyName, scenario: PlayedScenario): boolean {
  return (remedies[name].helps as readonly PlayedScenario[]).includes(scenario);
}

/** A second copy of a database, or of anything with its own state, is no replica of the first. */
function canRunTwice({ workload, checked }: Patient): boolean {
  const hasReplicas = ['Deployment', 'ReplicaSet', 'ReplicationController'].includes(workload.manifest.kind.kind);
  return hasReplicas && !keepsData(workload, checked.manifests) && whyOnlyOne(workload) === undefined;
}

/** Where several workloads are behind a Service, as with a canary, their replicas set their shares of the requests. */
function canScale(patient: Patient): boolean {
  const { workload, checked } = patient;
  const isCanary = checked.flows.some(({ workloads }) => workloads.length > 1 && workloads.includes(workload.name));
  return canRunTwice(patient) && !isScaledElsewhere(workload) && !isCanary;
}

function scaleTo(workload: DeployedWorkload, count: number, title: string): Change[] {
  const { autoscaler } = workload;
  if (autoscaler === undefined) return [setInWorkload(workload, title, ['spec', 'replicas'], count)];
  const { maxReplicas = 0 } = autoscalerSpecOf(autoscaler);
  const fields = maxReplicas < count ? ['minReplicas', 'maxReplicas'] : ['minReplicas'];
  return fields.map((field) => setField(autoscaler, title, ['spec', field], count));
}

/** The share of its CPU limit that a pod should use at most. */
const usableShare = 0.7;

function addCapacity(patient: Patient): Change[] {
  const { workload, checked } = patient;
  const limitMilli = amountsOf(workload.main.resources?.limits).cpu;
  const neededMilli = 2 * (busyRateOf(workload, checked.application) ?? 0) * (workload.cpuMsPerRequest ?? 0);
  const count = Math.ceil(neededMilli / usableShare / (limitMilli ?? Number.POSITIVE_INFINITY));
  const isMore = count > (workload.replicas ?? count) && canScale(patient);
  return isMore ? scaleTo(workload, count, `${count} replicas`) : [];
}

function surgeFirst(patient: Patient): Change[] {
  const { workload } = patient;
  const { type, rollingUpdate } = (workload.manifest.object as Deployment).spec.strategy ?? {};
  if (workload.object.kind !== 'Deployment' || type === 'Recreate' || !canRunTwice(patient)) return [];
  const { maxUnavailable = '25%', maxSurge = '25%' } = rollingUpdate ?? {};
  const count = workload.replicas ?? 1;
  if (scaledValue(maxUnavailable, count, Math.floor) < count) return [];
  const set = (field: string, value: number) =>
    setInWorkload(
      workload,
      'a rollout that starts a new pod first',
      ['spec', 'strategy', 'rollingUpdate', field],
      value,
    );
  // A team that allows no further pod may have no room for one.
  return [set('maxUnavailable', scaledValue(maxSurge, count, Math.ceil) === 0 ? 1 : 0)];
}

/** Returns the change that lets the only pod of a Deployment give up its disk before the new one needs it. */
export function stopFirst(workload: DeployedWorkload): Change {
  return setInWorkload(workload, 'the strategy Recreate', ['spec', 'strategy'], { type: 'Recreate' });
}

/** Returns the TCP port of the pods to which the requests for a workload go. */
export function requestedPortOf(
  { name, services, pod }: DeployedWorkload,
  checked: CheckedApplication,
): number | undefined {
  const flow = checked.flows.find(({ workloads }) => workloads.includes(name));
  const known = checked.application.services.find((one) => one.name === flow?.service);
  const service = services.find(({ object }) => object.metadata.name === known?.object.name)?.object as Service;
  if (flow === undefined || service === undefined) return undefined;
  const { port } = flow.call ?? flow.entry;
  const { protocol = 'TCP' } = service.spec.ports?.find((one) => one.port === port) ?? {};
  return protocol === 'TCP' ? targetPortOf(service, port, pod) : undefined;
}

function probeReadiness({ workload, checked }: Patient): Change[] {
  const port = requestedPortOf(workload, checked);
  // A probe on a port where nothing listens would keep every pod from getting ready.
  if (port === undefined || !mayListen(workload, port)) return [];
  // The members of a store may open their port only once they have found each other, for which they must be ready.
  if (!lacksReadiness(workload) || workload.role === 'store') return [];
  return [setInContainer(workload, 'a readiness probe', ['readinessProbe'], { tcpSocket: { port }, periodSeconds: 2 })];
}

/** A hook waits this much longer than a cloud balancer lags. That alone is longer than proxies take. In seconds. */
const marginSeconds = 5;
/** The default grace period. A program keeps all of its own, or all but the margin of this. In seconds. */
const usualGraceSeconds = 30;

/** Returns how long a workload's pods should go on serving after they are deleted, in seconds. */
export function neededWaitOf(workload: DeployedWorkload, { application }: CheckedApplication): number {
  return Math.ceil(balancerLagMs(workload, application) / 5000) * 5 + marginSeconds;
}

/** Returns the seconds that a container's preStop hook waits; undefined if it does other work. */
export function waitOf({ lifecycle }: Container): number | undefined {
  const { preStop } = lifecycle ?? {};
  if (preStop?.exec === undefined) return preStop === undefined ? 0 : preStop.sleep?.seconds;
  const [, seconds] = /^(?:\S*sh -c )?(?:\S*\/)?sleep (\d+)s?$/.exec(preStop.exec.command?.join(' ') ?? '') ?? [];
  return seconds === undefined ? undefined : Number(seconds);
}

/** The kubelet's own sleep needs no program in the image. A hook that has one keeps it. */
function waitingHook({ lifecycle }: Container, seconds: number): object {
  const command = lifecycle?.preStop?.exec?.command;
  if (command === undefined) return { sleep: { seconds } };
  return { exec: { command: command.with(-1, command.at(-1)?.replace(/(?<=^|sleep )\d+/, String(seconds)) ?? '') } };
}

function delayStop({ workload, checked }: Patient): Change[] {
  const { main, pod, podPath } = workload;
  const grace = pod.spec.terminationGracePeriodSeconds ?? usualGraceSeconds;
  const needed = neededWaitOf(workload, checked);
  // A hook of another kind does work that must not be lost.
  const isShort = (container: Container) => (waitOf(container) ?? needed) < needed;
  // The proxy in front of a program, and that of its database, must serve as long as it does.
  const serving = pod.spec.containers.filter((one) => one === main || !(isObserver(one) || istioRoleOf(one)));
  const hooks = (isShort(main) ? serving.filter(isShort) : []).map((one) =>
    setInContainer(workload, 'a preStop hook', ['lifecycle', 'preStop'], waitingHook(one, needed), one),
  );
  // The grace period includes the hook.
  const added = hooks.length > 0 ? needed - (waitOf(main) ?? 0) : 0;
  const isTight = grace <= needed || (added > 0 && grace - needed < usualGraceSeconds - marginSeconds);
  const longer = Math.max(usualGraceSeconds, grace + added, needed + marginSeconds);
  const path = [...podPath, 'terminationGracePeriodSeconds'];
  return [...hooks, ...(isTight ? [setInWorkload(workload, 'a longer grace period', path, longer)] : [])];
}

/** A budget cannot keep an only pod running, and one that blocks its eviction may be meant to. */
function addBudget(patient: Patient): Change[] {
  const { workload, checked } = patient;
  return workload.replicas === 1 && !canScale(patient) ? [] : allowOneEviction(workload, checked);
}

function spreadPods({ workload, checked, troubles }: Patient): Change[] {
  const { pod, podPath, replicas = 1 } = workload;
  const isHeld = findPin(workload) ?? pod.spec.affinity?.podAffinity?.requiredDuringSchedulingIgnoredDuringExecution;
  const needsItsNode = hasOwnDisk(workload, checked.manifests) || findHostFolder(workload) !== undefined;
  if (replicas < 2 || isHeld || needsItsNode || pod.spec.topologySpreadConstraints !== undefined) return [];
  const constraint = {
    maxSkew: 1,
    topologyKey: troubles.has('zone') ? zoneLabel : hostnameLabel,
    whenUnsatisfiable: 'DoNotSchedule',
    nodeTaintsPolicy: 'Honor',
    labelSelector: ownSelectorOf(workload),
  };
  return [setInWorkload(workload, 'a spread constraint', [...podPath, 'topologySpreadConstraints'], [constraint])];
}
