/** Finds the machines and processes of one host that a target means, and affects them. */

import type { Engine } from '../engine/engine.ts';
import { externalActorKind } from '../engine/external-actor.ts';
import { matchesLabels } from '../protocol/kubernetes/selectors/label-selectors.ts';
import type { ContainerInput } from '../protocol/messages/container.ts';
import type { PodInput } from '../protocol/messages/pod-worker.ts';
import type { Pod } from '../protocol/objects.ts';
import { closestWord } from '../protocol/spelling.ts';
import { matchesSubject, nodeAddress } from '../protocol/subjects.ts';
import type { ActorFault } from './actor-faults.ts';
import { machinesOf, parseFaultTarget } from './cluster-inventory.ts';
import { type ActiveFault, activeFaultOn, type FaultContext, type TargetScope } from './fault-context.ts';
import { FaultError } from './fault-error.ts';
import { addressesOf, type FaultTarget, isPlace, isPod, type PlaceTarget, type PodTarget } from './fault-target.ts';
import type { MachineFault } from './machine-faults.ts';

const wildcard = /[*>]/;

/** Returns the machines of this host that a target means: those of a place, or those of the processes. */
export function matchMachines(scope: TargetScope, target: FaultTarget): string[] {
  const { engine } = scope;
  if (isPlace(target)) return machinesIn(scope, target);
  const machineOf = (address: string) =>
    (engine.summarizeActor(address) ?? engine.inspectActor(address))?.machine ?? '';
  return [...new Set(matchProcesses(scope, target, { evenDown: true }).map(machineOf))];
}

/** Returns the machines of a place that this host runs. */
function machinesIn(scope: TargetScope, place: PlaceTarget): string[] {
  const { engine, host, inventory } = scope;
  if (isAnotherHost(scope, place)) return [];
  const targeted = place === '*' ? [...inventory.machines.keys()] : machinesOf(inventory, place);
  const here = targeted.filter((name) => inventory.machines.get(name)?.hosts.includes(host) === true);
  return here.filter((name) => engine.isUp(name) || engine.hasMachine(name));
}

function isAnotherHost({ host }: TargetScope, place: PlaceTarget): boolean {
  return place !== '*' && 'host' in place && place.host !== host;
}

/** Which processes a target means. */
interface ProcessOptions {
  /** Only actors of this kind. */
  readonly kind?: string;
  /** An exact address also means a process that is down. Its disk and its machine are still there. */
  readonly evenDown?: true;
}

/** Returns the root addresses of the processes that a target means and that are alive here. */
export function matchProcesses(
  scope: TargetScope,
  target: FaultTarget,
  { kind, evenDown }: ProcessOptions = {},
): string[] {
  const { engine } = scope;
  const addresses = addressesOf(scope.inventory.cluster, target) ?? [];
  const found = isPlace(target)
    ? processesIn(scope, target)
    : isPod(target) && target.addresses === undefined
      ? containersOf(engine, target)
      : addresses.flatMap((address) => processesAt(engine, address));
  if (evenDown && found.length === 0) return addresses.filter((address) => engine.inspectActor(address) !== undefined);
  return kind === undefined ? found : found.filter((address) => engine.summarizeActor(address)?.kind === kind);
}

/** Returns the live processes that have an actor whose address matches a pattern, without external actors. */
function processesAt(engine: Engine, pattern: string): string[] {
  const actors = wildcard.test(pattern) ? engine.actors(pattern) : [pattern];
  const roots = actors.map((address) => engine.processOf(address));
  return [...new Set(roots)].filter((root) => root !== '' && engine.summarizeActor(root)?.kind !== externalActorKind);
}

/** Returns the processes of a place. A whole host also has those on no machine, and on machines that every host has. */
function processesIn(scope: TargetScope, place: PlaceTarget): string[] {
  const { engine, inventory } = scope;
  if (isAnotherHost(scope, place)) return [];
  const all = processesAt(engine, '>');
  if (place === '*' || 'host' in place) return all;
  const machines = new Set(machinesOf(inventory, place));
  return all.filter((address) => machines.has(engine.summarizeActor(address)?.machine ?? ''));
}

/** Returns the containers of pods that run on this host. */
function containersOf(engine: Engine, { pod, namespace, container }: PodTarget): string[] {
  const inputOf = (address: string) => engine.inspectActor(address)?.input as ContainerInput;
  const inNamespace = engine
    .actors()
    .filter((address) => engine.summarizeActor(address)?.kind === 'container')
    .filter((address) => inputOf(address).namespace === namespace);
  const nameOf = (worker: string) => (engine.inputOf(worker) as PodInput).pod.metadata.name;
  const pods = typeof pod === 'string' ? [pod] : podWorkersOf(engine, { pod, namespace }).map(nameOf);
  const all = pods.flatMap((name) => inNamespace.filter((address) => inputOf(address).pod === name));
  if (container === 'pause') return [...new Set(all.map((address) => inputOf(address).pause))];
  return all.filter((address) => container === undefined || inputOf(address).config.name === container);
}

/** Returns the kubelets' workers of a target's pods on this host. */
export function podWorkersOf(engine: Engine, { pod, namespace }: PodTarget): string[] {
  return engine.actors('*.node.*.pod.*').filter((address) => {
    if (engine.summarizeActor(address)?.kind !== 'pod') return false;
    const { metadata } = (engine.inputOf(address) as PodInput).pod;
    const isMeant = typeof pod === 'string' ? metadata.name === pod : matchesLabels(pod.matching, metadata.labels);
    return isMeant && metadata.namespace === namespace;
  });
}

/** Returns the pods of a target on the hollow nodes of this host. */
export function hollowPodsOf({ engine, inventory }: TargetScope, { pod, namespace }: PodTarget): Pod[] {
  const isMeant = ({ metadata }: Pod) =>
    metadata.namespace === namespace &&
    (typeof pod === 'string' ? metadata.name === pod : matchesLabels(pod.matching, metadata.labels));
  const podsOn = (node: string) =>
    engine.read(nodeAddress(inventory.cluster, node, 'kubelet'), 'pods') as Pod[] | undefined;
  return [...inventory.machines].flatMap(([name, { isHollow }]) => (isHollow && podsOn(name)?.filter(isMeant)) || []);
}

/** Checks that the machine of a process that was not found has power. @throws FaultError */
export function checkPower({ engine, inventory }: TargetScope, target: FaultTarget, name: string): void {
  const [address = ''] = addressesOf(inventory.cluster, target) ?? [];
  const { machine = '' } = engine.inspectActor(address) ?? {};
  if (machine === '' || engine.isUp(machine)) return;
  const fix = `power it on first: troupe fault restart ${machine}`;
  throw new FaultError('fault.whom', `${name} is on ${machine}, which is powered off`, fix);
}

/** Returns an existing address close to one that no actor has. */
export function suggestName({ engine, inventory }: TargetScope, name: string): string | undefined {
  const [address] = addressesOf(inventory.cluster, parseFaultTarget(inventory, name, 'fault.whom')) ?? [];
  if (address === undefined || wildcard.test(address)) return undefined;
  const prefix = address.split('.').slice(0, 2).join('.');
  return closestWord(
    address,
    engine.actors().filter((one) => matchesSubject(`${prefix}.>`, one)),
  );
}

/** Changes the settings of machines. */
export function affectMachines(
  context: FaultContext,
  target: FaultTarget,
  id: string,
  fault: MachineFault,
): ActiveFault {
  const { inForce } = context;
  const machines = matchMachines(context, target);
  for (const machine of machines) inForce.machines.add(machine, id, fault);
  return activeFaultOn(machines, () => {
    for (const machine of machines) inForce.machines.remove(machine, id);
  });
}

/** Begins a fault of actors of one kind, such as containers. */
export function affectActors(context: FaultContext, target: FaultTarget, fault: ActorFault): ActiveFault {
  const addresses = matchProcesses(context, target, { kind: fault.kind });
  const ends = addresses.map((address) => context.inForce.actors.begin(address, fault));
  const end = () => {
    for (const endFault of ends) endFault();
  };
  return { ...activeFaultOn(addresses, end), endsWithProcess: true };
}
