/** The state of the pod worker's statechart in which the pod is kept running, by one sync after the other. */

import { isAbout } from '../../../../protocol/declare-names.ts';
import { claimingState } from '../claims/claiming-state.ts';
import { mountingState } from '../volumes/mounting-state.ts';

const terminating = '#pod.life.terminating';

/** Only the states between two syncs have this transition: a deletion, an eviction or the deadline ends the pod. */
const endIfDue = { guard: 'mustEnd', target: terminating } as const;

const nextKill = { guard: 'hasKill', target: 'killing', reenter: true } as const;
const nextStart = { guard: 'hasStart', target: 'starting', reenter: true } as const;
const endSync = [{ guard: 'awaitsRelist', target: 'listing' }, { target: 'idle' }] as const;

/**
 * As the kubelet's `SyncPod`, a sync writes the status, makes a plan, and carries it out one step at a time. Whatever
 * happens meanwhile waits for the next sync, however long a pull, a hook or a grace period takes.
 *
 *   idle ─► observing ─► (mounting) ─► (claiming ─► networking ─► sandboxing) ─► planning ─► killing ─► starting ─┐
 *    ▲          │ └─ the pause container died ─► rebuilding ─► clearing ─┘           │      one container each    │
 *    │          └─ a rule restarts all containers ─► restarting ─┐                   │ nothing to do              │
 *    └───────────────────────────────────────────────────────────┴───────────────────┴───────────── (listing) ◄───┘
 */
export const activeState = {
  initial: 'observing',
  on: {
    'request.succeeded': { guard: isAbout('source'), actions: 'handleSource' },
    'request.refused': { guard: isAbout('source'), actions: 'handleSource' },
    'request.expired': { guard: isAbout('source'), actions: 'handleSource' },
  },
  states: {
    idle: { always: [endIfDue, { guard: 'isSyncDue', target: 'observing' }] },
    observing: {
      entry: 'observePod',
      always: [
        { guard: 'isPastDeadline', target: terminating },
        { guard: 'getsAnotherSandbox', target: 'rebuilding' },
        { guard: 'isSandboxLost', target: terminating },
        { guard: 'restartsAll', target: 'restarting' },
        { guard: 'needsVolumes', target: 'mounting' },
        { target: 'planning' },
      ],
    },
    mounting: mountingState,
    /** Devices come after volumes. */
    mounted: {
      always: [
        { guard: 'needsClaims', target: 'claiming' },
        { guard: 'hasSandbox', target: 'planning' },
        { target: 'networking' },
      ],
    },
    claiming: claimingState,
    networking: { entry: 'recordNetworkNotReady', always: [{ guard: 'hasNetwork', target: 'sandboxing' }, endIfDue] },
    sandboxing: {
      entry: 'runSandbox',
      on: {
        'sandbox.started': { actions: 'handleSandboxReady', target: 'planning' },
        'cri.refused': { guard: isAbout('run'), actions: 'recordSandboxFailure', target: 'sandboxFailed' },
        'request.expired': { guard: isAbout('run'), actions: 'recordSandboxFailure', target: 'sandboxFailed' },
      },
    },
    sandboxFailed: { always: endIfDue, after: { retryPeriod: 'sandboxing' } },
    planning: {
      entry: 'planSync',
      always: [{ guard: 'isComplete', target: terminating }, nextKill, nextStart, { target: 'idle' }],
    },
    /** A container gets its preStop hook and its grace period. */
    killing: { entry: 'killContainer', on: { 'step.done': [nextKill, nextStart, ...endSync] } },
    /** A container gets its image, is started, and runs its postStart hook. */
    starting: {
      entry: 'startContainer',
      // `launchMs` is no step of a real kubelet, and may stand for a start that never comes.
      always: { guard: 'endsDuringLaunchTime', target: terminating },
      on: { 'step.done': [nextStart, ...endSync] },
    },
    /** The next sync needs a list of the containers (PLEG) that is newer than this one's end. */
    listing: { after: { nextRelist: 'idle' } },
    /** All containers start anew, in the same sandbox. */
    restarting: {
      entry: 'haltForRestart',
      always: { guard: 'areAllDown', actions: 'resetContainers', target: 'idle' },
    },
    rebuilding: {
      entry: ['recordSandboxChanged', 'haltAll'],
      always: { guard: 'areAllDown', target: 'clearing' },
      on: { 'containers.changed': { actions: 'haltSidecar' } },
    },
    clearing: {
      entry: 'stopSandbox',
      on: {
        'sandbox.stopped': 'cleared',
        'cri.refused': [
          { guard: 'isSandboxGone', target: 'cleared' },
          { guard: isAbout('sandbox'), target: 'clearFailed' },
        ],
        'request.expired': { guard: isAbout('sandbox'), target: 'clearFailed' },
      },
    },
    clearFailed: { always: endIfDue, after: { stopRetry: 'clearing' } },
    cleared: { entry: 'resetSandbox', always: [{ guard: 'needsVolumes', target: 'mounting' }, { target: 'mounted' }] },
  },
} as const;
