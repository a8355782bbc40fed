/** The remedies that give a pod time to stop. */

import { istioRoleOf } from '../../../protocol/istio.ts';
import type { Container } from '../../../protocol/objects.ts';
import { isObserver } from '../learn/vocabulary.ts';
import { balancerLagMs } from '../play/pod-balancers.ts';
import type { DeployedWorkload } from '../play/workloads.ts';
import { type Change, setInContainer, setInWorkload } from './changes.ts';
import { type DeployedApplication, leastFactor, type Patient } from './patient.ts';

/** A hook waits this much longer than a cloud balancer lags. That alone is longer than proxies take. In seconds. */
const marginSeconds = 5;
/** The default grace period. A program keeps all of its own, or all but the margin of this. In seconds. */
const usualGraceSeconds = 30;

/** Returns how long a workload's pods should go on serving after they are deleted, in seconds. */
export function neededWaitOf(workload: DeployedWorkload, { application }: DeployedApplication): number {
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

export function delayStop({ workload, deployed }: Patient): Change[] {
  const { main, pod, podPath } = workload;
  const grace = pod.spec.terminationGracePeriodSeconds ?? usualGraceSeconds;
  const needed = neededWaitOf(workload, deployed);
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

export function extendGrace({ workload, factor = leastFactor }: Patient): Change[] {
  const { terminationGracePeriodSeconds: grace = usualGraceSeconds } = workload.pod.spec;
  const path = [...workload.podPath, 'terminationGracePeriodSeconds'];
  return [setInWorkload(workload, 'a longer grace period', path, Math.max(usualGraceSeconds, factor * grace))];
}
