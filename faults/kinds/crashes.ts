/** Crashes of machines, processes and containers, and their end. */

import type { Engine } from '../../engine/engine.ts';
import type { PauseKill } from '../../protocol/messages/container.ts';
import { plural } from '../../protocol/text/counts.ts';
import { messageContent } from '../actor-faults.ts';
import { armKill, countKills, killOnHollowNodes } from '../container-faults.ts';
import { type ActiveFault, activeFaultOn, type FaultContext } from '../fault-context.ts';
import { defineFault } from '../fault-definition.ts';
import { addressesOf, isPlace, isPod, type PlaceTarget } from '../fault-target.ts';
import { countImpact } from '../impact-counter.ts';
import { affectMachines, matchMachines, matchProcesses } from '../match-targets.ts';
import { shutDown } from '../node-shutdowns.ts';
import { crashProcess } from '../socket-faults.ts';

export const crashFaults = {
  crash: defineFault({
    says: "Cuts a machine's power, kills a component's process, or makes a container exit.",
    aim: 'machines and processes',
    parameters: {
      silent: {
        format: 'yes',
        says: 'For a process: its peers are not notified, as if a cable were pulled.',
        notForMachines: 'powering off a machine already implies it',
      },
      loseUnsynced: {
        format: 'yes',
        says: 'For a process: unsynced writes are lost, as in a power failure.',
        notForMachines: 'powering off a machine already implies it',
      },
      afterFileCalls: {
        format: 'count',
        says: 'For a container: it is killed right after so many more calls that change a file in a volume.',
        forPods: 'only',
      },
    },
    exclusive: ['afterFileCalls', 'silent', 'the node notices a container that is killed after a call'],
    button: { name: 'Crash', for: ['node', 'pod', 'replica', 'API server'], parameters: {} },
    examples: [
      'crash kube-scheduler',
      'crash master.scheduler.0',
      'crash node-2 --for 5m',
      'crash master.etcd.1 --silent --lose-unsynced',
      'crash pod/db-0 --after-file-calls 3',
    ],
    /** The end gives power back, and starts what is still down. */
    apply(context, target, { silent, loseUnsynced, afterFileCalls }, { id }) {
      if (afterFileCalls !== undefined && isPod(target)) return armKill(context, target, afterFileCalls);
      if (isPlace(target)) return powerOff(context, target, id);
      const { engine } = context;
      const options = { ...(silent && { silent }), ...(loseUnsynced && { loseUnsynced }) };
      const crashed = matchProcesses(context, target).filter((address) => {
        if (engine.summarizeActor(address)?.kind !== 'pause') return crashProcess(engine, address, options);
        engine.inject(address, ...messageContent<PauseKill>('pause.kill', undefined));
        return true;
      });
      const hollow = isPod(target) ? killOnHollowNodes(context, target) : [];
      return activeFaultOn([...crashed, ...hollow], () => {
        for (const address of crashed) if (canStart(engine, address)) engine.restart(address);
      });
    },
    describe: ({ silent, loseUnsynced, afterFileCalls }, target) =>
      `crash ${target}${describeDelay(afterFileCalls)}${silent ? ', silently' : ''}${loseUnsynced ? ', with what it had not synced' : ''}`,
    heading: ({ afterFileCalls }) =>
      afterFileCalls === undefined ? 'crash' : `crash${describeDelay(afterFileCalls)}:`,
    endedBy: 'restart',
    impact: 'actors',
    measure(context, target, { afterFileCalls }) {
      if (afterFileCalls !== undefined && isPod(target)) return countKills(context, target);
      return countImpact(context.engine, (note) => ({
        ended: note,
        sent: ({ type }) => (type === 'pause.kill' || type === 'containers.kill') && note(),
      }));
    },
    missing: 'is not running',
  }),

  shutdown: defineFault({
    says: "Shuts a node down. Within the kubelet's shutdown-grace-period its pods are terminated, then it powers off.",
    aim: 'machines',
    parameters: {},
    examples: ['shutdown node-2 --for 5m'],
    apply: (context, target, _, { id }) => shutDown(context, target, id),
    describe: (_, target) => `shut down ${target}`,
    endedBy: 'restart',
    impact: 'actors',
  }),

  restart: defineFault({
    says: 'Powers a machine back on, or restarts a component.',
    aim: 'machines and processes',
    parameters: {},
    examples: ['restart node-2', 'restart node.node-1.kubelet'],
    /** An exact address also starts a crashed process; a pattern only restarts live ones. */
    apply(context, target) {
      const { engine, inventory, inForce } = context;
      if (isPlace(target)) {
        const machines = matchMachines(context, target);
        for (const machine of machines) inForce.machines.restart(machine);
        return activeFaultOn(machines);
      }
      const down = (addressesOf(inventory.cluster, target) ?? []).filter((address) => canStart(engine, address));
      const addresses = down.length > 0 ? down : matchProcesses(context, target);
      for (const address of addresses) engine.restart(address);
      return activeFaultOn(addresses);
    },
    describe: (_, target) => `restart ${target}`,
    endedBy: 'nothing',
    isRepair: true,
    impact: 'actors',
  }),
};

function describeDelay(fileCalls: number | undefined): string {
  return fileCalls === undefined ? '' : ` after ${plural(fileCalls, 'file call', 'file calls')}`;
}

function powerOff(context: FaultContext, target: PlaceTarget, id: string): ActiveFault {
  const activeFault = affectMachines(context, target, id, { isOff: true });
  const { targets } = activeFault;
  return {
    ...activeFault,
    isEndedByRestart: () => targets.length > 0 && targets.every((machine) => context.engine.isUp(machine)),
  };
}

/** Returns whether a process is down on a machine that has power. */
function canStart(engine: Engine, address: string): boolean {
  if (engine.summarizeActor(address) !== undefined) return false;
  const actor = engine.inspectActor(address);
  return actor !== undefined && engine.isUp(actor.machine);
}
