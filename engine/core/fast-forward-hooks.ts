/** What the rest of the engine knows of fast-forwarding, and the rules that a run's set-up gives it. */

import type { Message } from '../../protocol/message.ts';
import type { ActorInstance } from './actor-slot.ts';
import type { EngineInput } from './engine-input.ts';
import type { MachineProcessor } from './machine-processor.ts';
import type { QueuedEvent, Timer } from './queued-event.ts';

/** Why fast-forwarding has to end. */
export interface Disturbance {
  readonly why: string;
  /** How long its effects take to show, if longer than usual. After Infinity it never begins again. */
  readonly forMs?: number | undefined;
}

/** Returns why a message could change the outcome of a heartbeat; undefined if it cannot. */
export type DisturbanceRule = (message: Message, sender: { kind: string; process: string }) => Disturbance | undefined;

/** The points at which the engine consults fast-forwarding; `event-loop/fast-forward.ts` implements them. */
export interface FastForwardHooks {
  readonly isOn: boolean;
  /** Called before an input takes effect. */
  handleInput(input: EngineInput, isOfSetUp: boolean): void;
  handleSent(message: Message, sender: ActorInstance | undefined): void;
  /** Called when an actor has been spawned, or is about to end. */
  handleLife(instance: ActorInstance, isRoot: boolean): void;
  beforeStep(instance: ActorInstance): void;
  /** Called when a processor has got more to do, or before its use is measured. */
  handleProcessor(processor: MachineProcessor, isMeasured: boolean): void;
  /** Returns the processor time of what is left out, as far as the control groups do not have it yet. */
  uncountedMs(processor: MachineProcessor): number;
  /** Returns whether something that has come due is left out. */
  leavesOut(event: QueuedEvent, instance: ActorInstance): boolean;
}

/** The point at which the engine consults `event-loop/shared-renewals.ts`. */
export interface SharedRenewalHooks {
  /** Returns whether a timer that has come due is left out, since another actor renews for this one. */
  leavesOut(timer: Timer, instance: ActorInstance): boolean;
}
