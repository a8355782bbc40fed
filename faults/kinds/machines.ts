/** The faults of machines and components: wrong clocks, bad disks, stale caches and pauses. */

import type { CacheLag } from '../../protocol/messages/api.ts';
import type { ClockSkew, DiskFill } from '../../protocol/messages/container.ts';
import { messageContent } from '../actor-faults.ts';
import { activeFaultOn, type FaultContext } from '../fault-context.ts';
import { defineFault } from '../fault-definition.ts';
import { addressesOf, isAppContainers, isPod } from '../fault-target.ts';
import { msOf } from '../field-formats.ts';
import { countImpact, isOnMachine } from '../impact-counter.ts';
import { affectActors, affectMachines, matchMachines, matchProcesses } from '../match-targets.ts';
import { foreverMs } from '../paused-processes.ts';
import { damageFiles, fillVolumes } from '../volume-faults.ts';

/** The operating system's message for a full disk (ENOSPC). */
const diskFullMessage = 'no space left on device';

export const machineFaults = {
  lag: defineFault({
    says: 'Makes the watch cache of an API server lag behind etcd. Its watches and cached reads are stale.',
    aim: 'API servers',
    parameters: { by: { format: 'span', says: 'How far behind.', isNeeded: true } },
    button: { name: 'Lag', for: ['API server'], parameters: { by: '10s' } },
    examples: ['lag kube-apiserver --by 10s --for 1m', 'lag master.apiserver.1 --by 30s --for 5m'],
    otherOptions: {
      resource: {
        says: 'For one kind of object, use troupe fault freeze',
        hint: 'RESOURCE',
        what: 'troupe fault lag affects all kinds of objects',
        fix: (resource) =>
          `omit --resource, or show old objects of one kind to one client: troupe fault freeze CLIENT --resource ${resource} --for 30s`,
      },
    },
    apply: (context, target, { by }) =>
      affectActors(context, target, {
        kind: 'kube-apiserver',
        begin: messageContent<CacheLag>('cache.lag', { byMs: msOf(by) }),
        end: messageContent<CacheLag>('cache.lag', { byMs: 0 }),
        severity: msOf(by),
      }),
    describe: ({ by }, target) => `watch cache lags by ${by} in ${target}`,
    endedBy: 'heal',
    impact: 'messages',
    /** Counts the changes that arrive late. */
    measure({ engine, inventory }, target) {
      const servers = addressesOf(inventory.cluster, target) ?? [];
      return countImpact(engine, (note) => ({
        delivered: ({ type }, receiver) => type === 'key.changed' && servers.includes(receiver) && note(),
      }));
    },
  }),

  skew: defineFault({
    says: "Sets the clock of a machine or a pod ahead or behind, or makes a machine's drift. Only a drift affects timers.",
    aim: 'clocks',
    parameters: {
      ahead: { format: 'span', says: 'How far ahead the clock is.' },
      behind: { format: 'span', says: 'How far behind the clock is.' },
      drift: {
        format: 'drift',
        says: 'How much faster the clock and its timers run from now on; negative for slower.',
      },
    },
    needsParameters: true,
    exclusive: ['ahead', 'behind', 'a clock is ahead or behind, not both'],
    button: { name: 'Skew clock', for: ['node'], parameters: { ahead: '1h' } },
    examples: ['skew node-3 --ahead 5m --for 1h', 'skew master-0 --drift=-200ppm --for 1h'],
    apply(context, target, { ahead, behind, drift }, { id }) {
      const offsetMs = ahead !== undefined ? msOf(ahead) : behind !== undefined ? -msOf(behind) : undefined;
      if (isPod(target) && offsetMs !== undefined && drift === undefined)
        return affectActors(context, target, {
          kind: 'container',
          begin: messageContent<ClockSkew>('clock.skew', { offsetMs }),
          end: messageContent<ClockSkew>('clock.skew', { offsetMs: 0 }),
        });
      return affectMachines(context, target, id, {
        clock: {
          ...(offsetMs !== undefined && { offsetMs }),
          ...(drift !== undefined && { driftPpm: Number.parseFloat(drift) }),
        },
      });
    },
    describe: (parameters, target) => `clock of ${target} ${describeClock(parameters)}`,
    heading: (parameters) => `clock ${describeClock(parameters)}:`,
    endedBy: 'heal',
    impact: 'events',
    measure(context, target) {
      const { engine } = context;
      const containers = isPod(target) ? matchProcesses(context, target) : undefined;
      const isOnIt = isOnMachine(engine, matchMachines(context, target));
      const isThere = (address: string) => containers?.includes(address) ?? isOnIt(address);
      return countImpact(engine, (note) => ({
        delivered: (_message, receiver) => isThere(receiver) && note(),
        timerFired: (address) => isThere(address) && note(),
      }));
    },
  }),

  disk: defineFault({
    says: "Makes a machine's disk slow, or fail.",
    aim: 'machines',
    parameters: {
      fsync: { format: 'span', says: 'How long a sync takes; 1ms by default.' },
      failure: { format: 'text', says: 'The error that every sync returns.', example: 'input/output error' },
      full: { format: 'yes', says: 'Every sync fails with "no space left on device".' },
      tearsWrites: {
        format: 'yes',
        says: 'When power is lost, some of the unsynced records remain, and the next one is half written.',
      },
    },
    needsParameters: true,
    exclusive: ['full', 'failure', 'a full disk has its own error message'],
    examples: ['disk master-0 --fsync 200ms --for 2m', "disk master-0 --failure 'input/output error' --for 1m"],
    apply: (context, target, { fsync, failure, full, tearsWrites }, { id }) =>
      affectMachines(context, target, id, {
        disk: {
          ...(fsync !== undefined && { fsyncMs: msOf(fsync) }),
          ...((failure !== undefined || full) && { failure: failure ?? diskFullMessage }),
          ...(tearsWrites !== undefined && { tearsWrites }),
        },
      }),
    describe: (parameters, target) => `disk of ${target} ${describeDisk(parameters)}`,
    heading: (parameters) => `disk ${describeDisk(parameters)}:`,
    endedBy: 'heal',
    impact: 'writes',
    measure(context, target) {
      const { engine } = context;
      const isThere = isOnMachine(engine, matchMachines(context, target));
      return countImpact(engine, (note) => ({ diskWritten: (address) => isThere(address) && note() }));
    },
  }),

  fill: defineFault({
    says: "Fills a node's disk, so that its kubelet deletes images and evicts pods. Or fills a pod's volumes, so that its writes fail.",
    aim: 'disks',
    parameters: {
      left: {
        format: 'share',
        says: 'For a node: how much of the disk stays free; none by default.',
        example: '12%',
        forPods: 'never',
      },
    },
    isOfWholePod: true,
    button: { name: 'Fill disk', for: ['node'], parameters: {} },
    examples: ['fill node-3 --for 10m', 'fill node-3 --left 12% --for 10m', 'fill pod/db-0 --for 5s'],
    apply(context, target, { left = '0%' }) {
      if (isPod(target)) return fillVolumes(context, target);
      return affectActors(context, target, {
        kind: 'container-runtime',
        begin: messageContent<DiskFill>('disk.fill', { leftShare: Number.parseFloat(left) / 100 }),
        end: messageContent<DiskFill>('disk.fill', {}),
        severity: -Number.parseFloat(left),
      });
    },
    describe: ({ left }, target) => `fill ${left === undefined ? '' : `all but ${left} of `}the disk of ${target}`,
    endedBy: 'heal',
    impact: 'actors',
  }),

  decay: defineFault({
    says: "Damages a random record on the disk of a component, which notices that when it reads it. Or damages a file in a pod's volumes.",
    aim: 'processes with files',
    parameters: {
      damage: {
        format: 'damage',
        says: 'For a pod: flip changes one bit of a file, and truncate cuts a file off; flip by default.',
        forPods: 'only',
      },
      file: {
        format: 'text',
        says: 'For a pod: the path or the name of the file, where * stands for any text; any file by default.',
        example: '*.wal',
        forPods: 'only',
      },
    },
    isOfWholePod: true,
    examples: ['decay master.etcd.0', "decay pod/db-0 --damage truncate --file '*.wal'"],
    /** The targets name what was damaged. */
    apply(context, target, parameters) {
      if (isAppContainers(target)) return damageFiles(context, target, parameters);
      const damaged = matchProcesses(context, target, { evenDown: true }).flatMap((address) => {
        const record = damageRecord(context, address);
        return record === undefined ? [] : [{ address, record }];
      });
      const targets = damaged.map(({ address, record }) => `${address}: ${record}`);
      return { ...activeFaultOn(targets), detail: damaged.map(({ record }) => record).join(', ') };
    },
    describe: (_, target) => `decay on the disk of ${target}`,
    endedBy: 'nothing',
    impact: 'writes',
    missing: 'has written nothing',
  }),

  pause: defineFault({
    says: 'Suspends processes, like SIGSTOP. Their messages and timers wait until the fault ends.',
    aim: 'machines and processes',
    parameters: {},
    button: { name: 'Pause', for: ['replica', 'API server'], parameters: {} },
    examples: ['pause master.controller-manager.0 --for 20s', 'pause host/b --for 20s', 'pause zone-a --for 20s'],
    apply(context, target, _, { forMs = foreverMs }) {
      const { met, end } = context.inForce.pauses.pause(matchProcesses(context, target), forMs);
      return activeFaultOn(met, end);
    },
    describe: (_, target) => `pause ${target}`,
    endedBy: 'heal',
    impact: 'actors',
  }),
};

/** Damages one record, chosen at random. Returns which one: `record 3 of wal`. */
function damageRecord({ engine, random }: FaultContext, address: string): string | undefined {
  const files = Object.entries(engine.inspectActor(address)?.disk ?? {}).filter(([, records]) => records.length > 0);
  const [file, records] = files[Math.floor(random() * files.length)] ?? [];
  if (file === undefined || records === undefined) return undefined;
  const index = Math.floor(random() * records.length);
  engine.damage(address, file, index);
  return `record ${index} of ${file}`;
}

interface DiskParameters {
  readonly fsync?: string;
  readonly failure?: string;
  readonly full?: true;
  readonly tearsWrites?: true;
}

/** Describes a fault of a disk: `syncs in 500ms`, `fails with "input/output error"`. */
function describeDisk({ fsync, failure, full, tearsWrites }: DiskParameters): string {
  const effects = [
    fsync && `syncs in ${fsync}`,
    failure && `fails with ${JSON.stringify(failure)}`,
    full && 'is full',
    tearsWrites && 'tears writes',
  ];
  return effects.filter((word) => word !== undefined).join(' and ');
}

/** Describes a fault of a clock: `1h ahead`, `5m behind, 200ppm fast`. */
function describeClock({ ahead, behind, drift }: { ahead?: string; behind?: string; drift?: string }): string {
  const offset = ahead !== undefined ? `${ahead} ahead` : behind !== undefined ? `${behind} behind` : undefined;
  const rate = drift === undefined ? undefined : drift.startsWith('-') ? `${drift.slice(1)} slow` : `${drift} fast`;
  return [offset, rate].filter((word) => word !== undefined).join(', ');
}
