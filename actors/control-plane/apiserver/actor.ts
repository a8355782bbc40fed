/** The kube-apiserver actor: the implementations of its statechart's actions, guards and delays. */

import { type Activity, defineActor } from '../../../protocol/actor.ts';
import { failure } from '../../../protocol/kubernetes/status.ts';
import type { ObjectCreate } from '../../../protocol/messages/api.ts';
import { popExpired } from '../../client-go/deadline-heap.ts';
import { answerDirectly } from '../../node/network/direct-server.ts';
import { isToServer } from '../../node/network/packet.ts';
import { updateAvailability } from './api-availability.ts';
import { bootstrap, bootstrapNote, handleBootstrapReply } from './bootstrap/bootstrap.ts';
import {
  grantServerLease,
  registerServer,
  renewServerLease,
  revokeServerLease,
  serverLeaseNote,
} from './bootstrap/endpoint-reconciler.ts';
import { beginClientFault, endClientFault } from './client-faults/fault-messages.ts';
import { noteCount } from './client-faults/faulty-writes.ts';
import {
  definitionsNote,
  enqueueDefinition,
  handleDefinitionReply,
  reconcileDefinitions,
} from './custom-resources/definitions/controller.ts';
import { armClock, untilNextDue } from './deadlines.ts';
import { setLimits } from './load/answering.ts';
import { machine } from './machine.ts';
import { askKubelet, resumePodRequest, servePod, serveToken } from './pod-requests/serve-pods.ts';
import { refusalReply, sendReply } from './request/answer.ts';
import { beginRequest, checkAccess } from './request/begin-request.ts';
import { bodyOf, type InFlightRequest } from './request/in-flight-request.ts';
import {
  convertEvents,
  endPause,
  finishAnswer,
  recordComponentHealth,
  refuseRequest,
  resumeLeased,
  resumeRequest,
  resumeWebhook,
  runSeated,
  timedOut,
  timeOutAnswer,
  timeOutCall,
  timeOutSeat,
  timeOutWaiting,
} from './request/run-request.ts';
import { type ApiServerSelf, initialState } from './state.ts';
import { claimCompaction, compact, compactionNote } from './storage/compaction.ts';
import { probeOwnMember, switchMember, turnToOwnMember } from './storage/etcd-client.ts';
import { leaseNote } from './storage/event-lease.ts';
import { isHealthNote } from './verbs/component-health.ts';
import { requestStages } from './verbs/verb-stages.ts';
import { sendBatch } from './watch/batches.ts';
import { sendBookmark, sendDueBookmarks } from './watch/bookmarks.ts';
import { setCacheLag } from './watch/delayed-changes.ts';
import {
  applyDelayedChanges,
  cacheNote,
  handlePage,
  handleRevision,
  openKeyWatch,
  startInitialList,
} from './watch/fill-caches.ts';
import { missedOnWatch, switchWatches } from './watch/left-out-watches.ts';
import { endAllWatches, endWatch, openWatch, refuseWatch, removeWatch } from './watch/serve-watch.ts';
import { cacheOf } from './watch/watch-cache.ts';
import { callOfNote } from './webhooks/send-calls.ts';

/** The ms before a failed call to etcd is made again, while the server does not serve yet. */
const retryMs = 1_000;
/** The ms between two renewals of this server's lease (`DefaultEndpointReconcilerInterval`). */
const leaseRenewalMs = 10_000;
const notServing = failure.serviceUnavailable('the server is currently unable to handle the request');

/** Returns the address that all replicas share: this server's address without its number. */
function groupAddress(address: string): string {
  return address.slice(0, address.lastIndexOf('.'));
}

/** Handles every deadline that has passed. After the end of a pause the rest waits, since long work follows it. */
function runDue(self: ApiServerSelf): void {
  const { due } = self.state;
  sendDueBookmarks(self);
  for (let key = popExpired(due, self.monotonic()); key !== undefined; key = popExpired(due, self.monotonic())) {
    const blank = key.indexOf(' ');
    const deadlineType = key.slice(0, blank);
    const id = key.slice(blank + 1);
    if (deadlineType === 'pause') {
      endPause(self, Number(id));
      return;
    }
    if (deadlineType === 'await') timeOutWaiting(self, Number(id));
    else if (deadlineType === 'call') timeOutCall(self, id);
    else if (deadlineType === 'mark') sendBookmark(self, id);
    else if (deadlineType === 'batch') sendBatch(self, cacheOf(self.state, id));
    else if (deadlineType === 'late') applyDelayedChanges(self);
    else if (deadlineType === 'define') enqueueDefinition(self, id);
    else if (deadlineType === 'available') updateAvailability(self, id);
    else if (deadlineType === 'seat') timeOutSeat(self, Number(id));
    else if (deadlineType === 'seats') runSeated(self);
    else if (deadlineType === 'answer') timeOutAnswer(self, Number(id));
    else endWatch(self, id, 'timeout');
  }
}

/** Describes a request for those who look at this server: `patch pods/status default/web-1`. */
function activityOf(request: InFlightRequest): Activity {
  const { verb, kind, subresource, namespace, stage } = request;
  const target = subresource === '' ? kind.resource : `${kind.resource}/${subresource}`;
  // The URL of a creation does not have the name.
  const name = request.name || (bodyOf<ObjectCreate>(request).object?.metadata?.name ?? '');
  const place = name === '' ? namespace && `in ${namespace}` : namespace === '' ? name : `${namespace}/${name}`;
  return { about: `${verb} ${target} ${place}`.trimEnd(), table: verb, stage, source: request };
}

/** The actor definition of kube-apiserver. */
export const apiserver = defineActor({
  kind: 'kube-apiserver',
  machine,
  initialState: initialState,
  activities: ({ pending }) => [...pending.values()].map(activityOf),
  stages: requestStages,
  readings: {
    restrictsComponents: ({ state }) => state.restrictedUsers !== undefined,
    isBatching: ({ state }) => [...state.caches.values()].some(({ watchers }) => watchers.batch?.events.length),
  },
  // A server with limits can be too busy for the renewal of a Lease.
  fastForward: { isIdle: ({ state }) => state.load === undefined, missedOn: missedOnWatch, isTold: true },
  implementations: {
    actions: {
      switchWatches,
      bootstrap,
      handleBootstrapReply,
      turnToNextMember: (self) => switchMember(self.state),
      startInitialList,
      handlePage,
      subscribe: (self) => self.subscribe(groupAddress(self.address), { queue: true }),
      unsubscribe: (self) => self.unsubscribe(groupAddress(self.address)),
      beginRequest,
      checkAccess,
      refuseUnavailable: (self, request) => sendReply(self, request, refusalReply(notServing)),
      resumeRequest,
      resumeLeased,
      recordComponentHealth,
      resumeWebhook,
      convertEvents,
      servePod,
      refusePod: (self, event) => answerDirectly(self, event, { kind: 'reset', reason: 'refused' }),
      serveToken,
      askKubelet,
      resumePodRequest,
      openWatch,
      refuseWatch: (self, event) => refuseWatch(self, event, notServing),
      dropWatch: (self, event) => void removeWatch(self, `${event.from}#${event.stream}`),
      endWatches: (self) => endAllWatches(self, 'closed'),
      openKeyWatch,
      noteKeyWatch: (self) => {
        self.state.keyWatch = self.state.keyStream;
      },
      forgetKeyWatch: (self) => {
        self.state.keyWatch = 0;
      },
      handleRevision,
      setCacheLag,
      beginClientFault,
      noteCount,
      endClientFault,
      setLimits,
      finishAnswer,
      armClock,
      runDue,
      reconcileDefinitions,
      handleDefinitionReply,
      grantServerLease,
      registerServer,
      renewServerLease,
      probeOwnMember,
      turnToOwnMember,
      revokeServerLease,
      claimCompaction,
      compact,
      abandonRequests: (self) => {
        for (const request of [...self.state.pending.values()]) refuseRequest(self, request, timedOut);
      },
    },
    guards: {
      isBootstrapped: (self) => self.state.bootstrapping.size === 0,
      isListed: (self) => self.state.listing === undefined,
      isOfBootstrap: (_self, event) => event.note === bootstrapNote,
      isOfPresence: (_self, event) => event.note === serverLeaseNote,
      isPresent: (_self, event) => event.note === serverLeaseNote && event.body.ttlSeconds > 0,
      isOfDefinitions: (_self, event) => event.note === definitionsNote,
      hasDueDefinitions: (self) => self.state.definitions.due.size > 0,
      isOfFollowing: (_self, event) => event.note === cacheNote,
      isOfOwnMember: (_self, event) => event.note === 'own member',
      isOfCompaction: (_self, event) => event.note === compactionNote,
      isOfRequest: (_self, event) => typeof event.note === 'number',
      isOfHealth: (_self, event) => isHealthNote(event.note),
      isOfWebhook: (_self, event) => callOfNote(event.note) !== undefined,
      isOfPod: (_self, { note }) => typeof note === 'object' && 'question' in note,
      isFromClient: (_self, event) => isToServer(event.body),
      isOfLease: (_self, event) => event.note === leaseNote,
      compacts: (self) => self.state.config['etcd-compaction-interval'] > 0,
      hasNoRequests: (self) => self.state.pending.size === 0,
    },
    delays: {
      untilNextDue,
      compactionInterval: (self) => self.state.config['etcd-compaction-interval'],
      requestTimeout: (self) => self.state.config['request-timeout'],
      presenceInterval: () => leaseRenewalMs,
      retry: () => retryMs,
    },
  },
});
