/** The state of the pod worker's statechart in which nothing of the pod runs any more. */

import { isAbout } from '../../../protocol/declare-names.ts';

/**
 * The final status is written, the object is deleted if that was requested, and the rest on the node is removed. The
 * kubelet deletes the object only after it has seen in its next list of containers (PLEG) that nothing runs, and once the
 * volumes are unmounted:
 *
 *   listing ─► settling ─► deleting ─► deleted ─► removing ─► gone
 *                 ▲  └─────── gone from the API ─────┘▲
 *                 └─ unanswered ◄─ refused            │
 *                          └──── gone from the API ───┘
 */
export const terminatedState = {
  entry: 'recordTerminated',
  initial: 'listing',
  states: {
    listing: {
      always: { guard: 'isVanished', target: 'removing' },
      after: { cleanUp: 'settling' },
    },
    settling: {
      always: [
        { guard: 'isVanished', target: 'removing' },
        { guard: 'mayDelete', target: 'deleting' },
      ],
    },
    deleting: {
      entry: 'deletePod',
      always: { guard: 'isVanished', target: 'removing' },
      on: {
        'request.succeeded': { guard: isAbout('delete'), target: 'deleted' },
        'request.refused': { guard: isAbout('delete'), actions: 'handleDeletionRefused', target: 'unanswered' },
        'request.expired': { guard: isAbout('delete'), target: 'unanswered' },
      },
    },
    unanswered: {
      always: { guard: 'isVanished', target: 'removing' },
      after: { statusRetry: 'settling' },
    },
    /** The API server has accepted the deletion. Finalizers may still keep the object. */
    deleted: { always: { guard: 'isVanished', target: 'removing' } },
    removing: {
      entry: 'removeSandboxes',
      always: { guard: 'isDeleted', target: '#pod.life.gone' },
      on: {
        'sandbox.removed': { actions: 'handleSandboxRemoved' },
        'cri.refused': { guard: isAbout('removal'), actions: 'handleSandboxRemoved' },
        'request.expired': { guard: isAbout('removal'), actions: 'handleSandboxRemoved' },
      },
    },
  },
} as const;
