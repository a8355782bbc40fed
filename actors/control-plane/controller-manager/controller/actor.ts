/**
 * The actor that every controller is: it sends the API calls of a reconciler's stages and continues with the replies.
 */

import { type ActorDefinition, defineActor } from '../../../../protocol/actor.ts';
import type { WithNote } from '../../../../protocol/message.ts';
import type { RequestRefused, RequestSucceeded } from '../../../../protocol/messages/api.ts';
import type { InformerChanged, InformerSubscribe, InformerSynced } from '../../../../protocol/messages/informer.ts';
import type { FastForwardSwitched, RequestExpired } from '../../../../protocol/messages/system.ts';
import { makeEventRecorder } from '../../../client-go/event-recorder.ts';
import {
  addAfter,
  addRateLimited,
  done,
  forget,
  getNext,
  makeWorkQueue,
  moveDue,
  nextDueMs,
  readyCount,
  requeueCount,
} from '../../../client-go/work-queue.ts';
import { type CallNote, defaultRate, makeClient, nextSendMs, sendCall, sendReady, writeNextEvent } from './client.ts';
import { informerAddress } from './informer-address.ts';
import { machine } from './machine.ts';
import type { ControllerInput, ControllerSelf, ControllerState, Reconciler } from './reconciler.ts';
import { type ActiveSync, type ApiResult, lostStatus, makeSync, type SyncEnd } from './sync.ts';

/** Defines the actor of a controller from its reconciler. */
export function defineController<Cache>(
  reconciler: Reconciler<Cache>,
): ActorDefinition<ControllerState<Cache>, ControllerInput> {
  return defineActor({
    kind: reconciler.kind,
    machine,
    initialState: (input: ControllerInput): ControllerState<Cache> => ({
      input,
      synced: new Set(),
      isNeeded: reconciler.requiredResource === undefined,
      queue: makeWorkQueue(),
      syncs: new Map(),
      client: makeClient(reconciler.rate?.(input.config) ?? defaultRate(input.config)),
      recorder: makeEventRecorder(reconciler.component),
      armedFor: undefined,
      known: reconciler.initialCache(input.config),
    }),
    activities: ({ syncs }) =>
      [...syncs.values()].map((sync) => ({
        about: sync.key,
        table: reconciler.kind,
        stage: sync.stage,
        source: sync,
      })),
    stages: { [reconciler.kind]: reconciler.stages },
    fastForward: reconciler.fastForward && {
      isIdle: reconciler.fastForward.isIdle,
      isTold: true,
      hearsHeartbeats: true,
    },
    implementations: {
      actions: {
        subscribeToRequired: (self) => {
          if (reconciler.requiredResource !== undefined) subscribe(self, reconciler, reconciler.requiredResource);
        },
        subscribeToOthers: (self) => {
          for (const resource of reconciler.watched)
            if (resource !== reconciler.requiredResource) subscribe(self, reconciler, resource);
        },
        recordSynced: (self, { body }: InformerSynced) => {
          // A reconciler handles the sync of its optional resources itself.
          if (reconciler.watched.includes(body.resource)) self.state.synced.add(body.resource);
          else reconciler.onOptionalSynced?.(self, body.resource);
        },
        handleChanges: (self, { body }: InformerChanged) => {
          self.state.isNeeded = true;
          for (const change of body.changes) reconciler.onChange(self, body.resource, change);
        },
        queueInitialKeys: (self) => reconciler.onSynced?.(self),
        handleReply: (self, event) => handleReply(self, reconciler, event),
        handleLostMessage: (self, event) => reconciler.onLostMessage?.(self, event),
        handleFastForward: (self, { body }: FastForwardSwitched) => reconciler.fastForward?.onSwitch(self, body),
        releaseDue: (self) => {
          self.state.armedFor = undefined;
          moveDue(self.state.queue, self.monotonic());
          sendReady(self);
        },
        startSyncs: (self) => startSyncs(self, reconciler),
      },
      guards: {
        isNeeded: ({ state }) => state.isNeeded,
        isSynced: ({ state }) => state.synced.size === reconciler.watched.length,
        isAnythingDue: ({ state }) => state.armedFor !== undefined,
      },
      delays: {
        untilNextDue: (self) => Math.max(0, (self.state.armedFor ?? 0) - self.monotonic()),
      },
    },
  });
}

function subscribe<Cache>(self: ControllerSelf<Cache>, reconciler: Reconciler<Cache>, resource: string): void {
  self.send<InformerSubscribe>(
    informerAddress(self.parent, resource),
    'informer.subscribe',
    reconciler.changeFilter?.(resource),
  );
}

/** Starts as many syncs as there are free workers, then updates the timer. */
function startSyncs<Cache>(self: ControllerSelf<Cache>, reconciler: Reconciler<Cache>): void {
  const { queue, syncs, input } = self.state;
  while (readyCount(queue) > 0 && syncs.size < reconciler.workers(input.config)) {
    const key = getNext(queue);
    if (key === undefined) break;
    const sync = makeSync(key);
    syncs.set(key, sync);
    continueSync(self, reconciler, sync);
  }
  updateTimer(self);
}

/** Takes a sync from stage to stage, until it has to wait for answers or ends. */
function continueSync<Cache>(self: ControllerSelf<Cache>, reconciler: Reconciler<Cache>, sync: ActiveSync): void {
  const { stages } = reconciler;
  const { key } = sync;
  do {
    const stage = stages[sync.stage];
    if (stage === undefined) throw new Error(`${reconciler.kind} has no stage "${sync.stage}"`);
    const next = stage.after(self, sync.work, sync.answers, key);
    if ('do' in next) {
      endSync(self, reconciler, sync, next);
      return;
    }
    const calls = stages[next.to]?.calls?.(self, next.data, key) ?? [];
    Object.assign(sync, { stage: next.to, work: next.data, answers: [], awaited: calls.length });
    calls.forEach((call, place) => {
      sendCall(self, call, { key, place });
    });
  } while (sync.awaited === 0);
}

function endSync<Cache>(
  self: ControllerSelf<Cache>,
  reconciler: Reconciler<Cache>,
  { key }: ActiveSync,
  outcome: SyncEnd,
): void {
  const { queue, syncs } = self.state;
  syncs.delete(key);
  if (outcome.do === 'finish') {
    forget(queue, key);
    if (outcome.againMs !== undefined) addAfter(queue, key, outcome.againMs, self.monotonic());
  } else if (requeueCount(queue, key) >= (reconciler.retriesMax ?? Number.POSITIVE_INFINITY)) {
    self.log('warn', 'dropped out of the queue', { key, error: outcome.message });
    forget(queue, key);
  } else {
    self.log('debug', 'sync failed', { key, error: outcome.message });
    addRateLimited(queue, key, self.monotonic(), reconciler.retryMsMax, reconciler.retryMsMin);
  }
  done(queue, key);
}

function handleReply<Cache>(
  self: ControllerSelf<Cache>,
  reconciler: Reconciler<Cache>,
  event: WithNote<RequestSucceeded | RequestRefused | RequestExpired, CallNote>,
): void {
  const { note } = event;
  if ('event' in note) {
    writeNextEvent(self);
    return;
  }
  const sync = self.state.syncs.get(note.key);
  if (sync === undefined) return;
  sync.answers[note.place] = resultOf(event);
  sync.awaited -= 1;
  if (sync.awaited === 0) continueSync(self, reconciler, sync);
}

function resultOf(event: RequestSucceeded | RequestRefused | RequestExpired): ApiResult {
  if (event.type === 'request.succeeded') return { object: event.body.object };
  return { refusal: event.type === 'request.refused' ? event.body.status : lostStatus(event) };
}

/** Sets the timer to the first deadline: a delayed key, or a request that waits for the client's rate limit. */
function updateTimer<Cache>(self: ControllerSelf<Cache>): void {
  const { state } = self;
  const key = nextDueMs(state.queue);
  const call = nextSendMs(state.client);
  const next = key === undefined ? call : call === undefined ? key : Math.min(key, call);
  if (next === state.armedFor) return;
  state.armedFor = next;
  self.raise({ type: 'timer.moved' });
}
