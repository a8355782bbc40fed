/** The faults that wait for a container which is down, or outlast its restarts. */

import type { Engine } from '../engine/engine.ts';
import { unchangedProgramOf } from '../protocol/container-program.ts';
import type { ContainerInput, HollowKill, KillArm } from '../protocol/messages/container.ts';
import type { PodInput } from '../protocol/messages/pod-worker.ts';
import type { Pod } from '../protocol/objects.ts';
import { childAddress, nodeAddress, podAddress, podOf } from '../protocol/subjects.ts';
import { type ActorFault, injectWhenAlive, messageContent } from './actor-faults.ts';
import { type ActiveFault, activeFaultOn, type FaultContext, type TargetScope } from './fault-context.ts';
import { type FaultTarget, isPod, type PodTarget } from './fault-target.ts';
import { countImpact, type ImpactCounter } from './impact-counter.ts';
import { hollowPodsOf, matchProcesses, podWorkersOf } from './match-targets.ts';

/** The containers of one pod, whether they run or not. */
export interface PodContainers {
  readonly all: readonly string[];
  /** Those that the target means. */
  readonly meant: readonly string[];
}

/** Returns the pods of a target that are on this host. */
export function matchPods(scope: TargetScope, target: PodTarget): PodContainers[] {
  const { engine } = scope;
  const addresses = target.addresses ?? [...podWorkersOf(engine, target), ...matchProcesses(scope, target)];
  return [...new Set(addresses.map((address) => podOf(address) ?? address))].flatMap((worker) => {
    const { spec } = (engine.inputOf(worker) as PodInput | undefined)?.pod ?? {};
    if (spec === undefined) return [];
    const addressOf = (name: string) => childAddress(worker, 'container', name);
    const all = [...(spec.initContainers ?? []), ...spec.containers].map(({ name }) => addressOf(name));
    const { container } = target;
    return { all, meant: container === undefined ? all : all.filter((address) => address === addressOf(container)) };
  });
}

/** Returns the input with which a container was last started; undefined if it never was. */
export function containerInputOf(engine: Engine, address: string): ContainerInput | undefined {
  return engine.inputOf(address) as ContainerInput | undefined;
}

/** Begins a fault of containers. Their successors get it too, until it ends. */
export function affectContainers(
  { inForce }: FaultContext,
  faults: readonly (readonly [address: string, fault: Omit<ActorFault, 'kind'>])[],
): ActiveFault {
  const ends = faults.map(([address, fault]) =>
    inForce.actors.begin(address, { ...fault, kind: 'container', outlastsRestarts: true }),
  );
  const end = () => {
    for (const endFault of ends) endFault();
  };
  return activeFaultOn(
    faults.map(([address]) => address),
    end,
  );
}

/** Begins a fault of Go and Node.js programs. Only the containers that have one count as affected. */
export function affectUnchangedPrograms(
  context: FaultContext,
  target: FaultTarget,
  fault: Omit<ActorFault, 'kind'>,
): ActiveFault {
  if (!isPod(target)) return activeFaultOn([]);
  const containers = matchPods(context, target).flatMap(({ meant }) => meant);
  const hasOne = (address: string) =>
    unchangedProgramOf(containerInputOf(context.engine, address)?.workload ?? {}) !== undefined;
  return {
    ...affectContainers(
      context,
      containers.map((address) => [address, fault]),
    ),
    affectedCount: () => containers.filter(hasOne).length,
  };
}

/** Lets containers be killed after some more file calls. For one that is down, those of its next start count. */
export function armKill(context: FaultContext, target: PodTarget, afterFileCalls: number): ActiveFault {
  const containers = matchPods(context, target).flatMap(({ meant }) => meant);
  for (const address of containers) injectWhenAlive<KillArm>(context.engine, address, 'kill.arm', { afterFileCalls });
  return activeFaultOn(containers);
}

/** Counts the containers that such a fault has killed. It never stops, since the fault waits for their calls. */
export function countKills(context: FaultContext, target: PodTarget): ImpactCounter {
  const containers = matchPods(context, target).flatMap(({ meant }) => meant);
  const { count } = countImpact(context.engine, (note) => ({
    reported: (address, { type }) => type === 'container.killed-after-call' && containers.includes(address) && note(),
  }));
  return { count: () => Math.min(count(), containers.length) };
}

/** Kills the containers of a target's pods on hollow nodes. Returns the address that each of these pods would have. */
export function killOnHollowNodes(context: FaultContext, target: PodTarget): string[] {
  const { container } = target;
  const { cluster } = context.inventory;
  const isHit = ({ status: { containerStatuses = [], initContainerStatuses = [] } = {} }: Pod) =>
    [...initContainerStatuses, ...containerStatuses].some(
      ({ name, state }) => state?.running !== undefined && (container ?? name) === name,
    );
  return hollowPodsOf(context, target)
    .filter(isHit)
    .map(({ metadata: { uid = '' }, spec: { nodeName = '' } }) => {
      const kill = messageContent<HollowKill>('containers.kill', { uid, ...(container && { container }) });
      context.engine.inject(nodeAddress(cluster, nodeName, 'kubelet'), ...kill);
      return podAddress(cluster, nodeName, uid);
    });
}
