/**
 * A node's network: the kernel's tables, and the agent (flanneld, Open vSwitch) that connects the node to the others.
 *
 *   subnet:   ──► waiting ── the node object names its pod CIDR ──► leased ◄── another CIDR
 *
 *   rules:    ──► flushed ── kube-proxy writes the whole table ──► standing
 *
 *   routing:  ──► settled ── a packet finds no route, or an old one ──► learning ── nodes listed ──► settled
 *                                                                          └─ not listed ─► locating ─► settled
 *
 *   deadEnds: ──► idle ◄──► holding (SYNs that will come again, packets that wait for ARP)
 *
 * A real node watches all nodes, so it has their routes when the API servers fail. To save that work, this one lists them
 * when it needs a route. If the answer is late or missing, it takes the nodes of endpoints from its kube-proxy.
 */

import { actions, delays, guards } from '../../../protocol/declare-names.ts';
import type { WithNote } from '../../../protocol/message.ts';
import type { RequestRefused, RequestSucceeded } from '../../../protocol/messages/api.ts';
import type { EndpointsLocated, RulesApply } from '../../../protocol/messages/forwarding-rules.ts';
import type { InformerChanged } from '../../../protocol/messages/informer.ts';
import type {
  AddressAllocate,
  AddressesBind,
  AddressRelease,
  ConnectionRelease,
  HostPortClose,
  HostPortOpen,
  LinkLost,
  NameResolve,
  PacketForward,
  SubnetDescribe,
} from '../../../protocol/messages/network.ts';
import type { DiskFailed, DiskSynced, RequestExpired, SendFailed } from '../../../protocol/messages/system.ts';
import { setup } from '../../../protocol/setup.ts';
import type { AddressNote } from './state.ts';

type InternalEvent = { type: 'subnet.changed' } | { type: 'route.missed' } | { type: 'packet.held' };

const giveUp = ['keepOldRoutes', 'sendWaitingPackets'] as const;
const notListed = [
  { guard: 'lacksEndpoints', target: 'locating' },
  { target: 'settled', actions: giveUp },
] as const;

export const machine = setup({
  types: {
    events: {} as
      | AddressAllocate
      | AddressRelease
      | LinkLost
      | HostPortOpen
      | HostPortClose
      | AddressesBind
      | PacketForward
      | ConnectionRelease
      | SendFailed
      | EndpointsLocated
      | NameResolve
      | RulesApply
      | SubnetDescribe
      | InformerChanged
      | RequestSucceeded
      | RequestRefused
      | RequestExpired
      | WithNote<DiskSynced, AddressNote>
      | WithNote<DiskFailed, AddressNote | undefined>
      | InternalEvent,
  },
  actions: actions(
    'restore',
    'watchNode',
    'watchPolicies',
    'watchReflectors',
    'notifyProxy',
    'handleChanges',
    'notifyRuntime',
    'describeSubnet',
    'refuseAddress',
    'attachPod',
    'answerAddress',
    'failAddress',
    'detachPod',
    'handleLinkDown',
    'openHostPort',
    'closeHostPorts',
    'bindAddresses',
    'applyRules',
    'forwardPacket',
    'releaseConnection',
    'handleLostPacket',
    'forwardLookup',
    'listNodes',
    'storeRoutes',
    'keepOldRoutes',
    'locateEndpoints',
    'storeEndpointRoutes',
    'sendWaitingPackets',
    'sendDuePackets',
  ),
  guards: guards('hasSubnet', 'isOnHost', 'isWhole', 'lacksEndpoints', 'holdsNothing'),
  delays: delays('canaryPeriod', 'lateAnswer', 'untilDue'),
}).createMachine({
  id: 'network',
  type: 'parallel',
  entry: ['restore', 'watchNode', 'watchPolicies', 'watchReflectors'],
  on: {
    'packet.forward': { actions: 'forwardPacket' },
    'connection.release': { actions: 'releaseConnection' },
    'send.failed': { actions: 'handleLostPacket' },
    'name.resolve': { actions: 'forwardLookup' },
    'address.release': { actions: 'detachPod' },
    'link.lost': { actions: 'handleLinkDown' },
    'host-port.open': { actions: 'openHostPort' },
    'host-port.close': { actions: 'closeHostPorts' },
    'addresses.bind': { actions: 'bindAddresses' },
    'subnet.describe': { actions: 'describeSubnet' },
    'informer.changed': { actions: 'handleChanges' },
    'disk.synced': { actions: 'answerAddress' },
    'disk.failed': { actions: 'failAddress' },
  },
  states: {
    subnet: {
      initial: 'waiting',
      states: {
        waiting: {
          always: { guard: 'hasSubnet', target: 'leased' },
          on: {
            'address.allocate': [{ guard: 'isOnHost', actions: 'attachPod' }, { actions: 'refuseAddress' }],
          },
        },
        leased: {
          entry: 'notifyRuntime',
          on: {
            'subnet.changed': { actions: 'notifyRuntime' },
            'address.allocate': { actions: 'attachPod' },
          },
        },
      },
    },
    rules: {
      initial: 'flushed',
      states: {
        flushed: {
          entry: 'notifyProxy',
          after: { canaryPeriod: { target: 'flushed', reenter: true } },
          on: {
            'rules.apply': [{ guard: 'isWhole', target: 'standing', actions: 'applyRules' }, { actions: 'applyRules' }],
          },
        },
        standing: { on: { 'rules.apply': { actions: 'applyRules' } } },
      },
    },
    deadEnds: {
      initial: 'idle',
      states: {
        idle: { on: { 'packet.held': 'holding' } },
        holding: {
          always: { guard: 'holdsNothing', target: 'idle' },
          on: { 'packet.held': { target: 'holding', reenter: true } },
          after: { untilDue: { target: 'holding', reenter: true, actions: 'sendDuePackets' } },
        },
      },
    },
    routing: {
      initial: 'settled',
      states: {
        settled: { on: { 'route.missed': 'learning' } },
        learning: {
          entry: 'listNodes',
          after: { lateAnswer: { guard: 'lacksEndpoints', actions: 'locateEndpoints' } },
          on: {
            'endpoints.located': { actions: ['storeEndpointRoutes', 'sendWaitingPackets'] },
            'request.succeeded': { target: 'settled', actions: ['storeRoutes', 'sendWaitingPackets'] },
            'request.refused': [...notListed],
            'request.expired': [...notListed],
          },
        },
        locating: {
          entry: 'locateEndpoints',
          on: { 'endpoints.located': { target: 'settled', actions: ['storeEndpointRoutes', ...giveUp] } },
          after: { lateAnswer: { target: 'settled', actions: [...giveUp] } },
        },
      },
    },
  },
});
