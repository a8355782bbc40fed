/** What a pod gets of a hollow node: its resources, by the kubelet's admission, and an address. */

import { reportOmission } from '../../../protocol/assumptions.ts';
import { amountsOf } from '../../../protocol/kubernetes/kinds/core/pod/pod-resources.ts';
import { memoizeByPair } from '../../../protocol/memoize.ts';
import type { Node, Pod } from '../../../protocol/objects.ts';
import { toRfc3339 } from '../../../protocol/time.ts';
import { makeDeadlineHeap } from '../../client-go/deadline-heap.ts';
import { type AdmissionFacts, checkAdmission, isCritical } from '../kubelet/admission/admission.ts';
import { podResourceUseOf, releaseUse, reserveUse } from '../kubelet/admission/pod-resource-use.ts';
import { allocatableOf } from '../kubelet/node-status.ts';
import { addressText, parseSubnet } from '../network/ipv4.ts';
import { withAllocatedResources } from '../pod/allocated-resources.ts';
import { resizeConditionsOf } from '../pod/resize.ts';
import { rejectedStatus } from '../pod/status/status.ts';
import { isRunning } from './container-run.ts';
import { adoptContainer, idPrefix } from './container-start.ts';
import { containersOf, monotonicOf } from './containers.ts';
import { recordPodEvent } from './events.ts';
import { currentNode } from './node-report.ts';
import { reportPodOmissions } from './omissions.ts';
import type { HollowContainer, HollowPod, HollowPods, HollowSelf } from './state.ts';

/** Returns the pods of the node. */
export function podsOf(self: HollowSelf): HollowPods {
  self.state.pods ??= {
    byUid: new Map(),
    due: makeDeadlineHeap(),
    used: {},
    ports: new Map(),
    podCount: 0,
    addresses: new Set(),
    lastAddress: -1,
    hasNewRoom: false,
  };
  return self.state.pods;
}

/** Takes a pod that is new to the node. One that has ended or does not fit occupies nothing. */
export function admitPod(self: HollowSelf, pod: Pod): HollowPod {
  const pods = podsOf(self);
  const { phase, startTime, podIP = '' } = pod.status ?? {};
  // A resize may have been waiting when an earlier kubelet ended.
  const allocated = withAllocatedResources(pod);
  const containers = containersOf(self, allocated);
  const played: HollowPod = {
    pod,
    containers,
    spec: allocated.spec,
    generation: allocated === pod ? pod.metadata.generation : undefined,
    resize: allocated === pod ? undefined : resizeConditionsOf(pod),
    isInitialized: containers.some((one) => one.role === 'main' && one.status.containerID?.startsWith(idPrefix(self))),
    startedMs: monotonicOf(self, startTime),
    startTime: startTime ?? toRfc3339(self.now()),
    holds: undefined,
    podIP,
    stoppedMs: undefined,
    end: undefined,
    status: undefined,
    writeMs: 0,
  };
  if (phase === 'Succeeded' || phase === 'Failed') return played;
  const rejection = pod.metadata.deletionTimestamp === undefined ? findRejection(self, allocated) : undefined;
  if (rejection !== undefined) {
    recordPodEvent(self, played, 'Warning', rejection.reason, rejection.message);
    return { ...played, status: rejectedStatus(pod, rejection, played.startTime) };
  }
  if (pods.podCount === 0) reportOmission(self, { name: 'hollow-nodes', subject: 'pods', text: statusesOnly });
  reportPodOmissions(self, pod);
  // As on a full node, such a pod gets no second sandbox after a reboot.
  const isOfEarlierBoot = ({ status }: HollowContainer) => status.containerID?.startsWith(idPrefix(self)) === false;
  if (pod.spec.restartPolicy === 'Never' && containers.some(isOfEarlierBoot)) played.stoppedMs = self.monotonic();
  for (const container of containers) if (isRunning(container)) adoptContainer(self, played, container);
  played.holds = podResourceUseOf(allocated);
  reserveUse(pods, played.holds);
  if (podIP !== '') pods.addresses.add(podIP);
  return played;
}

const statusesOnly =
  'pods on hollow nodes are only statuses: they run no program, probe or hook, mount no volume, and read no Secret or ConfigMap';

const allocatableAmountsOf = memoizeByPair((node: Node, own: Readonly<Record<string, string>>) =>
  amountsOf({ ...node.status?.allocatable, ...own }),
);

/** Returns what the kubelet's admission needs to know of the node. */
export function admissionFactsOf(self: HollowSelf): AdmissionFacts {
  const { used, podCount, ports } = podsOf(self);
  const { node: machine, config } = self.state.input;
  const node = currentNode(self);
  return {
    node,
    allocatable: allocatableAmountsOf(node, allocatableOf(machine, config)),
    used,
    podCount,
    usedPorts: ports,
    pressures: [],
    allowedSysctls: config['allowed-unsafe-sysctls'],
  };
}

function findRejection(self: HollowSelf, pod: Pod) {
  const result = checkAdmission(pod, admissionFactsOf(self));
  if (result.admitted) return undefined;
  const text = 'a hollow node rejected a critical pod, for which a kubelet would preempt others';
  if (result.lacking && isCritical(pod)) reportOmission(self, { name: 'hollow-nodes', subject: 'preemption', text });
  return result.status;
}

/** Gives a pod the next free address of the node's subnet, if there is one. */
export function assignAddress(self: HollowSelf, played: HollowPod): void {
  const { node, input } = self.state;
  if (played.pod.spec.hostNetwork) played.podIP = input.node.address;
  const subnet = parseSubnet(node?.spec?.podCIDR ?? '');
  if (subnet === undefined) return;
  const pods = podsOf(self);
  // The first two addresses are those of the network and its gateway, and the last is for broadcasts.
  const size = 2 ** (32 - subnet.bits) - 3;
  while (played.podIP === '' && pods.addresses.size < size) {
    pods.lastAddress = (pods.lastAddress + 1) % size;
    const address = addressText(subnet.base + 2 + pods.lastAddress);
    if (!pods.addresses.has(address)) played.podIP = address;
    pods.addresses.add(address);
  }
}

/** Frees what a pod occupies. */
export function releasePod(self: HollowSelf, played: HollowPod): void {
  if (played.holds === undefined) return;
  const pods = podsOf(self);
  releaseUse(pods, played.holds);
  pods.addresses.delete(played.podIP);
  pods.hasNewRoom = true;
  played.holds = undefined;
}
