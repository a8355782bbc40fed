/** The faults of API clients in pods. The API servers apply them, so they outlast a restart of the container. */

import type { ApiServerState } from '../actors/control-plane/apiserver/state.ts';
import { keep } from '../engine/saved-state.ts';
import type { ClientFaultBegin, ClientFaultEnd } from '../protocol/messages/client-faults.ts';
import { controlPlaneAddress, controlPlaneGroup, escapeToken } from '../protocol/subjects.ts';
import type { ActiveFault, FaultContext } from './fault-context.ts';
import { FaultError } from './fault-error.ts';
import { addressesOf, type FaultTarget, isPod, type PodClients } from './fault-target.ts';
import { matchProcesses } from './match-targets.ts';

/** Checks that a target is pods, or the address of one container. @throws FaultError */
export function checkPodClients(target: FaultTarget, text: string): PodClients {
  const isContainer = target !== '*' && 'address' in target && /^[^*>]+\.container\.[^.*>]+$/.test(target.address);
  if (isContainer || isPod(target)) return target as PodClients;
  const fix = 'write pod/NAME or pods/SELECTOR, or name a client outside the cluster as "client"';
  throw new FaultError('fault.whom', `${text} is not a pod`, fix);
}

/** Begins a fault of some containers in the API servers of this host. */
export function affectPodClients(
  context: FaultContext,
  target: PodClients,
  id: string,
  effect: ClientFaultBegin['body']['effect'],
): ActiveFault {
  const { engine, inventory } = context;
  const { cluster, machines } = inventory;
  const suffix = isPod(target) && target.container !== undefined ? `.${escapeToken(target.container)}` : '';
  const isMeant = (address: string) => address.endsWith(suffix);
  const targets = matchProcesses(context, target, { evenDown: true }).filter(isMeant);
  const clients = addressesOf(cluster, target)?.filter(isMeant) ?? targets;
  const masters = [...machines.keys()].flatMap((name) => /^master-(\d+)$/.exec(name)?.[1] ?? []);
  const servers = masters.map((number) => controlPlaneAddress(cluster, 'apiserver', Number(number)));
  const here = () => matchProcesses(context, { address: `${controlPlaneGroup(cluster, 'apiserver')}.*` });
  // A step of a story has one fault for each container, and all have its number.
  const key = `${id} ${clients[0] ?? ''}`;
  for (const server of here())
    engine.inject<ClientFaultBegin>(server, 'client-fault.begin', { id: key, clients, servers, effect });

  const counts = keep(engine, new Map<string, number>());
  const affectedCount = () => {
    for (const server of here()) {
      const { freezes, writes } = (engine.selfOf(server).state as ApiServerState).clientFaults ?? {};
      const fault = freezes?.get(key) ?? writes?.get(key);
      if (fault !== undefined) counts.set(server, fault.affected);
    }
    return [...counts.values()].reduce((sum, count) => sum + count, 0);
  };
  const end = () => {
    affectedCount();
    for (const server of here()) engine.inject<ClientFaultEnd>(server, 'client-fault.end', { id: key });
  };
  return { targets, affectedCount, end };
}
