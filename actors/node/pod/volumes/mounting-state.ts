/** The state of the pod worker's statechart in which a sync waits for the pod's volumes. */

/**
 * This is the only step of a sync that a deletion or an eviction cancels. A deadline is seen when the wait times out.
 *
 *   volumes   reading ─► (attaching) ─► mounted        the volume manager, with its own back-off
 *                └─► failed ─► reading
 *   sync      waiting ⇄ timedOut                       `WaitForAttachAndMount`
 */
export const mountingState = {
  type: 'parallel',
  always: { guard: 'isEndRequested', target: '#pod.life.terminating' },
  on: { 'volumes.ready': 'mounted' },
  states: {
    volumes: {
      initial: 'reading',
      states: {
        reading: {
          entry: 'readVolumeSources',
          after: { cacheSync: { actions: 'mountVolumes' } },
          on: {
            'sources.changed': { guard: 'areSourcesRead', actions: 'mountVolumes' },
            'volumes.failed': 'failed',
            'volumes.awaited': 'attaching',
          },
        },
        attaching: {
          after: { attachTimeout: 'attachFailed' },
          on: { 'volumes.attached': { actions: 'completeMount' } },
        },
        attachFailed: { after: { retryPeriod: 'reading' } },
        failed: { entry: 'recordMountFailure', after: { mountBackOff: 'reading' } },
      },
    },
    sync: {
      initial: 'waiting',
      states: {
        waiting: { after: { attachTimeout: 'timedOut' } },
        // The kubelet records no event when its wait times out (`!wait.Interrupted(err)` in `SyncPod`).
        timedOut: { always: { guard: 'mustEnd', target: '#pod.life.terminating' }, after: { retryPeriod: 'waiting' } },
      },
    },
  },
} as const;
