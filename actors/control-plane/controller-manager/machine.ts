/**
 * The statechart of kube-controller-manager, which runs the controllers while it is the leader.
 *
 *   ──► standby ─── leadership.acquired ───► leading
 *          ▲                                    │
 *          └─ after restartDelay ── exited ◄────┘ leadership.lost (stops all)
 *
 * As in Kubernetes, a process that loses the leadership exits and is restarted: it starts the controllers again from an
 * empty state.
 */

import { actions, delays, guards } from '../../../protocol/declare-names.ts';
import type { HealthCheck } from '../../../protocol/messages/health.ts';
import type { LeadershipAcquired, LeadershipLost } from '../../../protocol/messages/informer.ts';
import { setup } from '../../../protocol/setup.ts';
import type { ControllersNeeded } from './controller/on-demand-controllers.ts';

export const machine = setup({
  types: { events: {} as HealthCheck | LeadershipAcquired | LeadershipLost | ControllersNeeded },
  actions: actions('standForElection', 'startControllers', 'startOnDemand', 'stopChildren', 'reportHealth'),
  guards: guards('leadsAlone'),
  delays: delays('restartDelay'),
}).createMachine({
  id: 'kube-controller-manager',
  initial: 'standby',
  on: { 'health.check': { actions: 'reportHealth' } },
  states: {
    standby: {
      entry: 'standForElection',
      always: { guard: 'leadsAlone', target: 'leading' },
      on: { 'leadership.acquired': 'leading' },
    },
    leading: {
      entry: 'startControllers',
      exit: 'stopChildren',
      on: { 'leadership.lost': 'exited', 'controllers.needed': { actions: 'startOnDemand' } },
    },
    /** A process that has ended answers nothing. */
    exited: { on: { 'health.check': {} }, after: { restartDelay: 'standby' } },
  },
});
