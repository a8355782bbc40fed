/** What a search keeps of a story: its cluster, objects and clients, and the claims that hold after any faults. */

import { describeCondition } from '../conditions/conditions.ts';
import type { CountComparison } from '../format/basic-values.ts';
import type { Expectation } from '../format/condition.ts';
import type { TrafficCondition } from '../format/condition-fields.ts';
import type { Story, TrafficPlan } from '../format/story.ts';
import type { PreparedStory } from '../prepared-story.ts';
import { formatMs, parseComparison, parseMs, satisfies } from '../value-formats.ts';
import { horizonOf } from './schedule-steps.ts';
import { aimsAtWorkloads } from './story-workloads.ts';

/** How long expectations may take once no fault is left. The back-off of images and containers grows to 5 min. */
export const expectationTimeout = '10m';
/** The requests that show whether the workloads serve again, and how the claim about them begins. */
const lastRequests = '10s';
const afterFaults = 'after the faults, ';

/** A story as a search uses it. Its steps are only hints. */
export interface SearchedStory {
  readonly preparedStory: PreparedStory;
  /** Whose bugs are sought. */
  readonly aim: 'kubernetes' | 'workloads';
  /** The workloads that have to be ready again after the faults: those that are ready without any. */
  readonly awaited?: readonly string[];
  /** Whether no container has restarted in the run without faults. */
  readonly isSteady?: boolean;
  /** Expectations that must hold whatever faults there were. */
  readonly expect: readonly Expectation[];
  /** The expectations that no request fails. They apply to a run that only changes the pace of the traffic. */
  readonly faultless: readonly Expectation[];
  /** The words of the expectations that are left out, since they depend on the story's own steps. */
  readonly leftOut: readonly string[];
}

/** Returns what a search keeps of a story. `ignored` has the words of the expectations that only its steps make true. */
export function searchedStoryOf(whole: PreparedStory, ignored: readonly string[] = []): SearchedStory {
  const aim = aimsAtWorkloads(whole) ? 'workloads' : 'kubernetes';
  const preparedStory = withoutExpectations(withTrafficAtEnd(whole), ignored);
  // The faults of a schedule restart containers on purpose.
  const expectations = (preparedStory.story.expect ?? []).filter(({ stable }) => stable === undefined);
  // A search in workloads waits for their recovery before, but may end earlier than the story.
  const timeoutOf = ({ within = '0' }: Expectation) =>
    aim === 'kubernetes' ? expectationTimeout : formatMs(parseMs(within) + Math.max(60_000, horizonOf(whole.story)));
  const expect = expectations.filter((one) => isLasting(one, aim)).map((one) => ({ ...one, within: timeoutOf(one) }));
  return {
    preparedStory,
    aim,
    expect:
      aim === 'kubernetes' && expect.every(({ traffic }) => traffic) && preparedStory.manifests.first.length > 0
        ? [{ ready: 'all', within: expectationTimeout }, ...expect]
        : expect,
    faultless: (whole.story.expect ?? []).filter(allowsNoFailure).map(({ traffic, say }) => {
      const { p50, p99, ...counts } = traffic ?? {};
      return { traffic: counts, ...(say && { say }) };
    }),
    leftOut: [...expectations.filter((one) => !isLasting(one, aim)).map(describeExpectation), ...ignored],
  };
}

/** Returns whether one failed request breaks an expectation, whenever it comes in a run without faults. */
function allowsNoFailure({ traffic, over }: Expectation): boolean {
  const { during = 'before', success, failed } = traffic ?? {};
  const isStrict = !allows(failed, 1) || !allows(success, 1 - 1e-9);
  return during === 'before' && over === undefined && isStrict && allows(failed, 0) && allows(success, 1);
}

function allows(limit: CountComparison | undefined, value: number): boolean {
  return limit === undefined || satisfies(parseComparison(limit), value);
}

export function countExpectations({ story }: PreparedStory): number {
  return [story.expect ?? [], story.eventually ?? []].flat().length;
}

/** Returns an expectation as the verdict names it. */
export function describeExpectation({ within, say, weight, ...condition }: Expectation): string {
  return say ?? describeCondition(condition);
}

function withoutExpectations(script: PreparedStory, ignored: readonly string[]): PreparedStory {
  if (ignored.length === 0) return script;
  const { expect = [], eventually } = script.story;
  const isKept = (one: Expectation) => !ignored.includes(describeExpectation(one));
  const kept = { expect: expect.filter(isKept), ...(eventually && { eventually: eventually.filter(isKept) }) };
  return { ...script, story: { ...script.story, ...kept } };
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
  return (
    during === 'after' &&
    (story.traffic ?? []).some(isSentAtEnd) &&
    allows(success, 1) &&
    [failed, p50, p99].every((limit) => allows(limit, 0))
  );
}

/** Returns whether an expectation is about the final state and not about the way there. */
export function isLasting(
  { traffic, event, played, nodes, pods, say }: Expectation,
  aim: SearchedStory['aim'],
): boolean {
  if (traffic !== undefined && say?.startsWith(afterFaults)) return true;
  // A pod that checks a workload tells its result by its status. Any pod may move to another node.
  const isOfWay = pods !== undefined && (aim === 'kubernetes' || pods.node !== undefined);
  return !isOfWay && [traffic, event, played, nodes].every((one) => one === undefined);
}
