/** The decision whether a pod gets a new sandbox after it has lost one. */

import type { PodSpec } from '../../../protocol/objects.ts';
import type { ContainerReport } from './sync/sync-plan.ts';

/**
 * Decides as kubelet's computePodActions does. A pod that is never restarted, or that has succeeded, ends instead. A
 * pod that never had a container always gets a new sandbox.
 */
export function getsAnotherSandbox(spec: PodSpec, reports: ReadonlyMap<string, ContainerReport>): boolean {
  if (![...reports.values()].some(({ status }) => status.containerID !== undefined)) return true;
  if (spec.restartPolicy === 'Never') return false;
  const hasSucceeded = ({ name }: { name: string }) => reports.get(name)?.status.state?.terminated?.exitCode === 0;
  return spec.restartPolicy !== 'OnFailure' || !spec.containers.every(hasSucceeded);
}
