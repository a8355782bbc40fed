/** The scheduling queue: active pods, pods in backoff, and unschedulable pods that wait for an event. */

import { popHeap, pushHeap } from '../../../protocol/heap.ts';
import { objectKey } from '../../../protocol/kubernetes/meta.ts';
import type { Pod } from '../../../protocol/objects.ts';
import {
  type DeadlineHeap,
  earliestDeadline,
  makeDeadlineHeap,
  popExpired,
  removeDeadline,
  setDeadline,
} from '../../client-go/deadline-heap.ts';
import type { PodRequirements } from './pod-requirements.ts';

/**
 * The part of the queue that a pod is in. Active pods are tried next. After an error, a pod waits in `backoff`. `gated`
 * pods wait until their scheduling gates are removed.
 */
export type QueuePart = 'active' | 'backoff' | 'unschedulable' | 'gated';

/** A pod that has no node yet. */
export interface QueuedPod {
  readonly key: string;
  pod: Pod;
  needs: PodRequirements;
  place: QueuePart;
  /** When the pod entered this part, in ms. It orders the active pods, and the backoff starts from it. */
  since: number;
  /** How often no node fitted it, and the number of errors since then. The backoff depends on them. */
  refusals: number;
  errors: number;
  /** The plugins that refused it on any node. */
  refusedBy: readonly string[];
  /** Distinguishes its current entry in the heap of active pods from outdated ones. */
  ticket: number;
}

interface ActiveEntry {
  key: string;
  /** The second in which its backoff ends, or 0 for a pod whose backoff has ended. */
  backoffEnd: number;
  priority: number;
  since: number;
  ticket: number;
}

/** The queue, as plain data. */
export interface SchedulingQueue {
  readonly initialBackoffMs: number;
  readonly maxBackoffMs: number;
  readonly maxUnschedulableMs: number;
  readonly pods: Map<string, QueuedPod>;
  readonly active: ActiveEntry[];
  /** The end of each pod's backoff, or of its longest wait for an event. */
  readonly due: DeadlineHeap;
  /** The pods that wait for an event. */
  readonly unschedulable: Map<string, QueuedPod>;
  tickets: number;
}

/** Makes an empty queue. Times are in ms. */
export function makeQueue(initialBackoffMs: number, maxBackoffMs: number, maxUnschedulableMs: number): SchedulingQueue {
  return {
    initialBackoffMs,
    maxBackoffMs,
    maxUnschedulableMs,
    pods: new Map(),
    active: [],
    due: makeDeadlineHeap(),
    unschedulable: new Map(),
    tickets: 0,
  };
}

/** Adds a new pod. */
export function enqueue(queue: SchedulingQueue, pod: Pod, needs: PodRequirements, nowMs: number): void {
  const key = objectKey(pod);
  const queued: QueuedPod = {
    key,
    pod,
    needs,
    place: 'active',
    since: nowMs,
    refusals: 0,
    errors: 0,
    refusedBy: [],
    ticket: 0,
  };
  queue.pods.set(key, queued);
  if (isGated(pod)) queued.place = 'gated';
  else activate(queue, queued, nowMs);
}

function isGated(pod: Pod): boolean {
  return (pod.spec.schedulingGates ?? []).length > 0;
}

/** Updates a waiting pod. With `isHelped`, it may fit now and need not wait for another event. */
export function updateWaitingPod(
  queue: SchedulingQueue,
  queued: QueuedPod,
  pod: Pod,
  needs: PodRequirements,
  isHelped: boolean,
  nowMs: number,
): void {
  queued.pod = pod;
  queued.needs = needs;
  const isUngated = queued.place === 'gated' && !isGated(pod);
  if (isUngated || (isHelped && queued.place === 'unschedulable')) activate(queue, queued, nowMs);
}

/** Removes a pod from any part of the queue. */
export function dequeue(queue: SchedulingQueue, key: string): void {
  queue.pods.delete(key);
  queue.unschedulable.delete(key);
  removeDeadline(queue.due, key);
}

/**
 * Removes and returns the next pod to try: the one with the highest priority that came first. When no other pod is
 * left, pods are tried before their backoff has ended, unless it follows an error.
 */
export function popNext(queue: SchedulingQueue): QueuedPod | undefined {
  for (let ticket = popHeap(queue.active, isBefore); ticket !== undefined; ticket = popHeap(queue.active, isBefore)) {
    const queued = queue.pods.get(ticket.key);
    if (queued?.place !== 'active' || queued.ticket !== ticket.ticket) continue;
    queue.pods.delete(ticket.key);
    return queued;
  }
  return undefined;
}

/** Adds a pod that no node fits. It waits for an event that may help it. */
export function addUnschedulable(
  queue: SchedulingQueue,
  queued: QueuedPod,
  refusedBy: readonly string[],
  nowMs: number,
): void {
  queued.refusedBy = refusedBy;
  queued.refusals += 1;
  queued.errors = 0;
  queued.since = nowMs;
  queue.pods.set(queued.key, queued);
  queued.place = 'unschedulable';
  queue.unschedulable.set(queued.key, queued);
  setDeadline(queue.due, queued.key, nowMs + queue.maxUnschedulableMs);
}

/** Adds a pod that cannot be tried before certain events. It counts as if it had not been tried. */
export function holdBack(queue: SchedulingQueue, queued: QueuedPod, refusedBy: string, nowMs: number): void {
  queued.refusedBy = [refusedBy];
  queue.pods.set(queued.key, queued);
  queued.place = 'unschedulable';
  queue.unschedulable.set(queued.key, queued);
  setDeadline(queue.due, queued.key, nowMs + queue.maxUnschedulableMs);
}

/** Adds a pod back after an error. It is tried again after its backoff. */
export function addBackoff(queue: SchedulingQueue, queued: QueuedPod, nowMs: number): void {
  queued.refusedBy = [];
  queued.errors += 1;
  queued.since = nowMs;
  queued.place = 'backoff';
  queue.pods.set(queued.key, queued);
  // Pods leave the backoff together, when the second is over in which it ends.
  setDeadline(queue.due, queued.key, (backoffEnd(queue, queued) + 1) * backoffWindowMs);
}

/** Requeues the pods that an event may help. */
export function moveForEvent(queue: SchedulingQueue, isHelped: (queued: QueuedPod) => boolean, nowMs: number): void {
  for (const queued of queue.unschedulable.values()) if (isHelped(queued)) activate(queue, queued, nowMs);
}

/** Requeues the pods whose backoff has ended, or that have waited for an event for the longest allowed time. */
export function flushDue(queue: SchedulingQueue, nowMs: number): void {
  for (let key = popExpired(queue.due, nowMs); key !== undefined; key = popExpired(queue.due, nowMs)) {
    const queued = queue.pods.get(key);
    if (queued?.place === 'backoff' || queued?.place === 'unschedulable') activate(queue, queued, nowMs);
  }
}

/** Returns when `flushDue` must be called next, in ms, or undefined if never. */
export function nextDue(queue: SchedulingQueue): number | undefined {
  return earliestDeadline(queue.due);
}

/** kube-scheduler's backoffQOrderingWindowDuration. */
const backoffWindowMs = 1000;

/**
 * Returns the second in which the backoff of a pod ends. It is 1 s after the first failure, doubled each time, up to 10
 * s (podInitialBackoffSeconds, podMaxBackoffSeconds).
 */
function backoffEnd(
  { initialBackoffMs, maxBackoffMs }: SchedulingQueue,
  { since, refusals, errors }: QueuedPod,
): number {
  const failures = errors > 0 ? errors : refusals;
  if (failures === 0) return 0;
  return Math.floor((since + Math.min(initialBackoffMs * 2 ** (failures - 1), maxBackoffMs)) / backoffWindowMs);
}

/** Makes a pod active. While its backoff lasts, it comes after all other pods. */
export function activate(queue: SchedulingQueue, queued: QueuedPod, nowMs: number): void {
  queue.unschedulable.delete(queued.key);
  removeDeadline(queue.due, queued.key);
  queued.place = 'active';
  queued.ticket = ++queue.tickets;
  const { key, since, ticket, needs } = queued;
  const end = backoffEnd(queue, queued);
  const isOver = end < Math.floor(nowMs / backoffWindowMs);
  pushHeap(queue.active, { key, backoffEnd: isOver ? 0 : end, priority: needs.priority, since, ticket }, isBefore);
}

function isBefore(a: ActiveEntry, b: ActiveEntry): boolean {
  if (a.backoffEnd !== b.backoffEnd) return a.backoffEnd < b.backoffEnd;
  if (a.priority !== b.priority) return a.priority > b.priority;
  return a.since !== b.since ? a.since < b.since : a.ticket < b.ticket;
}
