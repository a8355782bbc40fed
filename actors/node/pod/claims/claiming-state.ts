/** The state of the pod worker's statechart in which drivers prepare the devices that the pod claims. */

import { isAbout } from '../../../../protocol/declare-names.ts';

/**
 * As the kubelet's DRA manager: it reads the claims, and lets each driver prepare its devices. After a failure nothing is
 * tried before the next regular sync of the pod.
 *
 *   reading ─► preparing ─► (the sandbox)
 *      └──────────┴─► failed ─ about a minute ─► reading
 */
export const claimingState = {
  initial: 'reading',
  on: {
    'claims.failed': '.failed',
    'claims.ready': [{ guard: 'hasSandbox', target: 'planning' }, { target: 'networking' }],
  },
  states: {
    reading: {
      entry: 'readClaims',
      on: {
        'request.succeeded': { guard: isAbout('claim'), actions: 'handleClaim' },
        'request.refused': { guard: isAbout('claim'), actions: 'handleClaimMissing' },
        'request.expired': { guard: isAbout('claim'), actions: 'handleClaimMissing' },
        'claims.known': 'preparing',
      },
    },
    preparing: {
      entry: 'prepareClaims',
      on: {
        'claims.prepared': { actions: 'handlePrepared' },
        'plugin.missing': { actions: 'handlePluginFailure' },
        'request.expired': { guard: isAbout('prepare'), actions: 'handlePluginFailure' },
      },
    },
    failed: {
      entry: 'recordClaimFailure',
      always: { guard: 'mustEnd', target: '#pod.life.terminating' },
      after: { resyncPeriod: 'reading' },
    },
  },
} as const;

/** The state in which the devices of a pod that has ended are given back. Its final status comes after that. */
export const releasingState = {
  initial: 'asking',
  states: {
    asking: {
      entry: 'releaseClaims',
      on: {
        'claim.unprepared': { actions: 'handleReleased' },
        'claims.released': '#pod.life.terminated',
        'plugin.missing': 'failed',
        'request.expired': { guard: isAbout('release'), target: 'failed' },
      },
    },
    failed: { after: { retryPeriod: 'asking' } },
  },
} as const;
