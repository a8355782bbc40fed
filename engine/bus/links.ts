/** The links between addresses: how long messages travel, and that they arrive in the order in which they were sent. */

import type { ActorSlot, AddressLink, ForwardingPath } from '../core/actor-slot.ts';
import type { EngineCore } from '../core/engine-core.ts';
import type { Envelope } from '../core/envelope.ts';
import { baseUs, jitterUs } from '../core/latency.ts';
import { type Random, splitRandom } from '../hash/random.ts';

/** Separates a link's random stream from the actors' own. */
const linkSalt = 0x6c696e6b;

/** Returns the link from an address to another, creating it when it is new. */
export function linkTo(core: EngineCore, slot: ActorSlot, to: string): AddressLink {
  const existing = slot.knownLink(to);
  if (existing !== undefined) return existing;
  if (typeof to !== 'string' || to === '') throw new Error(`${slot.address} sends to no address: ${String(to)}`);
  return slot.addLink(core.slotOf(to));
}

/** Returns a link's own random stream. */
export function randomOf(core: EngineCore, slot: ActorSlot, link: AddressLink): Random {
  link.random ??= splitRandom(
    core.seed,
    slot.low ^ Math.imul(link.to.high, 3),
    slot.high ^ Math.imul(link.to.low, 5),
    linkSalt + slot.incarnation,
  );
  return link.random;
}

/** Draws the latency of a message, in µs. The real network to another host adds its own. */
export function drawLatency(core: EngineCore, slot: ActorSlot, link: AddressLink, envelope: Envelope): number {
  if (link.to.isRemote) return 0;
  const { jitter } = core.settings.latency;
  const base = routeOf(core, slot, link, envelope)?.baseUs ?? straightUs(core, slot, link);
  return jitter <= 0 ? base : base + jitterUs(base, jitter, randomOf(core, slot, link));
}

function straightUs(core: EngineCore, slot: ActorSlot, link: AddressLink): number {
  const to = link.to.machine;
  if (link.baseUs < 0 || link.fromMachine !== slot.machine || link.toMachine !== to) {
    link.fromMachine = slot.machine;
    link.toMachine = to;
    link.baseUs = baseUs(core.settings.latency, slot.machine, to);
  }
  return link.baseUs;
}

function wayUs(core: EngineCore, slot: ActorSlot, hops: readonly ActorSlot[], to: ActorSlot): number {
  const { latency } = core.settings;
  let sumUs = 0;
  let here = slot;
  for (const hop of hops) {
    if (!isWithinProcess(here, hop)) sumUs += baseUs(latency, here.machine, hop.machine);
    here = hop;
  }
  return isWithinProcess(here, to) ? sumUs : sumUs + baseUs(latency, here.machine, to.machine);
}

/**
 * Returns the route of a message; undefined if it is direct. A message from another host has no hops here, since that
 * host has judged them.
 */
export function routeOf(
  core: EngineCore,
  slot: ActorSlot,
  link: AddressLink,
  { options }: Envelope,
): ForwardingPath | undefined {
  const via = options?.via;
  if (via === undefined) return undefined;
  if (link.way?.via !== via) {
    const hops = slot.isRemote ? [] : via.map((address) => core.slotOf(address));
    link.way = { via, hops, hash: 0, placement: -1, baseUs: 0, isWhole: false };
  }
  const { way } = link;
  if (way.placement !== core.placementCount) {
    way.placement = core.placementCount;
    way.baseUs = wayUs(core, slot, way.hops, link.to);
    way.isWhole = !way.hops.some((hop) => isGone(core, hop));
  }
  return way;
}

/** Returns whether no actor lives at an address on a way, as far as this host knows. */
export function isGone({ settings }: EngineCore, { instance, isRemote }: ActorSlot): boolean {
  return instance === undefined && !isRemote && settings.spawnFallback === undefined;
}

/** Returns whether two actors live in one process, where messages take no time and are never lost. */
export function isWithinProcess({ instance }: ActorSlot, other: ActorSlot): boolean {
  return instance !== undefined && instance.root === other.instance?.root;
}

/** Queues an envelope for its arrival (µs), no earlier than that of previous ones on its link. */
export function queueInOrder(
  core: EngineCore,
  slot: ActorSlot,
  link: AddressLink,
  envelope: Envelope,
  atUs: number,
): void {
  const arrivalUs = Math.max(atUs, link.lastArrivalUs);
  link.lastArrivalUs = arrivalUs;
  core.queue.push(arrivalUs, slot, ++slot.queueOrder, envelope, link.to);
}

/** Queues an envelope for its arrival (µs), whatever else is on its link. */
export function queueOutOfOrder(
  core: EngineCore,
  slot: ActorSlot,
  link: AddressLink,
  envelope: Envelope,
  atUs: number,
): void {
  core.queue.push(Math.round(atUs), slot, ++slot.queueOrder, envelope, link.to);
}
