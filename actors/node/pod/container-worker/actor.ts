/** The container worker's actor definition: actions, guards and delays of its statechart. */

import { defineActor } from '../../../../protocol/actor.ts';
import { deepEqual } from '../../../../protocol/deep-equal.ts';
import type { ContainerCreated } from '../../../../protocol/messages/cri.ts';
import type { ContainerBegin, ContainerProbe, PodSync } from '../../../../protocol/messages/pod-worker.ts';
import { relistPeriodMs } from '../relist.ts';
import { containerResources } from './config/container-config.ts';
import * as image from './image.ts';
import { machine } from './machine.ts';
import { restoreFiles, updateVolumes } from './mounted-files.ts';
import * as next from './next-action.ts';
import * as ticks from './probe-ticks.ts';
import { type ProbeKind, probeOf, probeTimes } from './probes.ts';
import * as run from './probes-and-hooks.ts';
import { pullSecretsOf } from './pull-secrets.ts';
import * as resources from './resources.ts';
import {
  endStep,
  handleContainerChange,
  handleContainerStopped,
  handleRuntimeList,
  markLost,
  removeUnused,
  repeatReport,
  reportProgress,
  reportToPod,
} from './runtime-status.ts';
import * as start from './start.ts';
import { type ContainerWorkerSelf, initialState, specOf } from './state.ts';
import {
  handleHalt,
  hasPreStop,
  killLeftMs,
  mayEnd,
  recordStopFailure,
  requestKill,
  requestStop,
  startKill,
} from './stop.ts';

const probes: readonly ProbeKind[] = ['startup', 'liveness', 'readiness'];

const probeDelays = Object.fromEntries(
  probes.flatMap((kind) => [
    [`${kind}Delay`, (self: ContainerWorkerSelf) => ticks.firstTickLeftMs(self, kind)],
    [`${kind}Timeout`, ({ state }: ContainerWorkerSelf) => probeTimes(probeOf(specOf(state), kind)).timeoutMs],
    [`${kind}Period`, (self: ContainerWorkerSelf) => ticks.nextTickLeftMs(self, kind)],
  ]),
) as Record<`${ProbeKind}${'Delay' | 'Timeout' | 'Period'}`, (self: ContainerWorkerSelf) => number>;

/** The worker of one container of a pod: an attached child of the pod's worker. */
export const containerWorker = defineActor({
  kind: 'container-worker',
  machine,
  initialState: initialState,
  fastForward: {
    skips: {
      livenessPeriod: (self) => ticks.findRepetition(self, 'liveness'),
      readinessPeriod: (self) => ticks.findRepetition(self, 'readiness'),
    },
  },
  implementations: {
    actions: {
      begin,
      updateVolumes,
      handlePodSync: handlePodSync,
      handleContainerChange,
      handleRuntimeList,
      handleContainerStopped,
      markLost,
      removeUnused,
      reportProgress,
      reportToPod,
      takeStep: ({ state }) => {
        state.hasStep = true;
      },
      endStep,
      dropKill: ({ state }) => {
        state.kill = undefined;
      },
      recordExit: next.recordExit,
      decideNextAction: next.decideNextAction,
      showCrashLoop: next.showCrashLoop,
      beginAttempt: next.beginAttempt,
      requestImageStatus: image.requestImageStatus,
      decideImageAction: image.decideImageAction,
      readPullSecrets: image.readPullSecrets,
      handlePullSecret: image.handlePullSecret,
      pullImage: image.pullImage,
      handleImagePulled: image.handleImagePulled,
      handlePullFailure: image.handlePullFailure,
      showPullBackOff: image.showPullBackOff,
      finishImage: image.finishImage,
      readEnvironment: start.readEnvironment,
      handleSource: start.handleSource,
      handleSourceMissing: start.handleSourceMissing,
      handleServiceVariables: start.handleServiceVariables,
      handleFiles: start.handleFiles,
      requestCreate: start.requestCreate,
      recordCreated: start.recordCreated,
      requestStart: start.requestStart,
      recordStarted: start.recordStarted,
      recordStartError: start.recordStartError,
      handleStartFailure: start.handleStartFailure,
      showFailure: start.showFailure,
      adoptContainer: run.adoptContainer,
      startProbes: run.startProbes,
      stopProbes: run.stopProbes,
      cancelUpdate: resources.cancelUpdate,
      runPostStart: run.runPostStart,
      endPostStart: run.endPostStart,
      cancelHook: run.cancelHook,
      startTicks: ticks.startTicks,
      tryProbe: run.tryProbe,
      sendProbeRequest: run.sendProbeRequest,
      followRedirect: run.followRedirect,
      handleProbeResult: run.handleProbeResult,
      handleProbeTimeout: run.handleProbeTimeout,
      evaluateProbe: run.evaluateProbe,
      finishStartup: run.finishStartup,
      requestUpdate: resources.requestUpdate,
      finishUpdate: resources.finishUpdate,
      handleUpdateFailure: resources.handleUpdateFailure,
      runPreStop: run.runPreStop,
      endPreStop: run.endPreStop,
      handleHalt,
      startKill,
      requestStop,
      recordStopFailure,
    },
    guards: {
      mayRun: ({ state }) => state.latest?.state === 'running' || state.latest?.state === 'created',
      isStartError: (_, { body }: { body: { code: string } }) => body.code === 'StartError',
      hasExited: ({ state }) => state.latest?.state !== 'running' && !state.hook?.isAsleep,
      hasLaunchTime: (self, { body }: ContainerCreated) => launchLeftMs(self, body.launchMs) > 0,
      needsImage: ({ state }) => state.images.length > 0,
      hasPullSecrets: ({ state }) => pullSecretsOf(state.pod).length > 0,
      isHalted: (self) => isDown(self) && self.state.kill?.isHalt === true,
      isNotFound: (_self, event) => event.body.code === 'NotFound',
      isDown,
      isUpdateOwed: resources.isUpdateOwed,
      answersUpdate: (_self, { note }) => typeof note === 'object' && 'about' in note,
      mayEnd,
      hasPostStart: ({ state }) => specOf(state).lifecycle?.postStart !== undefined,
      hasPreStop,
      isProbeTriggered: (self) => self.state.triggeredMs === self.monotonic(),
      answersHook: ({ state }, event) => run.isReplyTo(event, state.hook?.flow),
      hasProbe: run.hasProbe,
      isShownRunning: (_self, { body }: ContainerProbe) => body.isRunning,
      isOfProbe: (_self, { note }) => typeof note === 'object' && 'flow' in note,
      isFinished: next.isFinished,
      answersProbe: ({ state }, event, { kind }: { kind: ProbeKind }) => run.isReplyTo(event, state.probes[kind]?.flow),
      acceptsProbe: run.acceptsProbe,
      redirectsProbe: run.redirectsProbe,
      isDecided: run.isDecided,
    },
    delays: {
      /** The time until the next sync shows a change: the period of the kubelet's PLEG. */
      syncPeriod: () => relistPeriodMs,
      /** As kubelet's backOffPeriod, with a jitter of up to a half: 10 to 15 s. */
      retryPeriod: (self) => 10_000 * (1 + self.state.jitter * 0.5),
      crashBackOff: next.crashLeftMs,
      pullBackOff: image.pullLeftMs,
      launchLeft: (self) => launchLeftMs(self, self.state.launchMs),
      hookLeft: (self) => Math.max(0, (self.state.hook?.untilMs ?? 0) - self.monotonic()),
      graceLeft: (self) => Math.max(0, Math.min(self.state.hook?.untilMs ?? 0, self.state.killAt) - self.monotonic()),
      /** containerd starts runc for each signal. */
      signalDelay: () => 10,
      killLeft: killLeftMs,
      ...probeDelays,
    },
  },
});

function launchLeftMs(self: ContainerWorkerSelf, launchMs = 0): number {
  return Math.max(0, self.state.probedSince + launchMs - self.monotonic());
}

function isDown({ state }: ContainerWorkerSelf): boolean {
  return state.latest?.state === 'exited' && !state.hook?.isAsleep;
}

function begin(self: ContainerWorkerSelf, event: ContainerBegin): void {
  const { state } = self;
  state.pod = event.body.pod;
  state.sandboxId = event.body.sandboxId;
  state.podIP = event.body.podIP;
  state.volumes = event.body.volumes;
  if (event.body.devices !== undefined) state.devices = event.body.devices;
  state.isInTurn = false;
  state.isAnew = event.body.isAnew === true;
  if (state.probedSince === 0) state.probedSince = self.monotonic() - (state.input.probedMs ?? 0);
  restoreFiles(self);
}

/** Handles a new version of the pod. A container whose image has changed is replaced, and one can be resized. */
function handlePodSync(self: ContainerWorkerSelf, event: PodSync): void {
  const { state } = self;
  const before = specOf(state);
  const ofPod = state.pod.spec;
  state.pod = event.body.pod;
  const now = specOf(state);
  // The image is part of the kubelet's GetBackoffKey, so a new one does not wait for the back-off of the old one.
  if (before.image !== now.image) {
    state.crash = undefined;
    self.raise({ type: 'image.changed' });
  }
  const isResized =
    !deepEqual(before.resources, now.resources) || !deepEqual(ofPod.resources, state.pod.spec.resources);
  // A container that is being created has the old resources, and gets the new ones when it runs.
  if (isResized) state.isResizing = true;
  if (state.latest?.state !== 'running') return;
  const { name, role } = state.input;
  // An init container that runs may finish with its old image.
  if (before.image !== now.image && role !== 'init') {
    requestKill(self, `Container ${name} definition changed, will be restarted`, true);
  } else if (isResized) {
    state.actuated ??= before.resources ?? {};
    repeatReport(self);
    if (resources.needsRestart(now, containerResources(now, state.pod.spec), containerResources(before, ofPod)))
      requestKill(self, `Container ${name} resize requires restart`, true);
    else self.raise({ type: 'resources.changed' });
  }
}
