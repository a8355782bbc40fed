/**
 * The worker of one container. It starts and stops the container only when the pod's worker orders that, and reports
 * all else for the pod's next sync:
 *
 *   idle ─ begin ─► deciding ─► starting ─► postStart ─► running ─ terminate ─► stopping
 *                    ▲   │         │ failed                 │                      │
 *              begin │   ▼         ▼                        ▼                      │
 *                    │  backingOff, or a retry            exited ◄─────────────────┘
 *                    │   ▼                                 │  └─► finished
 *                    └─ due ◄──────────────────────────────┘           halt: any state ─► (stopping) ─► halted
 *
 * In parallel, `probes` run for as long as the pod's status shows the container as running.
 */

import { actions, delays, guards } from '../../../../protocol/declare-names.ts';
import type { WithNote } from '../../../../protocol/message.ts';
import type { RequestRefused, RequestSucceeded } from '../../../../protocol/messages/api.ts';
import type { VolumesListed } from '../../../../protocol/messages/container.ts';
import type {
  ContainerChanged,
  ContainerCreated,
  ContainerExeced,
  ContainerStarted,
  ContainerStopped,
  ContainerUpdated,
  CriRefused,
  ImageDescribed,
  RuntimeListed,
} from '../../../../protocol/messages/cri.ts';
import type { PacketForward } from '../../../../protocol/messages/network.ts';
import type {
  ContainerBegin,
  ContainerHalt,
  ContainerProbe,
  ContainerRemount,
  ContainerTerminate,
  ImageObtained,
  PodSync,
  ServiceVariablesGiven,
} from '../../../../protocol/messages/pod-worker.ts';
import type { RequestExpired } from '../../../../protocol/messages/system.ts';
import { setup } from '../../../../protocol/setup.ts';
import { isOfProbe, probesRegion } from './probe-region.ts';
import { runningState } from './running-state.ts';
import { report, startingState } from './starting-state.ts';
import type { ContainerWorkerNote } from './state.ts';

type InternalEvent =
  | { type: 'move.start' }
  | { type: 'move.adopt' }
  | { type: 'move.wait' }
  | { type: 'move.finish' }
  | { type: 'image.ready' }
  | { type: 'image.missing' }
  | { type: 'environment.ready' }
  /** The container cannot be started now. `waiting` in the state has the reason. */
  | { type: 'start.failed' }
  | { type: 'hook.ended' }
  | { type: 'hook.failed' }
  | { type: 'startup.passed' }
  /** The pod was resized, and the container can get its new resources while it runs. */
  | { type: 'resources.changed' }
  /** The pod's spec has another image for the container. */
  | { type: 'image.changed' };

type Event =
  | ContainerBegin
  | ContainerTerminate
  | ContainerHalt
  | ContainerProbe
  | ContainerRemount
  | PodSync
  | ContainerChanged
  | RuntimeListed
  | ImageDescribed
  | ImageObtained
  | ServiceVariablesGiven
  | VolumesListed
  | ContainerCreated
  | ContainerStarted
  | ContainerStopped
  | PacketForward
  | WithNote<
      RequestSucceeded | RequestRefused | RequestExpired | ContainerUpdated | ContainerExeced | CriRefused,
      ContainerWorkerNote | undefined
    >
  | InternalEvent;

/** Handles any reply to a hook: success, failure or a timeout. */
function hookReplies<const Action extends 'endPostStart' | 'endPreStop'>(actions: Action) {
  const reply = { guard: 'answersHook', actions } as const;
  return { 'container.execed': reply, 'cri.refused': reply, 'request.expired': reply, 'packet.forward': reply };
}

/** The steps that stop a running container. Nothing shortens them once they have begun. */
const stoppingState = {
  entry: 'startKill',
  initial: 'choosing',
  always: [
    { guard: 'isHalted', target: 'halted' },
    { guard: 'isDown', target: 'exited' },
  ],
  on: { 'container.halt': { actions: 'handleHalt' } },
  states: {
    choosing: {
      always: [
        { guard: 'hasPreStop', target: 'hook' },
        { guard: 'isProbeTriggered', target: 'signalling' },
        { target: 'waiting' },
      ],
    },
    /** The first readiness probe, which the same sync has triggered, arrives before the runtime's signal. */
    signalling: { after: { signalDelay: 'waiting' } },
    hook: {
      entry: 'runPreStop',
      exit: 'cancelHook',
      on: { ...hookReplies('endPreStop'), 'hook.ended': 'waiting' },
      after: { graceLeft: 'waiting' },
    },
    /** A sidecar runs on as long as a container that may need it. */
    waiting: { always: { guard: 'mayEnd', target: 'killing' }, after: { killLeft: 'killing' } },
    killing: {
      entry: 'requestStop',
      on: {
        'container.stopped': { actions: 'handleContainerStopped' },
        'cri.refused': [isOfProbe, { guard: 'isNotFound', actions: 'markLost' }, { target: 'unanswered' }],
        'request.expired': [isOfProbe, { target: 'unanswered' }],
      },
    },
    /** The next sync begins anew, with the hook and the whole grace period. */
    unanswered: { entry: 'recordStopFailure', after: { retryPeriod: { actions: 'startKill', target: 'choosing' } } },
  },
} as const;

const begin = { actions: ['takeStep', 'begin'], target: 'deciding' } as const;

export const machine = setup({
  types: { events: {} as Event },
  actions: actions(
    'begin',
    'updateVolumes',
    'handlePodSync',
    'handleContainerChange',
    'handleRuntimeList',
    'decideNextAction',
    'recordExit',
    'reportToPod',
    'reportProgress',
    'showCrashLoop',
    'beginAttempt',
    'requestImageStatus',
    'decideImageAction',
    'readPullSecrets',
    'handlePullSecret',
    'pullImage',
    'handleImagePulled',
    'handlePullFailure',
    'showPullBackOff',
    'finishImage',
    'readEnvironment',
    'handleSource',
    'handleSourceMissing',
    'handleServiceVariables',
    'handleFiles',
    'requestCreate',
    'recordCreated',
    'requestStart',
    'recordStarted',
    'recordStartError',
    'handleStartFailure',
    'showFailure',
    'adoptContainer',
    'startProbes',
    'stopProbes',
    'runPostStart',
    'endPostStart',
    'cancelHook',
    'startTicks',
    'tryProbe',
    'sendProbeRequest',
    'followRedirect',
    'handleProbeResult',
    'handleProbeTimeout',
    'evaluateProbe',
    'finishStartup',
    'cancelUpdate',
    'takeStep',
    'endStep',
    'dropKill',
    'handleHalt',
    'startKill',
    'requestUpdate',
    'finishUpdate',
    'handleUpdateFailure',
    'runPreStop',
    'endPreStop',
    'requestStop',
    'recordStopFailure',
    'handleContainerStopped',
    'markLost',
    'removeUnused',
  ),
  guards: guards(
    'mayRun',
    'hasExited',
    'isStartError',
    'hasLaunchTime',
    'needsImage',
    'hasPullSecrets',
    'isHalted',
    'isNotFound',
    'isDown',
    'isUpdateOwed',
    'answersUpdate',
    'mayEnd',
    'hasPostStart',
    'hasPreStop',
    'isProbeTriggered',
    'answersHook',
    'hasProbe',
    'isShownRunning',
    'isOfProbe',
    'isFinished',
    'acceptsProbe',
    'redirectsProbe',
    'answersProbe',
    'isDecided',
  ),
  delays: delays(
    'syncPeriod',
    'retryPeriod',
    'crashBackOff',
    'pullBackOff',
    'launchLeft',
    'hookLeft',
    'graceLeft',
    'killLeft',
    'signalDelay',
    'startupDelay',
    'startupTimeout',
    'startupPeriod',
    'livenessDelay',
    'livenessTimeout',
    'livenessPeriod',
    'readinessDelay',
    'readinessTimeout',
    'readinessPeriod',
  ),
}).createMachine({
  id: 'container-worker',
  type: 'parallel',
  on: {
    'pod.sync': { actions: 'handlePodSync' },
    'container.changed': { actions: 'handleContainerChange' },
    'runtime.listed': { actions: 'handleRuntimeList' },
    'container.remount': { actions: 'updateVolumes' },
  },
  states: {
    life: {
      initial: 'idle',
      on: {
        'container.created': { actions: 'removeUnused' },
        // It has exited by itself since the sync began.
        'container.terminate': { actions: ['takeStep', 'endStep'] },
        'container.halt': [
          { guard: 'mayRun', actions: 'handleHalt', target: '.stopping' },
          { actions: 'handleHalt', target: '.halted' },
        ],
      },
      states: {
        idle: { on: { 'container.begin': begin } },
        due: { entry: report('due'), on: { 'container.begin': begin } },
        deciding: {
          entry: 'decideNextAction',
          on: {
            'move.start': 'starting',
            'move.adopt': { actions: 'adoptContainer', target: 'running' },
            'move.wait': 'backingOff',
            'move.finish': 'finished',
          },
        },
        backingOff: {
          initial: 'ended',
          on: { 'image.changed': 'due' },
          after: { crashBackOff: 'due' },
          states: {
            /** The API shows how the container ended until the next sync. */
            ended: { entry: report('blocked'), after: { syncPeriod: 'crashLoop' } },
            crashLoop: { entry: ['showCrashLoop', report('blocked')] },
          },
        },
        starting: startingState,
        /** The hook is part of the start, and so is the kill after its failure. */
        postStart: {
          entry: 'runPostStart',
          exit: 'cancelHook',
          always: { guard: 'hasExited', actions: 'dropKill', target: 'exited' },
          on: { ...hookReplies('endPostStart'), 'hook.ended': 'running', 'hook.failed': 'stopping' },
          after: {
            hookLeft: [
              { guard: 'mayRun', target: 'running' },
              { actions: 'dropKill', target: 'exited' },
            ],
          },
        },
        running: runningState,
        stopping: stoppingState,
        exited: { entry: 'recordExit', always: [{ guard: 'isFinished', target: 'finished' }, { target: 'due' }] },
        finished: { entry: report('finished'), on: { 'container.begin': begin } },
        halted: { entry: report('halted'), on: { 'container.begin': begin } },
      },
    },
    probes: probesRegion,
  },
});
