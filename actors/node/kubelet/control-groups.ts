/**
 * The control groups of pods, which share the node's processor: `kubepods` has the guaranteed pods, and beside them
 * `burstable` and `besteffort` with the others. Containers have groups of their own below that of their pod.
 */

import { cpuMaxText, memoryMaxText, podWeight, quotaOfLimit } from '../../../protocol/kubernetes/cpu-shares.ts';
import { podRequests, qosClass, sumPodResources } from '../../../protocol/kubernetes/kinds/core/pod/pod-resources.ts';
import { cpuMilli, milliValue, wholeValue } from '../../../protocol/kubernetes/quantity.ts';
import type { CgroupsList, CgroupsListed } from '../../../protocol/messages/container.ts';
import type { Container, Pod } from '../../../protocol/objects.ts';
import type { KubeletSelf } from './state.ts';

/** The cores that the kubelet, the runtime and the system use by themselves. */
const systemLoad = 0.02;
/** The cores that they use for each pod. */
const loadPerPod = 0.001;

/** Sets the groups of all pods. */
export function setNodeGroups(self: KubeletSelf): void {
  const { processor, state } = self;
  const { allocatable } = state;
  processor.setGroup('kubepods', { weight: podWeight(allocatable.cpu ?? 0) });
  processor.setGroup('besteffort', { parent: 'kubepods', weight: 1 });
  processor.setGroup('burstable', { parent: 'kubepods', weight: podWeight(state.burstableMilli) });
  setSystemLoad(self);
}

function setSystemLoad({ processor, state }: KubeletSelf): void {
  processor.setLoad('system.slice', systemLoad + state.podCount * loadPerPod);
}

/** Sets the group of a pod that starts, or that was resized. `addedMilli` is what it requests more than before. */
export function setPodGroup(self: KubeletSelf, pod: Pod, requestMilli: number, addedMilli: number): void {
  const { processor } = self;
  const quality = qosClass(pod);
  const parent = quality === 'Guaranteed' ? 'kubepods' : quality === 'Burstable' ? 'burstable' : 'besteffort';
  const limit = pod.spec.resources?.limits?.cpu;
  // The limits of its containers make no other limit for the pod than their own.
  const quota = limit === undefined ? undefined : { quotaMs: quotaOfLimit(cpuMilli(limit)) };
  processor.setGroup(pod.metadata.uid ?? '', { parent, weight: podWeight(requestMilli), ...quota });
  if (quality === 'Burstable') addToBurstable(self, addedMilli);
  setSystemLoad(self);
}

/** Removes the group of a pod that has stopped. */
export function removePodGroup(self: KubeletSelf, pod: Pod, requestMilli: number): void {
  self.processor.removeGroup(pod.metadata.uid ?? '');
  if (qosClass(pod) === 'Burstable') addToBurstable(self, -requestMilli);
  setSystemLoad(self);
}

/** The class weighs as much as its pods together. */
function addToBurstable({ processor, state }: KubeletSelf, milli: number): void {
  if (milli === 0) return;
  state.burstableMilli += milli;
  processor.setGroup('burstable', { parent: 'kubepods', weight: podWeight(state.burstableMilli) });
}

/** Replies with the limits of each pod's group, under the names that the systemd driver gives them. */
export function listCgroups(self: KubeletSelf, event: CgroupsList): void {
  const files: Record<string, string> = {};
  const maxPids = self.state.input.config['pod-max-pids'];
  for (const [uid, { pod, holds, allocated }] of self.state.pods) {
    if (holds === undefined) continue;
    const spec = allocated ?? pod.spec;
    const quality = qosClass({ spec });
    const slice = quality === 'Guaranteed' ? 'kubepods' : `kubepods-${quality.toLowerCase()}`;
    const folder = `kubepods.slice/${slice === 'kubepods' ? '' : `${slice}.slice/`}${slice}-pod${uid.replaceAll('-', '_')}.slice`;
    // A pod has a limit if it sets one itself, or if each of its containers does.
    const [cpu, memory] = ['cpu', 'memory'].map((name) => {
      const has = ({ resources }: Pick<Container, 'resources'>) => resources?.limits?.[name] !== undefined;
      const isLimited = has(spec) || [...spec.containers, ...(spec.initContainers ?? [])].every(has);
      return isLimited ? sumPodResources(spec, 'limits')[name] : undefined;
    });
    files[`${folder}/cpu.weight`] = `${podWeight(podRequests({ ...pod, spec }).cpu ?? 0)}`;
    files[`${folder}/cpu.max`] = cpuMaxText(cpu && milliValue(cpu));
    files[`${folder}/memory.max`] = memoryMaxText(memory && wholeValue(memory));
    files[`${folder}/pids.max`] = `${maxPids > 0 ? maxPids : 'max'}`;
  }
  self.reply<CgroupsListed>(event, 'cgroups.listed', { files });
}
