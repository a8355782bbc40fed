/** The node network's actor definition: subnet, pod addresses, forwarding table, and routes to other nodes. */

import { defineActor } from '../../../protocol/actor.ts';
import type { KubernetesList, RequestSucceeded } from '../../../protocol/messages/api.ts';
import type {
  EndpointsLocate,
  EndpointsLocated,
  RulesApplied,
  RulesApply,
  RulesFlushed,
  RulesRefused,
} from '../../../protocol/messages/forwarding-rules.ts';
import type { InformerChanged, InformerInput } from '../../../protocol/messages/informer.ts';
import type {
  AddressAllocate,
  AddressRefused,
  SubnetDescribe,
  SubnetDescribed,
} from '../../../protocol/messages/network.ts';
import type { Node } from '../../../protocol/objects.ts';
import { childAddress, clusterOf, nodeAddress } from '../../../protocol/subjects.ts';
import { listObjects } from '../../client-go/api-calls.ts';
import * as attachments from './attachments.ts';
import { forwardPacket, handleLostPacket, releaseConnection, sendDuePackets, transmitPacket } from './forwarding.ts';
import { parseSubnet } from './ipv4.ts';
import { findChainInUse, noteChains } from './leftover-chains.ts';
import { forwardLookup } from './lookups.ts';
import { machine } from './machine.ts';
import { handlePolicyChanges, watchPolicies } from './policy/watch-policies.ts';
import { nextHop } from './probe-hops.ts';
import { handleReflectors, reflectorInformer, watchReflectors } from './route-reflectors.ts';
import { routesOf } from './routes.ts';
import { applyRules } from './services.ts';
import { initialState, type NetworkSelf } from './state.ts';
import { deleteStaleFlows } from './udp-flows.ts';

/** The period in which kube-proxy checks whether its rules still exist (`--iptables-sync-period`). */
const canaryPeriodMs = 30_000;
/** How long packets wait for the list of nodes, or for kube-proxy, before the node goes on without. */
const lateAnswerMs = 100;

/** The network of a node: everything between a pod's network namespace and the other nodes. */
export const network = defineActor({
  kind: 'network',
  machine,
  initialState: initialState,
  nextHop,
  implementations: {
    actions: {
      restore: (self) => {
        attachments.restoreAttachments(self);
        self.state.subnet = parseSubnet(self.state.podCIDR);
      },
      watchNode,
      watchPolicies,
      watchReflectors,
      notifyProxy,
      handleChanges: (self, event: InformerChanged) => {
        if (event.from === reflectorInformer(self)) handleReflectors(self, event);
        else if (event.body.resource === 'nodes') handleNode(self, event);
        else handlePolicyChanges(self, event);
      },
      notifyRuntime: (self) => {
        const { podCIDR, input } = self.state;
        // The request is repeated in case the runtime is down. A runtime that starts later requests the subnet itself.
        const options = { deadlineMs: 600_000, retries: 119 };
        self.request<SubnetDescribed>(neighbour(self, input.node, 'runtime'), 'subnet.described', { podCIDR }, options);
      },
      describeSubnet: (self, event: SubnetDescribe) => {
        self.reply<SubnetDescribed>(event, 'subnet.described', { podCIDR: self.state.podCIDR });
      },
      refuseAddress: (self, event: AddressAllocate) => {
        self.reply<AddressRefused>(event, 'address.refused', { message: attachments.noSubnetMessage });
      },
      attachPod: attachments.attachPod,
      answerAddress: (self, event) => attachments.replyAddress(self, event.note),
      failAddress: (self, event) => attachments.refuseUnstoredAddress(self, event.note, event.body.message),
      detachPod: attachments.detachPod,
      handleLinkDown: attachments.handleLinkDown,
      openHostPort: attachments.openHostPort,
      closeHostPorts: attachments.closeHostPorts,
      bindAddresses: attachments.bindAddresses,
      applyRules: writeRules,
      forwardPacket,
      releaseConnection,
      handleLostPacket,
      sendDuePackets,
      forwardLookup,
      listNodes: (self) => {
        const body = { resource: 'nodes', resourceVersion: '0' };
        listObjects(self, self.state.input.apiserver, body, { deadlineMs: 10_000, retries: 1 });
      },
      storeRoutes,
      keepOldRoutes: (self) => {
        self.state.routesLearnedAt = self.monotonic();
      },
      locateEndpoints: (self) => {
        self.send<EndpointsLocate>(neighbour(self, self.state.input.node, 'kube-proxy'), 'endpoints.locate', undefined);
      },
      storeEndpointRoutes,
      sendWaitingPackets: (self) => {
        const packets = self.state.waiting;
        self.state.waiting = [];
        for (const packet of packets) transmitPacket(self, packet);
      },
    },
    guards: {
      hasSubnet: ({ state }) => state.subnet !== undefined,
      isOnHost: (_self, event: AddressAllocate) => event.body.hostNetwork,
      lacksEndpoints: ({ state }) => state.routes.endpoints === undefined,
      holdsNothing: ({ state }) => state.deadEnds?.dueMs === undefined,
      isWhole: (_self, event: RulesApply) => event.body.replace,
    },
    delays: {
      canaryPeriod: () => canaryPeriodMs,
      lateAnswer: () => lateAnswerMs,
      untilDue: (self) => Math.max(0, (self.state.deadEnds?.dueMs ?? 0) - self.monotonic()),
    },
  },
});

function neighbour(self: NetworkSelf, node: string, component: 'runtime' | 'kube-proxy' | 'network'): string {
  return nodeAddress(clusterOf(self.address), node, component);
}

function watchNode(self: NetworkSelf): void {
  const { node, apiserver } = self.state.input;
  const input: InformerInput = { resource: 'nodes', apiserver, fieldSelector: `metadata.name=${node}` };
  self.spawn(childAddress(self.address, 'informer', 'nodes'), 'informer', input);
}

/** Notifies kube-proxy that its rules are lost. This happens only after a restart, since the kernel holds the table. */
function notifyProxy(self: NetworkSelf): void {
  if (self.incarnation === 1) return;
  self.send<RulesFlushed>(neighbour(self, self.state.input.node, 'kube-proxy'), 'rules.flushed', undefined);
}

/** Writes the rules of kube-proxy: all of them, or none. */
function writeRules(self: NetworkSelf, event: RulesApply): void {
  const { state } = self;
  const { body } = event;
  // iptables-restore holds a lock, so writes happen in order. One that comes after a later one has timed out.
  if (event.seq > state.lastWrite) {
    noteChains(state, body.chains);
    const inUse = findChainInUse(state, body);
    if (inUse !== undefined) {
      const message = `a chain of ${inUse} cannot be deleted: a chain of another version of kube-proxy uses it`;
      self.reply<RulesRefused>(event, 'rules.refused', { message });
      return;
    }
    applyRules(state.services, body);
    const { flows } = state.connections;
    if (flows !== undefined && body.keepsFlows !== true) deleteStaleFlows(flows, body.set);
    state.lastWrite = event.seq;
  }
  self.reply<RulesApplied>(event, 'rules.applied', { count: state.services.ports.size });
}

function handleNode(self: NetworkSelf, { body }: InformerChanged): void {
  const { state } = self;
  for (const { type, object } of body.changes) {
    const podCIDR = (object as Node).spec?.podCIDR ?? '';
    const subnet = parseSubnet(podCIDR);
    // Living pods keep their addresses when the Node object is deleted.
    if (type === 'DELETED' || subnet === undefined || podCIDR === state.podCIDR) continue;
    if (state.subnet !== undefined) self.raise({ type: 'subnet.changed' });
    state.podCIDR = podCIDR;
    state.subnet = subnet;
    attachments.writeSubnet(self);
  }
}

function storeRoutes(self: NetworkSelf, event: RequestSucceeded): void {
  const { state } = self;
  const { items } = event.body.object as unknown as KubernetesList;
  state.routes = routesOf(clusterOf(self.address), items as readonly Node[]);
  state.neighbours.clear();
  state.routesLearnedAt = self.monotonic();
}

function storeEndpointRoutes(self: NetworkSelf, { body }: EndpointsLocated): void {
  const networks = [...body.nodes].map(([ip, node]) => [ip, neighbour(self, node, 'network')] as const);
  self.state.routes.endpoints = new Map(networks);
}
