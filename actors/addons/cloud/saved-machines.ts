/** The machines of the cloud on its disk, so that it knows them after a crash. Each has a file. */

import { damageOf } from '../../../protocol/actor.ts';
import { ownField } from '../../../protocol/copy-object.ts';
import { deadlineOf, setDeadline } from '../../client-go/deadline-heap.ts';
import { planInterruption } from './group-machine.ts';
import type { CloudMachine, CloudSelf } from './state.ts';

const machinePrefix = 'machine/';
const groupsFile = 'groups';

/** A machine on disk. Its times are those of the wall clock, in ms. */
interface SavedMachine extends CloudMachine {
  /** When its kubelet starts, or the cloud tries again to make it. */
  readonly startsAt?: number;
  /** When it ends, if it was told so. */
  readonly endsAt?: number;
}

/** What is known of all groups together. */
interface SavedGroups {
  readonly counts: Readonly<Record<string, number>>;
  readonly spent: number;
}

/** Writes a machine as it is now, or removes its file if there is no such machine any more. */
export function saveMachine(self: CloudSelf, name: string): void {
  const { machines, boots, noticed, groups, spent } = self.state;
  const machine = machines.get(name);
  const atOf = (deadline: number) => self.now() + deadline - self.monotonic();
  const startsMs = deadlineOf(boots, name);
  const endsMs = noticed.get(name);
  if (machine === undefined) self.disk.remove(machinePrefix + name);
  else {
    const saved: SavedMachine = {
      ...machine,
      ...(startsMs !== undefined && { startsAt: atOf(startsMs) }),
      ...(endsMs !== undefined && { endsAt: atOf(endsMs) }),
    };
    self.disk.replace(machinePrefix + name, [saved]);
  }
  if (groups.size > 0) {
    const counts = Object.fromEntries([...groups].map(([group, { machineCount }]) => [group, machineCount]));
    self.disk.replace(groupsFile, [{ counts, spent } satisfies SavedGroups]);
  }
  self.disk.sync();
}

/**
 * Reads the machines after a restart. The hypervisor is told again to start those that run: it knows better whether they
 * still do.
 */
export function restoreMachines(self: CloudSelf): void {
  const { state, disk } = self;
  const readFile = <Saved>(file: string) =>
    disk.read(file).find((one) => damageOf(one) === undefined) as Saved | undefined;
  const known = readFile<SavedGroups>(groupsFile);
  state.spent = known?.spent ?? 0;
  for (const [name, group] of state.groups) group.machineCount = ownField(known?.counts, name) ?? 0;
  const inFuture = (at: number) => self.monotonic() + Math.max(0, at - self.now());
  const saved = disk.files().filter((file) => file.startsWith(machinePrefix));
  const found = saved.flatMap((file) => readFile<SavedMachine>(file) ?? []);
  for (const { startsAt = 0, endsAt, ...machine } of found.sort((a, b) => a.orderedAt - b.orderedAt)) {
    const { name, address } = machine.config;
    state.machines.set(name, machine);
    state.addresses.add(address);
    setDeadline(state.boots, name, inFuture(startsAt));
    const group = state.groups.get(machine.group ?? '');
    if (endsAt !== undefined) {
      state.noticed.set(name, inFuture(endsAt));
      setDeadline(state.interruptions, name, self.monotonic());
    } else if (group !== undefined) planInterruption(self, name, group, 0);
  }
  state.isRestored = known !== undefined;
  if (found.length > 0) self.raise({ type: 'machine.ordered' });
}
