/** The pod worker's actor definition: actions, guards and delays of its statechart. */

import { defineActor } from '../../../protocol/actor.ts';
import type { NetworkChanged } from '../../../protocol/messages/pod-worker.ts';
import { handleStatusPatched, updateFromSource, updateMirror } from './api-updates.ts';
import * as claims from './claims/prepare-claims.ts';
import { deadlineCheckLeftMs, hasDeadline, isPastDeadline } from './deadline.ts';
import { findContainer } from './find-container.ts';
import { initialState } from './initial-state.ts';
import { machine } from './machine.ts';
import * as life from './pod-start.ts';
import * as end from './pod-termination.ts';
import { awaitsRelist, untilRelistMs } from './relist.ts';
import { handleResize } from './resize.ts';
import { getsAnotherSandbox } from './sandbox-loss.ts';
import type { PodWorkerSelf } from './state.ts';
import * as writer from './status/status-writer.ts';
import * as steps from './sync/container-steps.ts';
import { forwardContainer, handleContainerReport, observePod } from './sync/observation.ts';
import { attachTimeoutMs } from './volumes/attachment.ts';
import * as remount from './volumes/remount.ts';
import * as watches from './volumes/source-watches.ts';
import { measureVolume, replySize } from './volumes/volume-size.ts';

/** The retry period of kubelet's status manager. */
const statusRetryMs = 10_000;

/** The ms until the next attempt to stop a sandbox after a failure. */
const stopRetryMs = 1000;

/** The worker of a pod: an attached child of the kubelet. */
export const pod = defineActor({
  kind: 'pod',
  machine,
  initialState: initialState,
  implementations: {
    actions: {
      updateFromSource,
      updateMirror,
      forwardContainer,
      handleResize,
      measureVolume,
      replySize,
      handleTerminate: end.handleTerminate,
      handlePodDeleted: end.handlePodDeleted,
      handleSandboxChange: end.handleSandboxChange,
      handleRuntimeList: end.handleRuntimeList,
      handleContainerReport,
      classifyPod: life.classifyPod,
      readVolumeSources: life.readVolumeSources,
      handleSource: life.handleSource,
      mountVolumes: life.mountVolumes,
      completeMount: life.completeMount,
      recordMountFailure: life.recordMountFailure,
      setNetwork: ({ state }, event: NetworkChanged) => {
        state.network = event.body;
      },
      recordNetworkNotReady: life.recordNetworkNotReady,
      runSandbox: life.runSandbox,
      handleSandboxReady: life.handleSandboxReady,
      recordSandboxFailure: life.recordSandboxFailure,
      observePod,
      planSync: steps.planSync,
      killContainer: steps.killContainer,
      startContainer: steps.startContainer,
      recordSandboxChanged: end.recordSandboxChanged,
      haltAll: end.haltAll,
      haltForRestart: end.haltForRestart,
      resetContainers: end.resetContainers,
      haltSidecar: end.haltSidecar,
      stopSandbox: end.stopSandbox,
      endSandbox: end.endSandbox,
      resetSandbox: end.resetSandbox,
      forgetSandbox: end.forgetSandbox,
      startTermination: end.startTermination,
      recordTerminated: end.recordTerminated,
      deletePod: end.deletePod,
      handleDeletionRefused: end.handleDeletionRefused,
      removeSandboxes: end.removeSandboxes,
      handleSandboxRemoved: life.handleSandboxRemoved,
      leave: (self) => self.raise({ type: 'pod.gone' }),
      sendStatus: writer.sendStatus,
      handleStatusPatched,
      handleStatusRefused: writer.handleStatusRefused,
      findContainer,
      planRemount: remount.planRemount,
      remountVolumes: remount.remountVolumes,
      followSources: watches.followSources,
      handleSourceList: watches.handleSourceList,
      handleSourceChange: watches.handleSourceChange,
      loseSource: watches.loseSource,
      unfollowSources: watches.unfollowSources,
      updateDevices: claims.updateDevices,
      readClaims: claims.readClaims,
      handleClaim: claims.handleClaim,
      handleClaimMissing: claims.handleClaimMissing,
      prepareClaims: claims.prepareClaims,
      handlePrepared: claims.handlePrepared,
      handlePluginFailure: claims.handlePluginFailure,
      recordClaimFailure: claims.recordClaimFailure,
      releaseClaims: claims.releaseClaims,
      handleReleased: claims.handleReleased,
    },
    guards: {
      isAbout: (_self, event, { what }) => event.note?.about === what,
      isSandboxGone: ({ state }, event) => event.body.code === 'NotFound' || state.sandbox === undefined,
      areSourcesRead: life.areSourcesRead,
      isSyncDue: ({ state }) => state.isSyncDue,
      isEndRequested: end.isEndRequested,
      mustEnd,
      endsDuringLaunchTime: (self) =>
        mustEnd(self) && [...self.state.reports.values()].some(({ stage }) => stage === 'delayed'),
      needsVolumes: life.needsVolumes,
      isSandboxLost,
      getsAnotherSandbox: (self) => isSandboxLost(self) && getsAnotherSandbox(self.state.pod.spec, self.state.reports),
      restartsAll: steps.restartsAll,
      isComplete: ({ state }) => state.plan?.isComplete === true,
      hasKill: ({ state }) => state.plan?.kills[0] !== undefined,
      hasStart: ({ state }) => state.plan?.starts[0] !== undefined,
      awaitsRelist: ({ state }) => awaitsRelist(state.input.place),
      hasSandbox: ({ state }) => state.sandbox !== undefined,
      hasNetwork: life.hasNetwork,
      areContainersDown: end.areContainersDown,
      areAllDown: end.areAllDown,
      isVanished: ({ state }) => state.isVanished,
      mayDelete: end.mayDelete,
      isDeleted: ({ state }) => state.sandboxIds.size === 0,
      isCleared: end.isCleared,
      isReleased: (self) => end.isCleared(self) && !claims.holdsClaims(self),
      needsClaims: claims.needsClaims,
      isStatusOwed: writer.isStatusOutdated,
      isStatusNew: writer.isStatusNew,
      hasDeadline,
      isPastDeadline,
      hasChangingFiles: remount.hasChangingFiles,
    },
    delays: {
      cacheSync: () => life.cacheSyncMs,
      attachTimeout: () => attachTimeoutMs,
      mountBackOff: life.mountBackOffMs,
      stopRetry: () => stopRetryMs,
      retryPeriod: life.retryMs,
      statusRetry: () => statusRetryMs,
      nextRelist: (self) => untilRelistMs(self.state.input.place, self.monotonic()),
      cleanUp: end.untilCleanMs,
      remountPeriod: ({ state }) => state.remountMs,
      watchBackoff: ({ state }) => state.watchDelayMs,
      deadlineCheck: deadlineCheckLeftMs,
      resyncPeriod: claims.resyncMs,
    },
  },
});

function isSandboxLost({ state }: PodWorkerSelf): boolean {
  return state.sandbox?.state === 'not-ready';
}

function mustEnd(self: PodWorkerSelf): boolean {
  return end.isEndRequested(self) || isPastDeadline(self);
}
