/** The reconciler, which makes each controller different, and the state that all controllers have. */

import type { Self } from '../../../../protocol/actor.ts';
import type { Flags } from '../../../../protocol/flags.ts';
import type { ChangeFilter, ObjectDelta } from '../../../../protocol/messages/informer.ts';
import type { FastForwardSwitched, SendFailed } from '../../../../protocol/messages/system.ts';
import type { KubernetesObject } from '../../../../protocol/objects.ts';
import { type EventDetails, type EventRecorder, referenceTo } from '../../../client-go/event-recorder.ts';
import type { WorkQueue } from '../../../client-go/work-queue.ts';
import { type CallNote, type RateLimit, type RateLimitedClient, writeEvent } from './client.ts';
import type { ControllerConfig } from './config.ts';
import type { OnDemandPurpose } from './on-demand-controllers.ts';
import type { ActiveSync, ApiCall, ApiResult, SyncEnd } from './sync.ts';

/** The input of a controller. Its informers are its siblings. */
export interface ControllerInput {
  /** The address of the API servers' queue group, or of one API server. */
  apiserver: string;
  config: ControllerConfig;
}

/** The state of a controller. `Cache` is what its reconciler keeps: caches and expectations. */
export interface ControllerState<Cache> {
  readonly input: ControllerInput;
  /** The resources whose informers have sent all existing objects. */
  synced: Set<string>;
  /** Whether the controller has had anything to control yet. */
  isNeeded: boolean;
  queue: WorkQueue;
  /** The syncs in progress, by key. */
  syncs: Map<string, ActiveSync>;
  client: RateLimitedClient;
  recorder: EventRecorder;
  /** When the timer fires, in ms since boot. Undefined while no timer runs. */
  armedFor: number | undefined;
  known: Cache;
}

/** The `self` of a controller. */
export type ControllerSelf<Cache> = Self<ControllerState<Cache>, CallNote>;

/** The part that differs between controllers: which keys a change concerns, and what to do for a key. */
export interface Reconciler<Cache, OwnFlags extends Flags = Record<never, never>> {
  /** The name of the controller in `--controllers`, and the kind of its actor. */
  readonly kind: string;
  /** The controller of Kubernetes that it is a part of, if it is not a whole one. `--controllers` names that one. */
  readonly partOf?: string;
  /** Its name before v1.28, which `--controllers` still accepts (`ControllersByAlias`). */
  readonly olderName?: string;
  /** Its flags. They are among those of kube-controller-manager. */
  readonly flags?: OwnFlags;
  /**
   * What it is for, if only some clusters need it. It starts with its informers when another controller asks for it
   * (`on-demand-controllers.ts`).
   */
  readonly onDemandFor?: OnDemandPurpose;
  /** Returns whether it runs, if a flag can turn it off. */
  isEnabled?(config: ControllerConfig<OwnFlags>): boolean;
  /** The `source.component` of its events. */
  readonly component: string;
  /** The resources that it always watches. */
  readonly watched: readonly string[];
  /** One of the watched resources. While no object of it exists, the controller does not watch the others. */
  readonly requiredResource?: string;
  /** Resources that it may subscribe to later by itself. Their informers run from the start. */
  readonly optionalResources?: readonly string[];
  /** Returns which changes of a resource the controller needs. By default it gets all of them. */
  changeFilter?(resource: string): ChangeFilter | undefined;
  /** Returns how many keys are processed at once. */
  workers(config: ControllerConfig<OwnFlags>): number;
  /** Returns the rate limit of its client, if it is not `--kube-api-qps` and `--kube-api-burst`. */
  rate?(config: ControllerConfig<OwnFlags>): RateLimit;
  /**
   * The number of failures in a row after which a key is dropped until something changes. By default it is never
   * dropped.
   */
  readonly retriesMax?: number;
  /** The delay after the first failure, and the longest one, in ms. The defaults are those of the work queue. */
  readonly retryMsMin?: number;
  readonly retryMsMax?: number;
  /** Returns the initial cache. */
  initialCache(config: ControllerConfig<OwnFlags>): Cache;
  /** Updates the cache with a change, and queues the keys that it concerns. */
  onChange(self: ControllerSelf<Cache>, resource: string, change: ObjectDelta): void;
  /** Handles that the informer of an optional resource has sent all existing objects. */
  onOptionalSynced?(self: ControllerSelf<Cache>, resource: string): void;
  /** Queues the first keys when all caches are synced. */
  onSynced?(self: ControllerSelf<Cache>): void;
  /** Handles that a message to another program could not be delivered. */
  onLostMessage?(self: ControllerSelf<Cache>, event: SendFailed): void;
  /** Of a controller that waits for heartbeats: whether a run with `fastForward` may stop them, and what it does then. */
  readonly fastForward?: {
    isIdle(self: Self<ControllerState<Cache>>, calmMs: number): boolean;
    onSwitch(self: ControllerSelf<Cache>, change: FastForwardSwitched['body']): void;
  };
  /** The stages of a sync. It starts at `begin`. */
  readonly stages: Readonly<Record<string, Stage<Cache>>>;
}

/** The step to a stage of this name, with its data. A table makes it with `enter`, which checks the data. */
export interface StepTo<Name extends string> {
  readonly to: Name;
  readonly data: unknown;
}

/** A stage of a sync. `Data` is what it needs to know. */
export interface Stage<Cache, Data = unknown, Name extends string = string> {
  /** The stages that can follow. Without any, the sync ends after this one. */
  readonly next?: readonly Name[];
  /** Returns the calls, which are sent at once. Without any call, the sync goes on at once. */
  calls?(self: ControllerSelf<Cache>, data: Data, key: string): readonly ApiCall[];
  /** Returns what follows, when all calls have an answer. */
  after(self: ControllerSelf<Cache>, data: Data, answers: readonly ApiResult[], key: string): StepTo<Name> | SyncEnd;
}

/** Records an event about an object. */
export function recordObjectEvent<Cache>(
  self: ControllerSelf<Cache>,
  object: KubernetesObject,
  type: 'Normal' | 'Warning',
  reason: string,
  message: string,
): void {
  recordControllerEvent(self, { regarding: referenceTo(object), type, reason, message });
}

/** Records an event. The controller's client writes events one after the other. */
export function recordControllerEvent<Cache>(self: ControllerSelf<Cache>, occurrence: EventDetails): void {
  writeEvent(self, occurrence);
}
