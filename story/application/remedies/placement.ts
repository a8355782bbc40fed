/** The remedies that change which pod starts first, which one gets room, and which one gets a client's requests. */

import { fieldAt } from '../../../cluster/manifests/field-values.ts';
import type { PriorityClass } from '../../../protocol/api-types/scheduling-v1.ts';
import type { Service } from '../../../protocol/objects.ts';
import { type Change, setField, setInWorkload } from './changes.ts';
import type { Patient } from './patient.ts';

/** For members that become ready only together. */
export function startTogether({ workload }: Patient): Change[] {
  const path = ['spec', 'podManagementPolicy'];
  const isInOrder = workload.object.kind === 'StatefulSet' && fieldAt(workload.manifest.object, path) !== 'Parallel';
  return isInOrder ? [setInWorkload(workload, 'pods that start together', path, 'Parallel')] : [];
}

/** A pod of a DaemonSet can run on only one node. It gets the highest class of the application, or else that of Kubernetes. */
export function preferAgent({ workload, deployed }: Patient): Change[] {
  if (workload.object.kind !== 'DaemonSet' || workload.pod.spec.priorityClassName) return [];
  const [highest] = deployed.manifests
    .flatMap(({ kind, object }) => (kind.kind === 'PriorityClass' ? (object as PriorityClass) : []))
    .filter(({ value = 0 }) => value > 0)
    .sort((a, b) => b.value! - a.value!);
  const name = highest?.metadata?.name ?? 'system-node-critical';
  return [setInWorkload(workload, 'a priority class', [...workload.podPath, 'priorityClassName'], name)];
}

/** For servers that keep a client's session in memory. */
export function keepClients({ workload }: Patient): Change[] {
  const isSpread = ({ spec }: Service) => spec.sessionAffinity !== 'ClientIP' && spec.clusterIP !== 'None';
  return workload.services
    .filter(({ object }) => workload.replicas !== 1 && isSpread(object as Service))
    .map((service) => setField(service, 'session affinity', ['spec', 'sessionAffinity'], 'ClientIP'));
}
