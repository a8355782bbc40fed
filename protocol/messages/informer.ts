/**
 * Messages between informers (client-go's reflector and shared informer)
 * and their subscribers, and those of leader election.
 */

import type { Message } from '../message.ts';
import type { KubernetesObject } from '../objects.ts';
import type { UserInfo } from './api.ts';

/** An object that was added, changed or deleted. */
export interface ObjectDelta {
  readonly type: 'ADDED' | 'MODIFIED' | 'DELETED';
  readonly object: KubernetesObject;
  /** The informer's previous version of the object. */
  readonly old?: KubernetesObject;
}

/** The input of an informer. */
export interface InformerInput {
  /** As in `RequestTarget`: `pods`, `deployments.apps`. */
  resource: string;
  /** The API servers' queue group, or one of them. */
  apiserver: string;
  namespace?: string;
  labelSelector?: string;
  fieldSelector?: string;
  /** The user whom RBAC authorizes. Without one it may read everything. */
  user?: UserInfo;
  /** It sends changes only to subscribers, and not to its parent. */
  isShared?: boolean;
  /** Its watch accepts batches, and it reports only the last version of each object in a batch. @internal */
  acceptsBatches?: boolean;
  /** Its watch lasts for a day or two and gets no bookmarks, so that it costs little while nothing changes. @internal */
  isLongLived?: boolean;
  /**
   * An old behaviour: a broken watch is reopened without the last seen
   * version, so that deletions in between are missed. @internal
   */
  resumesFromNow?: boolean;
  /** An old behaviour: the first list comes from the cache of an API server, however old that is. @internal */
  startsFromCache?: boolean;
}

/** The changes that a subscriber wants (client-go's event handlers and their filters). */
export interface ChangeFilter {
  /** Only objects whose controller is of this kind, before or after the change, and those without a controller. */
  readonly controlledBy?: string;
  /** Only pods whose volumes refer to PersistentVolumeClaims. @internal */
  readonly hasClaims?: true;
  /** Only pods that use ResourceClaims. @internal */
  readonly usesDevices?: true;
  /** Only pods with the condition DisruptionTarget. @internal */
  readonly isDisrupted?: true;
  /**
   * Skips `MODIFIED` unless one of these fields changed, such as `spec.nodeName`. The subscriber's copy of the
   * other fields may be stale.
   */
  readonly fields?: readonly string[];
}

/**
 * Subscribes the sender to an informer: it gets all existing objects as `ADDED`, then the changes. The informer's
 * parent need not subscribe, unless the informer is shared.
 */
export type InformerSubscribe = Message<'informer.subscribe', ChangeFilter | undefined>;
/** The informer has sent all objects of its first list. Each subscriber gets this once. */
export type InformerSynced = Message<'informer.synced', { resource: string }>;
/** Objects were added, changed or deleted. */
export type InformerChanged = Message<'informer.changed', { resource: string; changes: readonly ObjectDelta[] }>;

/** The input of a leader election. */
export interface LeaderElectionInput {
  /** The API servers' queue group, or one of them. */
  apiserver: string;
  /** The Lease's namespace and name: `kube-system`, `kube-scheduler`. */
  namespace: string;
  name: string;
  /** The identity of this candidate, for `holderIdentity`. */
  identity: string;
  /** `source.component` of the Events "became leader" and "stopped leading"; by default the name of the Lease. */
  component?: string;
  /** As `--leader-elect-lease-duration`. Kubernetes's components use 15 s. */
  leaseDurationMs: number;
  /** As `--leader-elect-renew-deadline`: 10 s. */
  renewDeadlineMs: number;
  /** As `--leader-elect-retry-period`: 2 s. */
  retryPeriodMs: number;
  /** Whether the candidate gives the Lease back when it stops leading (client-go's ReleaseOnCancel). */
  releasesOnCancel?: boolean;
  /** An old behaviour: the age of the Lease is measured by the wall clock, which can be set. @internal */
  agesByWallClock?: boolean;
}
/** Tells the parent of a leader election that it now holds the Lease. `transitions` is the Lease's `leaseTransitions`. */
export type LeadershipAcquired = Message<'leadership.acquired', { transitions: number }>;
/** Tells the parent that it has lost the Lease and must stop acting. Kubernetes's components exit here. */
export type LeadershipLost = Message<'leadership.lost', { reason: string }>;
