/** Resolves the targets of an action: chooses machines, processes and containers, and names each. */

import {
  addressesOf,
  type ControlPlaneComponentName,
  controlPlaneComponents,
  type NamedTarget,
  type NodeComponentName,
} from '../../../../deploy/faults/fault-target.ts';
import type { Engine } from '../../../../engine/engine.ts';
import type { StateValue } from '../../../../engine/statechart/chart.ts';
import type { Pod } from '../../../../protocol/objects.ts';
import { containerAddress, pauseAddress } from '../../../../protocol/subjects.ts';
import type { Target } from '../../format/target.ts';
import { chooseNodes, choosePods } from '../choose-targets.ts';
import type { TargetContext } from '../run-context.ts';
import { StoryError } from '../story-error.ts';

/** Which replicas of a component are meant by default: the leader, those that are down, or all. */
export type DefaultReplicas = 'leader' | 'down' | 'all';

/** Returns what a target means now. @throws StoryError where there is none */
export function resolveTargets(
  context: TargetContext,
  target: Target,
  defaultReplicas: DefaultReplicas = 'leader',
): NamedTarget[] {
  if (target.zone !== undefined) return machinesInZone(context, target.zone);
  if (target.pod !== undefined)
    return choosePods(context, target.pod, hasContainers).flatMap((pod) =>
      containerTargets(context, pod, target.container),
    );
  const { component } = target;
  if (component !== undefined && component in controlPlaneComponents) {
    return controlPlaneTargets(context, component as ControlPlaneComponentName, target.replica ?? defaultReplicas);
  }
  return chooseNodes(context, target.node ?? {}).map((node) =>
    component === undefined
      ? { target: { node }, title: `node ${node}` }
      : { target: { component: component as NodeComponentName, node }, title: `${component} of ${node}` },
  );
}

/** Splits a target into one for each node, pod or replica that it means now. @throws StoryError where there is none */
export function splitTarget(context: TargetContext, target: Target): Target[] {
  const { node, pod, component, replica } = target;
  if (typeof pod === 'string') return [target];
  if (pod !== undefined) return choosePods(context, pod).map(({ metadata }) => ({ ...target, pod: metadata.name }));
  if (node !== undefined) return chooseNodes(context, node).map((name) => ({ ...target, node: name }));
  if (replica !== 'all' || component === undefined) return [target];
  const count = context.cluster.spec.controlPlane[controlPlaneComponents[component as ControlPlaneComponentName]];
  return Array.from({ length: count }, (_, number) => ({ ...target, replica: number }));
}

function machinesInZone({ engine }: TargetContext, zone: string): NamedTarget[] {
  const machines = engine.machines().filter((machine) => machine.zone === zone);
  if (machines.length === 0) throw new StoryError(`there is no machine in zone ${zone} now`);
  return machines.map(({ name }) => ({ target: { node: name }, title: `node ${name}` }));
}

function controlPlaneTargets(
  context: TargetContext,
  component: ControlPlaneComponentName,
  replica: number | DefaultReplicas,
): NamedTarget[] {
  const { name, controlPlane } = context.cluster.spec;
  const numbers = [...Array(controlPlane[controlPlaneComponents[component]]).keys()];
  const address = (number: number) => addressesOf(name, { component, replica: number })?.[0] ?? '';
  return selectReplicas(context, numbers, address, replica).map((number) => ({
    target: { component, replica: number },
    title: numbers.length === 1 ? component : `${component}-${number}`,
  }));
}

/**
 * Where nobody leads (API servers, an etcd without a majority), the first running replica counts as leader. Where none
 * is down, `down` means all.
 */
function selectReplicas(
  { engine }: TargetContext,
  numbers: readonly number[],
  address: (number: number) => string,
  replica: number | DefaultReplicas,
): readonly number[] {
  if (typeof replica === 'number') return [replica];
  const running = numbers.filter((number) => engine.inspectActor(address(number))?.isAlive === true);
  const down = numbers.filter((number) => !running.includes(number));
  if (replica === 'down' && down.length > 0) return down;
  if (replica !== 'leader') return numbers;
  return [running.find((number) => isLeading(engine, address(number))) ?? running[0] ?? 0];
}

/** Returns whether the component at an address leads now, according to its own statechart. */
function isLeading(engine: Engine, address: string): boolean {
  const stateValue = engine.inspectActor(address)?.stateValue as StateValue | undefined;
  return (
    substateAt(stateValue, 'leading') !== undefined || substateAt(stateValue, 'serving', 'raft', 'leader') !== undefined
  );
}

/** Returns the state value below a path; undefined where the chart is not in that state. */
export function substateAt(state: StateValue | undefined, ...path: string[]): StateValue | undefined {
  let current = state;
  for (const name of path) current = current === name ? {} : typeof current === 'object' ? current[name] : undefined;
  return current;
}

/** Returns whether a pod has containers on a node. One that is not placed yet, or has ended, has none. */
function hasContainers({ spec, status }: Pod): boolean {
  return spec.nodeName !== undefined && status?.phase !== 'Failed' && status?.phase !== 'Succeeded';
}

function containerTargets({ cluster }: TargetContext, pod: Pod, container: string | number | undefined): NamedTarget[] {
  const { name, namespace = '', uid = '' } = pod.metadata;
  const { nodeName, containers } = pod.spec;
  if (nodeName === undefined) throw new StoryError(`pod ${name} is not scheduled yet`);
  const all = containers.map((one) => one.name);
  const numbered = typeof container === 'number' ? all[container] : container;
  if (container !== undefined && numbered === undefined)
    throw new StoryError(`pod ${name} has no container ${container}, counted from 0`);
  const addressOf = (one: string) =>
    one === 'pause'
      ? pauseAddress(cluster.spec.name, nodeName, uid)
      : containerAddress(cluster.spec.name, nodeName, uid, one);
  return (numbered === undefined ? all : [numbered]).map((one) => ({
    target: { pod: name, namespace, container: one, addresses: [addressOf(one)] },
    title: one === 'pause' ? `the pause container of ${name}` : `container ${one} of ${name}`,
  }));
}
