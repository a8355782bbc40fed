/** The state of a container worker's statechart in which the container is started. */

import type { StartFailure } from './start.ts';

const startFailure = (reason: StartFailure) =>
  ({ actions: { type: 'handleStartFailure', params: { reason } } }) as const;
const report = (stage: 'starting' | 'blocked') => ({ type: 'reportToPod', params: { stage } }) as const;
const decided = { 'image.ready': 'imaged', 'image.missing': 'pulling' } as const;
const secretRead = { actions: 'handlePullSecret' } as const;

/**
 * The steps from the image to the process:
 *
 *   inspecting ─► (pulling) ─► gathering ─► creating ─► launching ─► running
 *        ▲           │                         │           │
 *        │           ▼                         ▼           ▼
 *   pullBackOff ◄─ pullFailed                failed: tried again by the next sync
 */
export const startingState = {
  entry: ['beginAttempt', report('starting')],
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
        'cri.refused': { actions: 'handlePullFailure', target: 'pullFailed' },
        'request.expired': { actions: 'handlePullFailure', target: 'pullFailed' },
      },
    },
    /** An image is there. A container that mounts images as volumes needs several. */
    imaged: { entry: 'finishImage', always: [{ guard: 'needsImage', target: 'inspecting' }, { target: 'gathering' }] },
    pullFailed: { entry: report('blocked'), after: { syncPeriod: 'pullBackOff' } },
    pullBackOff: { entry: ['showPullBackOff', report('blocked')], after: { pullBackOff: 'inspecting' } },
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
    delayed: { after: { launchLeft: 'launching' } },
    launching: {
      entry: 'requestStart',
      on: {
        'container.started': { actions: 'recordStarted', target: '#container-worker.running' },
        'cri.refused': [
          { guard: 'isStartError', actions: 'recordStartError', target: '#container-worker.deciding' },
          startFailure('RunContainerError'),
        ],
        'request.expired': startFailure('RunContainerError'),
      },
    },
    failed: { entry: ['showFailure', report('blocked')], after: { retryPeriod: '#container-worker.deciding' } },
  },
} as const;
