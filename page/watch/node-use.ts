/** How much of a node's processor, memory and disks is used. It reads the states of a run, and changes nothing in them. */

import type { KubeletState } from '../../actors/node/kubelet/state.ts';
import { hasImageDisk, observeDisk } from '../../actors/node/runtime/file-systems/file-systems.ts';
import { observeMemory } from '../../actors/node/runtime/node-memory.ts';
import type { RuntimeSelf, RuntimeState } from '../../actors/node/runtime/state.ts';
import type { Engine } from '../../engine/engine.ts';
import { periodMs } from '../../engine/processor/quota-account.ts';
import type { ProcessorReading } from '../../engine/processor/reading.ts';
import type { SignalObservation } from '../../protocol/messages/cri.ts';
import { nodeAddress } from '../../protocol/subjects.ts';
import type { NodeUse, ResourceUse } from '../snapshot/cluster-change.ts';

/** Returns what is used on a node since the last call for it; undefined while the node has no power. */
export type NodeUseReader = (node: string) => NodeUse | undefined;

interface EarlierReading {
  readonly atMs: number;
  readonly reading: ProcessorReading;
}

/** From this utilization on, the processor is used up. */
const fullShare = 0.95;
/** It is short only if threads also waited for it in this share of the time. */
const leastWaitingShare = 0.1;

/** Returns a reader for the nodes of a cluster that this engine runs. */
export function nodeUseReader(engine: Engine, cluster: string): NodeUseReader {
  const earlier = new Map<string, EarlierReading>();
  return (node) => {
    const reading = engine.readProcessor(node);
    const address = nodeAddress(cluster, node, 'runtime');
    const before = earlier.get(node);
    if (reading === undefined || engine.summarizeActor(address) === undefined) {
      earlier.delete(node);
      return undefined;
    }
    const atMs = engine.now();
    earlier.set(node, { atMs, reading });
    const self = engine.selfOf(address) as RuntimeSelf;
    const requested = requestedShares(engine, cluster, node);
    const stored = storedUse(self).map((use) => ({ ...use, ...requested(use.name) }));
    // After a boot the totals begin anew.
    if (before === undefined || atMs <= before.atMs || reading.usedMs < before.reading.usedMs)
      return { resources: stored, throttled: [] };
    return {
      resources: [{ ...processorUse(reading, before, atMs), ...requested('CPU') }, ...stored],
      throttled: throttledContainers(self.state, reading, before, atMs),
    };
  };
}

const requestNames: Readonly<Partial<Record<ResourceUse['name'], string>>> = { CPU: 'cpu', Memory: 'memory' };

/** Returns what the kubelet has promised to the pods of its node. Without a kubelet nobody knows. */
function requestedShares(engine: Engine, cluster: string, node: string) {
  const address = nodeAddress(cluster, node, 'kubelet');
  const state = engine.summarizeActor(address) && (engine.selfOf(address).state as KubeletState);
  return (name: ResourceUse['name']): Pick<ResourceUse, 'requested'> => {
    const resource = requestNames[name] ?? '';
    const allocatable = state?.allocatable[resource] ?? 0;
    return allocatable === 0 ? {} : { requested: percentOf((state?.used[resource] ?? 0) / allocatable) };
  };
}

function processorUse(reading: ProcessorReading, before: EarlierReading, atMs: number): ResourceUse {
  const { cores, usedMs, waitedMs } = reading;
  const passedMs = atMs - before.atMs;
  const share = (usedMs - before.reading.usedMs) / passedMs / cores;
  const waitingShare = (waitedMs - before.reading.waitedMs) / passedMs;
  const isShort = share >= fullShare && waitingShare >= leastWaitingShare;
  return { name: 'CPU', percent: percentOf(share), capacity: cores, ...(isShort && { isShort }) };
}

/** Returns the use of memory and disks, as far as their sizes are known. */
function storedUse(self: RuntimeSelf): ResourceUse[] {
  const { 'memory.available': memory } = observeMemory(self);
  const { 'nodefs.available': disk, 'imagefs.available': images } = observeDisk(self);
  const use = (name: ResourceUse['name'], observed: SignalObservation | undefined): ResourceUse[] =>
    observed === undefined
      ? []
      : [{ name, percent: percentOf(1 - observed.available / observed.capacity), capacity: observed.capacity }];
  return [...use('Memory', memory), ...use('Disk', disk), ...(hasImageDisk(self) ? use('Image disk', images) : [])];
}

/** Rounds down, as `kubectl top` does; what is full but for an error of rounding is 100%. */
function percentOf(share: number): number {
  return Math.floor(Math.min(1, Math.max(0, share)) * 100 + 0.01);
}

/** Returns the containers that their CPU limits have stopped between two readings. Of those with one name, the worst counts. */
function throttledContainers(
  { containers }: RuntimeState,
  { throttledPeriods }: ProcessorReading,
  before: EarlierReading,
  atMs: number,
): NodeUse['throttled'] {
  const shares = new Map<string, number>();
  for (const [group, periods] of throttledPeriods) {
    const name = containers.get(group)?.record.status.name;
    const stopped = periods - (before.reading.throttledPeriods.get(group) ?? 0);
    const percent = Math.min(100, Math.round((100 * stopped * periodMs) / (atMs - before.atMs)));
    if (name !== undefined && percent > (shares.get(name) ?? 0)) shares.set(name, percent);
  }
  return [...shares].map(([name, percent]) => ({ name, percent })).sort((a, b) => (a.name < b.name ? -1 : 1));
}

/** Returns whether two uses look the same on the page. */
export function isSameUse(a: NodeUse | undefined, b: NodeUse | undefined): boolean {
  return JSON.stringify(a) === JSON.stringify(b);
}
