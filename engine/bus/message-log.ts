/** What is kept of each message: its hash in the fingerprint, the counters, the last messages, and the recorder's part. */

import type { ActorSlot, AddressLink } from '../core/actor-slot.ts';
import { captureActorState } from '../core/capture-actor-state.ts';
import type { EngineCore } from '../core/engine-core.ts';
import { CONTROL, type Envelope, SYSTEM } from '../core/envelope.ts';
import { hashReceived, hashSent } from '../core/fingerprint.ts';

/** Records a message when it is sent. */
export function logSent(core: EngineCore, slot: ActorSlot, envelope: Envelope, link: AddressLink): void {
  core.statistics.sent++;
  if (core.settings.isFingerprinting) hashSent(slot, envelope, link, core.nowUs);
  if (envelope.role !== CONTROL) core.recentMessages.add(slot.address, true, envelope, core.nowMs);
  core.recorder?.sent?.(envelope, core.nowMs);
  core.fastForward?.handleSent(envelope, slot.instance);
}

/** Records a message right before its receiver is stepped with it. */
export function logReceived(core: EngineCore, slot: ActorSlot, envelope: Envelope): void {
  const { receivedByType } = core;
  core.statistics.messages++;
  if (core.settings.isFingerprinting && envelope.role !== SYSTEM) hashReceived(slot, envelope, core.nowUs);
  core.recentMessages.add(slot.address, false, envelope, core.nowMs);
  if (receivedByType !== undefined) receivedByType.set(envelope.type, (receivedByType.get(envelope.type) ?? 0) + 1);
  if (core.recorder !== undefined) recordDelivery(core, slot, envelope);
}

/** Reports a delivery to the recorder, which may ask for the receiver's state before it. */
export function recordDelivery(core: EngineCore, slot: ActorSlot, envelope: Envelope): void {
  core.recorder?.delivered?.(envelope, slot.address, core.nowMs, (address, message) =>
    captureActorState(core, address, message),
  );
}

/** Records a message that never reaches its receiver. */
export function logDropped(core: EngineCore, envelope: Envelope, slot: ActorSlot, reason: string): void {
  core.statistics.dropped++;
  core.recorder?.dropped?.(envelope, slot.address, reason, core.nowMs);
}
