/** The actor definition of a hollow node: actions, guards and delays of its statechart. */

import { defineActor } from '../../../protocol/actor.ts';
import { reportOmission } from '../../../protocol/assumptions.ts';
import { leaseKey } from '../../../protocol/fast-forward.ts';
import { describeHollow, fullNodeFix, hollowNodeKind } from '../../../protocol/hollow-nodes.ts';
import type { InformerChanged, InformerSynced } from '../../../protocol/messages/informer.ts';
import type { ShutdownProgress } from '../../../protocol/messages/node-shutdown.ts';
import type { ContainerFind, ContainerUnfound, NodePods, NodePodsGiven } from '../../../protocol/messages/streaming.ts';
import type { RenewalsShared } from '../../../protocol/messages/system.ts';
import type { Node, Pod } from '../../../protocol/objects.ts';
import { nodeOf } from '../../../protocol/subjects.ts';
import { earliestDeadline } from '../../client-go/deadline-heap.ts';
import { startInformer } from '../../client-go/informer/start-informer.ts';
import { leaseBackOffMs } from '../kubelet/heartbeat/lease.ts';
import * as lease from '../kubelet/heartbeat/lease-writer.ts';
import * as registration from '../kubelet/heartbeat/registration.ts';
import { removeImages, restoreImages, storeImage } from './images.ts';
import { machine } from './machine.ts';
import * as status from './node-report.ts';
import { handlePodChanges, handlePodWritten, killContainers, syncDuePods, syncWaitingPods } from './pods.ts';
import { msUntilRenewal } from './renewal-times.ts';
import { type HollowSelf, initialState, registrationEveryMs } from './state.ts';
import { replyStats } from './usage.ts';

/** A hollow node: one for each such machine, at the address of its kubelet. */
export const hollowNode = defineActor({
  kind: hollowNodeKind,
  machine,
  initialState,
  readings: {
    pods: (self) => listPods(self),
    shutdown: ({ boot, state }): ShutdownProgress => ({ boot, delayMs: 1000, isOver: state.isShutDown === true }),
  },
  fastForward: {
    renews: {
      delay: 'renewInterval',
      everyMs: (self) => lease.renewPeriodMs(self),
      writes: ({ state }, agoMs) => ({
        [leaseKey(state.input.node.name)]: agoMs,
        [`nodes/${state.input.node.name}`]: agoMs,
      }),
      sharing: {
        request: 'object.replace',
        reply: 'request.succeeded',
        isAllowed: ({ state }) => state.node !== undefined,
      },
    },
    isTold: true,
  },
  implementations: {
    actions: {
      begin,
      watchNode: (self) => watch(self, 'nodes', 'metadata.name'),
      watchPods: (self, { body }: InformerSynced) => {
        if (body.resource === 'nodes') watch(self, 'pods', 'spec.nodeName');
      },
      createNode: status.createNode,
      countFailedRegistration: registration.countFailedRegistration,
      getNode: registration.getNode,
      compareNode: (self, { body }) => {
        self.state.node = body.object as Node;
        registration.compareLabels(self, self.state.node);
      },
      updateNode: status.postLabelsAndStatus,
      storeRegisteredNode: (self, { body }) => {
        self.state.node = body.object as Node;
        self.raise({ type: 'node.registered' });
      },
      getLease: lease.getLease,
      handleLease: lease.handleLease,
      handleLeaseMissing: lease.handleLeaseMissing,
      createLease: lease.createLease,
      renewLease: lease.renewLease,
      storeRenewedLease: lease.storeRenewedLease,
      handleLeaseFailure: lease.handleLeaseFailure,
      storeSharedRenewals,
      postStatus: status.postStatus,
      recordPost: status.recordPost,
      handleChanges,
      syncDuePods,
      handlePodWritten,
      handleImage: (self, event) => {
        storeImage(self, event);
        syncWaitingPods(self);
      },
      removeImages,
      refuseContainer: (self, event: ContainerFind) => {
        const message = `${describeHollow(self.state.input.node.name)}: ${fullNodeFix}`;
        self.reply<ContainerUnfound>(event, 'container.unfound', { code: 400, message });
      },
      replyPods: (self, event: NodePods) =>
        self.reply<NodePodsGiven>(event, 'node.pods-given', { pods: listPods(self) }),
      replyStats,
      killContainers,
      shutDown,
    },
    guards: {
      isAbout: (_self, event, { what }) => event.note?.about === what,
      isAdopted: registration.isAlreadyRegistered,
      isRegistering: ({ state }) => state.input.config['register-node'],
      isAnythingDue: ({ state }) => (state.pods?.due.due.size ?? 0) > 0,
    },
    delays: {
      bootTime: bootTimeMs,
      registrationBackOff: registration.registrationBackOffMs,
      renewInterval: msUntilRenewal,
      leaseBackOff: ({ state }) => leaseBackOffMs(state.leaseTries),
      statusFrequency: status.msUntilPost,
      untilNextDue: (self) => {
        const { pods } = self.state;
        return Math.max(0, ((pods && earliestDeadline(pods.due)) ?? 0) - self.monotonic());
      },
    },
  },
});

/**
 * Returns the ms that a node waits for those that have started with it. Thousands that register in the same instant would
 * be refused. In a cluster that starts again from its data, all have to be back within the node controller's grace period.
 */
function bootTimeMs({ state, boot, incarnation }: HollowSelf): number {
  const everyMs = boot === 1 ? registrationEveryMs : registrationEveryMs / 8;
  return incarnation === 1 ? state.input.nodesAhead * everyMs : 0;
}

function begin(self: HollowSelf): void {
  self.state.jitter = self.random();
  self.state.startedMs = self.monotonic();
  if (self.incarnation > 1) restoreImages(self);
}

/** Watches the objects of a resource that have this node's name in a field. */
function watch(self: HollowSelf, resource: string, field: string): void {
  const { apiserver, node } = self.state.input;
  startInformer(self, { resource, apiserver, fieldSelector: `${field}=${node.name}`, isLongLived: true });
}

function handleChanges(self: HollowSelf, { body: { resource, changes } }: InformerChanged): void {
  const { state } = self;
  if (resource === 'pods') {
    handlePodChanges(self, changes);
    return;
  }
  const subnet = state.node?.spec?.podCIDR;
  for (const { type, object } of changes) state.node = type === 'DELETED' ? undefined : (object as Node);
  if (state.node?.spec?.podCIDR !== subnet) syncWaitingPods(self);
  self.raise({ type: 'status.changed' });
}

function storeSharedRenewals(self: HollowSelf, { body: { addresses } }: RenewalsShared): void {
  self.state.alsoRenews = addresses.map(nodeOf).join() || undefined;
  const text =
    'healthy hollow nodes share their renewals, so most of their Leases look expired to your own clients; kubelet.send-all-renewals sends them all';
  if (addresses.length > 0) reportOmission(self, { name: 'hollow-nodes', subject: 'renewals', text });
}

function listPods({ state }: Pick<HollowSelf, 'state'>): Pod[] {
  return [...(state.pods?.byUid.values() ?? [])].map(({ pod }) => pod);
}

function shutDown(self: HollowSelf): void {
  self.state.isShutDown = true;
  const text = 'the shutdown of a hollow node is simulated as a power cut';
  reportOmission(self, { name: 'hollow-nodes', subject: 'shutdown', text });
}
