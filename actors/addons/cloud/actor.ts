/** The cloud's actor definition. */

import { defineActor } from '../../../protocol/actor.ts';
import type { CloudDone, NodeDeclared } from '../../../protocol/messages/cloud.ts';
import { cloudSubject, clusterOf } from '../../../protocol/subjects.ts';
import { earliestDeadline } from '../../client-go/deadline-heap.ts';
import {
  deleteBalancer,
  nextBalancerDue,
  replyTargets,
  setBalancer,
  setBalancerPods,
  tendBalancers,
} from './balancers/balancers.ts';
import { readBalancing } from './balancers/health.ts';
import { handleCheck } from './balancers/health-checks.ts';
import { handleLostCheck, handlePodAnswer } from './balancers/pod-checks.ts';
import { totalCost } from './costs.ts';
import { createDeviceClasses, endMachines, fillGroups, replyGroups, resizeGroup } from './groups.ts';
import { evictListed, interrupt } from './interruptions.ts';
import { machine } from './machine.ts';
import { startBooted } from './machines.ts';
import { deleteLeftNodes, handleNodes, handleRefusal, watchNodes } from './nodes.ts';
import { beginRepairs, handleHeartbeats } from './repairs.ts';
import { restoreMachines } from './saved-machines.ts';
import { type CloudState, initialState } from './state.ts';
import { addTrouble, answerCall, endTroubles } from './troubles.ts';
import { damageFile, listVolumes, writeVolume } from './volumes.ts';

/** The provider of the cluster's machines, outside the cluster. */
export const cloud = defineActor({
  kind: 'cloud',
  machine,
  initialState,
  readings: {
    cost: ({ state }, nowMs) => totalCost(state, nowMs),
    refusals: ({ state }) => state.refusalCount ?? 0,
    balancing: readBalancing,
  },
  implementations: {
    actions: {
      receiveRequests: (self) => self.subscribe(cloudSubject(clusterOf(self.address)), { queue: true }),
      restoreMachines,
      confirm: (self, event: NodeDeclared) => self.reply<CloudDone>(event, 'cloud.done', undefined),
      watchNodes,
      handleChanges: (self, event) => (event.body.resource === 'nodes' ? handleNodes : handleHeartbeats)(self, event),
      replyGroups,
      resizeGroup,
      endMachines,
      setBalancer,
      deleteBalancer,
      setBalancerPods,
      tendBalancers,
      handleCheck,
      handlePodAnswer,
      handleLostCheck,
      replyTargets,
      listVolumes,
      writeVolume,
      damageFile,
      startBooted,
      beginRepairs,
      fillGroups,
      createDeviceClasses,
      interrupt,
      evictListed,
      handleRefusal,
      deleteLeftNodes,
      answerCall,
      addTrouble,
      endTroubles,
    },
    guards: {
      isAwake: ({ state }) => state.input.isAwake === true || state.groups.size > 0,
      isNoBalancerLeft: ({ state }) => !state.balancers?.byService.size,
      isNothingBooting: ({ state }) => nextDue(state) === undefined,
      isNoNodeLeft: ({ state }) => state.left.size === 0,
    },
    delays: {
      untilNextBoot: (self) => Math.max(0, (nextDue(self.state) ?? 0) - self.monotonic()),
      untilBalancerDue: (self) => Math.max(0, nextBalancerDue(self.state) - self.monotonic()),
    },
  },
});

/** Returns when the next machine has booted, or something is to do about one that is taken back or replaced. */
function nextDue({ boots, interruptions, repairs }: CloudState): number | undefined {
  const heaps = repairs === undefined ? [boots, interruptions] : [boots, interruptions, repairs];
  const first = Math.min(...heaps.map((heap) => earliestDeadline(heap) ?? Number.POSITIVE_INFINITY));
  return first < Number.POSITIVE_INFINITY ? first : undefined;
}
