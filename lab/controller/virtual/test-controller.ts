/** `testController` of `troupe/testing`: the plans of `troupe test controller`, for a reconcile function in virtual time. */

import { InputError } from '../../../deploy/input-error.ts';
import { compareObjects, maskOf } from '../differences.ts';
import { learnReference, type Reference } from '../learn.ts';
import { findPlan, makePlans, planName, suggestPlan, type TestPlan } from '../plan.ts';
import { type PlanResult, playPlans } from '../play.ts';
import { describeCauses, describeResult, describeWarnings, selectPatterns } from '../report.ts';
import { loadWorkload } from '../workload.ts';
import type { ControllerFunction } from './controller-function.ts';
import { resourceNamed } from './reconcile-client.ts';
import { type VirtualRun, type VirtualTest, VirtualTrial } from './virtual-trial.ts';

/** The options of a test. Paths are relative to the working directory. */
export interface ControllerTestOptions {
  /** The file of a workload: what users do. */
  readonly workload: string;
  /** Manifests that are there before the controller starts, above all definitions of custom resources. */
  readonly crds?: readonly string[];
  /** Conditions for the end: CEL expressions, or conditions of a story in YAML. */
  readonly expect?: readonly string[];
  /** Fields that may differ: `status.lastSeen`. */
  readonly ignore?: readonly string[];
  /** Only plans of these patterns: `crash`, `stale`... */
  readonly patterns?: readonly string[];
  /** Only this plan, by its name: `crash:delete configmaps/a-server`. */
  readonly plan?: string;
}

/** A plan that has found something. */
export interface ControllerFinding {
  /** The name of the plan, for `plan`. */
  readonly plan: string;
  /** What is wrong, line by line. */
  readonly report: string;
  /** The hash of all messages of the last run: the same each time. */
  readonly fingerprint: string;
}

/** The result of a test. */
export interface ControllerTestResult {
  /** Empty where the controller passes all plans. */
  readonly findings: readonly ControllerFinding[];
  /** How many plans were played. */
  readonly played: number;
  /** The names of the plans whose fault never came about, or has not reached the controller. */
  readonly notPlayed: readonly string[];
  /** Why not, by the names of these plans. */
  readonly reasons: Readonly<Record<string, string>>;
  /** What the controller does in vain without a fault, such as a status that the API server drops. */
  readonly warnings: readonly string[];
}

/** The seeds of the first undisturbed runs, and how many there are at most. */
const firstSeeds = [1, 2] as const;
const seedsMax = 5;

/** Tests a controller with crashes, stale caches, hidden changes and errors. @throws InputError */
export async function testController(
  controller: ControllerFunction,
  options: ControllerTestOptions,
): Promise<ControllerTestResult> {
  const { crds = [], expect = [], ignore = [], patterns = [], plan } = options;
  const workload = loadWorkload(options.workload, crds, expect);
  const trials = new SeededTrials({ controller, workload }, ignore);
  const all = makePlans(trials.reference(), workload);
  const plans = plan === undefined ? selectPatterns(all, patterns).plans : [choosePlan(all.plans, plan)];
  const results: PlanResult[] = [];
  await playPlans(plans, {
    reference: () => trials.reference(),
    learnMore: async () => trials.addOne(),
    jobs: 1,
    sharesRuns: false,
    signal: new AbortController().signal,
    playRun: async ([one], attempt) => {
      const trial = trials.of(attempt + 1);
      return one === undefined ? trial.undisturbed : trial.play(one, trials.reference());
    },
    onResult: (result) => void results.push(result),
  });
  const notPlayed = results.filter(({ verdict }) => verdict === 'not played');
  return {
    findings: results
      .filter(({ verdict }) => verdict === 'failed')
      .map((result) => findingOf(trials.reference(), result)),
    played: results.length - notPlayed.length,
    notPlayed: notPlayed.map(({ plan }) => planName(plan)),
    reasons: Object.fromEntries(notPlayed.map(({ plan, reason = '' }) => [planName(plan), reason])),
    warnings: describeWarnings([trials.of(firstSeeds[0]).undisturbed]),
  };
}

/**
 * Returns the trial of the first seed, on a cluster without nodes where they make no difference: no pod is there, and the
 * undisturbed run writes the same and ends with the same objects. Such a cluster has less to do.
 */
function firstTrial(test: VirtualTest): VirtualTrial {
  const { workload, controller } = test;
  const [seed] = firstSeeds;
  const trial = new VirtualTrial(test, seed);
  const needsNodes = controller.watches.some((resource) => ['nodes', 'pods'].includes(resourceNamed(resource)));
  if (needsNodes || workload.cluster.nodes.length === 0) return trial;
  const smaller = { ...test, workload: { ...workload, cluster: { ...workload.cluster, nodes: [] } } };
  const smallerTrial = new VirtualTrial(smaller, seed);
  const [run, smallerRun] = [trial.undisturbed, smallerTrial.undisturbed];
  const hasPods = Object.keys(run.creations).some((key) => key.startsWith('pods '));
  const isSame =
    !hasPods &&
    run.problem === smallerRun.problem &&
    run.writes.join() === smallerRun.writes.join() &&
    run.leftOut?.join() === smallerRun.leftOut?.join() &&
    compareObjects(run.objects, smallerRun.objects).length === 0;
  return isSame ? smallerTrial : trial;
}

function findingOf(reference: Reference, result: PlanResult): ControllerFinding {
  const again = (name: string) => `testController(…, { …, plan: ${JSON.stringify(name)} })`;
  return {
    plan: planName(result.plan),
    report: describeResult(reference, result, again).join('\n'),
    fingerprint: (result.run as VirtualRun).fingerprint,
  };
}

function choosePlan(plans: readonly TestPlan[], name: string): TestPlan {
  const plan = findPlan(plans, name);
  if (plan !== undefined) return plan;
  const close = suggestPlan(plans, name);
  const fix = close === undefined ? `the plans are ${plans.map(planName).join(', ')}` : `did you mean "${close}"?`;
  throw new InputError([{ file: 'testController', field: 'plan', what: `there is no plan "${name}"`, fix }]);
}

/** The trials of a test, one for each seed. */
class SeededTrials {
  readonly #first: VirtualTrial;
  readonly #ignored: readonly string[];
  readonly #trials = new Map<number, VirtualTrial>();
  #reference: Reference | undefined;

  constructor(test: VirtualTest, ignored: readonly string[]) {
    this.#first = firstTrial(test);
    this.#ignored = ignored.map((field) => maskOf('*', field));
    for (const seed of firstSeeds) this.of(seed);
  }

  /** Returns the trial of a seed. @throws InputError where the controller does not work without a fault */
  of(seed: number): VirtualTrial {
    const known = this.#trials.get(seed);
    if (known !== undefined) return known;
    const { test } = this.#first;
    const trial = seed === firstSeeds[0] ? this.#first : new VirtualTrial(test, seed);
    const { problem, isSettled, writes } = trial.undisturbed;
    const what = problem ?? (isSettled ? undefined : `the controller never settles: ${writes.at(-1)}`);
    if (what !== undefined) {
      const causes = describeCauses(trial.undisturbed).map((line) => `\n    ${line}`);
      const fix = 'check that it works with cluster({ controllers: [...] }) first';
      throw new InputError([{ file: test.controller.name, what: `without any fault, ${what}${causes.join('')}`, fix }]);
    }
    this.#trials.set(seed, trial);
    this.#reference = undefined;
    return trial;
  }

  addOne(): void {
    if (this.#trials.size < seedsMax) this.of(this.#trials.size + 1);
  }

  reference(): Reference {
    this.#reference ??= learnReference(
      [...this.#trials.values()].map(({ undisturbed }) => undisturbed),
      this.#ignored,
    );
    return this.#reference;
  }
}
