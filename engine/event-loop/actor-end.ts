/** The end of actors: they stop, reach their final state or crash, and others are notified. */

import type { StopReason } from '../../protocol/actor.ts';
import type { ActorEnded } from '../../protocol/messages/system.ts';
import { endClientStreams } from '../bus/client-stream.ts';
import { endServerStreams } from '../bus/server-stream.ts';
import { type ActorInstance, attachedTo } from '../core/actor-slot.ts';
import type { EngineCore } from '../core/engine-core.ts';
import { makeSystemEnvelope } from '../core/envelope.ts';
import { processorOf } from '../core/machine-processor.ts';

/**
 * µs until a parent process learns that a child process has ended. The operating system reports it, so it is never
 * lost.
 */
const childEndDelayUs = 50;

/** How an actor ends, and which others are notified. */
interface EndOptions {
  reason: StopReason;
  /** Its peers see its streams close, as an operating system closes the connections of a dead process. */
  notifiesPeers: boolean;
  /** Its parent receives `actor.ended`. */
  notifiesParent: boolean;
  /** The error message that it failed with. */
  error?: string;
}

/** Stops a child at its parent's request; the parent gets no `actor.ended`. An actor may also stop itself. */
export function stopChild(core: EngineCore, parent: ActorInstance, address: string): void {
  const instance = core.slots.get(address)?.instance;
  if (instance === undefined) return;
  if (instance !== parent && instance.parent !== parent.address) {
    throw new Error(
      `${parent.address} may stop only what it spawned, not ${address} (spawned by "${instance.parent}")`,
    );
  }
  const stop = () =>
    endActor(core, instance, { reason: 'stopped', notifiesPeers: true, notifiesParent: instance === parent });
  if (isBeingStepped(core, instance)) core.afterStep.push(stop);
  else stop();
}

/** Returns whether the current step is one of the actor or of a descendant in its process. */
function isBeingStepped({ stepping }: EngineCore, instance: ActorInstance): boolean {
  for (let at = stepping; at !== undefined; at = at.parentInstance) if (at === instance) return true;
  return false;
}

/** Crashes a process. Its parent and its peers are notified if `isSeen`. */
export function crashProcess(core: EngineCore, root: ActorInstance, isSeen: boolean, error?: string): void {
  const options: EndOptions = { reason: 'crashed', notifiesPeers: isSeen, notifiesParent: isSeen };
  if (error !== undefined) options.error = error;
  endActor(core, root, options);
}

/** Ends an actor and everything attached to it. */
export function endActor(core: EngineCore, instance: ActorInstance, options: EndOptions): void {
  if (!instance.isLiving) return;
  const { slot, parent } = instance;
  const isRoot = instance.root === instance;
  // Its timers and streams still tell when its last heartbeats would have been.
  if (core.fastForward !== undefined)
    for (const member of attachedTo(instance)) core.fastForward.handleLife(member, member.parent === '');
  const all = attachedTo(instance);
  instance.parentInstance?.children?.delete(instance);
  for (const member of all) {
    member.isLiving = false;
    member.slot.instance = undefined;
    core.placementCount++;
  }
  if (isRoot && parent !== '') core.slotOf(parent).detachedChildren?.delete(slot);
  for (const member of all) cleanUp(core, member, options.notifiesPeers);
  if (isRoot && slot.isRoot && options.reason !== 'crashed') slot.isRoot = false;
  if (options.notifiesParent && parent !== '') notifyParent(core, instance, options);
  const { reason, error } = options;
  for (const { address, definition, parent } of all) {
    core.recorder?.ended?.({ address, kind: definition.kind, parent, reason, error }, core.nowMs);
  }
}

function cleanUp(core: EngineCore, instance: ActorInstance, isSeen: boolean): void {
  for (const timer of instance.timers?.values() ?? []) core.cancel(timer);
  for (const pending of instance.pendingRequests?.values() ?? []) core.cancel(pending);
  endClientStreams(core, instance, isSeen);
  endServerStreams(core, instance, isSeen);
  core.subscriptions.unsubscribeAll(instance);
  instance.slot.disk?.crash();
  if (instance.jobs !== undefined) processorOf(core, instance.slot.machine).cancelAll(instance, () => true);
  instance.slot.dropLinks();
  for (const resource of instance.resources ?? []) resource.release();
  if (instance.raised !== undefined) instance.raised.length = 0;
}

function notifyParent(core: EngineCore, instance: ActorInstance, { reason, error }: EndOptions): void {
  const { slot } = instance;
  const to = instance.parent;
  const { causeFrom, causeSeq, nowMs } = core;
  const { address, kind } = slot;
  const body: ActorEnded['body'] = { address, kind, reason };
  if (error !== undefined) body.error = error;
  const notice = makeSystemEnvelope({ type: 'actor.ended', body, from: address, to, causeFrom, causeSeq, atMs: nowMs });
  const parent = core.slotOf(to);
  if (instance.parentInstance !== undefined) core.enqueueLocal(notice, parent);
  else core.queue.push(core.nowUs + childEndDelayUs, slot, ++slot.queueOrder, notice, parent);
}
