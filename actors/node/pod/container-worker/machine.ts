/**
 * The worker of one container: it starts the container, probes it, restarts it by policy, and stops it.
 *
 *   idle ─ begin ─► deciding ─► starting ─────────────────────────────► running ── exited ──► deciding
 *                   │ │ ▲         inspecting ─► pulling ─► gathering ─►   │ (hook, and three probes side by side)
 *                   │ │ │         creating ─► launching                   │ a probe failed, the definition changed
 *      finished ◄───┘ │ │         (pullFailed, pullBackOff, failed:       ▼
 *                     ▼ │          blocked, and tried again)            stopping: hook ─► waiting ─► killing
 *                  backingOff (CrashLoopBackOff)                          │
 *                                                            halted ◄─────┘  container.halt, from any state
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
  ImageObtained,
  PodSync,
  ServiceVariablesGiven,
} from '../../../../protocol/messages/pod-worker.ts';
import type { RequestExpired } from '../../../../protocol/messages/system.ts';
import { setup } from '../../../../protocol/setup.ts';
import { probeRegion, stoppingReadiness } from './probe-region.ts';
import { resourcesRegion } from './resources-region.ts';
import { startingState } from './starting-state.ts';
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
  | { type: 'hook.passed' }
  /** The kubelet has seen that the container runs. */
  | { type: 'start.listed' }
  | { type: 'startup.passed' }
  /** The pod was resized, and the container can get its new resources while it runs. */
  | { type: 'resources.changed' }
  /** The container must be killed, and restarted if the policy allows. `kill` in the state has the reason. */
  | { type: 'container.kill' };

type Event =
  | ContainerBegin
  | ContainerHalt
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

const report = (stage: 'starting' | 'blocked' | 'running' | 'finished' | 'halted') =>
  ({ type: 'reportToPod', params: { stage } }) as const;

/** Handles any reply to a hook: success, failure or a timeout. */
const hookReplies = (target: string, actions: 'endPostStart' | 'endPreStop') =>
  Object.fromEntries(
    ['container.execed', 'cri.refused', 'request.expired', 'packet.forward'].map((type) => [
      type,
      { guard: 'answersHook' as const, actions, target },
    ]),
  );

/** Ignores a reply to the readiness probe, which another region handles. */
const isOfProbe = { guard: { type: 'answersProbe', params: { kind: 'readiness' } } } as const;

/** The steps that stop a running container. */
const stoppingRegion = {
  initial: 'choosing',
  on: {
    'container.halt': [
      { guard: 'isTurn', actions: 'handleHalt' },
      { actions: 'handleHalt', target: '.waiting' },
    ],
  },
  states: {
    choosing: { always: [{ guard: 'hasPreStop', target: 'hook' }, { target: 'waiting' }] },
    hook: {
      entry: 'runPreStop',
      exit: 'wake',
      on: hookReplies('waiting', 'endPreStop'),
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

export const machine = setup({
  types: { events: {} as Event },
  actions: actions(
    'begin',
    'updateVolumes',
    'handlePodSync',
    'handleContainerChange',
    'handleRuntimeList',
    'decideNextAction',
    'reportToPod',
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
    'startWatchingContainer',
    'runPostStart',
    'endPostStart',
    'wake',
    'endSleepHook',
    'reportUnlisted',
    'finishHook',
    'startTicks',
    'tryProbe',
    'sendProbeRequest',
    'followRedirect',
    'handleProbeResult',
    'handleProbeTimeout',
    'evaluateProbe',
    'finishProbe',
    'clearRun',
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
    'isTurn',
    'mayEnd',
    'hasPostStart',
    'awaitsRelist',
    'hasPreStop',
    'answersHook',
    'hasProbe',
    'isReadinessProbed',
    'acceptsProbe',
    'redirectsProbe',
    'answersProbe',
    'isDecided',
  ),
  delays: delays(
    'syncPeriod',
    'nextRelist',
    'retryPeriod',
    'crashBackOff',
    'pullBackOff',
    'launchLeft',
    'hookLeft',
    'graceLeft',
    'killLeft',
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
  initial: 'idle',
  on: {
    'pod.sync': { actions: 'handlePodSync' },
    'container.changed': { actions: 'handleContainerChange' },
    'runtime.listed': { actions: 'handleRuntimeList' },
    'container.created': { actions: 'removeUnused' },
    'container.begin': { actions: 'updateVolumes' },
    'container.halt': [
      { guard: 'mayRun', actions: 'handleHalt', target: '.stopping' },
      { actions: 'handleHalt', target: '.halted' },
    ],
  },
  states: {
    idle: { on: { 'container.begin': { actions: 'begin', target: 'deciding' } } },
    deciding: {
      entry: 'decideNextAction',
      on: {
        'move.start': 'starting',
        'move.adopt': 'running',
        'move.wait': 'backingOff',
        'move.finish': 'finished',
      },
    },
    backingOff: {
      initial: 'ended',
      on: { 'move.start': 'starting' },
      after: { crashBackOff: 'starting' },
      states: {
        /** The API shows how the container ended until the next sync. */
        ended: { entry: report('blocked'), after: { syncPeriod: 'crashLoop' } },
        crashLoop: { entry: ['showCrashLoop', report('blocked')] },
      },
    },
    starting: startingState,
    running: {
      entry: 'startWatchingContainer',
      exit: 'clearRun',
      type: 'parallel',
      always: { guard: 'hasExited', target: 'deciding' },
      on: { 'container.kill': 'stopping' },
      states: {
        hook: {
          initial: 'choosing',
          states: {
            choosing: { always: [{ guard: 'hasPostStart', target: 'running' }, { target: 'done' }] },
            running: {
              entry: 'runPostStart',
              exit: 'wake',
              on: hookReplies('ended', 'endPostStart'),
              after: { hookLeft: { actions: 'endSleepHook', target: 'ended' } },
            },
            ended: { on: { 'hook.passed': 'done' } },
            done: { always: [{ guard: 'awaitsRelist', target: 'unlisted' }, { target: 'passed' }] },
            /** The next container may start. The status and the probes wait for the kubelet's next list. */
            unlisted: { entry: 'reportUnlisted', after: { nextRelist: 'passed' } },
            passed: { entry: 'finishHook' },
          },
        },
        startup: probeRegion('startup', 'start.listed'),
        liveness: probeRegion('liveness', 'startup.passed'),
        readiness: probeRegion('readiness', 'startup.passed'),
        resources: resourcesRegion,
      },
    },
    stopping: {
      entry: 'startKill',
      exit: 'clearRun',
      type: 'parallel',
      always: [
        { guard: 'isHalted', target: 'halted' },
        { guard: 'isDown', target: 'deciding' },
      ],
      states: { end: stoppingRegion, readiness: stoppingReadiness },
    },
    finished: { entry: report('finished'), on: { 'container.begin': { actions: 'begin', target: 'deciding' } } },
    halted: { entry: report('halted'), on: { 'container.begin': { actions: 'begin', target: 'deciding' } } },
  },
});
