/** Finds the requests that an update loses beyond those of an ordinary rollout, and says why. */

import { valueAt } from '../../cluster/manifests/field-path.ts';
import { deepEqual } from '../../protocol/deep-equal.ts';
import type { Service } from '../../protocol/objects.ts';
import type { Guesses } from '../../story/application/application.ts';
import { chainOf, type Flow, isNeeded } from '../../story/application/play/flows.ts';
import { type DeployedWorkload, targetPortOf } from '../../story/application/play/workloads.ts';
import { formatLabels } from '../mistakes/mistake.ts';
import type { ScenarioResult } from '../report/check-report.ts';
import type { Harm } from './harm.ts';
import { type Holder, idOf, mention } from './release.ts';
import { isRolled, type SimulatedRelease } from './simulated-release.ts';
import { serviceAt } from './transition.ts';
import { lostSecondsOf, type UpdatePlayer, type UpdateRun } from './update-player.ts';

type Cause = Pick<Harm, 'explanation' | 'advice'>;

const unknownCause: Cause = {
  explanation: 'That is far more than a rollout loses before or after the change.',
  advice: 'Watch the story, and split the change into steps.',
};

/**
 * Returns the first Service of each chain at which the update does harm. `usual` are the results of both sides' own
 * scenarios, and `playKindly` is only called if there is such a Service.
 */
export async function findLostRequests(
  player: UpdatePlayer,
  harsh: UpdateRun,
  usual: readonly ScenarioResult[],
  playKindly: () => Promise<UpdateRun | undefined>,
): Promise<Harm[]> {
  const isHarmed = (flow: Flow) => {
    const inherited = flow.parent ? lostSecondsOf(harsh, flow.parent) : 0;
    const expected = usualSecondsOf(flow, player, usual) + inherited;
    // The loss of a rollout varies with luck, so one without a known cause must be far larger.
    const tolerated = causeOf(flow, player, harsh) ? 1.25 * expected + 1 : 3 * expected + 10;
    return lostSecondsOf(harsh, flow) > tolerated;
  };
  const harmed = player.from.bed.checked.flows.filter((flow) => chainOf(flow).find(isHarmed) === flow);
  const kind = harmed.length > 0 ? await playKindly() : undefined;
  return kind === undefined ? [] : harmed.flatMap((flow) => harmOf(flow, player, { kind, harsh }) ?? []);
}

/** Returns what it ordinarily costs, under the harsh guesses, to replace and remove the pods that this update does. */
function usualSecondsOf(flow: Flow, { from, to }: UpdatePlayer, usual: readonly ScenarioResult[]): number {
  let seconds = 0;
  for (const { name, manifest, replicas = 1 } of workloadsAt(flow, from)) {
    const lossesIn = (scenario: string) =>
      usual.filter(({ key }) => key === `${scenario}/${name}`).map(({ loss }) => loss.harsh);
    const rollouts = lossesIn('rollout');
    const ofPod = Math.max(0, ...lossesIn('pod'));
    const ofRollout = rollouts.length > 0 ? Math.max(...rollouts) : ofPod;
    const kept = to.bed.workloads.find((one) => one.name === name)?.replicas ?? replicas;
    if (isRolled(idOf(manifest), from.release, to.release)) seconds += ofRollout;
    seconds += Math.max(0, replicas - kept) * ofPod;
  }
  return seconds;
}

function workloadsAt(flow: Flow, { bed }: SimulatedRelease): DeployedWorkload[] {
  return bed.workloads.filter(({ name }) => flow.workloads.includes(name));
}

/** The harm is reported at the last workload of the chain that the head still has. */
function harmOf(flow: Flow, player: UpdatePlayer, { kind, harsh }: Record<Guesses, UpdateRun>): Harm | undefined {
  const { bed } = player.to;
  const [last] = chainOf(flow)
    .toReversed()
    .flatMap(({ name }) => bed.checked.flows.find((one) => one.name === name)?.workloads ?? []);
  const subject = bed.workloads.find(({ name }) => name === last)?.manifest;
  if (subject === undefined) return undefined;
  const loss = { kind: lostSecondsOf(kind, flow), harsh: lostSecondsOf(harsh, flow) };
  const range = [...new Set([loss.kind, loss.harsh].map(Math.ceil))].sort((a, b) => a - b);
  const isLasting = lostSecondsOf(harsh, flow, harsh.trial.virtualMs - 4000) > 0;
  const headline = isLasting
    ? `After this update, requests to ${flow.service} keep failing.`
    : `During this update, requests to ${flow.service} fail for ${range.join(' to ')} seconds.`;
  const question = isNeeded(flow)
    ? loss.kind === 0 && 'Do the new pods take more than a few seconds to start?'
    : `Do clients need ${flow.service}?`;
  return {
    subject,
    loss,
    isLasting,
    headline,
    chain: chainOf(flow).map(({ service }) => service),
    ...(causeOf(flow, player, harsh) ?? unknownCause),
    ...(question && { question }),
    story: player.storyOf(harsh, headline),
  };
}

function causeOf(flow: Flow, player: UpdatePlayer, run: UpdateRun): Cause | undefined {
  const deletion = findDeletion(flow, player, run);
  if (deletion !== undefined) return deletion;
  const { from, to } = player;
  const before = serviceAt(flow, from.bed.checked);
  const next = to.bed.checked.flows.find(({ name }) => name === flow.name);
  // Old pods keep calling the old Service, whereas clients follow an entry that moves.
  const called = flow.call || !next ? before : serviceAt(next, to.bed.checked);
  const after = called && run.live.get(idOf(called));
  if (before === undefined || after === undefined) return undefined;
  const { port } = flow.call ?? (next ?? flow).entry;
  const change = { before: before.object as Service, after: after as Service, port };
  return findServiceChange(flow, workloadsAt(flow, from), change) ?? findNewPolicy(player);
}

function findDeletion(flow: Flow, { from, to }: UpdatePlayer, { plot }: UpdateRun): Cause | undefined {
  const deleted = plot.story.flatMap<unknown>((step) => step.delete ?? []);
  const isDeleted = (one: Holder) => deleted.includes(idOf(one));
  const old = workloadsAt(flow, from);
  const service = flow.call && serviceAt(flow, from.bed.checked);
  const hasPodsLeft = old.some(({ manifest, replicas }) => replicas !== 0 && !isDeleted(manifest));
  const suspects = hasPodsLeft ? [] : old.map(({ manifest }) => manifest);
  if (service !== undefined) suspects.push(service);
  const gone = suspects.find(isDeleted);
  if (gone === undefined) return undefined;
  return {
    explanation: `${to.release.deployer.tool} deletes ${mention(gone)} while it still gets requests.`,
    advice: 'Add what replaces it first, and remove it in a later change.',
  };
}

/** `port` is the one that is called after the change. */
function findServiceChange(
  flow: Flow,
  old: readonly DeployedWorkload[],
  { before, after, port }: { before: Service; after: Service; port: number },
): Cause | undefined {
  const { selector = {}, ports = [], clusterIP } = after.spec;
  if (!old.some(({ pod }) => Object.entries(selector).every(([key, value]) => pod.metadata.labels?.[key] === value)))
    return {
      explanation: `The Service selects ${formatLabels(selector)} at once, which the running pods do not have.`,
      advice: 'Deploy pods with these labels first, and change the selector in a later change.',
    };
  if (!ports.some((one) => one.port === port) && clusterIP !== 'None')
    return {
      explanation: `The Service loses port ${port} at once, which the running pods of ${flow.call?.from} still call.`,
      advice: 'Keep both ports until all callers have been replaced.',
    };
  const { port: formerPort } = flow.call ?? flow.entry;
  if (old.some(({ pod }) => targetPortOf(after, port, pod) !== targetPortOf(before, formerPort, pod)))
    return {
      explanation: 'The targetPort of the Service changes at once, and the running pods do not have the new one.',
      advice: 'Name the port in the pods first, then use that name as the targetPort, and only then change its number.',
    };
  return undefined;
}

function findNewPolicy({ from, to }: UpdatePlayer): Cause | undefined {
  const specOf = (one: Holder | undefined) => valueAt(one?.object, 'spec');
  const policy = [...to.release.objects.values()].find(
    (one) =>
      one.object.kind === 'NetworkPolicy' && !deepEqual(specOf(one), specOf(from.release.objects.get(idOf(one)))),
  );
  if (policy === undefined) return undefined;
  return {
    explanation: `The new rules of ${mention(policy)} apply at once, also to the running pods.`,
    advice: 'Admit both the old and the new pods until the rollout is over.',
  };
}
