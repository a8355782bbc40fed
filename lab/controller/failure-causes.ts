/** Finds in the objects of a run why its workload does not go on: states of pods, Warning events, missing statuses. */

import type { KubernetesEvent, KubernetesObject, Pod } from '../../protocol/objects.ts';
import type { StoredObjects } from '../../story/invariants/cluster/stored-objects.ts';
import { describeValue } from './differences.ts';
import { isOfController, isSystemObject } from './observed-objects.ts';
import { type Workload, writtenObjects } from './workload.ts';

/** How many pods are shown. */
const shownPods = 5;
/** How many events are shown. */
const shownEvents = 5;

/** Returns a line for each thing that may be the cause. */
export function failureCauses(objects: StoredObjects, workload: Workload): string[] {
  return [...userObjects(objects, workload), ...waitingPods(objects), ...warnings(objects)];
}

/** Tells the status of what users have written: most workloads wait for it. */
function userObjects(objects: StoredObjects, workload: Workload): string[] {
  const written = new Set(writtenObjects(workload).map(({ resource, name }) => `${resource} ${name}`));
  return [...written].flatMap((key) => {
    const [resource = '', name = ''] = key.split(' ');
    const object = objects.of<KubernetesObject & { readonly status?: object }>(resource).get(name);
    if (object === undefined) return [];
    const place = `${resource.split('.')[0]}/${name.replace(/^default\//, '')}`;
    if (object.metadata.deletionTimestamp !== undefined)
      return [`${place} is being deleted; its finalizers: ${(object.metadata.finalizers ?? []).join(', ') || 'none'}`];
    return [object.status === undefined ? `${place} has no status` : `${place} has ${describeValue(object.status)}`];
  });
}

function waitingPods(objects: StoredObjects): string[] {
  const lines = [...objects.of<Pod>('pods')].flatMap(([key, pod]) => {
    const state = isSystemObject(`pods ${key}`) && !isOfController(pod) ? undefined : stateOf(pod);
    return state === undefined ? [] : [`pods/${key.replace(/^default\//, '')} ${state}`];
  });
  return lines.slice(0, shownPods);
}

/** Returns what a pod waits for, or how it has failed; undefined for one that does its work. */
function stateOf({ status = {} }: Pod): string | undefined {
  const { phase = 'Pending', conditions = [], reason } = status;
  const containers = [...(status.initContainerStatuses ?? []), ...(status.containerStatuses ?? [])];
  for (const { name, state, lastState } of containers) {
    const { waiting } = state ?? {};
    const ended = state?.terminated ?? lastState?.terminated;
    const code = ended === undefined || ended.exitCode === 0 ? '' : `, after exit code ${ended.exitCode}`;
    if (waiting !== undefined || code !== '')
      return `is ${phase}: ${name}: ${[waiting?.reason ?? ended?.reason, waiting?.message].filter(Boolean).join(': ')}${code}`;
  }
  const unscheduled = conditions.find(({ type, status }) => type === 'PodScheduled' && status === 'False');
  if (unscheduled !== undefined) return `is ${phase}: ${unscheduled.message ?? unscheduled.reason}`;
  if (phase === 'Running' && conditions.some(({ type, status }) => type === 'Ready' && status === 'False'))
    return 'is Running but not ready';
  return phase === 'Running' || phase === 'Succeeded'
    ? undefined
    : `is ${phase}${reason === undefined ? '' : `: ${reason}`}`;
}

/** Returns the Warning events, the last one first, each text once. */
function warnings(objects: StoredObjects): string[] {
  const all = ['events', 'events.events.k8s.io'].flatMap((resource) => [
    ...objects.of<KubernetesEvent>(resource).values(),
  ]);
  const texts = all
    .filter(({ type }) => type === 'Warning')
    .map(
      ({ reason, message, involvedObject: { kind = '', name = '' } = {} }) => `${kind} ${name}: ${reason}: ${message}`,
    );
  return [...new Set(texts.reverse())].slice(0, shownEvents);
}
