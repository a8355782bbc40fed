/** `testController` of `troupe/testing`: the plans of `troupe test controller`, in virtual time. */

import { InputError } from '../../../protocol/text/input-error.ts';
import { requireSubjects } from '../../../story/play/warnings/no-subject.ts';
import { maskOf } from '../differences.ts';
import { learnReference, type Reference, unfinishedFields } from '../learn.ts';
import { findPlan, makePlans, planName, suggestPlan, type TestPlan } from '../plan.ts';
import { type PlanResult, playPlans } from '../play.ts';
import { describeCauses, describeResult, describeWarnings, selectPatterns } from '../report.ts';
import { loadWorkload } from '../workload.ts';
import type { ControllerFunction } from './controller-function.ts';
import { buildController } from './go-controller.ts';
import { SeededTrials } from './seeded-trials.ts';
import type { VirtualRun, VirtualTest } from './virtual-trial.ts';

/** A controller in Go. */
export interface GoController {
  /** The folder of its main package, or a `.wasm` file that Troupe has built. */
  readonly go: string;
  readonly args?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  /** Its own manifests, which then start it in their pods, with its webhooks. */
  readonly manifests?: readonly string[];
}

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
  /** What a Go controller has logged in that run, line by line. */
  readonly log: readonly string[];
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
  /** What the controller does in vain without a fault, such as a status that the API server drops, and whether no plan was played. */
  readonly warnings: readonly string[];
}

// Undisturbed runs at the beginning, and at most.
const firstRuns = 2;
const runsMax = 5;

const noPlanPlayed = 'no plan was played, so this test says nothing about faults';

/** Tests a controller with crashes, stale caches, hidden changes and errors. @throws InputError */
export async function testController(
  controller: ControllerFunction | GoController,
  options: ControllerTestOptions,
): Promise<ControllerTestResult> {
  const { crds = [], expect = [], ignore = [], patterns = [], plan } = options;
  const isGo = 'go' in controller;
  const loaded = loadWorkload(options.workload, crds, expect, isGo ? controller.manifests : []);
  const built = isGo
    ? buildController({ program: controller.go, args: controller.args ?? [], env: controller.env ?? {} }, loaded)
    : { controller, workload: loaded };
  const { workload } = built;
  const test = { ...built, ignored: ignore };
  const trials = new SeededTrials(test);
  const runs = Array.from({ length: firstRuns }, (_, i) => checked(test, trials.of(i + 1).undisturbed));
  const ignored = ignore.map((field) => maskOf('*', field));
  const learn = () => learnReference(runs, [...ignored, ...unfinishedFields(runs, workload)]);
  let reference = learn();
  const learnUpTo = (seed: number) => {
    if (runs.length >= Math.min(seed, runsMax)) return;
    runs.push(checked(test, trials.of(runs.length + 1).undisturbed));
    reference = learn();
  };
  const all = makePlans(reference, workload);
  const plans = plan === undefined ? selectPatterns(all, patterns).plans : [choosePlan(all.plans, plan)];
  const results: PlanResult[] = [];
  await playPlans(plans, {
    reference: () => reference,
    learnMore: async () => learnUpTo(runsMax),
    jobs: 1,
    sharesRuns: false,
    isRepeatable: isGo,
    signal: new AbortController().signal,
    playRun: async ([one], attempt) => {
      learnUpTo(attempt + 1);
      return trials.of(attempt + 1).play(one as TestPlan, reference);
    },
    onResult: (result) => void results.push(result),
  });
  const notPlayed = results.filter(({ verdict }) => verdict === 'not played');
  const played = results.length - notPlayed.length;
  return {
    findings: results.filter(({ verdict }) => verdict === 'failed').map((result) => findingOf(reference, result)),
    played,
    notPlayed: notPlayed.map(({ plan }) => planName(plan)),
    reasons: Object.fromEntries(notPlayed.map(({ plan, reason = '' }) => [planName(plan), reason])),
    warnings: [...describeWarnings(runs.slice(0, 1)), ...(played === 0 ? [noPlanPlayed] : [])],
  };
}

/** Returns an undisturbed run. @throws InputError where the controller does not work without a fault */
function checked({ controller, workload }: VirtualTest, run: VirtualRun): VirtualRun {
  const { problem, isSettled, writes } = run;
  const restless = `the controller never settles: ${writes.at(-1) ?? 'it reads nothing'}`;
  const idle = writes.length === 0 ? 'the controller wrote nothing that is compared' : undefined;
  const what = problem ?? (isSettled ? idle : restless);
  if (what === undefined) {
    requireSubjects(workload.file, workload, run.uncheckedClaims);
    return run;
  }
  const causes = describeCauses(run).map((line) => `\n    ${line}`);
  const [file, fix] =
    'program' in controller
      ? [controller.program, 'fix the controller or the workload']
      : [controller.name, 'check that it works with cluster({ controllers: [...] }) first'];
  throw new InputError([{ file, what: `without any fault, ${what}${causes.join('')}`, fix }]);
}

function findingOf(reference: Reference, result: PlanResult): ControllerFinding {
  const again = (name: string) => `testController(…, { …, plan: ${JSON.stringify(name)} })`;
  const { fingerprint, output } = result.run as VirtualRun;
  return {
    plan: planName(result.plan),
    report: describeResult(reference, result, again).join('\n'),
    fingerprint,
    log: output,
  };
}

function choosePlan(plans: readonly TestPlan[], name: string): TestPlan {
  const plan = findPlan(plans, name);
  if (plan !== undefined) return plan;
  const close = suggestPlan(plans, name);
  const fix = close === undefined ? `the plans are ${plans.map(planName).join(', ')}` : `did you mean "${close}"?`;
  throw new InputError([{ file: 'testController', field: 'plan', what: `there is no plan "${name}"`, fix }]);
}
