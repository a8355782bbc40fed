/** The planned changes: each is made when it is due, in order for each object, and is retried if that may help. */

import { patchTypeFor } from '../../../protocol/kubernetes/kubectl/patch-type.ts';
import type { WithNote } from '../../../protocol/message.ts';
import type {
  ObjectCreate,
  ObjectDelete,
  ObjectPatch,
  RequestRefused,
  RequestSucceeded,
} from '../../../protocol/messages/api.ts';
import type { RequestExpired } from '../../../protocol/messages/system.ts';
import type { ChangesPlan, ChangeTried, PlannedChange } from '../../../protocol/messages/user.ts';
import type { Status } from '../../../protocol/objects.ts';
import { isRetriable, reasonOf } from '../../client-go/api-calls.ts';
import { sendApiRequest } from '../../client-go/rest.ts';
import type { PlannedTask, ScriptedUserSelf } from './state.ts';

/** The maximum number of changes in progress. */
const maxInFlight = 32;
/** The ms until a change is retried, and the number of attempts until it counts as refused. */
const retryMs = 1_000;
const maxTries = 600;

/** The ms by which a timer may come early because of rounding. */
const timerToleranceMs = 0.001;

/** Resources that run pods. No other objects depend on them, so that many can be changed at once. */
const workloadResources: ReadonlySet<string> = new Set([
  'pods',
  'replicationcontrollers',
  'replicasets.apps',
  'deployments.apps',
  'statefulsets.apps',
  'daemonsets.apps',
  'jobs.batch',
  'cronjobs.batch',
]);

/** Adds planned changes. */
export function addPlannedChanges(self: ScriptedUserSelf, { body, from }: ChangesPlan): void {
  for (const change of body.changes) self.state.plan.push({ change, planner: from, tries: 0 });
  sendDueChanges(self);
}

/** Returns the ms until the next change or retry, or Infinity if there is none, or if it must wait for a reply. */
export function msUntilNext(self: ScriptedUserSelf): number {
  const { plan, next, again } = self.state;
  const planned = isFull(self) ? undefined : plan[next]?.change.at;
  const untilPlanned = planned === undefined ? Number.POSITIVE_INFINITY : planned - self.now();
  const untilAgain = (again[0]?.atMs ?? Number.POSITIVE_INFINITY) - self.monotonic();
  return Math.max(0, Math.min(untilPlanned, untilAgain));
}

/** Makes all changes that are due, as far as the limit allows. */
export function sendDueChanges(self: ScriptedUserSelf): void {
  const { state } = self;
  while (state.again[0] !== undefined && state.again[0].atMs <= self.monotonic() + timerToleranceMs) {
    sendChange(self, (state.again.shift() as (typeof state.again)[0]).task);
  }
  for (;;) {
    const task = state.plan[state.next];
    if (task === undefined || task.change.at > self.now() + timerToleranceMs || isFull(self)) break;
    state.next++;
    beginChange(self, task);
  }
  dropFinished(self);
  self.raise({ type: 'clock.set' });
}

/** Returns whether no further change may start. Others may depend on a namespace, for example, so it is made first. */
function isFull({ state }: ScriptedUserSelf): boolean {
  return state.flying >= maxInFlight || state.holding > 0;
}

function dropFinished({ state }: ScriptedUserSelf): void {
  if (state.next < 1000 && state.next < state.plan.length) return;
  state.plan = state.plan.slice(state.next);
  state.next = 0;
}

/** Starts a change, or queues it behind an earlier change of the same object. */
export function beginChange(self: ScriptedUserSelf, task: PlannedTask): void {
  const { state } = self;
  const key = keyOf(task.change);
  const queue = state.busy.get(key);
  if (queue !== undefined) {
    queue.push(task);
    return;
  }
  state.busy.set(key, []);
  startChange(self, task);
}

function startChange(self: ScriptedUserSelf, task: PlannedTask): void {
  self.state.flying++;
  if (isBlocking(task.change)) self.state.holding++;
  sendChange(self, task);
}

function keyOf({ target: { resource, namespace = '', name } }: PlannedChange): string {
  return `${resource} ${namespace}/${name}`;
}

function isBlocking({ do: verb, target }: PlannedChange): boolean {
  return verb !== 'delete' && !workloadResources.has(target.resource);
}

/** Sends a change. All verbs can safely be repeated, so a lost message costs one retry. Unknown fields are ignored. */
function sendChange(self: ScriptedUserSelf, task: PlannedTask): void {
  const { change } = task;
  const { apiserver } = self.state.input;
  const options = { retries: 5, note: task };
  task.tries++;
  if (change.do === 'create') {
    const { resource, namespace } = change.target;
    const location = namespace === undefined ? { resource } : { resource, namespace };
    const body: ObjectCreate['body'] = { object: change.object, fieldValidation: 'Ignore', ...location };
    sendApiRequest<ObjectCreate, PlannedTask>(self, apiserver, 'object.create', body, options);
  } else if (change.do === 'patch') {
    const body: ObjectPatch['body'] = {
      patchType: patchTypeFor(change.target.resource),
      patch: change.patch,
      fieldValidation: 'Ignore',
      ...change.target,
    };
    sendApiRequest<ObjectPatch, PlannedTask>(self, apiserver, 'object.patch', body, options);
  } else {
    const deletion = { propagationPolicy: 'Background' } as const;
    sendApiRequest<ObjectDelete, PlannedTask>(
      self,
      apiserver,
      'object.delete',
      { options: deletion, ...change.target },
      options,
    );
  }
}

/** Handles a successful change. */
export function handleSuccess(self: ScriptedUserSelf, event: WithNote<RequestSucceeded, PlannedTask>): void {
  finishChange(self, event.note);
}

/** Handles a refused change. It is retried if it may succeed later. */
export function handleRefusal(self: ScriptedUserSelf, event: WithNote<RequestRefused, PlannedTask>): void {
  const task = event.note;
  const { status } = event.body;
  if (isAlreadyDeleted(task, event)) finishChange(self, task);
  else if (canSucceedLater(task, status) && task.tries < maxTries) scheduleRetry(self, task);
  else finishChange(self, task, status.message ?? status.reason ?? 'refused');
}

/** Handles a change without a reply, which is always retried. */
export function handleTimeout(self: ScriptedUserSelf, event: WithNote<RequestExpired, PlannedTask>): void {
  scheduleRetry(self, event.note);
}

function isAlreadyDeleted({ change }: PlannedTask, refusal: RequestRefused): boolean {
  return change.do === 'delete' && reasonOf(refusal) === 'NotFound';
}

/** Returns whether a retry may help. An old object of the same name, or the namespace, may still be terminating. */
function canSucceedLater({ change }: PlannedTask, status: Status): boolean {
  if (isRetriable(status) || status.reason === 'Conflict') return true;
  return change.do === 'create' && /^object is being deleted|is being terminated/.test(status.message ?? '');
}

function scheduleRetry(self: ScriptedUserSelf, task: PlannedTask): void {
  self.state.again.push({ atMs: self.monotonic() + retryMs, task });
  self.raise({ type: 'clock.set' });
}

function finishChange(self: ScriptedUserSelf, { change, planner }: PlannedTask, refusal?: string): void {
  const { state } = self;
  state.flying--;
  if (isBlocking(change)) state.holding--;
  if (planner !== '') {
    const { target } = change;
    const verb = change.do;
    const result = refusal === undefined ? { do: verb, target } : { do: verb, target, refusal };
    self.send<ChangeTried>(planner, 'change.tried', result);
  }
  const key = keyOf(change);
  const next = state.busy.get(key)?.shift();
  if (next === undefined) state.busy.delete(key);
  else startChange(self, next);
  sendDueChanges(self);
}
