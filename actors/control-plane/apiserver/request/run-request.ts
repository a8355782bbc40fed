/** Runs requests: takes each from stage to stage of its verb, does what a stage asks for, and continues with the answer. */

import { extensionKinds, type ResourceKind } from '../../../../protocol/kubernetes/resources.ts';
import { failure } from '../../../../protocol/kubernetes/status.ts';
import type { WithNote } from '../../../../protocol/message.ts';
import type { EtcdRefused, KvCommitted, KvRanged, LeaseGranted } from '../../../../protocol/messages/etcd.ts';
import type { HealthReported } from '../../../../protocol/messages/health.ts';
import type { RequestExpired, WorkDone } from '../../../../protocol/messages/system.ts';
import type { Status } from '../../../../protocol/objects.ts';
import { removeDeadline } from '../../../client-go/deadline-heap.ts';
import { releaseQuotaLock } from '../admission/quota-lock.ts';
import { withDefaultObjects } from '../bootstrap/default-objects.ts';
import { refusalOfWrite } from '../client-faults/faulty-writes.ts';
import { schedule } from '../deadlines.ts';
import type { AnswerNote, CallReply, WebhookReply, WebhooksAnswered } from '../events.ts';
import { leaveSeat, nextSeated } from '../flow-control/seats.ts';
import { beginAnswer, dropAnswer, endAnswer } from '../load/answering.ts';
import type { ApiServerSelf } from '../state.ts';
import {
  type CallFailure,
  callRefusal,
  isMemberFailure,
  sendCall,
  shouldRetry,
  switchMember,
} from '../storage/etcd-client.ts';
import { handleEventLease, hasTtl, isLeaseFresh, requestEventLease } from '../storage/event-lease.ts';
import { checkComponentHealth, healthOf, isHealthNote } from '../verbs/component-health.ts';
import { verbStages } from '../verbs/verb-stages.ts';
import { nextConversion, sendConverted } from '../watch/convert-events.ts';
import { type CallsEnd, handleWebhookEvent, runWithWebhooks, timeOutWebhook } from '../webhooks/run-with-webhooks.ts';
import { answerRequest, refusalReply, replyTo } from './answer.ts';
import { exceptionStatus } from './caught-exception.ts';
import {
  type DeletionTarget,
  type InFlightRequest,
  makeRequest,
  type RequestEnd,
  type RequestTask,
  type StepResult,
} from './in-flight-request.ts';
import type { SentReply } from './recent-writes.ts';
import { isMutating, type Route } from './route.ts';
import { beginStages, continueStages, type StageEntry, type VerbStages } from './stages.ts';

/** The ms a request waits for the caches to reach a version (the watch cache's `blockTimeout`). */
const freshDeadlineMs = 3_000;
/** The refusal of a request that takes too long. */
export const timedOut = failure.timeout(
  'request did not complete within requested timeout - context deadline exceeded',
);

/** Runs a request. Writes of objects that expire first need an etcd lease. */
export function runRequest(self: ApiServerSelf, request: InFlightRequest): void {
  const { state } = self;
  state.pending.set(request.id, request);
  if (hasTtl(request.kind) && isMutating(request.verb) && !isLeaseFresh(state, self.monotonic()))
    awaitLease(self, request);
  else beginVerb(self, request);
}

function awaitLease(self: ApiServerSelf, request: InFlightRequest): void {
  request.stage = 'leasing';
  requestEventLease(self, request.id);
}

/** Starts the requests that waited for an etcd lease, or refuses them if there is no lease. */
export function resumeLeased(self: ApiServerSelf, event: LeaseGranted | CallFailure): void {
  const isGranted = event.type === 'lease.granted';
  for (const id of handleEventLease(self.state, isGranted ? event.body.id : 0, self.monotonic())) {
    const request = self.state.pending.get(id);
    if (request === undefined) continue;
    if (isGranted) beginVerb(self, request);
    else refuseRequest(self, request, callRefusal(self.state, event));
  }
}

function beginVerb(self: ApiServerSelf, request: InFlightRequest): void {
  request.stage = 'begun';
  request.lease = hasTtl(request.kind) ? self.state.eventLease.id : 0;
  runTask(self, request, { do: 'begin' });
}

function continueRequest(self: ApiServerSelf, request: InFlightRequest, result: StepResult): void {
  runTask(self, request, { do: 'resume', result });
}

/** Does a task of a request and enters its next stage, unless webhooks must be called first. */
function runTask(self: ApiServerSelf, request: InFlightRequest, task: RequestTask): void {
  const result = decideTask(self, request, task);
  if (result === undefined) return;
  if ('stage' in result) enterStage(self, request, result);
  else if ('do' in result) runTask(self, request, { do: 'reply', end: result });
  else endRequest(self, request, result);
}

/** Returns the next stage of a request, its end, or its reply. An exception ends the request, and nothing else. */
function decideTask(
  self: ApiServerSelf,
  request: InFlightRequest,
  task: RequestTask,
): StageEntry | RequestEnd | SentReply | undefined {
  try {
    if (task.do === 'reply') return runWithWebhooks(self, request, task, () => replyTo(self, request, task.end));
    const stages = stagesFor(request);
    return runWithWebhooks(self, request, task, (context) =>
      task.do === 'begin'
        ? beginStages(stages, context, request)
        : continueStages(stages, context, request, task.result),
    );
  } catch (error) {
    const { verb, kind } = request;
    return refusalReply(exceptionStatus(self, `${verb} this ${kind.kind}`, error), request.warnings);
  }
}

/** The kinds whose default objects are made at the first request for them. */
const kindsWithDefaults: ReadonlySet<ResourceKind> = new Set(extensionKinds);

function stagesFor({ verb, kind }: InFlightRequest): VerbStages {
  const stages = verbStages[verb as Exclude<typeof verb, 'watch'>];
  return kindsWithDefaults.has(kind) ? withDefaultObjects(stages) : stages;
}

/** Does what a stage asks for. */
function enterStage(self: ApiServerSelf, request: InFlightRequest, entry: StageEntry): void {
  request.stage = entry.stage;
  request.work = entry.data;
  switch (entry.do) {
    case 'range':
      sendCall(self, request, { type: 'kv.range', body: entry.question });
      break;
    case 'txn': {
      const refusal = refusalOfWrite(self, request, entry.question);
      if (refusal === undefined) sendCall(self, request, { type: 'kv.txn', body: entry.question });
      else refuseRequest(self, request, refusal);
      break;
    }
    case 'revision':
      request.awaits = entry.question;
      self.state.awaiting.add(request.id);
      schedule(self, awaitKey(request.id), self.monotonic() + freshDeadlineMs);
      break;
    case 'pause':
      schedule(self, `pause ${request.id}`, self.monotonic());
      break;
    case 'components':
      for (const component of entry.question) checkComponentHealth(self, component, request.id);
      break;
    case 'deletions':
      deleteAll(self, request, entry.question);
      break;
    case 'queue':
    case 'seat':
      break;
  }
}

/** Continues a request after an answer of a webhook, if it was the last one that it waits for. */
export function resumeWebhook(self: ApiServerSelf, event: WebhookReply | WebhooksAnswered): void {
  continueAfterCalls(self, handleWebhookEvent(self, event));
}

/** Converts the waiting events of a watch. */
export function convertEvents(self: ApiServerSelf, { watcher }: { watcher: string }): void {
  const request = nextConversion(self, watcher);
  if (request !== undefined) runRequest(self, request);
}

/** Ends a call to a webhook that has timed out. */
export function timeOutCall(self: ApiServerSelf, key: string): void {
  continueAfterCalls(self, timeOutWebhook(self, key));
}

function continueAfterCalls(self: ApiServerSelf, end: CallsEnd | undefined): void {
  if (end === undefined) return;
  const { request, calls, isTimedOut } = end;
  if (isTimedOut) {
    refuseRequest(self, request, timedOut);
    return;
  }
  request.stage = calls.stage ?? request.stage;
  runTask(self, request, calls.task);
}

/** Continues a request with etcd's reply, or with the failure of the call. */
export function resumeRequest(
  self: ApiServerSelf,
  event: CallReply<KvRanged | KvCommitted | EtcdRefused | RequestExpired>,
): void {
  const request = typeof event.note === 'number' ? self.state.pending.get(event.note) : undefined;
  if (request === undefined) return;
  if (event.type === 'request.expired' || (event.type === 'etcd.refused' && !concernsRequest(event))) {
    handleCallFailure(self, request, event);
  } else continueRequest(self, request, event);
}

/** Returns whether etcd's refusal concerns the request itself, and not the member. */
function concernsRequest(event: EtcdRefused): boolean {
  return event.body.code === 'Compacted' || event.body.code === 'FutureRevision';
}

function handleCallFailure(self: ApiServerSelf, request: InFlightRequest, event: CallFailure): void {
  const { state } = self;
  if (event.type === 'etcd.refused' && event.body.code === 'LeaseNotFound' && request.tries === 0) {
    request.tries++;
    awaitLease(self, request);
    return;
  }
  const refusal = callRefusal(state, event);
  const again = shouldRetry(state, request, event) ? request.call : undefined;
  // All requests leave a member that does not answer, not only those whose calls may be sent again.
  if (request.askedOf === state.member && isMemberFailure(state, event)) switchMember(state);
  if (again === undefined) refuseRequest(self, request, refusal);
  else {
    request.tries++;
    sendCall(self, request, again);
  }
}

/** Continues every request that waited for a revision which the caches have now reached. */
export function resumeWaiting(self: ApiServerSelf): void {
  const { state } = self;
  if (state.awaiting.size === 0) return;
  for (const id of [...state.awaiting]) {
    const request = state.pending.get(id);
    if (request === undefined || request.awaits > state.revision) continue;
    state.awaiting.delete(id);
    removeDeadline(state.due, awaitKey(id));
    continueRequest(self, request, { type: 'revision.reached', body: undefined });
  }
}

/** Continues a request whose revision did not arrive in time. */
export function timeOutWaiting(self: ApiServerSelf, id: number): void {
  const { state } = self;
  const request = state.pending.get(id);
  state.awaiting.delete(id);
  if (request !== undefined) continueRequest(self, request, { type: 'revision.missed', body: undefined });
}

/** Continues a request after a pause. */
export function endPause(self: ApiServerSelf, id: number): void {
  const request = self.state.pending.get(id);
  if (request !== undefined) continueRequest(self, request, { type: 'pause.ended', body: undefined });
}

function awaitKey(id: number): string {
  return `await ${id}`;
}

/** Continues a request with the health of a component that it has asked for. */
export function recordComponentHealth(
  self: ApiServerSelf,
  event: CallReply<HealthReported | KvRanged | EtcdRefused | RequestExpired>,
): void {
  if (!isHealthNote(event.note)) return;
  const { pending, ...health } = healthOf(self.state, event, event.note);
  const request = self.state.pending.get(pending);
  if (request !== undefined) continueRequest(self, request, { type: 'component.checked', body: health });
}

/** Deletes the objects of a delete-collection request, each by a request of its own. */
function deleteAll(self: ApiServerSelf, request: InFlightRequest, targets: readonly DeletionTarget[]): void {
  const { kind, custom, resource, question } = request;
  const { options } = question.body as { options?: unknown };
  const deletion = { ...question, body: options === undefined ? {} : { options } };
  request.children = targets.length;
  for (const { namespace = '', name } of targets) {
    const route: Route = { verb: 'delete', kind, form: undefined, custom, resource, namespace, name, subresource: '' };
    runRequest(self, makeRequest(++self.state.lastPending, route, deletion, request.asker, request.id, undefined));
  }
}

/** Handles the end of one deletion of a delete-collection request. An object that is already gone counts as deleted. */
function endDeletion(self: ApiServerSelf, collectionId: number, reply: SentReply): void {
  const request = self.state.pending.get(collectionId);
  if (request === undefined) return;
  if (reply.type === 'request.refused' && reply.body.status.code !== 404) request.childRefusal ??= reply.body.status;
  request.children--;
  if (request.children > 0) return;
  const body = request.childRefusal === undefined ? {} : { refusal: request.childRefusal };
  continueRequest(self, request, { type: 'deletions.done', body });
}

/** Runs the requests that have a seat now. */
export function runSeated(self: ApiServerSelf): void {
  for (let id = nextSeated(self); id !== undefined; id = nextSeated(self)) {
    const request = self.state.pending.get(id);
    if (request !== undefined) runRequest(self, request);
  }
}

/** Refuses a request that has waited too long for a seat. */
export function timeOutSeat(self: ApiServerSelf, id: number): void {
  const request = self.state.pending.get(id);
  if (request !== undefined) refuseRequest(self, request, failure.tooManyRequests(1));
}

/** Ends a request with a refusal. */
export function refuseRequest(self: ApiServerSelf, request: InFlightRequest, status: Status): void {
  dropAnswer(self, request.id);
  finishRequest(self, request, refusalReply(status, request.warnings));
}

/** Ends a request as soon as the server has made its answer. */
function endRequest(self: ApiServerSelf, request: InFlightRequest, reply: SentReply): void {
  if (!beginAnswer(self, request, reply)) finishRequest(self, request, reply);
}

/** Refuses a request whose answer takes too long. */
export function timeOutAnswer(self: ApiServerSelf, id: number): void {
  const request = self.state.pending.get(id);
  if (request !== undefined) refuseRequest(self, request, timedOut);
}

/** Ends a request whose answer is made. */
export function finishAnswer(self: ApiServerSelf, event: WithNote<WorkDone, AnswerNote>): void {
  const [request, reply] = endAnswer(self, event) ?? [];
  if (request !== undefined && reply !== undefined) finishRequest(self, request, reply);
}

function finishRequest(self: ApiServerSelf, request: InFlightRequest, reply: SentReply): void {
  const { state } = self;
  state.pending.delete(request.id);
  leaveSeat(self, request);
  if (state.quotaTurns.size > 0) passQuotaLock(self, request);
  if (request.verb === 'convert') sendConverted(self, request, reply);
  else if (request.parent === 0) answerRequest(self, request, reply);
  else endDeletion(self, request.parent, reply);
}

function passQuotaLock(self: ApiServerSelf, { namespace, id }: InFlightRequest): void {
  const next = releaseQuotaLock(self.state, namespace, id);
  const request = next === undefined ? undefined : self.state.pending.get(next);
  if (request !== undefined) continueRequest(self, request, { type: 'turn.came', body: undefined });
}
