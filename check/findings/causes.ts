/** Finds the mechanism of a weak point, and what helps where no change of the manifests does. */

import { hostnameLabel } from '../../protocol/node-config.ts';
import type { Deployment, PodDisruptionBudget } from '../../protocol/objects.ts';
import type { Cause } from '../../protocol/reasons/cause.ts';
import { detailed, presentCauses } from '../../protocol/reasons/cause-words.ts';
import { listWords } from '../../protocol/text/lists.ts';
import type { ServiceCall } from '../../story/application/application.ts';
import { disksOf } from '../../story/application/play/disks.ts';
import { type Flow, isOptional } from '../../story/application/play/flows.ts';
import { lacksReadiness } from '../../story/application/play/guesses.ts';
import { balancerLagMs } from '../../story/application/play/pod-balancers.ts';
import type { DeployedWorkload } from '../../story/application/play/workloads.ts';
import { findPin, keepsData } from '../../story/application/remedies/choices.ts';
import { remedies } from '../../story/application/remedies/remedies.ts';
import { neededWaitOf } from '../../story/application/remedies/shutdown.ts';
import { isDeath } from '../report/dead-nodes.ts';
import type { Loss } from '../scenarios/losses.ts';
import type { PlayedScenario } from '../scenarios/scenario-player.ts';
import type { TestBed } from '../setup/test-bed.ts';
import { isCache } from './static-findings.ts';

/** A scenario that costs a workload's requests under the harsh guesses. */
export interface Weakness {
  readonly scenario: PlayedScenario;
  readonly workload: DeployedWorkload;
  readonly bed: TestBed;
  readonly kind: Loss | undefined;
  readonly harsh: Loss;
  /** Whether it does so under the kind guesses, too. */
  readonly isSure: boolean;
  /** The call on its way that may be optional. */
  readonly unsure: ServiceCall | undefined;
  /** What the same single pod costs when it is evicted. */
  readonly onEviction?: Weakness;
}

interface Diagnosis {
  readonly mechanism: readonly Cause[];
  readonly advice?: string;
}

/** Returns the causes of a weakness. Those that a trace can show too have the same words there. */
export function causeOf(weakness: Weakness): Diagnosis {
  const { scenario, workload, harsh } = weakness;
  const { name } = workload;
  const caller = harsh.flow?.call?.from ?? 'the load balancer';
  if (harsh.isStuck)
    return {
      mechanism: [
        detailed(presentCauses.keptConnection(caller, 'the dead pod'), ' until TCP gives up, after about 15 minutes'),
      ],
      advice: `The fix is in the code of ${caller}: turn on gRPC keepalive pings, and let ${name} accept them. Then add client: { keepalive: 10s } to this call in troupe-app.yaml.`,
    };
  if (scenario === 'slow')
    return {
      mechanism: [
        harsh.flow && isOptional(harsh.flow)
          ? { code: 'client', topic: 'patience', text: `${caller} waits for it longer than its own callers do` }
          : presentCauses.shortTimeout(caller),
      ],
      advice: `The fix is in the code or the settings of ${caller}: change the timeout of this call.`,
    };
  if (scenario === 'load')
    return {
      mechanism: [detailed(presentCauses.bottleneck('cpu-limit', name), ' until they time out')],
      advice: 'Raise its CPU limit, or make requests cheaper.',
    };
  if (harsh.isUnfinished) return causeOfLasting(weakness);
  if (harsh.wasEmpty && harsh.flow?.pods !== undefined && workload.replicas !== 1)
    return causeOfSelectedPod(harsh.flow);
  if (isDeath(scenario) && !harsh.wasEmpty)
    return {
      mechanism: [presentCauses.staleEndpoint('The dead pod')],
      advice: 'Let its callers use a Service that lists only ready pods.',
    };
  if (
    scenario === 'rollout' &&
    harsh.wasEmpty &&
    workload.replicas === 1 &&
    keepsData(workload, weakness.bed.checked.manifests)
  )
    return { mechanism: whyUnclean(weakness), advice: replicateStore };
  if (scenario === 'rollout' || !harsh.wasEmpty)
    return {
      mechanism: whyUnclean(weakness),
      ...(workload.main.lifecycle?.preStop && { advice: waitInHook(weakness) }),
    };
  if (workload.replicas === 1) return causeOfSinglePod(weakness);
  const sharing = weakness.bed.workloads.find(
    ({ name, budgets }) => name !== workload.name && budgets.some((one) => workload.budgets.includes(one)),
  );
  if (scenario === 'drain' && sharing !== undefined)
    return {
      mechanism: [
        {
          code: 'budget',
          topic: 'shared',
          text: `Its disruption budget also counts the pods of ${sharing.name}, so it lets all pods of ${workload.name} be evicted`,
        },
      ],
      advice: 'Give each workload a budget that selects only its own pods.',
    };
  if (scenario === 'drain')
    return {
      mechanism: [
        {
          code: 'budget',
          topic: 'weak',
          text: `${workload.budgets.length === 0 ? 'No disruption budget keeps' : 'Its disruption budget does not keep'} one of its pods running while the others move`,
        },
      ],
    };
  return {
    mechanism: [
      {
        code: 'replicas',
        topic: 'together',
        text: `All its pods run ${scenario === 'zone' ? 'in one zone' : 'on one node'}`,
      },
    ],
    advice: 'Relax the affinity that keeps them together.',
  };
}

const waitInHook = ({ workload, bed }: Weakness) =>
  `Let its preStop hook wait ${neededWaitOf(workload, bed.checked)} seconds. If it does so in a program of the image, which a check cannot see, accept the finding.`;

/** Says why pods do not take over from each other without a gap. */
function whyUnclean({ scenario, workload, harsh, bed }: Weakness): Cause[] {
  const { strategy } = (workload.manifest.object as Deployment).spec;
  const patient = { workload, deployed: bed.checked, troubles: new Set([scenario]) };
  const stopsFirst: Cause =
    strategy?.type === 'Recreate'
      ? presentCauses.oneAtATime('Its strategy Recreate')
      : { code: 'rollout', topic: 'gap', text: 'The last old pod stops before a new one is ready' };
  const reasons = [
    harsh.wasEmpty && stopsFirst,
    (lacksReadiness(workload) || remedies.onlyReady.changesFor(patient).length > 0) && presentCauses.earlyRequests,
    !harsh.wasEmpty && remedies.preStop.changesFor(patient).length > 0 && presentCauses.lateRequests,
  ].filter((reason) => reason !== false);
  if (reasons.length === 0) reasons.push(presentCauses.lateRequests);
  if (!harsh.wasEmpty && balancerLagMs(workload, bed.checked.application) > 0)
    reasons.push({
      code: 'route',
      topic: 'balancer',
      text: 'A cloud balancer sends requests straight to its pods, and is slow to drop one',
    });
  return reasons;
}

const replicateStore =
  'A second copy would not have its data. Use its own replication with failover, or a managed service, or accept the finding.';

const doWithoutCache =
  'The fix is in the code: let its callers do without the cache. Then mark the call as optional in troupe-app.yaml.';

function tolerationOf({ pod }: DeployedWorkload): Cause {
  const own = pod.spec.tolerations?.find(({ key }) => key === 'node.kubernetes.io/unreachable')?.tolerationSeconds;
  return detailed(presentCauses.tolerated('That pod'), `, for ${own === undefined ? '5 minutes' : `${own} seconds`}`);
}

const removeDeadNodes =
  'Have dead nodes deleted, or tainted with node.kubernetes.io/out-of-service. Most clouds do that once the machine is gone, but not while it hangs.';

function causeOfSinglePod({ workload, bed, scenario }: Weakness): Diagnosis {
  const { initialDelaySeconds = 0 } = workload.main.readinessProbe ?? {};
  const mechanism: Cause[] = [{ code: 'replicas', topic: 'one', text: 'It has only one pod' }];
  if (initialDelaySeconds >= 15)
    mechanism.push({
      code: 'probe',
      topic: 'delay',
      text: `Its readiness probe waits ${initialDelaySeconds} seconds, however quickly it starts`,
    });
  if (scenario === 'node') mechanism.push(tolerationOf(workload));
  const isStateful = keepsData(workload, bed.checked.manifests);
  return {
    mechanism,
    ...(isStateful && { advice: isCache(workload) ? doWithoutCache : replicateStore }),
  };
}

function causeOfSelectedPod({ service, pods = [] }: Flow): Diagnosis {
  const text = `The Service ${service} selects only ${listWords(pods)}, so no other replica takes over`;
  return {
    mechanism: [{ code: 'replicas', topic: 'selected', text }],
    advice: 'If any replica can answer, let the Service select them all. If not, accept the finding.',
  };
}

function causeOfLasting({ scenario, workload, harsh, bed }: Weakness): Diagnosis {
  const { kind } = workload.manifest.kind;
  const pin = findPin(workload);
  if (kind === 'Pod') return { mechanism: [presentCauses.barePod('It')], advice: 'Make it a Deployment.' };
  if (pin === hostnameLabel || (pin !== undefined && scenario === 'zone'))
    return {
      mechanism: [
        {
          code: 'unschedulable',
          topic: 'pinned',
          text: `It is tied to one ${pin === hostnameLabel ? 'node' : 'zone'}`,
        },
      ],
      advice: 'Remove that from its nodeName, nodeSelector or node affinity.',
    };
  const [disk] = disksOf(workload, bed.checked.manifests);
  if (kind !== 'StatefulSet' && scenario !== 'drain' && disk !== undefined)
    return isDeath(scenario)
      ? {
          mechanism: [
            {
              code: 'volume',
              topic: 'dead-node',
              text: 'Its disk stays attached to the dead node, so its new pod cannot start',
            },
          ],
          advice: removeDeadNodes,
        }
      : {
          mechanism: [
            {
              code: 'volume',
              topic: 'in-use',
              text: `Its new pod waits for the disk ${disk.object.metadata.name}, which the old one keeps until the new one is ready`,
            },
          ],
          advice: 'Use the strategy Recreate, or a StatefulSet.',
        };
  if (harsh.message !== undefined)
    return {
      mechanism: [{ code: 'starting', topic: 'blocked', text: `Its new pod does not start. ${harsh.message}` }],
      advice: `Relax the rule that keeps it from starting${scenario === 'rollout' ? ', or let the old pod go first with maxUnavailable: 1' : ''}.`,
    };
  if (scenario === 'drain') {
    const [budget] = workload.budgets.map(({ object }) => (object as PodDisruptionBudget).metadata.name);
    if (budget === undefined)
      return { mechanism: [{ code: 'starting', topic: 'moved', text: 'Its pods do not get ready on the new nodes' }] };
    return {
      mechanism: [detailed(presentCauses.strictBudget(budget), ', so a drain waits for ever')],
      advice:
        workload.replicas === 1
          ? 'It has only one pod. Give it a second if it can have one. Otherwise, let the budget allow an eviction, or move the pod by hand before each drain.'
          : 'Let the budget allow one eviction.',
    };
  }
  if (kind === 'StatefulSet' && isDeath(scenario))
    return {
      mechanism: [detailed(presentCauses.oneAtATime('Its StatefulSet'), ', which a dead node never confirms')],
      advice: removeDeadNodes,
    };
  return { mechanism: [presentCauses.notAdmitted('It')], advice: 'Leave room for one more pod in its ResourceQuota.' };
}
