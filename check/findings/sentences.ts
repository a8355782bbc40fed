/** Says what a weak point costs, what is open about it, and what its fix has done. */

import { disksOf, isSurelyAttached } from '../../story/application/play/disks.ts';
import { isOptional } from '../../story/application/play/flows.ts';
import { lacksReadiness, launchMsOf, startMsOf } from '../../story/application/play/guesses.ts';
import { balancerLagMs } from '../../story/application/play/pod-balancers.ts';
import { keepsData } from '../../story/application/remedies/choices.ts';
import { requestedPortOf } from '../../story/application/remedies/probes.ts';
import { askAboutOnePod, askAboutRecreate, type ChoiceQuestion } from '../fixes/choice-questions.ts';
import type { VerifiedFix } from '../fixes/fix-search.ts';
import type { RankedFinding } from '../report/certainty.ts';
import type { Fix } from '../report/check-report.ts';
import { isDeath } from '../report/dead-nodes.ts';
import { slowerByMs } from '../scenarios/known-figures.ts';
import { causeOf, type Weakness } from './causes.ts';

type Sentences = Pick<
  RankedFinding,
  'headline' | 'explanation' | 'mechanism' | 'advice' | 'question' | 'asks' | 'isChoice'
>;

/** Returns the sentences of a finding or a question. */
export function describeWeakness(weakness: Weakness): Sentences {
  const choice = choiceOf(weakness);
  const guess = questionOf(weakness);
  const question = weakness.unsure === undefined && choice ? ask(choice.asks, choice.question) : guess;
  const diagnosis = causeOf(weakness);
  return {
    headline: headlineOf(weakness),
    explanation: diagnosis.mechanism.map(({ text }) => `${text}.`).join(' '),
    ...diagnosis,
    ...(choice && { advice: choice.advice }),
    ...(choice?.isLossCertain && guess === undefined && { isChoice: true }),
    ...question,
  };
}

/** Returns the question about a weakness that the team may have chosen. */
function choiceOf({ scenario, workload, harsh, bed }: Weakness): ChoiceQuestion | undefined {
  const { manifests } = bed.checked;
  if (scenario === 'slow' || scenario === 'load') return undefined;
  const isOfOnePod = workload.replicas === 1 && (harsh.wasEmpty || (scenario === 'drain' && harsh.isUnfinished));
  const recreate = scenario === 'rollout' ? askAboutRecreate(workload, manifests) : undefined;
  const isReplaced = workload.manifest.kind.kind !== 'Pod' && (scenario === 'drain' || !harsh.isUnfinished);
  return (
    recreate ?? (isOfOnePod && isReplaced && !keepsData(workload, manifests) ? askAboutOnePod(workload) : undefined)
  );
}

/** Formats the seconds of both guesses: `5 to 29 seconds`, `about 6 minutes`. */
export function formatRange(a: number, b: number): string {
  const low = Math.min(a, b);
  const high = Math.max(a, b);
  const [unit, size] = low >= 100 ? ['minute', 60] : ['second', 1];
  const from = Math.round(low / size);
  const to = Math.max(1, Math.round(high / size));
  const units = to === 1 ? unit : `${unit}s`;
  return from === to ? `about ${to} ${units}` : from === 0 ? `up to ${to} ${units}` : `${from} to ${to} ${units}`;
}

function lengthOf({ kind, harsh, isSure }: Weakness): string {
  return formatRange(isSure ? (kind?.seconds ?? 0) : harsh.seconds, harsh.seconds);
}

function headlineOf(weakness: Weakness): string {
  const { scenario, workload, harsh, bed, onEviction } = weakness;
  const { name, replicas } = workload;
  const isOnlyEntry = harsh.flow?.parent === undefined && bed.checked.application.entries.length === 1;
  const isShared = (harsh.flow?.workloads.length ?? 1) > 1;
  const requests = isOnlyEntry ? 'requests' : `requests that need ${isShared ? harsh.flow?.service : 'it'}`;
  const fail = `${requests} fail for ${lengthOf(weakness)}`;
  const lasting = harsh.isUnfinished ? `${requests} fail until somebody steps in` : fail;
  switch (scenario) {
    case 'rollout':
      if (harsh.isUnfinished && disksOf(workload, bed.checked.manifests).length > 0)
        return `A rollout of ${name} hangs whenever its new pod lands on another node.`;
      return harsh.isUnfinished ? `A rollout of ${name} never finishes.` : `Each time you deploy ${name}, ${fail}.`;
    case 'pod':
      return `If ${replicas === 1 ? 'the' : 'a'} pod of ${name} is evicted, ${lasting}.`;
    case 'drain':
      return harsh.isUnfinished
        ? `A drain of the nodes of ${name} never finishes.`
        : `If the nodes of ${name} are drained together, ${fail}.`;
    case 'node':
      if (!harsh.wasEmpty) return `If a node of ${name} dies, ${requests} keep failing after Kubernetes has noticed.`;
      return `If the node of ${name} dies, ${lasting}.${onEviction ? ` An eviction costs ${formatRange(onEviction.kind?.seconds ?? 0, onEviction.harsh.seconds)}.` : ''}`;
    case 'zone':
      return `If the zone of ${name} fails, ${lasting}.`;
    case 'slow':
      return harsh.flow && isOptional(harsh.flow)
        ? `If ${name} hangs, requests fail, although it is optional.`
        : `If ${name} answers ${slowerByMs} ms later, ${requests} fail.`;
    case 'load':
      return `At twice its busy load, ${name} fails ${Math.min(100, Math.round(harsh.seconds / 1.8))}% of the requests of three minutes.`;
  }
}

const ask = (asks: string, question: string) => ({ asks, question });

/** Returns the question whose answer decides about a weakness; undefined where it holds either way. */
function questionOf({ workload, harsh, isSure, unsure, scenario, bed }: Weakness) {
  const { name, startupMs } = workload;
  const caller = harsh.flow?.call?.from;
  if (unsure?.isAssumed)
    return ask(`need/${unsure.from}`, `Does ${unsure.from} need ${unsure.to}, which nothing is known to call?`);
  if (unsure !== undefined)
    return ask(`optional/${unsure.from}`, `Does ${unsure.from} fail a request when ${unsure.to} does not answer?`);
  const [disk] = harsh.isUnfinished && scenario === 'rollout' ? disksOf(workload, bed.checked.manifests) : [];
  if (disk && !isSurelyAttached(disk))
    return ask('disk', `Is ${disk.object.metadata.name} a disk that gets attached to a node?`);
  if (isSure) return undefined;
  if (harsh.isStuck) return ask(`keepalive/${caller}`, `Does ${caller} send gRPC keepalive pings to ${name}?`);
  const isStart = harsh.wasEmpty || (lacksReadiness(workload) && harsh.seconds > 4);
  if (startupMs === undefined && (isStart || scenario === 'load'))
    return ask(
      'start-time',
      `Does ${name} take as long as ${formatRange(startMsOf(workload, 'harsh') / 1000, startMsOf(workload, 'harsh') / 1000).replace('about ', '')} to start?`,
    );
  if (workload.launchMs === undefined && harsh.wasEmpty)
    return ask(
      'launch-time',
      `Can a new pod of ${name} take ${launchMsOf(workload, 'harsh') / 1000} seconds until its container starts, as with an image pull?`,
    );
  const lagSeconds = balancerLagMs(workload, bed.checked.application) / 1000;
  if (lagSeconds > 0)
    return ask('cloud-balancer', `Can your load balancer take ${lagSeconds} seconds to drop a pod of ${name}?`);
  return caller === undefined
    ? ask('balancer', `Does your load balancer take a few seconds to drop a pod of ${name}?`)
    : ask(`retries/${caller}`, `Does ${caller} retry failed calls to ${name} for a few seconds?`);
}

/** Returns the fix of a weakness, if one has removed it. With `isAbrupt`, it needs a server that finishes its requests. */
export function describeFix(weakness: Weakness, fix: VerifiedFix | undefined, isAbrupt: boolean): Fix | undefined {
  const { scenario, workload, harsh, onEviction, bed } = weakness;
  if (fix === undefined || !fix.resolved.has(scenario) || harsh.isStuck) return undefined;
  if (fix.remainingLoss !== undefined) {
    const gap = fix.remainingLoss > 0 ? `, and requests failed for ${formatRange(0, fix.remainingLoss)}` : '';
    return {
      changes: fix.changes,
      result: `With it, the rollout finished${gap}. The old pod stops before the new one starts.`,
    };
  }
  const changes = scenario === 'rollout' ? fix.forRollout : fix.changes;
  const count = new Set(changes.map(({ title }) => title)).size;
  const withIt = count === 1 ? 'With it' : count === 2 ? 'With both' : 'With all of these';
  const noticed =
    harsh.flow?.call?.protocol === 'grpc'
      ? 'until Kubernetes notices, if its callers send gRPC keepalive pings'
      : 'until Kubernetes notices';
  const [least = 0, most = 0] = (isDeath(scenario) && fix.deadNodeLoss) || [];
  const left = most > 0 ? `${formatRange(least, most)} of requests` : 'some requests';
  const hasEviction = onEviction !== undefined && fix.resolved.has('pod');
  const needsShutdown = isAbrupt && (hasEviction || !(isDeath(scenario) || scenario === 'load'));
  // A drain also moves the other workloads, whose losses are findings of their own.
  const whose = scenario === 'drain' && bed.workloads.length > 1 ? ` because of ${workload.name}` : '';
  const none = `${fix.hasStray ? 'at most one request of a run failed' : 'no request failed'}${whose}`;
  const failed =
    needsShutdown && workload.onSigterm !== undefined ? 'only the requests in flight at SIGTERM failed' : none;
  const isBlocked = harsh.isUnfinished && harsh.seconds === 0;
  const port =
    changes.some((one) => one.type === 'set' && one.path.at(-1) === 'readinessProbe') &&
    requestedPortOf(workload, bed.checked);
  const isGuessed = Boolean(port) && !workload.main.ports?.some(({ containerPort }) => containerPort === port);
  const sentences = [
    isDeath(scenario)
      ? `${withIt}, a dead node still costs ${left}, ${noticed}.`
      : `${withIt}, ${isBlocked ? `the ${scenario} finished` : failed}.`,
    hasEviction && `In an eviction, ${failed}.`,
    scenario === 'rollout' && fix.isReplicaUseless && 'A second replica alone does not help.',
    isGuessed && `The container does not declare port ${port}: the probe takes it from the Service.`,
  ];
  return {
    changes,
    result: sentences.filter((sentence) => sentence !== false).join(' '),
    ...(most > 0 && { deadNodeLoss: most }),
    ...(needsShutdown && !isBlocked && { needsGracefulShutdown: true }),
  };
}
