/** The base story of an exploration: cluster, objects, traffic and expectations, without steps. */

import { join } from 'node:path';
import { stringify } from 'yaml';
import { describeCondition } from '../../../story/conditions/conditions.ts';
import type { CountComparison } from '../../../story/format/basic-values.ts';
import type { Claim, Condition, Expectation } from '../../../story/format/condition.ts';
import type { TrafficCondition } from '../../../story/format/condition-fields.ts';
import type { Story, TrafficPlan } from '../../../story/format/story.ts';
import { noCrashClaim } from '../../../story/invariants/cluster/crashes.ts';
import { loadStory } from '../../../story/load-story.ts';
import type { RunWarning } from '../../../story/outcome.ts';
import { silentReporter } from '../../../story/play/run-reporter.ts';
import { requireSubjects } from '../../../story/play/warnings/no-subject.ts';
import type { PreparedStory } from '../../../story/prepared-story.ts';
import { packageFolder } from '../../../story/shipped-experiments.ts';
import { actionNamesIn, allActions } from '../../../story/story-actions.ts';
import { formatMs, parseComparison, parseMs, satisfies } from '../../../story/value-formats.ts';
import { runOnce } from '../trial/run-once.ts';
import type { Trial } from '../trial/run-trial.ts';
import { aimsAtWorkloads, workloadOf } from './aim.ts';
import { damagedPods } from './disk-faults.ts';
import { warnOfDroppedClients, warnOfDroppedExpectations } from './dropped-parts.ts';
import { horizonOf, manifestsPath, type ScheduleCandidate, stepsOf, workloadStepsOf } from './schedule.ts';
import { namePoolOf } from './world-names.ts';

/** How long expectations may take once no fault is left. The back-off of images and containers grows to 5 min. */
const expectationTimeout = '10m';
const backOffMsMax = 300_000;
/** The requests that show whether the workloads serve again, and how the claim about them begins. */
const lastRequests = '10s';
const afterFaults = 'after the faults, ';

/** A story without steps. */
export interface BaseStory {
  /** The path as the user wrote it. */
  readonly file: string;
  readonly preparedStory: PreparedStory;
  /** Whose bugs are sought. */
  readonly aim: 'kubernetes' | 'workloads';
  /** The workloads that have to be ready again after the faults: those that are ready without any. */
  readonly awaited?: readonly string[];
  /** Whether no container has restarted in the run without faults. */
  readonly isSteady?: boolean;
  /** Expectations that must hold whatever faults there were. */
  readonly expect: readonly Expectation[];
  /** Number of expectations left out, since they depend on the story's own steps. */
  readonly leftOut: number;
  /** What is lost with the story's own steps, so that the search cannot pass. */
  readonly dropped: readonly RunWarning[];
}

/** Returns the path of the default base story. */
export function defaultBaseStory(): string {
  return join(packageFolder, 'experiments', 'explored.yaml');
}

/** Loads a base story from a story's file or from manifests. @throws InputError */
export function loadBaseStory(paths: readonly string[], set: readonly string[] = []): BaseStory {
  const whole = loadStory(paths, { set });
  const aim = aimsAtWorkloads(whole) ? 'workloads' : 'kubernetes';
  const preparedStory = withoutEffectsOfSteps(withTrafficAtEnd(whole), aim);
  const countOf = ({ story }: PreparedStory) => [story.expect ?? [], story.eventually ?? []].flat().length;
  // The faults of a schedule restart containers on purpose.
  const expectations = (preparedStory.story.expect ?? []).filter(({ stable }) => stable === undefined);
  // A search in workloads waits for their recovery before, but may end earlier than the story.
  const timeoutOf = ({ within = '0' }: Expectation) =>
    aim === 'kubernetes' ? expectationTimeout : formatMs(parseMs(within) + Math.max(60_000, horizonOf(whole.story)));
  const expect = expectations.filter((one) => isLasting(one, aim)).map((one) => ({ ...one, within: timeoutOf(one) }));
  const leftOut = expectations.length - expect.length + countOf(whole) - countOf(preparedStory);
  const kept = expect.length + (preparedStory.story.eventually?.length ?? 0);
  return {
    file: preparedStory.file,
    preparedStory,
    aim,
    expect:
      aim === 'kubernetes' && expect.every(({ traffic }) => traffic) && preparedStory.manifests.first.length > 0
        ? [{ ready: 'all', within: expectationTimeout }, ...expect]
        : expect,
    leftOut,
    dropped: [...warnOfDroppedClients(whole), ...(kept === 0 ? warnOfDroppedExpectations(countOf(whole)) : [])],
  };
}

/** Returns a base story that waits for the workloads that were ready at the end of a run without faults. */
export function withAwaited(world: BaseStory, { pods = [] }: Trial): BaseStory {
  const awaited = namePoolOf(world.preparedStory).workloads.filter(({ reference }) => {
    const own = pods.filter(({ owner }) => owner === workloadOf(reference));
    return own.length > 0 && own.every(({ isReady }) => isReady);
  });
  return {
    ...world,
    awaited: awaited.map(({ reference }) => reference),
    isSteady: pods.every(({ restarts }) => restarts === 0),
  };
}

/**
 * Checks that the claims had their subjects in the run without faults. A search leaves out the story's own steps, which
 * may bring a missing subject, so the story as it was written decides then. @throws InputError
 */
export function checkSubjects({ file, preparedStory }: BaseStory, calm: Trial): void {
  const { story } = preparedStory;
  const missingIn = ({ warnings = [] }: Pick<Trial, 'warnings'>) =>
    warnings.filter(({ name }) => name === 'no-subject').map(({ text }) => text);
  if (missingIn(calm).length === 0) return;
  const run = hasActions(story) ? runOnce(preparedStory, silentReporter, { isWatched: false }).outcome : calm;
  requireSubjects(file, story, missingIn(run ?? calm));
}

function hasActions(story: Story): boolean {
  return allActions(story).some(([, act]) => actionNamesIn(act).some((name) => name !== 'show'));
}

/** Faults may cost requests, but what a story expects of its traffic as a whole has to hold again after them. */
function withTrafficAtEnd(script: PreparedStory): PreparedStory {
  const { story } = script;
  if (story.expect === undefined) return script;
  const expect = story.expect.map((one): Expectation => {
    if (one.traffic === undefined || !expectsService(one.traffic, story)) return one;
    const { during, ...traffic } = one.traffic;
    return { traffic, over: lastRequests, say: `${afterFaults}${describeCondition({ traffic })}` };
  });
  return { ...script, story: { ...story, expect } };
}

/** Returns whether a condition is about requests that are still sent at the end, and holds if all are answered at once. */
function expectsService({ of, during = 'after', success, failed, p50, p99 }: TrafficCondition, story: Story): boolean {
  const isSentAtEnd = ({ name, from = '0', until }: TrafficPlan) =>
    (of ?? name) === name && until === undefined && parseMs(from) < horizonOf(story);
  const allows = (limit: CountComparison | undefined, best: number) =>
    limit === undefined || satisfies(parseComparison(limit), best);
  return (
    during === 'after' &&
    (story.traffic ?? []).some(isSentAtEnd) &&
    allows(success, 1) &&
    [failed, p50, p99].every((limit) => allows(limit, 0))
  );
}

/**
 * Returns a story without the expectations that only its own steps make true. Each of them would be a finding in every
 * run. It plays the story with and without its steps to tell.
 */
function withoutEffectsOfSteps(script: PreparedStory, aim: BaseStory['aim']): PreparedStory {
  const { story, end, always, ...frame } = script.story;
  const { expect = [], eventually = [] } = frame;
  const isGeneral = ({ say, within, weight, ready, ...rest }: Expectation) =>
    ready === 'all' && Object.keys(rest).length === 0;
  const suspects = expect.filter((one) => isLasting(one, aim) && one.stable === undefined && !isGeneral(one));
  if (!hasActions(script.story) || suspects.length + eventually.length === 0) return script;
  const resultsOf = (played: Story) => {
    const { outcome } = runOnce({ ...script, story: played }, silentReporter, {
      isWatched: false,
      hasAssumptions: false,
    });
    return outcome?.stop === undefined ? (outcome?.verdicts ?? []).map(({ holds }) => holds) : [];
  };
  const calm = resultsOf({
    ...frame,
    end: '1m',
    expect: suspects.map((one) => ({ ...one, within: expectationTimeout })),
  });
  if (!calm.includes(false)) return script;
  const own = resultsOf({ ...frame, ...(story && { story }), ...(end && { end }) });
  const all = [...expect, ...eventually];
  const effects = [...suspects, ...eventually].filter((one, i) => calm[i] === false && own[all.indexOf(one)] === true);
  const rest = {
    ...script.story,
    expect: expect.filter((one) => !effects.includes(one)),
    ...(eventually.length > 0 && { eventually: eventually.filter((one) => !effects.includes(one)) }),
  };
  return { ...script, story: rest };
}

/** Returns whether an expectation is about the final state and not about the way there. */
function isLasting({ traffic, event, played, nodes, pods, say }: Expectation, aim: BaseStory['aim']): boolean {
  if (traffic !== undefined && say?.startsWith(afterFaults)) return true;
  // A pod that checks a workload tells its result by its status. Any pod may move to another node.
  const isOfWay = pods !== undefined && (aim === 'kubernetes' || pods.node !== undefined);
  return !isOfWay && [traffic, event, played, nodes].every((one) => one === undefined);
}

/** Returns the story of a schedule. */
export function storyOf(world: BaseStory, candidate: ScheduleCandidate): Story {
  const { schedule, seed, isWhole } = candidate;
  const { preparedStory, aim } = world;
  const { workloads } = namePoolOf(preparedStory);
  const { name, date, cluster, traffic, eventually, assume = [] } = preparedStory.story;
  const { allowPanics } = preparedStory.story.explore ?? {};
  const always = [
    ...(preparedStory.story.always ?? []),
    ...(aim === 'workloads' ? panicClaims(preparedStory.story) : []),
  ];
  // A replica that finds its files damaged is right to stay down. The others must serve.
  const isDamaged = damagedPods(schedule).length > 0;
  const recovered = isDamaged ? {} : recoveryOf(world);
  const wholeMs = isWhole ? horizonOf(preparedStory.story) : undefined;
  const hasAdapter = cluster?.images?.some(({ workload }) => workload?.clients !== undefined);
  const expect = world.expect
    .filter(({ ready, traffic }) => !isDamaged || (ready ?? traffic) === undefined)
    .map((one) =>
      mayBackOffLate(candidate) ? { ...one, within: formatMs(parseMs(one.within ?? '0') + backOffMsMax) } : one,
    );
  return {
    name,
    seed,
    ...(date && { date }),
    ...(cluster && { cluster }),
    ...(preparedStory.manifests.first.length > 0 && { manifests: manifestsPath }),
    ...(traffic && { traffic }),
    ...(aim === 'workloads'
      ? workloadStepsOf(candidate, workloads, recovered, wholeMs, hasAdapter ? 'adapter' : 'anyClients')
      : stepsOf(schedule, preparedStory.manifests.first.length > 0 ? workloads : undefined)),
    ...(always.length > 0 && { always }),
    ...(eventually && { eventually }),
    ...(expect.length > 0 && { expect }),
    // A fault may keep the subject of a claim from ever being there. That is no bug.
    assume: [...new Set([...assume, 'no-subject'])],
    ...(allowPanics && { explore: { allowPanics } }),
  };
}

/** Holds when each container that has crashed has run for a while since. Without a probe, it is ready between crashes. */
const noCrashLoop =
  "pods.all(p, p.status.phase != 'Running' || p.status.containerStatuses.all(c, c.lastState.terminated.exitCode == 0 || " +
  "has(c.state.running) && now - timestamp(c.state.running.startedAt) > duration('5s')))";

/**
 * Returns what has to hold again after the faults. A program may give up at its start, but not at every start. One in
 * Node.js may also do so without faults, until its servers are up.
 */
function recoveryOf({ awaited = [], isSteady, preparedStory: { story } }: BaseStory): Condition {
  const hasPrograms = story.cluster?.addons?.some(
    ({ node, programs = [] }) => node || (isSteady && programs.length > 0),
  );
  return { ...(awaited.length > 0 && { ready: awaited }), ...(hasPrograms && { cel: noCrashLoop }) };
}

/** A kill that waits for a file call may come after the recovery. After several kills, the back-off is then long. */
function mayBackOffLate({ schedule, nemesis }: ScheduleCandidate): boolean {
  const kills = schedule.flatMap(({ act }) => (act.crash?.pod ? act.crash : []));
  return nemesis !== undefined || (kills.length > 3 && kills.some(({ afterFileCalls }) => afterFileCalls));
}

/** Returns the claim that no program crashes, unless the story has no programs, allows that, or has its own claim. */
function panicClaims({ cluster, always = [], explore: { allowPanics = false } = {} }: Story): Claim[] {
  const hasPrograms = cluster?.addons?.some(({ programs = [] }) => programs.length > 0);
  if (!hasPrograms || allowPanics === true || always.some(({ panics }) => panics !== undefined)) return [];
  return [{ panics: { count: 0, ...(allowPanics && { except: allowPanics }) }, say: noCrashClaim }];
}

/** Returns the prepared story of a schedule. The objects are known to be valid. */
export function scriptOf(world: BaseStory, candidate: ScheduleCandidate): PreparedStory {
  const { first, leftOut } = world.preparedStory.manifests;
  const story = storyOf(world, candidate);
  const applied = (story.story ?? []).filter(({ apply }) => apply !== undefined).map((step) => [step, first] as const);
  return {
    ...world.preparedStory,
    text: '',
    story,
    manifests: { first, applied: new Map(applied), placed: new Map(), leftOut },
    changes: new Map(),
    seed: candidate.seed,
    set: [],
  };
}

/** Returns the objects of a base story as text of one file. Kubernetes would read an unquoted `yes` as a boolean. */
export function manifestsText({ preparedStory }: BaseStory): string {
  const { first, leftOut } = preparedStory.manifests;
  return [...first, ...leftOut.filter(({ action }) => action === undefined)]
    .map(({ object }) => stringify(object, { compat: 'yaml-1.1' }))
    .join('---\n');
}
