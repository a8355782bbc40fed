/** The changes of manifests that can help a workload. Runs decide which of them do. */

import { scaledValue } from '../../actors/control-plane/controller-manager/pods/scaled-value.ts';
import type { Manifest } from '../../cluster/manifests/manifests.ts';
import { lacksReadiness } from '../../lab/application/play/guesses.ts';
import { autoscalerSpecOf, type DeployedWorkload, objectNameOf } from '../../lab/application/play/workloads.ts';
import { amountsOf } from '../../protocol/kubernetes/kinds/core/pod/pod-resources.ts';
import type { Deployment, PersistentVolumeClaim, PodDisruptionBudget, Service } from '../../protocol/objects.ts';
import type { Change } from '../report/check-report.ts';
import { busyRateOf } from '../scenarios/known-figures.ts';
import type { PlayedScenario } from '../scenarios/scenario-player.ts';
import { findPin, hostLabel, isShared, servedPortOf, zoneLabel } from '../setup/played-objects.ts';
import type { CheckedApplication } from '../setup/test-bed.ts';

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
/** Longer than proxies take to follow an endpoint. */
const preStopSeconds = 5;

/** All remedies, in the order in which a report lists them. */
export const remedies = {
  replicas: {
    helps: [...orderly, 'node', 'zone'],
    changesFor: ({ workload, checked }) =>
      workload.replicas === 1 && canRunTwice(workload, checked) ? scaleTo(workload, 2, 'a second replica') : [],
  },
  capacity: { helps: ['load'], changesFor: addCapacity },
  strategy: { helps: ['rollout'], changesFor: surgeFirst },
  readiness: {
    helps: orderly,
    changesFor({ workload }) {
      const port = servedPortOf(workload);
      if (port === undefined || !lacksReadiness(workload)) return [];
      return [
        setInContainer(workload, 'a readiness probe', ['readinessProbe'], { tcpSocket: { port }, periodSeconds: 2 }),
      ];
    },
  },
  onlyReady: {
    helps: [...orderly, 'node', 'zone'],
    changesFor: ({ workload }) =>
      workload.services
        .filter(
          ({ object }) =>
            (object as Service).spec.publishNotReadyAddresses && (object as Service).spec.clusterIP !== 'None',
        )
        .map((service) => set(service, 'a Service with only ready pods', ['spec', 'publishNotReadyAddresses'], null)),
  },
  preStop: { helps: orderly, changesFor: delayStop },
  budget: { helps: ['drain'], changesFor: allowOneEviction },
  spread: { helps: ['node', 'zone'], changesFor: spreadPods },
} satisfies Record<string, Remedy>;

export type RemedyName = keyof typeof remedies;
export const remedyNames = Object.keys(remedies) as RemedyName[];

/** Returns whether a remedy can make a difference in a scenario. */
export function helps(name: RemedyName, scenario: PlayedScenario): boolean {
  return (remedies[name].helps as readonly PlayedScenario[]).includes(scenario);
}

function set(manifest: Manifest, title: string, path: readonly (string | number)[], value: unknown): Change {
  const field = path
    .map((step) => (typeof step === 'number' ? `[${step}]` : `.${step}`))
    .join('')
    .slice(1);
  return { type: 'set', title, object: objectNameOf(manifest), path, value, position: manifest.locate(field) };
}

function setInWorkload(
  workload: DeployedWorkload,
  title: string,
  path: readonly (string | number)[],
  value: unknown,
): Change {
  const object = (path[1] === 'template' && workload.templateObject) || workload.object;
  return { ...set(workload.manifest, title, path, value), object };
}

function setInContainer(workload: DeployedWorkload, title: string, path: readonly string[], value: unknown): Change {
  const index = workload.pod.spec.containers.indexOf(workload.main);
  return setInWorkload(workload, title, [...workload.podPath, 'containers', index, ...path], value);
}

/** Returns whether a workload mounts a claim that only one node can have. */
export function hasOwnDisk({ pod, object }: DeployedWorkload, { manifests }: CheckedApplication): boolean {
  const names = (pod.spec.volumes ?? []).map(({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName);
  return manifests.some(
    (one) =>
      one.kind.kind === 'PersistentVolumeClaim' &&
      objectNameOf(one).namespace === object.namespace &&
      names.includes(one.object.metadata.name) &&
      !isShared(one.object as PersistentVolumeClaim),
  );
}

/** A second copy of a database, or of anything with its own state, is no replica of the first. */
function canRunTwice(workload: DeployedWorkload, checked: CheckedApplication): boolean {
  const isStateless = ['Deployment', 'ReplicaSet', 'ReplicationController'].includes(workload.manifest.kind.kind);
  return isStateless && workload.role !== 'store' && !hasOwnDisk(workload, checked);
}

function scaleTo(workload: DeployedWorkload, count: number, title: string): Change[] {
  const { autoscaler } = workload;
  if (autoscaler === undefined) return [setInWorkload(workload, title, ['spec', 'replicas'], count)];
  const { maxReplicas = 0 } = autoscalerSpecOf(autoscaler);
  const fields = maxReplicas < count ? ['minReplicas', 'maxReplicas'] : ['minReplicas'];
  return fields.map((field) => set(autoscaler, title, ['spec', field], count));
}

/** The share of its CPU limit that a pod should use at most. */
const usableShare = 0.7;

function addCapacity({ workload, checked }: Patient): Change[] {
  const limitMilli = amountsOf(workload.main.resources?.limits).cpu;
  const neededMilli = 2 * (busyRateOf(workload, checked.application) ?? 0) * (workload.cpuMsPerRequest ?? 0);
  const count = Math.ceil(neededMilli / usableShare / (limitMilli ?? Number.POSITIVE_INFINITY));
  const isMore = count > (workload.replicas ?? count) && canRunTwice(workload, checked);
  return isMore ? scaleTo(workload, count, `${count} replicas`) : [];
}

function surgeFirst({ workload, checked }: Patient): Change[] {
  if (workload.object.kind !== 'Deployment' || !canRunTwice(workload, checked)) return [];
  const { type, rollingUpdate } = (workload.manifest.object as Deployment).spec.strategy ?? {};
  const { maxUnavailable = '25%', maxSurge = '25%' } = rollingUpdate ?? {};
  const count = workload.replicas ?? 1;
  const unavailable = Math.max(
    scaledValue(maxUnavailable, count, Math.floor),
    scaledValue(maxSurge, count, Math.ceil) === 0 ? 1 : 0,
  );
  if (type !== 'Recreate' && unavailable < count) return [];
  const strategy = { type: 'RollingUpdate', rollingUpdate: { maxUnavailable: 0, maxSurge: 1 } };
  return [setInWorkload(workload, 'a rollout that starts a new pod first', ['spec', 'strategy'], strategy)];
}

function delayStop({ workload }: Patient): Change[] {
  const { preStop } = workload.main.lifecycle ?? {};
  const { terminationGracePeriodSeconds = 30 } = workload.pod.spec;
  const changes: Change[] = [];
  // A hook of another kind does work that must not be lost.
  if (preStop === undefined || (preStop.sleep?.seconds ?? preStopSeconds) < preStopSeconds)
    changes.push(
      setInContainer(workload, 'a preStop hook', ['lifecycle', 'preStop'], { sleep: { seconds: preStopSeconds } }),
    );
  if (terminationGracePeriodSeconds <= preStopSeconds)
    changes.push(
      setInWorkload(workload, 'a longer grace period', [...workload.podPath, 'terminationGracePeriodSeconds'], 30),
    );
  return changes;
}

function allowOneEviction({ workload, checked }: Patient): Change[] {
  const { budgets, manifest, object, replicas } = workload;
  const [budget, ...others] = budgets;
  const title = 'a disruption budget that allows one eviction';
  if (budget !== undefined) {
    const { minAvailable, maxUnavailable } = (budget.object as PodDisruptionBudget).spec ?? {};
    if (maxUnavailable === 1 || others.length > 0) return [];
    const removed = minAvailable === undefined ? [] : [set(budget, title, ['spec', 'minAvailable'], null)];
    return [...removed, set(budget, title, ['spec', 'maxUnavailable'], 1)];
  }
  const { selector } = (manifest.object as Deployment).spec;
  const isTaken = checked.manifests.some(
    (one) =>
      one.kind.kind === 'PodDisruptionBudget' &&
      one.object.metadata.name === object.name &&
      objectNameOf(one).namespace === object.namespace,
  );
  if (selector === undefined || (replicas === 1 && !canRunTwice(workload, checked))) return [];
  const value = {
    apiVersion: 'policy/v1',
    kind: 'PodDisruptionBudget',
    metadata: { name: isTaken ? `${object.name}-pods` : object.name, namespace: object.namespace },
    spec: {
      maxUnavailable: 1,
      selector: manifest.kind.kind === 'ReplicationController' ? { matchLabels: selector } : selector,
    },
  };
  return [{ type: 'add', title: 'a disruption budget', object, position: manifest.position, value }];
}

function spreadPods({ workload, troubles }: Patient): Change[] {
  const { pod, podPath, replicas = 1 } = workload;
  const isHeld = findPin(workload) ?? pod.spec.affinity?.podAffinity?.requiredDuringSchedulingIgnoredDuringExecution;
  if (replicas < 2 || isHeld || pod.spec.topologySpreadConstraints !== undefined) return [];
  const labelSelector = { matchLabels: pod.metadata.labels };
  const topologyKey = troubles.has('zone') ? zoneLabel : hostLabel;
  const constraint = {
    maxSkew: 1,
    topologyKey,
    whenUnsatisfiable: 'DoNotSchedule',
    nodeTaintsPolicy: 'Honor',
    labelSelector,
  };
  return [setInWorkload(workload, 'a spread constraint', [...podPath, 'topologySpreadConstraints'], [constraint])];
}
