/** The region of the pod worker's statechart that keeps the pod's status in the API up to date. */

/** Accepts only replies to requests about the status. */
const isStatusReply = { type: 'isAbout', params: { what: 'status' } } as const;

/**
 * The kubelet's status manager for one pod, which sends one patch at a time:
 *
 *   clean ─ changed ─► patching ─ done ─► checking ─► clean, or what changed meanwhile: patching
 *     └─ somebody else wrote it ─► waiting ◄─ refused, or no answer
 */
export const statusRegion = {
  initial: 'clean',
  on: { 'pod.gone': '.closed' },
  states: {
    clean: {
      on: {
        'status.changed': { guard: 'isStatusOwed', target: 'patching' },
        'status.seen': [
          { guard: 'isStatusNew', target: 'patching' },
          { guard: 'isStatusOwed', target: 'waiting' },
        ],
      },
    },
    patching: {
      entry: 'sendStatus',
      on: {
        'request.succeeded': { guard: isStatusReply, actions: 'handleStatusPatched', target: 'checking' },
        'request.refused': { guard: isStatusReply, actions: 'handleStatusRefused', target: 'waiting' },
        'request.expired': { guard: isStatusReply, target: 'waiting' },
      },
    },
    /** More may have changed since the patch was sent. */
    checking: {
      always: [
        { guard: 'isStatusNew', target: 'patching' },
        { guard: 'isStatusOwed', target: 'waiting' },
        { target: 'clean' },
      ],
    },
    /** The status is written in the status manager's next round: somebody else changed it, or the patch failed. */
    waiting: { after: { statusRetry: 'retrying' } },
    retrying: { always: [{ guard: 'isStatusOwed', target: 'patching' }, { target: 'clean' }] },
    closed: { type: 'final' },
  },
} as const;
