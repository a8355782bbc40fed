/** Plays the story of a drill in virtual time, to learn what happens if nobody acts. */

import type { TrafficSecond } from '../../../protocol/messages/traffic.ts';
import type { CustomMeasure, OutageImpact } from '../../outcome.ts';
import { flowImpact, outageImpact } from '../../play/outage-impact.ts';
import { StoryRun } from '../../play/play-story.ts';
import type { RunContext } from '../../play/run-context.ts';
import { silentReporter } from '../../play/run-reporter.ts';
import { setUpRun } from '../../play/set-up-run.ts';
import type { PreparedStory } from '../../prepared-story.ts';
import { type ApplicationFacts, ApplicationLog, workloadOf } from './application-log.ts';

/** A story in which nobody acts. It is plain data. */
export interface Baseline extends ApplicationFacts {
  readonly lengthMs: number;
  /** When its first fault or change began. */
  readonly troubleMs: number | undefined;
  readonly passed: boolean;
  /** The step at which the story has stopped, if it has. */
  readonly failedStep: string | undefined;
  readonly impact: OutageImpact | undefined;
  /** The results of each flow; `at` counts from the start. */
  readonly seconds: ReadonlyMap<string, readonly Pick<TrafficSecond, 'at' | 'ok' | 'failed'>[]>;
  /** The workloads that have pods at the end. */
  readonly workloads: ReadonlySet<string>;
}

/** Plays a story without anybody acting. @throws RunFailure where an actor fails */
export function playBaseline(story: PreparedStory): Baseline {
  const { stage, flush } = setUpRun(story, silentReporter);
  const log = new ApplicationLog(stage);
  let failedStep: string | undefined;
  stage.skipsStep = (name) => {
    failedStep ??= name;
    return false;
  };
  const witness = { begin: () => ({}), afterEvent: () => log.update() };
  const { virtualMs, passed, measures } = new StoryRun(story, stage, silentReporter, { flush, witness }).play();
  const { meter, startMs, view } = stage;
  const secondsOf = (name: string) =>
    meter.secondsOfFlow(name, stage).map(({ at, ok, failed }) => ({ at: at - startMs, ok, failed }));
  return {
    objects: log.objects,
    backends: log.backends,
    lengthMs: virtualMs,
    troubleMs: troubleMsOf(stage),
    passed,
    failedStep,
    impact: impactOf(stage, measures),
    seconds: new Map(meter.names.map((name) => [name, secondsOf(name)])),
    workloads: new Set(view.pods.map(workloadOf)),
  };
}

/** Returns what a run has cost: its visitors' losses, or the story's own measure. */
export function impactOf(context: RunContext, measures: readonly CustomMeasure[]): OutageImpact | undefined {
  const { story } = context;
  // Only an outage says that its first measure is its impact.
  const isMeasured = story.outage !== undefined || story.traffic === undefined;
  return outageImpact(context, isMeasured ? measures.filter(({ name }) => name !== 'cost') : []);
}

function troubleMsOf({ faultPhases, changePeriods, startMs }: RunContext): number | undefined {
  const times = [faultPhases.faultAt, changePeriods.all[0]?.beganAt].flatMap((ms) => ms ?? []);
  return times.length === 0 ? undefined : Math.min(...times) - startMs;
}

/** Returns the baseline's time for one of a live run. That cluster is up already, so its trouble may begin sooner. */
export function baselineMsOf({ troubleMs }: Baseline, live: RunContext, ms: number): number {
  const liveMs = troubleMsOf(live);
  return troubleMs === undefined || liveMs === undefined ? ms : ms + troubleMs - liveMs;
}

/** Returns the impact until a time; undefined for a measure, of which only the last value is known. */
export function impactUntil({ impact, seconds }: Baseline, untilMs: number): OutageImpact | undefined {
  if (impact === undefined || 'measure' in impact) return undefined;
  const secondsOf = (name: string) => (seconds.get(name) ?? []).filter(({ at }) => at < untilMs);
  return { flows: impact.flows.map(({ name }) => flowImpact(name, secondsOf(name))) };
}
