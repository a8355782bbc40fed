/**
 * The cloud: it runs the machines of node groups, and one for each Node that somebody creates by the API for a machine.
 *
 *   nodes     asleep ── the first machine ──► watching
 *   boots     idle ── machine.ordered ──► waiting ── one has booted ──► waiting, or idle
 *   leftNodes none ── machine.left ──► monitoring ── every 5 s: deletes Nodes of ended machines ──► monitoring, or none
 *   balancers none ── balancer.changed ──► waiting ── something is due: a check, a change, an end ──► waiting, or none
 *
 * Nobody pays for a cloud that is not used: it watches Nodes only from its first machine on. With several hosts it does
 * from the start, since it may have moved here.
 */

import { actions, delays, guards } from '../../../protocol/declare-names.ts';
import type { WithNote } from '../../../protocol/message.ts';
import type { RequestSucceeded } from '../../../protocol/messages/api.ts';
import type {
  BalancerDelete,
  BalancerPods,
  BalancerSet,
  HostChecked,
  TargetsFind,
} from '../../../protocol/messages/balancers.ts';
import type {
  CloudCall,
  CloudFail,
  CloudRecover,
  GroupResize,
  GroupsList,
  MachineRefused,
  MachinesEnd,
  NodeDeclared,
} from '../../../protocol/messages/cloud.ts';
import type { FoldersRead, VolumeDamage, VolumeWrite } from '../../../protocol/messages/container.ts';
import type { InformerChanged, InformerSynced } from '../../../protocol/messages/informer.ts';
import type { PacketForward } from '../../../protocol/messages/network.ts';
import type { RequestExpired, SendFailed } from '../../../protocol/messages/system.ts';
import { setup } from '../../../protocol/setup.ts';
import type { CloudNote } from './state.ts';

type InternalEvent =
  | { type: 'machine.ordered' }
  /** A machine of a group has ended, and its Node is still there. */
  | { type: 'machine.left' }
  /** Something about load balancers may be due earlier than before. */
  | { type: 'balancer.changed' };

/** `cloud-node-lifecycle` looks after this time for Nodes whose machines are gone (--node-monitor-period). */
const monitorMs = 5_000;

export const machine = setup({
  types: {
    events: {} as
      | NodeDeclared
      | CloudCall
      | CloudFail
      | CloudRecover
      | GroupsList
      | GroupResize
      | MachinesEnd
      | MachineRefused
      | BalancerSet
      | BalancerDelete
      | BalancerPods
      | TargetsFind
      | PacketForward
      | SendFailed
      | FoldersRead
      | VolumeWrite
      | VolumeDamage
      | InformerChanged
      | InformerSynced
      | WithNote<HostChecked | RequestSucceeded | RequestExpired, CloudNote | undefined>
      | InternalEvent,
  },
  actions: actions(
    'receiveRequests',
    'restoreMachines',
    'confirm',
    'watchNodes',
    'handleChanges',
    'replyGroups',
    'resizeGroup',
    'endMachines',
    'setBalancer',
    'deleteBalancer',
    'setBalancerPods',
    'tendBalancers',
    'handleCheck',
    'handlePodAnswer',
    'handleLostCheck',
    'replyTargets',
    'listVolumes',
    'writeVolume',
    'damageFile',
    'startBooted',
    'beginRepairs',
    'fillGroups',
    'createDeviceClasses',
    'interrupt',
    'evictListed',
    'handleRefusal',
    'deleteLeftNodes',
    'answerCall',
    'addTrouble',
    'endTroubles',
  ),
  guards: guards('isAwake', 'isNothingBooting', 'isNoNodeLeft', 'isNoBalancerLeft'),
  delays: { ...delays('untilNextBoot', 'untilBalancerDue'), monitorPeriod: monitorMs },
}).createMachine({
  id: 'cloud',
  type: 'parallel',
  on: {
    'informer.changed': { actions: 'handleChanges' },
    'groups.list': { actions: 'replyGroups' },
    'group.resize': { actions: 'resizeGroup' },
    'machines.end': { actions: 'endMachines' },
    'folders.read': { actions: 'listVolumes' },
    'volume.write': { actions: 'writeVolume' },
    'volume.damage': { actions: 'damageFile' },
    'balancer.set': { actions: 'setBalancer' },
    'balancer.delete': { actions: 'deleteBalancer' },
    'balancer.pods': { actions: 'setBalancerPods' },
    'targets.find': { actions: 'replyTargets' },
    'host.checked': { actions: 'handleCheck' },
    'request.expired': { actions: 'handleCheck' },
    'packet.forward': { actions: 'handlePodAnswer' },
    'send.failed': { actions: 'handleLostCheck' },
    'machine.refused': { actions: 'handleRefusal' },
    'cloud.call': { actions: 'answerCall' },
    'cloud.fail': { actions: 'addTrouble' },
    'cloud.recover': { actions: 'endTroubles' },
  },
  states: {
    nodes: {
      initial: 'asleep',
      states: {
        asleep: {
          entry: ['receiveRequests', 'restoreMachines'],
          always: { guard: 'isAwake', target: 'watching' },
          on: { 'node.declared': { target: 'watching', actions: 'confirm' }, 'machine.ordered': 'watching' },
        },
        watching: {
          entry: 'watchNodes',
          on: {
            'node.declared': { actions: 'confirm' },
            'informer.synced': { actions: ['fillGroups', 'createDeviceClasses'] },
            'request.succeeded': { actions: 'evictListed' },
          },
        },
      },
    },
    boots: {
      initial: 'idle',
      states: {
        idle: { on: { 'machine.ordered': 'waiting' } },
        waiting: {
          always: { guard: 'isNothingBooting', target: 'idle' },
          on: { 'machine.ordered': { target: 'waiting', reenter: true } },
          after: {
            untilNextBoot: { target: 'waiting', reenter: true, actions: ['startBooted', 'beginRepairs', 'interrupt'] },
          },
        },
      },
    },
    leftNodes: {
      initial: 'none',
      states: {
        none: { on: { 'machine.left': 'monitoring' } },
        monitoring: {
          always: { guard: 'isNoNodeLeft', target: 'none' },
          after: { monitorPeriod: { target: 'monitoring', reenter: true, actions: 'deleteLeftNodes' } },
        },
      },
    },
    balancers: {
      initial: 'none',
      states: {
        none: { on: { 'balancer.changed': 'waiting' } },
        waiting: {
          always: { guard: 'isNoBalancerLeft', target: 'none' },
          on: { 'balancer.changed': { target: 'waiting', reenter: true } },
          after: { untilBalancerDue: { target: 'waiting', reenter: true, actions: 'tendBalancers' } },
        },
      },
    },
  },
});
