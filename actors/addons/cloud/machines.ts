/** The machines of the cloud, from their order to their end. */

import type { DeclaredMachine } from '../../../protocol/kubernetes/declared-machine.ts';
import type { MachineRemove, MachineStart } from '../../../protocol/messages/cloud.ts';
import { popExpired, removeDeadline, setDeadline } from '../../client-go/deadline-heap.ts';
import { costOfMachine } from './costs.ts';
import { chooseZone, planInterruption } from './group-machine.ts';
import { expectNode } from './repairs.ts';
import { saveMachine } from './saved-machines.ts';
import type { CloudMachine, CloudSelf, CloudState } from './state.ts';
import { countRefusal, delayIn, isOff, orderErrorOf, orderRetryMs } from './troubles.ts';

/** The cloud has the addresses from 172.19.0.1 to 172.31.255.254; those of other machines begin with 172.18. */
const firstSubnet = 19;
const addressesMax = 13 * 2 ** 16;

/**
 * Orders a machine: its kubelet starts after `bootMs`. Without an address of its own it gets the next free one. With an error
 * it cannot be made now. The caller raises `machine.ordered` after the last one.
 */
export function orderMachine(
  self: CloudSelf,
  { address, ...config }: DeclaredMachine,
  bootMs: number,
  owner: Pick<CloudMachine, 'group' | 'uid' | 'error'>,
): void {
  const { state } = self;
  const ownAddress = address === undefined || state.addresses.has(address) ? nextAddress(state) : address;
  state.addresses.add(ownAddress);
  state.machines.set(config.name, { config: { ...config, address: ownAddress }, orderedAt: self.now(), ...owner });
  state.left.delete(config.name);
  if (owner.error !== undefined) countRefusal(state);
  const waitMs = owner.error === undefined ? bootMs + delayOf(state, config.zone, owner.group) : orderRetryMs;
  setDeadline(state.boots, config.name, self.monotonic() + waitMs);
  saveMachine(self, config.name);
}

function delayOf(state: CloudState, zone: string | undefined, group: string | undefined): number {
  return delayIn(state, { ...(zone !== undefined && { zone }), ...(group !== undefined && { group }) });
}

/** Returns the next free address. Those of ended machines are used again as late as possible. */
function nextAddress(state: CloudState): string {
  for (;;) {
    state.lastAddress = (state.lastAddress + 1) % addressesMax;
    const subnet = state.lastAddress >> 16;
    const high = (state.lastAddress >> 8) & 0xff;
    const low = state.lastAddress & 0xff;
    const address = `172.${firstSubnet + subnet}.${high}.${low}`;
    if (low > 0 && low < 255 && !state.addresses.has(address)) return address;
  }
}

/** Starts the machines that have booted by now, and tries again to make those that could not be made. */
export function startBooted(self: CloudSelf): void {
  const { boots, machines } = self.state;
  const now = self.monotonic();
  for (let name = popExpired(boots, now); name !== undefined; name = popExpired(boots, now)) {
    const machine = machines.get(name);
    if (machine === undefined) continue;
    if (machine.error !== undefined) orderAgain(self, machine);
    else if (isOff(self.state, machine.config.zone)) setDeadline(boots, name, now + orderRetryMs);
    else startMachine(self, machine);
  }
}

function orderAgain(self: CloudSelf, { error: _, ...machine }: CloudMachine): void {
  const { groups, machines, boots } = self.state;
  const { config } = machine;
  const state = groups.get(machine.group ?? '');
  const { zone, error } =
    state === undefined
      ? { zone: config.zone, error: orderErrorOf(self, config.zone === undefined ? {} : { zone: config.zone }) }
      : chooseZone(self, state.group, state.group.zones?.indexOf(config.zone ?? '') ?? 0);
  const bootMs = (state?.group.bootMs ?? 0) + delayOf(self.state, zone, machine.group);
  setDeadline(boots, config.name, self.monotonic() + (error === undefined ? bootMs : orderRetryMs));
  if (error !== undefined) {
    countRefusal(self.state);
    return;
  }
  const made = { ...machine, config: { ...config, ...(zone !== undefined && { zone }) }, orderedAt: self.now() };
  machines.set(config.name, made);
  if (state !== undefined) planInterruption(self, config.name, state, bootMs);
  saveMachine(self, config.name);
}

/** TCP carries what the hypervisor is told: each message arrives once, and in order. */
const inOrder = { resends: 'data', connection: 'hypervisor' } as const;

function startMachine(self: CloudSelf, { config }: CloudMachine): void {
  self.send<MachineStart>(self.state.input.hypervisor, 'machine.start', { node: config }, inOrder);
  expectNode(self, config.name);
}

/** Ends a machine, whether it runs or still boots. */
export function endMachine(self: CloudSelf, name: string): void {
  const { state } = self;
  state.spent += costOfMachine(state, name, self.now());
  if (forgetMachine(self, name) === undefined || removeDeadline(state.boots, name)) return;
  self.send<MachineRemove>(state.input.hypervisor, 'machine.remove', { name }, inOrder);
}

/** Forgets a machine that is not there any more, and returns it. */
export function forgetMachine(self: CloudSelf, name: string): CloudMachine | undefined {
  const { machines, addresses, noticed, repairs } = self.state;
  const machine = machines.get(name);
  if (machine === undefined) return undefined;
  machines.delete(name);
  addresses.delete(machine.config.address);
  noticed.delete(name);
  if (repairs !== undefined) removeDeadline(repairs, name);
  saveMachine(self, name);
  return machine;
}
