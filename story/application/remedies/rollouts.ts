/** The remedies that change how a workload replaces its pods, or how a CronJob starts them. */

import { scaledValue } from '../../../actors/control-plane/controller-manager/pods/scaled-value.ts';
import { fieldAt } from '../../../cluster/manifests/field-values.ts';
import type { Deployment } from '../../../protocol/objects.ts';
import { type DeployedWorkload, specOf } from '../play/workloads.ts';
import { type Change, setInContainer, setInWorkload } from './changes.ts';
import { findHostFolder, keepsData } from './choices.ts';
import { leastFactor, type Patient } from './patient.ts';
import { canRunTwice } from './scaling.ts';

export function surgeFirst(patient: Patient): Change[] {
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

/** Returns how many pods a rolling update may stop at once, and the field for that; undefined with another strategy. */
function unavailableOf(workload: DeployedWorkload): { count: number; path: string[] } | undefined {
  const { object, manifest, replicas = 1 } = workload;
  const isDeployment = object.kind === 'Deployment';
  const path = ['spec', isDeployment ? 'strategy' : 'updateStrategy', 'rollingUpdate', 'maxUnavailable'];
  const value = fieldAt(manifest.object, path) as number | string | undefined;
  if (value === undefined) return undefined;
  // The size of a DaemonSet is not in its manifest. Any percentage may be several pods.
  if (!isDeployment) return { count: Number.parseInt(String(value), 10), path };
  return { count: scaledValue(value, replicas, Math.floor), path };
}

/** For a rollout whose extra pod finds no room. */
export function stopOneFirst({ workload }: Patient): Change[] {
  const unavailable = unavailableOf(workload);
  if (unavailable?.count !== 0 || workload.replicas === 1) return [];
  return [setInWorkload(workload, 'a rollout that stops one old pod first', unavailable.path, 1)];
}

/** The same with a single pod. */
export function recreateOnlyPod({ workload }: Patient): Change[] {
  const isRolling = workload.object.kind === 'Deployment' && specOf(workload).strategy?.type !== 'Recreate';
  return isRolling && workload.replicas === 1 ? [stopFirst(workload)] : [];
}

export function stopFewer(patient: Patient): Change[] {
  const { workload } = patient;
  const unavailable = unavailableOf(workload);
  const maxSurge = specOf(workload).strategy?.rollingUpdate?.maxSurge ?? 0;
  const least = canRunTwice(patient) && !/^0%?$/.test(String(maxSurge)) ? 0 : 1;
  if (unavailable === undefined || unavailable.count <= least) return [];
  return [setInWorkload(workload, 'a rollout that stops fewer pods at once', unavailable.path, least)];
}

export function rollOut({ workload, deployed }: Patient): Change[] {
  const needsRecreate = keepsData(workload, deployed.manifests) || (workload.localDatabase ?? findHostFolder(workload));
  if (specOf(workload).strategy?.type !== 'Recreate' || needsRecreate) return [];
  return [setInWorkload(workload, 'a rolling update', ['spec', 'strategy', 'type'], 'RollingUpdate')];
}

const settleSeconds = 15;

/** A rollout then stops at a pod that fails soon after it has become ready. */
export function letPodsSettle({ workload, factor = leastFactor }: Patient): Change[] {
  const seconds = factor * settleSeconds;
  const hasRollouts = ['Deployment', 'StatefulSet', 'DaemonSet'].includes(workload.object.kind);
  if (!hasRollouts || (specOf(workload).minReadySeconds ?? 0) >= seconds) return [];
  return [setInWorkload(workload, 'a rollout that watches each new pod', ['spec', 'minReadySeconds'], seconds)];
}

/** An image with the tag `latest`, or without one, must be pulled to be up to date. */
export function useCachedImage({ workload }: Patient): Change[] {
  return workload.pod.spec.containers
    .filter(({ imagePullPolicy, image = '' }) => imagePullPolicy === 'Always' && hasFixedTag(image))
    .map((one) => setInContainer(workload, "the node's copy of the image", ['imagePullPolicy'], 'IfNotPresent', one));
}

function hasFixedTag(image: string): boolean {
  return image.includes(':', image.lastIndexOf('/')) && !image.endsWith(':latest');
}

export function forbidOverlap({ workload }: Patient): Change[] {
  const path = ['spec', 'concurrencyPolicy'];
  const policy = fieldAt(workload.manifest.object, path);
  const isOpen = workload.object.kind === 'CronJob' && policy !== 'Forbid';
  return isOpen ? [setInWorkload(workload, 'a CronJob that lets its last Job finish', path, 'Forbid')] : [];
}

/** With `Forbid`, one Job that never ends stops all later ones. */
export function replaceLastRun({ workload }: Patient): Change[] {
  const path = ['spec', 'concurrencyPolicy'];
  const isBlocked = workload.object.kind === 'CronJob' && fieldAt(workload.manifest.object, path) === 'Forbid';
  return isBlocked ? [setInWorkload(workload, 'a CronJob that replaces its last Job', path, 'Replace')] : [];
}

/** The default of Kubernetes. */
const usualBackoffLimit = 6;

export function retryJob({ workload }: Patient): Change[] {
  const path = [...workload.podPath.slice(0, -2), 'backoffLimit'];
  const isLow = Number(fieldAt(workload.manifest.object, path)) < usualBackoffLimit;
  return isLow ? [setInWorkload(workload, 'a Job that tries again', path, usualBackoffLimit)] : [];
}
