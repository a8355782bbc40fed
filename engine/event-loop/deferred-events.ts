/** The events of a paused process, which wait until the pause is over. */

import type { ActorInstance, ActorSlot } from '../core/actor-slot.ts';
import type { EngineCore } from '../core/engine-core.ts';
import { Envelope } from '../core/envelope.ts';
import type { QueuedEvent } from '../core/queued-event.ts';

/**
 * Defers an event for a paused process until the pause ends, in order. Returns false when the process is not paused,
 * or the event is for its kernel.
 */
export function deferIfPaused({ queue, nowUs }: EngineCore, event: QueuedEvent, slot: ActorSlot): boolean {
  const root = slot.instance?.root;
  if (root === undefined || ('isOfKernel' in event && event.isOfKernel)) return false;
  if (root.pausedUntilUs <= nowUs) {
    root.deferred = undefined;
    return false;
  }
  if (event instanceof Envelope && slot.instance?.definition.isForKernel?.(slot.instance.state, event)) return false;
  const handle = queue.push(root.pausedUntilUs, slot, ++slot.queueOrder, event, slot);
  if (!(event instanceof Envelope) && event.handle !== undefined) event.handle = handle;
  root.deferred ??= new Map();
  root.deferred.delete(event);
  root.deferred.set(event, { slot, handle });
  return true;
}

/**
 * Changes when a pause ends (µs), possibly to now. Deferred events become due then, in their order and before later
 * ones. Events that were not deferred stay where they are.
 */
export function setPauseEnd({ queue }: EngineCore, root: ActorInstance, untilUs: number): void {
  root.pausedUntilUs = untilUs;
  const waiting = root.deferred ?? new Map();
  root.deferred = new Map();
  for (const [event, { slot, handle }] of waiting) {
    const isKept = !(event instanceof Envelope) && event.handle !== undefined;
    // A timer that was disarmed or armed again meanwhile no longer waits here.
    if (isKept && event.handle !== handle) continue;
    queue.cancel(handle);
    const next = queue.push(untilUs, slot, ++slot.queueOrder, event, slot);
    root.deferred.set(event, { slot, handle: next });
    if (isKept) event.handle = next;
  }
}
