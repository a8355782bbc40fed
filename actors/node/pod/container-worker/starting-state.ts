/** The state of a container worker's statechart in which the container is started. */

import type { ContainerStage } from '../../../../protocol/messages/pod-worker.ts';
import { isOfProbe } from './probe-region.ts';
import type { StartFailure } from './start.ts';

/** Returns the action that reports a stage to the pod's worker, and so ends a step of its sync. */
export const report = (stage: ContainerStage) => ({ type: 'reportToPod', params: { stage } }) as const;

const progress = (stage: ContainerStage) => ({ type: 'reportProgress', params: { stage } }) as const;
const startFailure = (reason: StartFailure) =>
  [isOfProbe, { actions: { type: 'handleStartFailure', params: { reason } } }] as const;
const pullFailure = [isOfProbe, { actions: 'handlePullFailure', target: 'pullFailed' }] as const;
const due = '#container-worker.life.due';
const newImage = { 'image.changed': due } as const;
const decided = { 'image.ready': 'imaged', 'image.missing': 'pulling' } as const;
const secretRead = { actions: 'handlePullSecret' } as const;

/**
 * The steps from the image to the process:
 *
 *   inspecting ─► (pulling) ─► gathering ─► creating ─► launching ─► running
 *                    │                         │           │
 *                    ▼                         ▼           ▼
 *   pullBackOff ◄─ pullFailed                failed: the sync goes on, and a later one tries again
 */
export const startingState = {
  entry: 'beginAttempt',
  initial: 'inspecting',
  on: { 'start.failed': '.failed' },
  states: {
    inspecting: {
      entry: 'requestImageStatus',
      on: {
        'image.described': [
          { guard: 'hasPullSecrets', actions: 'readPullSecrets', target: 'authenticating' },
          { actions: 'decideImageAction' },
        ],
        ...decided,
        'cri.refused': startFailure('ImageInspectError'),
        'request.expired': startFailure('ImageInspectError'),
      },
    },
    /** The pod's pull secrets are read before the decision. */
    authenticating: {
      on: { 'request.succeeded': secretRead, 'request.refused': secretRead, 'request.expired': secretRead, ...decided },
    },
    pulling: {
      entry: 'pullImage',
      on: {
        'image.obtained': { actions: 'handleImagePulled', target: 'imaged' },
        'cri.refused': pullFailure,
        'request.expired': pullFailure,
      },
    },
    /** An image is there. A container that mounts images as volumes needs several. */
    imaged: { entry: 'finishImage', always: [{ guard: 'needsImage', target: 'inspecting' }, { target: 'gathering' }] },
    pullFailed: { entry: report('blocked'), on: newImage, after: { syncPeriod: 'pullBackOff' } },
    pullBackOff: { entry: ['showPullBackOff', report('blocked')], on: newImage, after: { pullBackOff: due } },
    gathering: {
      entry: 'readEnvironment',
      on: {
        'request.succeeded': { actions: 'handleSource' },
        'request.refused': { actions: 'handleSourceMissing' },
        'request.expired': { actions: 'handleSourceMissing' },
        'variables.given': { actions: 'handleServiceVariables' },
        'volumes.listed': { actions: 'handleFiles' },
        'environment.ready': 'creating',
      },
    },
    creating: {
      entry: 'requestCreate',
      on: {
        'container.created': [
          { guard: 'hasLaunchTime', actions: 'recordCreated', target: 'delayed' },
          { actions: 'recordCreated', target: 'launching' },
        ],
        'cri.refused': startFailure('CreateContainerError'),
        'request.expired': startFailure('CreateContainerError'),
      },
    },
    /** The rest of its program's `launchMs` passes. */
    delayed: { entry: progress('delayed'), after: { launchLeft: { actions: progress('due'), target: 'launching' } } },
    launching: {
      entry: 'requestStart',
      on: {
        'container.started': [
          { guard: 'hasPostStart', actions: 'recordStarted', target: '#container-worker.life.postStart' },
          { guard: 'mayRun', actions: 'recordStarted', target: '#container-worker.life.running' },
          { actions: 'recordStarted', target: '#container-worker.life.exited' },
        ],
        'cri.refused': [
          { guard: 'isStartError', actions: 'recordStartError', target: '#container-worker.life.exited' },
          ...startFailure('RunContainerError'),
        ],
        'request.expired': startFailure('RunContainerError'),
      },
    },
    failed: { entry: ['showFailure', report('blocked')], on: newImage, after: { retryPeriod: due } },
  },
} as const;
