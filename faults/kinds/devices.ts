/** The fault of GPUs and other devices. Their driver notices it at once. */

import type { DeviceBreak, DeviceRepair, DriverDevices } from '../../protocol/messages/device-plugin.ts';
import { messageContent } from '../actor-faults.ts';
import { activeFaultOn, type FaultContext } from '../fault-context.ts';
import { defineFault } from '../fault-definition.ts';
import { FaultError } from '../fault-error.ts';
import { type FaultTarget, isPlace } from '../fault-target.ts';
import { matchMachines } from '../match-targets.ts';

export const deviceFaults = {
  breakGpu: defineFault({
    says: 'Breaks a GPU of a node, so that no new pod gets it. A pod that is using it keeps running.',
    aim: 'GPUs',
    parameters: {
      device: { format: 'text', says: 'The GPU; by default the first.', example: 'gpu-3' },
      evicts: { format: 'yes', says: 'The taint of a DRA driver is NoExecute: pods that claim the GPU are deleted.' },
    },
    examples: ['break-gpu node-1 --for 1h', 'break-gpu node-1 --device gpu-3 --evicts'],
    apply(context, target, { device, evicts }) {
      const broken = devicesOn(context, target, device, evicts === true);
      const ends = broken.map(({ address, name }) =>
        context.inForce.actors.begin(address, {
          kind: 'device-driver',
          begin: messageContent<DeviceBreak>('device.break', {
            device: name,
            effect: evicts ? 'NoExecute' : 'NoSchedule',
          }),
          end: messageContent<DeviceRepair>('device.repair', { device: name }),
          severity: evicts ? 1 : 0,
        }),
      );
      const end = () => {
        for (const endFault of ends) endFault();
      };
      const addresses = broken.map(({ address }) => address);
      return { ...activeFaultOn(addresses, end), endsWithProcess: true };
    },
    describe: ({ device = 'a GPU' }, target) => `break ${device} of ${target}`,
    heading: ({ device = 'a GPU' }) => `break ${device} of`,
    endedBy: 'heal',
    impact: 'actors',
    missing: 'has no GPU with a running driver',
  }),
};

/** Returns the chosen device of each driver on some machines. @throws FaultError if a driver cannot break it so */
function devicesOn(context: FaultContext, target: FaultTarget, chosen: string | undefined, evicts: boolean) {
  if (!isPlace(target)) throw new FaultError('fault.whom', 'only nodes have GPUs', 'name a node, such as node-1');
  const { engine } = context;
  const machines = matchMachines(context, target);
  const drivers = engine.actors().filter((address) => {
    const { kind, machine = '' } = engine.summarizeActor(address) ?? {};
    return kind === 'device-driver' && machines.includes(machine);
  });
  return drivers.map((address) => {
    const { node, names, hasTaints } = engine.read(address, 'devices') as DriverDevices;
    const name = chosen ?? names[0] ?? '';
    if (!names.includes(name))
      throw new FaultError('fault.device', `${node} has no device "${name}"`, `there are ${names.join(', ')}`);
    if (evicts && !hasTaints)
      throw new FaultError('fault.evicts', 'a device plugin has no taints', 'remove it, or set gpu-driver.type=dra');
    return { address, name };
  });
}
