/** The remedies that change the requests and limits of containers. None of them removes a limit. */

import { formatQuantity, parseQuantity } from '../../../protocol/kubernetes/quantity.ts';
import type { Container } from '../../../protocol/objects.ts';
import { type Change, setInContainer, setInWorkload } from './changes.ts';
import { hasCause, leastFactor, type Patient } from './patient.ts';

function times(quantity: string | number, factor: number): string {
  const { nano, format } = parseQuantity(quantity);
  return formatQuantity({ nano: nano * BigInt(factor), format });
}

/** A request that equals the limit rises with it, so that the pod keeps its class of service. */
export function raiseLimit(resource: 'cpu' | 'memory', patient: Patient): Change[] {
  const { workload, factor = leastFactor } = patient;
  const title = `a higher ${resource === 'cpu' ? 'CPU' : resource} limit`;
  return suspectsOf(patient).flatMap((container) => {
    const { limits, requests } = container.resources ?? {};
    const limit = limits?.[resource];
    if (limit === undefined) return [];
    return ['limits', ...(requests?.[resource] === limit ? ['requests'] : [])].map((part) =>
      setInContainer(workload, title, ['resources', part, resource], times(limit, factor), container),
    );
  });
}

export function raiseDiskLimits({ workload, factor = leastFactor }: Patient): Change[] {
  const title = 'a higher limit for its files';
  const { containers, volumes = [] } = workload.pod.spec;
  const ofVolumes = volumes.flatMap(({ emptyDir }, i) => {
    const path = [...workload.podPath, 'volumes', i, 'emptyDir', 'sizeLimit'];
    return emptyDir?.sizeLimit === undefined
      ? []
      : setInWorkload(workload, title, path, times(emptyDir.sizeLimit, factor));
  });
  const ofContainers = containers.flatMap((container) => {
    const path = ['resources', 'limits', 'ephemeral-storage'];
    const limit = container.resources?.limits?.['ephemeral-storage'];
    return limit === undefined ? [] : setInContainer(workload, title, path, times(limit, factor), container);
  });
  return [...ofVolumes, ...ofContainers];
}

/** Returns the containers that were killed at their limits, or else the main one. */
function suspectsOf(patient: Patient): readonly Container[] {
  const { pod, main } = patient.workload;
  const killed = pod.spec.containers.filter(({ name }) => hasCause(patient, new RegExp(`^oom limit ${name} `)));
  return killed.length > 0 ? killed : [main];
}

/** What people request for a program that they have not measured. */
const firstCpuRequest = '100m';

/** An autoscaler cannot compute the utilization of a pod in which a container has no request. */
export function requestCpuForAutoscaler({ workload }: Patient): Change[] {
  const path = ['resources', 'requests', 'cpu'];
  return (workload.autoscaler === undefined ? [] : workload.pod.spec.containers)
    .filter(({ resources }) => (resources?.requests?.cpu ?? resources?.limits?.cpu) === undefined)
    .map((one) => setInContainer(workload, 'a CPU request for the autoscaler', path, firstCpuRequest, one));
}

/** A busy node shares its CPU by requests. With a limit, the request must stay below it. */
export function raiseCpuRequest({ workload, factor = leastFactor }: Patient): Change[] {
  const { requests, limits } = workload.main.resources ?? {};
  if (limits?.cpu !== undefined) return [];
  const request = times(requests?.cpu ?? firstCpuRequest, factor);
  return [setInContainer(workload, 'a higher CPU request', ['resources', 'requests', 'cpu'], request)];
}

/** The scheduler then leaves room for all that a pod may use, and the kubelet evicts it last. */
export function reserveMemory({ workload }: Patient): Change[] {
  const title = 'a memory request as high as the limit';
  return workload.pod.spec.containers.flatMap((container) => {
    const { limits, requests } = container.resources ?? {};
    const isBelow = limits?.memory !== undefined && (requests?.memory ?? limits.memory) !== limits.memory;
    return isBelow
      ? [setInContainer(workload, title, ['resources', 'requests', 'memory'], limits.memory, container)]
      : [];
  });
}
