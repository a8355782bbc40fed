/** The leader election actor: it reads and writes the Lease, and informs its parent. */

import { assertEvent } from 'xstate';
import { defineActor, type Self } from '../../../protocol/actor.ts';
import { leaseKey } from '../../../protocol/fast-forward.ts';
import type { RequestRefused, RequestSucceeded } from '../../../protocol/messages/api.ts';
import type { LeaderElectionInput, LeadershipAcquired, LeadershipLost } from '../../../protocol/messages/informer.ts';
import type { FastForwardSwitched } from '../../../protocol/messages/system.ts';
import type { Lease } from '../../../protocol/objects.ts';
import { fromRfc3339 } from '../../../protocol/time.ts';
import { createObject, getObject, reasonOf, replaceObject } from '../api-calls.ts';
import { type EventRecorder, makeEventRecorder, recordEvent, referenceTo } from '../event-recorder.ts';
import { checkLease, claimLease, isSameRecord, releaseLease } from './lease.ts';
import { machine } from './machine.ts';

/** The state of a candidate. */
export interface LeaderElectionState {
  input: LeaderElectionInput;
  /** The Lease as last read or written; undefined if there was none. */
  observed: Lease | undefined;
  /** True if the Lease has not changed for its duration, or none was seen. Only the `lease` region sets it. */
  isLapsed: boolean;
  /** The time when the Lease was last seen to change, by the wall clock in ms since the epoch. */
  changedAtMs: number;
  /** The number of the current request, 0 for none. */
  request: number;
  waitMs: number;
  recorder: EventRecorder;
  /** From the end of fast-forwarding to the next read: whether the leader would have renewed since the last read. */
  leftOut?: { readonly untilMs: number; readonly isNews: boolean } | undefined;
}

type LeaderElectionSelf = Self<LeaderElectionState>;

/** client-go's JitterFactor for the retry period of a standby. */
const jitterFactor = 1.2;

/** The leader election: a child of a component that runs several replicas, of which one is active. */
export const leaderElection = defineActor({
  kind: 'leader-election',
  machine,
  initialState: (input: LeaderElectionInput): LeaderElectionState => ({
    input,
    observed: undefined,
    isLapsed: true,
    changedAtMs: 0,
    request: 0,
    waitMs: 0,
    recorder: makeEventRecorder(input.component ?? input.name),
  }),
  fastForward: {
    renews: {
      delay: 'retryPeriod',
      everyMs: ({ state }) => state.input.retryPeriodMs,
      writes: ({ state: { input } }, agoMs) => ({ [leaseKey(input.name, input.namespace)]: agoMs }),
    },
    isTold: true,
    hearsHeartbeats: true,
    stops: ['jitteredRetryPeriod', 'leaseDuration'],
    isIdle: ({ state }) => state.observed?.spec?.holderIdentity === state.input.identity || !state.isLapsed,
  },
  implementations: {
    actions: {
      begin: (self) => {
        // As after a restart of the process: what was observed before does not count.
        self.state.observed = undefined;
      },
      requestLease,
      handleLease,
      handleLeaseRefusal,
      writeLease,
      confirmWrite,
      cancelRequest,
      handleFastForward,
      requestVersion: (self) => {
        const { input } = self.state;
        self.state.request = getObject(self, input.apiserver, target(input), repeated(input));
      },
      releaseLease: (self, event) => {
        assertEvent(event, 'request.succeeded');
        const { input } = self.state;
        const lease = releaseLease(event.body.object as Lease, self.now());
        self.state.request = replaceObject(self, input.apiserver, target(input), lease, repeated(input));
      },
      markLapsed: (self) => {
        self.state.isLapsed = true;
      },
      markFresh: (self) => {
        self.state.isLapsed = false;
      },
      planAttempt: (self) => {
        self.state.waitMs = self.state.input.retryPeriodMs * (1 + jitterFactor * self.random());
      },
      sendLeadershipAcquired,
      sendLeadershipLost,
    },
    guards: {
      // As client-go, it asks whom it last saw as the holder, not who holds the Lease by now.
      givesBack: ({ state: { input, observed } }) =>
        input.releasesOnCancel === true && observed?.spec?.holderIdentity === input.identity,
    },
    delays: {
      leaseDuration: (self) => (self.state.observed?.spec?.leaseDurationSeconds ?? 0) * 1000,
      jitteredRetryPeriod: (self) => self.state.waitMs,
      retryPeriod: (self) => self.state.input.retryPeriodMs,
      renewDeadline: (self) => self.state.input.renewDeadlineMs,
    },
  },
});

function target(input: LeaderElectionInput) {
  return { resource: 'leases.coordination.k8s.io', namespace: input.namespace, name: input.name };
}

/**
 * As in Kubernetes's components: a request for the Lease may take half the renew deadline, so that a second one fits.
 */
function options(input: LeaderElectionInput) {
  return { deadlineMs: Math.max(1000, input.renewDeadlineMs / 2) };
}

/** The options of a request that is tried once. TCP repeats what is lost, so the request is repeated too. */
function repeated(input: LeaderElectionInput) {
  const { deadlineMs } = options(input);
  return { deadlineMs, retryMs: 1000, retries: Math.floor(deadlineMs / 1000) };
}

function requestLease(self: LeaderElectionSelf): void {
  const { input } = self.state;
  self.state.request = getObject(self, input.apiserver, target(input), options(input));
}

function handleLease(self: LeaderElectionSelf, event: RequestSucceeded): void {
  const { state } = self;
  const lease = event.body.object as Lease;
  const { leftOut } = state;
  const renewTime = lease.spec?.renewTime;
  const isStale = leftOut !== undefined && renewTime !== undefined && fromRfc3339(renewTime) < leftOut.untilMs;
  const isNews = isStale ? leftOut.isNews : !isSameRecord(state.observed, lease);
  if (leftOut !== undefined) state.leftOut = undefined;
  state.observed = lease;
  if (isNews) {
    state.changedAtMs = self.now();
    self.raise({ type: 'lease.changed' });
  }
  const isLapsed = state.input.agesByWallClock ? isLapsedByWallClock(self, lease) : state.isLapsed && !isNews;
  const availability = checkLease(lease, state.input.identity, isLapsed);
  self.raise({ type: `lease.${availability}` });
}

/** A standby's reads have stood still, while the leader's renewals return at their phase. */
function handleFastForward(self: LeaderElectionSelf, { body }: FastForwardSwitched): void {
  const { state } = self;
  const { input, observed } = state;
  const agoMs = body.heartbeats?.[leaseKey(input.name, input.namespace)];
  if (agoMs === undefined || observed?.spec?.holderIdentity === input.identity) return;
  state.changedAtMs += body.skippedMs;
  state.leftOut = { untilMs: self.now(), isNews: self.now() - agoMs > state.changedAtMs };
}

/**
 * Measures the age of the Lease as Go programs did before Go 1.9. If the clock is set forward, the Lease looks expired.
 */
function isLapsedByWallClock(self: LeaderElectionSelf, { spec }: Lease): boolean {
  return self.now() - self.state.changedAtMs >= (spec?.leaseDurationSeconds ?? 0) * 1000;
}

function handleLeaseRefusal(self: LeaderElectionSelf, event: RequestRefused): void {
  const isMissing = reasonOf(event) === 'NotFound';
  if (isMissing) self.state.observed = undefined;
  self.raise({ type: isMissing ? 'lease.free' : 'attempt.failed' });
}

function writeLease(self: LeaderElectionSelf): void {
  const { state } = self;
  const { input, observed } = state;
  const lease = claimLease(observed, input, self.now());
  state.request =
    observed === undefined
      ? createObject(
          self,
          input.apiserver,
          { resource: target(input).resource, namespace: input.namespace },
          lease,
          options(input),
        )
      : replaceObject(self, input.apiserver, target(input), lease, options(input));
}

function confirmWrite(self: LeaderElectionSelf, event: RequestSucceeded): void {
  self.state.observed = event.body.object as Lease;
  self.raise({ type: 'lease.won' });
}

function cancelRequest(self: LeaderElectionSelf): void {
  if (self.state.request !== 0) self.forget(self.state.request);
  self.state.request = 0;
}

function sendLeadershipAcquired(self: LeaderElectionSelf): void {
  const transitions = self.state.observed?.spec?.leaseTransitions ?? 0;
  // Without a parent, as in a test, only the Lease shows the leader.
  if (self.parent !== '') self.send<LeadershipAcquired>(self.parent, 'leadership.acquired', { transitions });
  recordLeadershipEvent(self, 'became leader');
}

function sendLeadershipLost(self: LeaderElectionSelf): void {
  const reason = 'failed to renew lease: timed out waiting for the condition';
  if (self.parent !== '') self.send<LeadershipLost>(self.parent, 'leadership.lost', { reason });
  recordLeadershipEvent(self, 'stopped leading');
}

function recordLeadershipEvent(self: LeaderElectionSelf, change: string): void {
  const { input, observed, recorder } = self.state;
  if (observed === undefined) return;
  const message = `${input.identity} ${change}`;
  recordEvent(self, recorder, input.apiserver, {
    regarding: referenceTo(observed),
    type: 'Normal',
    reason: 'LeaderElection',
    message,
  });
}
