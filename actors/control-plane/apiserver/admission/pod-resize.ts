/** The admission plugin PodResizeValidator: a pod is not resized beyond its node (plugin/pkg/admission/podresize). */

import { deepEqual } from '../../../../protocol/deep-equal.ts';
import { amountsOf, podRequests } from '../../../../protocol/kubernetes/kinds/core/pod/pod-resources.ts';
import { failure } from '../../../../protocol/kubernetes/status.ts';
import type { Node, Pod, Status } from '../../../../protocol/objects.ts';
import type { ApiServerState } from '../state.ts';
import { cacheOf, findEntry } from '../watch/watch-cache.ts';

/** Returns why a pod may not be resized. What other pods use does not count: the kubelet defers such a resize. */
export function resizeRefusal(state: Pick<ApiServerState, 'caches'>, pod: Pod, old: Pod): Status | undefined {
  const { nodeName } = pod.spec;
  if (!nodeName || deepEqual(pod.spec, old.spec)) return undefined;
  const forbid = (message: string) => failure.forbidden('pods', pod.metadata.name, message);
  const node = findEntry(cacheOf(state, 'nodes'), '', nodeName)?.object as Node | undefined;
  if (node === undefined) return forbid(`node "${nodeName}" not found`);
  const refuse = (reason: string, message: string): Status => {
    const status = forbid(message);
    return { ...status, details: { ...status.details, causes: [{ reason }] } };
  };
  const os = node.metadata.labels?.['kubernetes.io/os'] ?? 'linux';
  if (os !== 'linux')
    return refuse('UnsupportedPlatform', `pod resize is only supported on linux nodes, node "${nodeName}" is "${os}"`);
  const requests = podRequests(pod);
  const allocatable = amountsOf(node.status?.allocatable);
  const lacking = ['cpu', 'memory'].flatMap((name) => {
    const requested = requests[name] ?? 0;
    const most = allocatable[name] ?? 0;
    return requested > most ? [`${name}, requested: ${requested}, allocatable: ${most}`] : [];
  });
  if (lacking.length === 0) return undefined;
  return refuse('NodeCapacity', `node didn't have enough allocatable resources: ${lacking.join('; ')}`);
}
