/**
 * A candidate for leadership (client-go's leaderelection): of all candidates for a Lease, at most one leads.
 *
 *   standby ──────────────── lease.won ───────────────► leading
 *     lease:   lapsed ◄─ after its duration ── fresh      resting ◄── lease.won ── renewing
 *     attempt: asking ─► writing, waiting                    └─ retryPeriod ─► (updating, asking, writing, pausing)
 *        ▲                                                                                │ after renewDeadline
 *        └──────────── leadership.lost ◄──────────────── releasing (asking, writing) ◄────┘
 *
 * While a leader gives the Lease back, it still leads: client-go stops its component only afterwards.
 * `fresh` is measured by this machine's own timer, from the last observed change of the Lease (not from its renewTime).
 */

import { actions, delays, guards } from '../../../protocol/declare-names.ts';
import type { RequestRefused, RequestSucceeded } from '../../../protocol/messages/api.ts';
import type { FastForwardSwitched, RequestExpired } from '../../../protocol/messages/system.ts';
import { setup } from '../../../protocol/setup.ts';

type InternalEvent =
  /** The Lease has changed since it was last seen. */
  | { type: 'lease.changed' }
  /** The Lease may be taken (or does not exist), or another candidate holds it. */
  | { type: 'lease.free' }
  | { type: 'lease.held' }
  /** This candidate now holds the Lease. */
  | { type: 'lease.won' }
  | { type: 'attempt.failed' };

/** The statechart of a candidate. */
export const machine = setup({
  types: { events: {} as RequestSucceeded | RequestRefused | RequestExpired | FastForwardSwitched | InternalEvent },
  actions: actions(
    'begin',
    'requestLease',
    'handleLease',
    'handleLeaseRefusal',
    'writeLease',
    'confirmWrite',
    'cancelRequest',
    'handleFastForward',
    'requestVersion',
    'releaseLease',
    'markLapsed',
    'markFresh',
    'planAttempt',
    'sendLeadershipAcquired',
    'sendLeadershipLost',
  ),
  guards: guards('givesBack'),
  delays: delays('leaseDuration', 'jitteredRetryPeriod', 'retryPeriod', 'renewDeadline'),
}).createMachine({
  id: 'leader-election',
  initial: 'standby',
  on: { 'fast-forward.switched': { actions: 'handleFastForward' } },
  states: {
    standby: {
      entry: 'begin',
      type: 'parallel',
      on: { 'lease.won': 'leading' },
      states: {
        lease: {
          initial: 'lapsed',
          on: { 'lease.changed': '.fresh' },
          states: {
            lapsed: { entry: 'markLapsed' },
            fresh: { entry: 'markFresh', after: { leaseDuration: 'lapsed' } },
          },
        },
        attempt: {
          initial: 'asking',
          states: {
            asking: {
              entry: 'requestLease',
              exit: 'cancelRequest',
              on: {
                'request.succeeded': { actions: 'handleLease' },
                'request.refused': { actions: 'handleLeaseRefusal' },
                'request.expired': 'waiting',
                'lease.free': 'writing',
                'lease.held': 'waiting',
                'attempt.failed': 'waiting',
              },
            },
            writing: {
              entry: 'writeLease',
              exit: 'cancelRequest',
              on: {
                'request.succeeded': { actions: 'confirmWrite' },
                'request.refused': 'waiting',
                'request.expired': 'waiting',
              },
            },
            waiting: { entry: 'planAttempt', after: { jitteredRetryPeriod: 'asking' } },
          },
        },
      },
    },
    leading: {
      entry: 'sendLeadershipAcquired',
      exit: 'sendLeadershipLost',
      initial: 'resting',
      states: {
        resting: { after: { retryPeriod: 'renewing' } },
        renewing: {
          initial: 'updating',
          after: {
            renewDeadline: [{ guard: 'givesBack', target: 'releasing' }, { target: '#leader-election.standby' }],
          },
          on: { 'lease.won': 'resting' },
          states: {
            /** First updates the Lease without reading it: nobody else should have written since the last write. */
            updating: {
              entry: 'writeLease',
              exit: 'cancelRequest',
              on: {
                'request.succeeded': { actions: 'confirmWrite' },
                'request.refused': 'asking',
                'request.expired': 'asking',
              },
            },
            asking: {
              entry: 'requestLease',
              exit: 'cancelRequest',
              on: {
                'request.succeeded': { actions: 'handleLease' },
                'request.refused': { actions: 'handleLeaseRefusal' },
                'request.expired': 'pausing',
                'lease.free': 'writing',
                'lease.held': 'pausing',
                'attempt.failed': 'pausing',
              },
            },
            writing: {
              entry: 'writeLease',
              exit: 'cancelRequest',
              on: {
                'request.succeeded': { actions: 'confirmWrite' },
                'request.refused': 'pausing',
                'request.expired': 'pausing',
              },
            },
            pausing: { after: { retryPeriod: 'asking' } },
          },
        },
        /** Tries once to give the Lease back, so that another candidate need not wait until it has lapsed. */
        releasing: {
          initial: 'asking',
          after: { renewDeadline: '#leader-election.standby' },
          on: {
            'request.refused': '#leader-election.standby',
            'request.expired': '#leader-election.standby',
          },
          states: {
            asking: {
              entry: 'requestVersion',
              exit: 'cancelRequest',
              on: { 'request.succeeded': 'writing' },
            },
            writing: {
              entry: 'releaseLease',
              exit: 'cancelRequest',
              on: { 'request.succeeded': '#leader-election.standby' },
            },
          },
        },
      },
    },
  },
});
