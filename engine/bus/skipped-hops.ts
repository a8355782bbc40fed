/** Messages with `skipsHops`: they pass the actors that would only hand them on, as one event. */

import type { ActorSlot, AddressLink } from '../core/actor-slot.ts';
import type { EngineCore } from '../core/engine-core.ts';
import type { Envelope } from '../core/envelope.ts';
import { drawLatency, linkTo } from './links.ts';

/**
 * Queues a message for the first actor on its way that has to handle it. Returns false if that is its addressee, or if
 * a fault may affect it: then it must go from hop to hop.
 */
export function skipHops(core: EngineCore, slot: ActorSlot, link: AddressLink, envelope: Envelope): boolean {
  if (core.faults.isActive) return false;
  let receiver = link.to;
  let parts = 1;
  for (; ; parts++) {
    const { instance } = receiver;
    const next = instance?.definition.nextHop?.(instance.state, envelope);
    if (next === undefined || (core.hasPaused && (instance?.root.pausedUntilUs ?? 0) > core.nowUs)) break;
    receiver = linkTo(core, receiver, next).to;
  }
  if (parts === 1) return false;
  // All hops are on the sender's machine, so each part of the way takes as long as the first.
  const atUs = core.nowUs + parts * drawLatency(core, slot, link, envelope);
  core.queue.push(atUs, slot, ++slot.queueOrder, envelope, receiver);
  return true;
}
