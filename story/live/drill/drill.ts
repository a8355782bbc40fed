/** What a story's runner does besides in a drill: it alerts, skips steps that no longer apply, and compares. */

import { groupResource } from '../../../protocol/kubernetes/resources.ts';
import { formatElapsed } from '../../../protocol/text/text-output.ts';
import { describeCondition, evaluateCondition, fetchResults } from '../../conditions/conditions.ts';
import type { CustomMeasure, ExpectationResult, LiveRun, RunOutcome } from '../../outcome.ts';
import { addToTimeline, elapsed, type RunContext } from '../../play/run-context.ts';
import type { RunObserver } from '../../play/run-observer.ts';
import type { RunReporter } from '../../play/run-reporter.ts';
import { StoryError } from '../../play/story-error.ts';
import type { TimelineLine } from '../../timeline/timeline-grouping.ts';
import { Alerts } from './alerts.ts';
import { ApplicationLog } from './application-log.ts';
import { type Baseline, baselineMsOf, impactOf, impactUntil } from './baseline.ts';
import { type DrillPlan, drillSignals } from './drill-plan.ts';
import { claimsOf, findShortcuts } from './shortcuts.ts';

/** What a drill needs of the run that it follows. */
export interface DrillRun {
  readonly line: RunReporter['line'];
  readonly flush: () => void;
  readonly measures: () => readonly CustomMeasure[];
  readonly isHostLost: () => boolean;
}

/** How much longer than its baseline a story may take before that is said, in ms. */
const overtimeMs = 60_000;
const flushMs = 3_000;
const interruption = 'the drill was ended';

/** Follows a story in which somebody may act. */
export class Drill implements RunObserver {
  readonly #context: RunContext;
  readonly #baseline: Baseline;
  readonly #signals: Int32Array;
  readonly #run: DrillRun;
  readonly #log: ApplicationLog;
  readonly #alerts: Alerts;
  readonly #skipped: string[] = [];
  /** The applied objects that have existed. */
  readonly #seen = new Set<string>();
  #isOvertime = false;
  #flushedAtMs = 0;

  constructor(context: RunContext, { baseline, signals }: DrillPlan, run: DrillRun) {
    this.#context = context;
    this.#baseline = baseline;
    this.#signals = signals;
    this.#run = run;
    this.#log = new ApplicationLog(context);
    this.#alerts = new Alerts(context, (weight, text) => this.#tell('alert', weight, text));
    context.skipsStep = (name, error) => this.#skips(name, error);
  }

  begin(): object {
    return {};
  }

  /** @throws StoryError when the drill was ended */
  afterEvent(): void {
    this.#log.update();
    if (this.#is('ended')) throw new StoryError(interruption);
    this.#alerts.update(this.#run.measures);
    this.#forgetDeleted();
    // The timeline holds a line back until the next event, which may be minutes away.
    if (elapsed(this.#context) >= this.#flushedAtMs + flushMs) {
      this.#flushedAtMs = elapsed(this.#context);
      this.#run.flush();
    }
    if (this.#isOvertime || elapsed(this.#context) < this.#baseline.lengthMs + overtimeMs) return;
    this.#isOvertime = true;
    const text = 'the story is still waiting for something, by default for up to 10 minutes; Ctrl-C ends the drill';
    this.#tell('drill', 'plain', text);
  }

  /** Returns the outcome with what only a drill has, and adds to its caveats. */
  complete(played: RunOutcome, caveats: LiveRun['caveats'][number][]): RunOutcome {
    const context = this.#context;
    const baseline = this.#baseline;
    const isEndedEarly = played.stop?.what === interruption;
    const hasActed = this.#is('acted');
    const shortcuts = hasActed ? findShortcuts(context.story, baseline, this.#log) : { verdicts: [], notes: [] };
    const verdicts = [...played.verdicts, ...(isEndedEarly ? this.#verdictsSoFar() : []), ...shortcuts.verdicts];
    const impact = impactOf(context, played.measures);
    const withoutAction = isEndedEarly
      ? impactUntil(baseline, baselineMsOf(baseline, context, played.virtualMs))
      : baseline.impact;
    const outcome = {
      ...played,
      verdicts,
      passed: played.passed && shortcuts.verdicts.length === 0,
      stop: isEndedEarly ? undefined : played.stop,
      ...(impact && { impact }),
      drill: { isEndedEarly, changes: [], ...(withoutAction && { withoutAction }) },
    };
    caveats.push(
      ...this.#skipped.map((text) => ({ name: 'skipped-step', text })),
      ...shortcuts.notes.map((text) => ({ name: 'scaled-down', text })),
    );
    if (hasActed && context.story.traffic !== undefined) {
      const text = 'any pod with an image of the application counts as the application: its answers are not compared';
      caveats.push({ name: 'answers', text });
    }
    if (baseline.passed) caveats.push({ name: 'no-trouble', text: 'the story also passes if nobody acts' });
    return outcome;
  }

  #is(signal: keyof typeof drillSignals): boolean {
    return Atomics.load(this.#signals, drillSignals[signal]) === 1;
  }

  #tell(who: string, weight: TimelineLine['weight'], text: string): void {
    this.#run.flush();
    this.#run.line({ atMs: elapsed(this.#context), who, weight, text, count: 1 });
  }

  /** Until somebody has changed something, a step that fails is a mistake in the story. */
  #skips(name: string, { message }: StoryError): boolean {
    if (!this.#is('acted') || this.#is('ended') || this.#run.isHostLost()) return false;
    // Such a step is what the story asks for: it waits for the fix, or nothing else could fail.
    if (name === this.#baseline.failedStep || claimsOf(this.#context.story).length === 0) return false;
    const text = `skipped step ${name}, which no longer applies: ${message.replace(`step ${name} `, 'it ')}`;
    addToTimeline(this.#context, 'plain', text);
    // A step that repeats is named once.
    if (!this.#skipped.some((one) => one.includes(`skipped step ${name},`)))
      this.#skipped.push(`${formatElapsed(elapsed(this.#context))}  ${text}`);
    return true;
  }

  /** Keeps `ready: all` from waiting for an object that a step has applied and somebody has deleted. */
  #forgetDeleted(): void {
    const { applied, view } = this.#context;
    for (const [key, { kind, namespace, name }] of applied) {
      if (view.find(groupResource(kind), namespace, name) !== undefined) this.#seen.add(key);
      else if (this.#seen.delete(key) && this.#is('acted') && this.#log.objects.get(key)?.isLate !== false)
        applied.delete(key);
    }
    for (const key of this.#seen) if (!applied.has(key)) this.#seen.delete(key);
  }

  /** Returns the expectations about traffic that has been sent. The others are about the end of the story. */
  #verdictsSoFar(): ExpectationResult[] {
    const context = this.#context;
    return (context.story.expect ?? []).flatMap(({ within, say, weight = 1, ...condition }) => {
      if (condition.traffic === undefined) return [];
      fetchResults(context, { traffic: condition.traffic }, 'claim');
      const { ok, failed } = context.meter.measured(condition.traffic.of, condition.traffic.during, context);
      if (ok + failed === 0) return [];
      const result = evaluateCondition(context, { traffic: condition.traffic }, context.engine.now());
      return { expected: `${say ?? describeCondition(condition)} (so far)`, weight, ...result, atMs: elapsed(context) };
    });
  }
}
