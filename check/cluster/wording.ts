/** Puts the problems of a cluster into words. */

import type { Pod } from '../../protocol/objects.ts';
import { withoutPreemption } from '../../protocol/reasons/scheduling-reason.ts';
import { doNotDisrupt } from '../../story/play/actions/tolerant-drain.ts';
import type { DrainBlocker } from '../../story/play/pod-history.ts';
import { zoneOfNode } from '../dump/copied-nodes.ts';
import { isUncountable, nameSome, titleOf } from '../dump/simulated-copy.ts';
import { wasPodReady } from '../dump/workloads.ts';
import { formatAbout } from '../output/cluster-sentences.ts';
import { budgetsFor } from './budgets.ts';
import type { TriedFixes } from './cluster-fixes.ts';
import type { ClusterProblem, ReadyGap } from './copy-run.ts';
import { readyPodsOf } from './needs.ts';
import { isManaged, isOfProvider, operatorOf } from './ownership.ts';
import { fitsAnotherNode, fitsQuotas, scalabilityOf, scalableAnnotation } from './second-replica.ts';
import { disksOf } from './workload-facts.ts';

/** Returns the cause in a few words: `its budget needs 3 of 3 pods`. */
export function causeOf(problem: ClusterProblem): string {
  const { code, blocker, gap, pending, cause, caveat } = problem;
  if (cause !== undefined) return cause;
  if (caveat?.asks === 'operator-budget') return 'an operator manages its budget';
  if (blocker?.deadline) return `deleted within ${blocker.deadline}, although ${describeProtection(blocker)}`;
  if (blocker !== undefined) return describeBlocker(problem, blocker);
  if (code === 'lost') return 'a bare pod, which nothing replaces';
  if (code === 'data') return 'its data is in an emptyDir';
  if (code !== 'no-room') return describeGap(problem, gap as ReadyGap);
  const lack = describeLack(problem);
  if (gap === undefined || (!gap.isLasting && !pending?.node)) return `${lack}; a pod stays Pending`;
  return `${lack}; ${gap.need.code === 'majority' ? 'no majority' : 'down'} ${describeLength(problem, gap)}`;
}

function describeProtection({ cause }: DrainBlocker): string {
  if (cause === 'annotation') return `it has ${doNotDisrupt}`;
  return cause === 'timeout' ? 'it needs longer' : 'its budget forbids that';
}

function describeBlocker(problem: ClusterProblem, { cause, budgets }: DrainBlocker): string {
  if (cause === 'bare') return 'a bare pod: it needs --force, and is then lost';
  if (cause === 'annotation') return `it has ${doNotDisrupt}`;
  if (cause === 'returns') return 'it tolerates the cordon, and comes back';
  if (cause === 'timeout') return "its pods do not leave within the drain's timeout";
  if (cause === 'overlap') return `its budgets ${nameSome(budgets.map(({ name }) => name))} overlap`;
  const { healthy = 0, desired = 0, expected = 0 } = budgets[0] ?? {};
  if (expected === 0 || budgetsFor(problem.run.rehearsal.copy, problem.workload).some(isUncountable))
    return 'its budget cannot count its pods';
  const needs = `its budget needs ${desired} of ${expected} pods`;
  if (desired >= expected) return needs;
  return problem.pending && problem.workload.pods.every(wasPodReady)
    ? `${needs}, and ${describeLack(problem)}`
    : `${needs}, with ${healthy} ready`;
}

function describeGap(problem: ClusterProblem, gap: ReadyGap): string {
  const { webhook, code, least } = gap.need;
  const count = readyPodsOf(gap.need).length;
  const length = describeLength(problem, gap);
  if (webhook) return `its webhook fails closed, ${webhook.locksItself ? 'and refuses its own new pods' : length}`;
  if (code === 'majority') return `fewer than ${least} of ${problem.workload.pods.length} pods ready, ${length}`;
  if (gap.need.only) return `${count === 1 ? 'the only pod' : `the ${count} pods`} that its Service selects, ${length}`;
  if (count === 1) return `${problem.workload.pods.length > 1 ? 'its only ready pod' : 'its only pod'}, ${length}`;
  return count === 2 ? `both its pods, ${length}` : `all its ${count} pods, ${length}`;
}

function describeLength({ run, pending }: ClusterProblem, { ms, isLasting, need }: ReadyGap): string {
  if (need.caveat === 'role') return 'until another takes over';
  if (!isLasting)
    return pending && !run.loss && run.rehearsal.copy.nodes.has(pending.node ?? '')
      ? 'until its node is back'
      : `for ${formatAbout(ms / 1000)}`;
  return run.loss === undefined ? 'from then on' : `until the ${run.loss.scenario} is back`;
}

/** Shortens the scheduler's message, which the explanation has in full. */
function describeLack({ run, workload, pending, places }: ClusterProblem): string {
  const { copy } = run.rehearsal;
  const message = withoutPreemption(pending?.unschedulable ?? '');
  const reaches = disksOf(copy, workload).map(({ reach }) => reach);
  const lacking = /Insufficient ([\w./-]*\w)/.exec(message)?.[1];
  const zone = zoneOfNode(copy.nodes.get(places[0] ?? ''));
  if (copy.nodes.size === 1) return 'there is no other node';
  if (reaches.includes('node')) return 'its volume is on that node';
  if (reaches.includes('zone') && zone) return `its disk is in zone ${zone}, where no other node fits`;
  if (lacking !== undefined) return `no node has enough ${lacking === 'cpu' ? 'CPU' : lacking}`;
  if (message.includes('Too many pods')) return 'the other nodes have too many pods';
  if (message.includes('anti-affinity')) return 'its anti-affinity leaves no node';
  if (message.includes('topology spread')) return 'its topology spread leaves no node';
  return message.includes('free ports') ? 'its host port is taken everywhere' : 'no other node matches it';
}

const events = { drain: 'Draining', node: 'Losing', zone: 'Losing the zone' } as const;

/** For a finding, and for a question. */
const verbs = {
  blocked: ['is blocked by', 'may be blocked by'],
  'no-room': ['leaves no room for', 'may leave no room for'],
  lost: ['deletes', 'may delete'],
  data: ['deletes the data of', 'may lose data of'],
  webhook: ['takes down', 'may take down'],
  down: ['takes down', 'may take down'],
  majority: ['breaks the majority of', 'may break the majority of'],
} as const;

/** Returns the headline and the explanation of a finding. */
export function describeProblem(problem: ClusterProblem): { headline: string; explanation: string } {
  const { code, workload, run, places, gap, pending, blocker } = problem;
  const event = `${problem.cause && run.story.name !== 'the drain' ? 'Upgrading' : events[run.loss?.scenario ?? 'drain']} ${nameSome(places)}`;
  const sentences = [
    blocker?.budgets[0] &&
      `The pod ${blocker.pod} has the budget ${nameSome(blocker.budgets.map(({ name }) => name))}.`,
    gap?.need.service && `The Service ${gap.need.service} has no ready pod then.`,
    gap?.need.webhook && `The API server then refuses all requests that the webhook ${gap.need.webhook.name} matches.`,
    problem.needsBadOrder && 'That happens if its nodes are drained one after the other, which nothing prevents.',
    code === 'majority' && 'That stops it if it needs a quorum.',
    gap?.isLasting &&
      run.loss &&
      workload.kind === 'StatefulSet' &&
      'A StatefulSet replaces a pod of a dead node only once that Node is deleted.',
    pending?.unschedulable && `The scheduler says: ${withoutPreemption(pending.unschedulable)}`,
  ];
  return {
    headline: `${event} ${verbs[code][problem.caveat ? 1 : 0]} ${titleOf(workload)}: ${causeOf(problem)}.`,
    explanation: sentences.filter(Boolean).join(' '),
  };
}

/** Says what to do about a problem that has no fix. */
export function adviceFor(problem: ClusterProblem, { failed }: TriedFixes): string {
  const { code, workload, blocker, run, gap, cause } = problem;
  const { copy } = run.rehearsal;
  const budgets = blocker === undefined ? [] : budgetsFor(copy, workload);
  if (code === 'data' && cause) return 'Move its data to volumes that outlive the machines, or back it up first.';
  if (blocker?.deadline) return "Let it finish first, or raise the NodePool's terminationGracePeriod.";
  if (blocker && failed.get(workload) === 'loses-data') return 'Make sure that its data is safe before you unblock it.';
  if (workload.kind === 'Pod') return 'Give it a controller, or delete it first.';
  if (code === 'data') return 'Give it a persistent volume.';
  if (blocker?.cause === 'overlap') return 'Keep one budget for its pods.';
  if (blocker?.cause === 'annotation') return 'Remove the annotation when the pod may go.';
  if (blocker?.cause === 'returns') return 'Remove its toleration of all taints.';
  if (blocker?.cause === 'timeout') return 'Let its budget allow more evictions at once, or drain the node first.';
  if (budgets.some((one) => operatorOf(copy, one)?.instances.length === 1))
    return 'Its operator has no other ready instance. Add one, or lift the budget through the operator.';
  if (budgets.some(isManaged)) return 'Its budget has an owner, which would undo a patch. Change it through that.';
  if (budgets.some(isUncountable)) return 'Give its budget a whole number as minAvailable.';
  if (blocker && !workload.pods.every(wasPodReady)) return 'Repair its unready pods first.';
  if (gap?.need.webhook?.locksItself) return 'Exempt its own namespace from the webhook.';
  if (copy.nodes.size === 1) return 'Add a second node, or plan for the downtime.';
  if (disksOf(copy, workload).some(({ reach }) => reach === 'node'))
    return 'Move its data off the node, or plan for the downtime.';
  if (failed.get(workload) === 'no-room' || code === 'no-room')
    return 'Add nodes that it can run on: no further pod fits on these.';
  if (isOfProvider(workload))
    return "It came with the cluster. See your provider's settings for it, or accept the finding.";
  if (gap?.need.only?.length === 1) return 'Let its Service select more than one pod, or plan for the downtime.';
  if (workload.pods.length > 1)
    return run.loss
      ? `Spread its pods over more ${run.loss.scenario}s.`
      : 'Let a budget allow exactly one eviction at a time.';
  if (scalabilityOf(copy, workload) !== 'no' && !fitsQuotas(copy, workload.pods[0] as Pod))
    return 'Its quota has no room for a second replica.';
  return askAboutReplica(problem) ?? 'Replicate it if it supports that, or plan for the downtime.';
}

/** Asks whether a single pod can have a second, where nothing says so. */
export function askAboutReplica({ run, workload }: ClusterProblem): string | undefined {
  const { copy } = run.rehearsal;
  const pod = workload.pods[0] as Pod;
  if (scalabilityOf(copy, workload) !== 'unknown' || !fitsQuotas(copy, pod)) return undefined;
  const room = fitsAnotherNode(copy, pod) ? 'A second would fit' : 'A second would need a new node';
  return `Can two of its pods run at once? ${room}. If they can, annotate it with ${scalableAnnotation}=true to try that.`;
}
