/** The changes of manifests that operators make to help a workload. Runs decide which of them do, in `check` and in `why`. */

import type { CauseCode } from '../../../protocol/reasons/cause.ts';
import { addBudget, evictUnhealthy } from './budgets.ts';
import type { Change } from './changes.ts';
import type { Patient, Scenario } from './patient.ts';
import * as placement from './placement.ts';
import * as probes from './probes.ts';
import * as resources from './resources.ts';
import * as rollouts from './rollouts.ts';
import * as scaling from './scaling.ts';
import { delayStop, extendGrace } from './shutdown.ts';

/** A kind of change. */
export interface Remedy {
  /** The scenarios of a check in which it can make a difference. */
  readonly helps?: readonly Scenario[];
  /** The causes for which `why` tries it first, as `hasCause` matches them. */
  readonly answers?: RegExp;
  /** Whether it is good practice, so that `why` tries it for other causes too. */
  readonly isGeneral?: boolean;
  /** The causes for which it would only hide the symptom. */
  readonly hides?: RegExp;
  /** Whether it raises an amount, so that a greater `factor` may help where a smaller one does not. */
  readonly isGradual?: boolean;
  /** What to know before making it, which no run can show. */
  readonly caveat?: string;
  /** The trouble that it brings on other pods by design, as its caveat says. */
  readonly price?: CauseCode;
  /** Returns none where the workload has it already, or cannot have it. */
  changesFor(patient: Patient): Change[];
}

const orderly = ['rollout', 'pod', 'drain'] as const;
const overload = /^(cpu-limit|node-cpu|threads|connections|program) /;
const noRoom = /^(unschedulable|volume|admission) /;

/** Only the program can mend that. */
const blockedLoop = /^hung blocked/;

const table = {
  replicas: {
    helps: [...orderly, 'node', 'zone'],
    answers: /^(budget|no-endpoints|route|endpoints|node-down|hung|deleted) /,
    hides: /^(evicted|oom|exit) /,
    changesFor: scaling.addReplica,
  },
  capacity: { helps: ['load'], changesFor: scaling.addCapacity },
  strategy: { helps: ['rollout'], answers: /^deleted /, changesFor: rollouts.surgeFirst },
  readiness: { helps: orderly, answers: /^starting /, isGeneral: true, changesFor: probes.probeReadiness },
  onlyReady: { helps: [...orderly, 'node', 'zone'], isGeneral: true, changesFor: probes.serveOnlyReady },
  preStop: { helps: orderly, answers: /^(terminating SIG|endpoints )/, isGeneral: true, changesFor: delayStop },
  budget: { helps: ['drain'], answers: /^budget /, isGeneral: true, changesFor: addBudget },
  spread: { helps: ['node', 'zone'], answers: /^node-down /, isGeneral: true, changesFor: scaling.spreadPods },

  together: {
    answers: /^rollout held statefulset/,
    caveat: 'The field cannot be changed in a StatefulSet that exists.',
    changesFor: placement.startTogether,
  },
  priority: {
    answers: /^unschedulable /,
    caveat: 'Other pods then give way, and may find no room.',
    price: 'unschedulable',
    changesFor: placement.preferAgent,
  },
  affinity: {
    answers: /^route other pod/,
    caveat: 'Behind a proxy, all clients have its address.',
    changesFor: placement.keepClients,
  },

  stopOneFirst: {
    answers: noRoom,
    caveat: 'One pod fewer serves during a rollout.',
    changesFor: rollouts.stopOneFirst,
  },
  recreate: { answers: noRoom, caveat: 'No pod serves during a rollout.', changesFor: rollouts.recreateOnlyPod },
  rollingUpdate: {
    answers: /^(rollout|deleted) /,
    caveat: 'An old and a new pod must be able to run at once.',
    changesFor: rollouts.rollOut,
  },
  stopFewer: { isGeneral: true, changesFor: rollouts.stopFewer },
  settle: { answers: /^(exit|oom) /, isGradual: true, changesFor: rollouts.letPodsSettle },
  cachedImage: {
    answers: /^image /,
    caveat: 'A tag must then never be pushed twice.',
    changesFor: rollouts.useCachedImage,
  },
  noOverlap: {
    isGeneral: true,
    caveat: 'A run that is due meanwhile starts late, or not at all.',
    changesFor: rollouts.forbidOverlap,
  },
  replaceRun: {
    answers: /^(node-down|hung|replicas JobAlreadyActive) /,
    caveat: 'A Job that is only slow is stopped too.',
    changesFor: rollouts.replaceLastRun,
  },
  retries: { isGeneral: true, caveat: 'The Job must be safe to repeat.', changesFor: rollouts.retryJob },

  slowStart: {
    answers: /^probe (liveness initialDelaySeconds|startup failureThreshold)/,
    isGradual: true,
    changesFor: probes.allowSlowStart,
  },
  ownLiveness: { answers: /^probe liveness/, changesFor: probes.probeOnlyItself },
  probeTimeout: {
    answers: /^probe \w+ timeoutSeconds/,
    hides: blockedLoop,
    isGradual: true,
    changesFor: probes.waitForProbes,
  },
  probeThreshold: { answers: /^probe (liveness|readiness)/, hides: blockedLoop, changesFor: probes.forgiveOneFailure },
  quickProbe: { answers: /^(probe (delay|readiness)|endpoints stale|hung )/, changesFor: probes.probeSooner },
  grace: { answers: /^terminating SIGKILL/, isGradual: true, changesFor: extendGrace },

  memory: { answers: /^oom limit/, isGradual: true, changesFor: (one) => resources.raiseLimit('memory', one) },
  memoryRequest: { answers: /^(evicted |oom node)/, changesFor: resources.reserveMemory },
  scratch: { answers: /^evicted /, isGradual: true, changesFor: resources.raiseDiskLimits },
  cpu: {
    answers: /^(cpu-limit |probe liveness initialDelaySeconds)/,
    isGradual: true,
    changesFor: (one) => resources.raiseLimit('cpu', one),
  },
  cpuRequest: { answers: /^node-cpu /, isGradual: true, changesFor: resources.raiseCpuRequest },

  utilization: { answers: overload, isGeneral: true, changesFor: resources.requestCpuForAutoscaler },
  maximum: { answers: overload, isGeneral: true, isGradual: true, changesFor: scaling.raiseMaximum },
  ownReplicas: { isGeneral: true, changesFor: scaling.leaveToAutoscaler },
  scaleDown: { isGeneral: true, changesFor: scaling.scaleDownLater },
  scaleOut: { answers: overload, isGradual: true, changesFor: scaling.scaleOut },

  unhealthyPods: { answers: /^budget /, isGeneral: true, changesFor: evictUnhealthy },
  tolerations: {
    answers: /^node-(down|unready) /,
    caveat: 'A short loss of the network then moves pods too.',
    changesFor: scaling.leaveDeadNodes,
  },
} satisfies Record<string, Remedy>;

export type RemedyName = keyof typeof table;

/** All remedies, in the order in which a report lists them. */
export const remedies: Record<RemedyName, Remedy> = table;
export const remedyNames = Object.keys(remedies) as RemedyName[];

/** Returns whether a remedy can make a difference in a scenario of a check. */
export function helps(name: RemedyName, scenario: Scenario): boolean {
  return remedies[name].helps?.includes(scenario) === true;
}
