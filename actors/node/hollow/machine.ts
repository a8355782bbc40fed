/**
 * A hollow node: a kubelet without a container runtime, a network or kube-proxy. Its pods are only statuses.
 *
 *   registration  booting ─► looking (for its Node), and then as the kubelet's
 *   lease         as the kubelet's; the engine lets healthy nodes share their renewals
 *   report        posts the node's status:  resting ─ the API shows another one ─► posting ─► resting
 *   pods          plays its pods:           idle ⇄ waiting (for the next start, readiness or end of a container)
 */

import { actions, delays, guards, isAbout } from '../../../protocol/declare-names.ts';
import type { WithNote } from '../../../protocol/message.ts';
import type { RequestRefused, RequestSucceeded } from '../../../protocol/messages/api.ts';
import type { HollowKill } from '../../../protocol/messages/container.ts';
import type { InformerChanged, InformerSynced } from '../../../protocol/messages/informer.ts';
import type { NodeShutdown } from '../../../protocol/messages/node-shutdown.ts';
import type { ImageFetched, ImageUnavailable } from '../../../protocol/messages/registry.ts';
import type { ContainerFind, NodePods, NodeStats } from '../../../protocol/messages/streaming.ts';
import type { FastForwardSwitched, RenewalsShared, RequestExpired } from '../../../protocol/messages/system.ts';
import { setup } from '../../../protocol/setup.ts';
import { leaseRegion } from '../kubelet/heartbeat/lease-region.ts';
import { registrationRegion } from '../kubelet/heartbeat/registration-region.ts';
import type { ImagesRemove } from '../runtime/image-list.ts';
import type { HollowNote } from './state.ts';

type InternalEvent =
  | { type: 'node.registered' }
  | { type: 'node.differs' }
  | { type: 'lease.missing' }
  | { type: 'lease.failed' }
  /** The node's status may have to be posted. */
  | { type: 'status.changed' }
  /** The first deadline of the pods may have changed. */
  | { type: 'timer.moved' };

type Event =
  | InformerChanged
  | InformerSynced
  | ContainerFind
  | NodePods
  | NodeStats
  | HollowKill
  | NodeShutdown
  | ImagesRemove
  | RenewalsShared
  | FastForwardSwitched
  | WithNote<
      RequestSucceeded | RequestRefused | RequestExpired | ImageFetched | ImageUnavailable,
      HollowNote | undefined
    >
  | InternalEvent;

/** The statechart of a hollow node. */
export const machine = setup({
  types: { events: {} as Event },
  actions: actions(
    'begin',
    'watchNode',
    'watchPods',
    'createNode',
    'countFailedRegistration',
    'getNode',
    'compareNode',
    'updateNode',
    'storeRegisteredNode',
    'getLease',
    'handleLease',
    'handleLeaseMissing',
    'createLease',
    'renewLease',
    'storeRenewedLease',
    'handleLeaseFailure',
    'storeSharedRenewals',
    'postStatus',
    'recordPost',
    'handleChanges',
    'syncDuePods',
    'handlePodWritten',
    'handleImage',
    'removeImages',
    'refuseContainer',
    'replyPods',
    'replyStats',
    'killContainers',
    'shutDown',
  ),
  guards: guards('isAbout', 'isAdopted', 'isRegistering', 'isAnythingDue'),
  delays: delays('bootTime', 'registrationBackOff', 'renewInterval', 'leaseBackOff', 'statusFrequency', 'untilNextDue'),
}).createMachine({
  id: 'hollow-node',
  type: 'parallel',
  on: {
    'informer.changed': { actions: 'handleChanges' },
    'informer.synced': { actions: 'watchPods' },
    'renewals.shared': { actions: 'storeSharedRenewals' },
    'fast-forward.switched': {},
    'images.remove': { actions: 'removeImages' },
    'container.find': { actions: 'refuseContainer' },
    'node.stats': { actions: 'replyStats' },
    'containers.kill': { actions: 'killContainers' },
    'node.shutdown': { actions: 'shutDown' },
    'node.pods': { actions: 'replyPods' },
  },
  states: {
    registration: {
      initial: 'booting',
      states: {
        booting: { after: { bootTime: { actions: 'begin', target: 'looking' } } },
        // A read costs far less than a refused creation, and many of these Nodes exist already.
        looking: {
          entry: 'getNode',
          on: {
            ...registrationRegion.states.adopting.on,
            'request.refused': { guard: isAbout('node'), target: 'choosing' },
          },
        },
        ...registrationRegion.states,
      },
    },
    lease: leaseRegion,
    report: {
      initial: 'unregistered',
      states: {
        unregistered: { on: { 'node.registered': { actions: 'watchNode', target: 'resting' } } },
        resting: {
          after: { statusFrequency: 'posting' },
          on: { 'status.changed': { target: 'resting', reenter: true } },
        },
        posting: {
          entry: 'postStatus',
          on: {
            'request.succeeded': { guard: isAbout('status'), actions: 'recordPost', target: 'resting' },
            'request.refused': { guard: isAbout('status'), target: 'resting' },
            'request.expired': { guard: isAbout('status'), target: 'posting', reenter: true },
          },
        },
      },
    },
    pods: {
      initial: 'idle',
      on: {
        'timer.moved': [{ guard: 'isAnythingDue', target: '.waiting' }, '.idle'],
        'image.fetched': { actions: 'handleImage' },
        'image.unavailable': { actions: 'handleImage' },
        'request.succeeded': { guard: isAbout('pod'), actions: 'handlePodWritten' },
        'request.refused': { guard: isAbout('pod'), actions: 'handlePodWritten' },
        'request.expired': [
          { guard: isAbout('pod'), actions: 'handlePodWritten' },
          { guard: isAbout('image'), actions: 'handleImage' },
        ],
      },
      states: {
        idle: {},
        waiting: { after: { untilNextDue: { target: 'idle', actions: 'syncDuePods' } } },
      },
    },
  },
});
