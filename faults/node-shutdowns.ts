/** The shutdown of machines: each kubelet is told, and its machine loses power when it has terminated its pods. */

import { keep } from '../engine/saved-state.ts';
import type { NodeShutdown, ShutdownProgress } from '../protocol/messages/node-shutdown.ts';
import { nodeAddress } from '../protocol/subjects.ts';
import { type ActiveFault, activeFaultOn, type FaultContext } from './fault-context.ts';
import type { FaultTarget } from './fault-target.ts';
import { matchMachines } from './match-targets.ts';

/** Shuts machines down. They stay off until the fault ends. */
export function shutDown(context: FaultContext, target: FaultTarget, id: string): ActiveFault {
  const { engine, inForce } = context;
  const machines = matchMachines(context, target);
  const shutdowns = machines.map((machine) => {
    const kubelet = nodeAddress(context.inventory.cluster, machine, 'kubelet');
    return beginShutdown(context, kubelet, () => inForce.machines.add(machine, id, { isOff: true }));
  });
  const end = () => {
    for (const shutdown of shutdowns) shutdown.finish();
    for (const machine of machines) inForce.machines.remove(machine, id);
  };
  const isRunning = () => machines.every((one) => engine.isUp(one)) && !shutdowns.some((one) => one.isWaiting());
  return { ...activeFaultOn(machines, end), isEndedByRestart: () => machines.length > 0 && isRunning() };
}

/** The shutdown of one machine. `finish` cuts the power now, if it still waits for the kubelet. */
interface Shutdown {
  isWaiting(): boolean;
  finish(): void;
}

function beginShutdown({ engine }: FaultContext, kubelet: string, powerOff: () => void): Shutdown {
  const read = () => engine.read(kubelet, 'shutdown') as ShutdownProgress | undefined;
  const first = read();
  if (first === undefined) {
    powerOff();
    return { isWaiting: () => false, finish: () => {} };
  }
  const latestMs = engine.now() + first.delayMs;
  const state = keep(engine, { isDone: false });
  // A machine that somebody has restarted meanwhile stays on.
  const isWaiting = () => !state.isDone && (read()?.boot ?? first.boot) === first.boot;
  const finish = () => {
    const isDue = isWaiting();
    state.isDone = true;
    unhook();
    if (isDue) powerOff();
  };
  // What a hook does is recorded as an input, so a rerun cuts the power at the same moment.
  const unhook = engine.beforeEachEvent(() => {
    if (isWaiting() && read()?.isOver === false && engine.now() < latestMs) return false;
    finish();
    return true;
  });
  engine.inject<NodeShutdown>(kubelet, 'node.shutdown', undefined);
  return { isWaiting, finish };
}
