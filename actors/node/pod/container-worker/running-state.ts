/** The state of a container worker's statechart in which the container runs, and can be resized. */

import { report } from './starting-state.ts';

const failed = { guard: 'answersUpdate', actions: 'handleUpdateFailure', target: 'failed' } as const;

/** steady ─ the pod was resized ─► updating ─► steady, or failed: tried again by a later sync */
export const runningState = {
  entry: report('running'),
  exit: 'cancelUpdate',
  initial: 'choosing',
  always: { guard: 'hasExited', actions: 'dropKill', target: 'exited' },
  on: {
    'container.terminate': { actions: 'takeStep', target: 'stopping' },
    'resources.changed': '.updating',
  },
  states: {
    choosing: { always: [{ guard: 'isUpdateOwed', target: 'updating' }, { target: 'steady' }] },
    steady: {},
    updating: {
      entry: 'requestUpdate',
      on: {
        'container.updated': { actions: 'finishUpdate', target: 'steady' },
        'cri.refused': failed,
        'request.expired': failed,
      },
    },
    failed: { after: { retryPeriod: 'updating' } },
  },
} as const;
