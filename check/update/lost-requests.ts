/** Finds the requests that an update loses beyond those of an ordinary rollout, and says why. */

import type { Guesses } from '../../lab/story/application/application.ts';
import { targetPortOf } from '../../lab/story/application/play/workloads.ts';
import { deepEqual } from '../../protocol/deep-equal.ts';
import type { Service } from '../../protocol/objects.ts';
import { formatLabels } from '../mistakes/mistake.ts';
import type { ScenarioResult } from '../report/check-report.ts';
import { chainOf, type Flow, isNeeded } from '../setup/flows.ts';
import type { Harm } from './harm.ts';
import { idOf, mention } from './release.ts';
import { isRolled } from './simulated-release.ts';
import { serviceAt } from './transition.ts';
import { lostSecondsOf, type UpdatePlayer, type UpdateRun } from './update-player.ts';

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
  const { from, to } = player;
  const usualSeconds = ({ workloads }: Flow, guesses: Guesses) =>
    from.bed.workloads
      .filter(({ name }) => workloads.includes(name))
      .map(({ name, manifest, replicas = 1 }) => {
        const lossIn = (scenario: string) =>
          Math.max(0, ...usual.flatMap(({ key, loss }) => (key === `${scenario}/${name}` ? loss[guesses] : [])));
        const removed = replicas - (to.bed.workloads.find((one) => one.name === name)?.replicas ?? replicas);
        const isMeasured = usual.some(({ key }) => key === `rollout/${name}`);
        return (
          (isRolled(idOf(manifest), from.release, to.release) ? lossIn(isMeasured ? 'rollout' : 'pod') : 0) +
          Math.max(0, removed) * lossIn('pod')
        );
      })
      .reduce((sum, seconds) => sum + seconds, 0);
  // The loss of a rollout varies with luck, so one without a known cause must be far larger.
  const isHarmed = (run: UpdateRun, flow: Flow, guesses: Guesses) => {
    const expected = usualSeconds(flow, guesses) + (flow.parent ? lostSecondsOf(run, flow.parent) : 0);
    return lostSecondsOf(run, flow) > (causeOf(flow, player, run) ? 1.25 * expected + 1 : 3 * expected + 10);
  };
  const harmed = from.bed.checked.flows.filter(
    (flow) => chainOf(flow).find((one) => isHarmed(harsh, one, 'harsh')) === flow,
  );
  const kind = harmed.length > 0 ? await playKindly() : undefined;
  return harmed.flatMap((flow) => {
    const names = chainOf(flow)
      .toReversed()
      .flatMap(({ name }) => to.bed.checked.flows.find((one) => one.name === name)?.workloads ?? []);
    const subject = to.bed.workloads.find(({ name }) => name === names[0])?.manifest;
    if (subject === undefined || kind === undefined) return [];
    const loss = { kind: lostSecondsOf(kind, flow), harsh: lostSecondsOf(harsh, flow) };
    const isLasting = lostSecondsOf(harsh, flow, harsh.trial.virtualMs - 4000) > 0;
    const headline = isLasting
      ? `After this update, requests to ${flow.service} keep failing.`
      : `During this update, requests to ${flow.service} fail for ${[...new Set([loss.kind, loss.harsh].map(Math.ceil))].sort((a, b) => a - b).join(' to ')} seconds.`;
    const question = isNeeded(flow)
      ? loss.kind === 0 && 'Do the new pods take more than a few seconds to start?'
      : `Do clients need ${flow.service}?`;
    return {
      subject,
      loss,
      isLasting,
      headline,
      chain: chainOf(flow).map(({ service }) => service),
      ...(causeOf(flow, player, harsh) ?? {
        explanation: 'That is far more than a rollout loses before or after the change.',
        advice: 'Watch the story, and split the change into steps.',
      }),
      ...(question && { question }),
      story: player.storyOf(harsh, headline),
    };
  });
}

function causeOf(
  flow: Flow,
  { from, to }: UpdatePlayer,
  { plot, live }: UpdateRun,
): Pick<Harm, 'explanation' | 'advice'> | undefined {
  const deleted = plot.story.flatMap<unknown>((step) => step.delete ?? []);
  const old = from.bed.workloads.filter(({ name }) => flow.workloads.includes(name));
  const before = serviceAt(flow, from.bed.checked);
  const gone = [...old.map(({ manifest }) => manifest), ...(flow.call && before ? [before] : [])].find((one) =>
    deleted.includes(idOf(one)),
  );
  const remains = old.some(({ manifest, replicas }) => replicas !== 0 && !deleted.includes(idOf(manifest)));
  if (gone !== undefined && (gone === before || !remains))
    return {
      explanation: `${to.release.deployer.tool} deletes ${mention(gone)} while it still gets requests.`,
      advice: 'Add what replaces it first, and remove it in a later change.',
    };
  const next = to.bed.checked.flows.find(({ name }) => name === flow.name);
  const called = flow.call || !next ? before : serviceAt(next, to.bed.checked);
  const after = called && (live.get(idOf(called)) as Service | undefined);
  if (before === undefined || after === undefined) return undefined;
  const { selector = {}, ports = [] } = after.spec;
  const { port } = flow.call ?? (next ?? flow).entry;
  if (!old.some(({ pod }) => Object.entries(selector).every(([key, value]) => pod.metadata.labels?.[key] === value)))
    return {
      explanation: `The Service selects ${formatLabels(selector)} at once, which the running pods do not have.`,
      advice: 'Deploy pods with these labels first, and change the selector in a later change.',
    };
  if (!ports.some((one) => one.port === port) && after.spec.clusterIP !== 'None')
    return {
      explanation: `The Service loses port ${port} at once, which the running pods of ${flow.call?.from} still call.`,
      advice: 'Keep both ports until all callers have been replaced.',
    };
  if (
    old.some(
      ({ pod }) =>
        targetPortOf(after, port, pod) !== targetPortOf(before.object as Service, (flow.call ?? flow.entry).port, pod),
    )
  )
    return {
      explanation: 'The targetPort of the Service changes at once, and the running pods do not have the new one.',
      advice: 'Name the port in the pods first, then use that name as the targetPort, and only then change its number.',
    };
  const policy = [...to.release.objects].find(
    ([id, { object }]) =>
      object.kind === 'NetworkPolicy' &&
      !deepEqual((object as Service).spec, (from.release.objects.get(id)?.object as Service | undefined)?.spec),
  );
  return (
    policy && {
      explanation: `The new rules of ${mention(policy[1])} apply at once, also to the running pods.`,
      advice: 'Admit both the old and the new pods until the rollout is over.',
    }
  );
}
