/** The run of `troupe test controller`: learns, plans, plays and tells. */

import { join } from 'node:path';
import { writeOutput } from '../../cluster/files/output-file.ts';
import { outputKinds } from '../../engine/disk/output-kinds.ts';
import { maskOf } from '../../lab/controller/differences.ts';
import { findingPage } from '../../lab/controller/finding-page.ts';
import { learnReference, type Reference, unfinishedFields } from '../../lab/controller/learn.ts';
import {
  findPlan,
  makePlans,
  planName,
  suggestPlan,
  type TestPlan,
  type TestPlans,
} from '../../lab/controller/plan.ts';
import { type PassedHandler, type PlanResult, playPlans } from '../../lab/controller/play.ts';
import type { ControllerTest } from '../../lab/controller/processes/controller-test.ts';
import { defaultJobs, plansForEachJob, virtualJobs } from '../../lab/controller/processes/default-jobs.ts';
import { GoCoverage } from '../../lab/controller/processes/go-coverage.ts';
import type { RunPool } from '../../lab/controller/processes/run-pool.ts';
import { SavedProgress } from '../../lab/controller/processes/saved-progress.ts';
import type { RecordedRun } from '../../lab/controller/recorded-run.ts';
import { controllerJunit, describeCauses, selectPatterns, wordForTest } from '../../lab/controller/report.ts';
import { InputError } from '../../protocol/text/input-error.ts';
import { livenessProperties } from '../../story/invariants/cluster/built-in.ts';
import { requireSubjects } from '../../story/play/warnings/no-subject.ts';
import { StatusLine, stderrStatus } from '../lab/status-line.ts';
import { UsageError } from '../shared/arguments.ts';
import { terminalOutput } from '../shared/terminal.ts';
import { jsonReporter } from './json-reporter.ts';
import type { TestControllerOptions } from './options.ts';
import { PlanProgress } from './plan-progress.ts';
import { exitCodeOfTest, type TestReporter } from './test-reporter.ts';
import { textReporter } from './text-reporter.ts';

// Undisturbed runs at the beginning, and at most: more are played when something is found.
const firstRuns = 2;
const runsMax = 8;

/** One run of the command. */
export class ControllerTestSession {
  readonly #options: TestControllerOptions;
  /** The test, with what is known of undisturbed runs. */
  #test: ControllerTest;
  readonly #pool: RunPool;
  readonly #signal: AbortSignal;
  readonly #reporter: TestReporter;
  readonly #status = new StatusLine(stderrStatus);
  readonly #undisturbed: RecordedRun[] = [];
  /** The seed of the undisturbed run that was begun last. */
  #lastSeed = 0;
  #learningMs = 0;
  /** Absent for a controller that is started elsewhere, and in virtual time. */
  #coverage: GoCoverage | undefined;

  constructor(options: TestControllerOptions, test: ControllerTest, pool: RunPool, signal: AbortSignal) {
    this.#options = options;
    this.#test = test;
    this.#pool = pool;
    this.#signal = signal;
    this.#reporter = options.isJson ? jsonReporter(options.again) : textReporter(terminalOutput(), options.again);
  }

  /** Returns the exit code. @throws InputError where the controller does not work without a fault, UsageError */
  async run(): Promise<number> {
    const { junit, again, workload, plan, isList, isFresh, isVirtual } = this.#options;
    const began = performance.now();
    const progress = new SavedProgress(this.#test);
    if (isFresh && plan === undefined && !isList) progress.remove();
    // One plan alone leaves what is saved as it is.
    const saved = plan === undefined ? progress.read() : new Map<string, PlanResult>();
    if (!isVirtual && !('restart' in this.#test.command))
      this.#coverage = this.#makeCoverage(progress.id, saved.size > 0);
    const reference = await this.#learn();
    this.#learningMs = performance.now() - began;
    this.#reporter.learnt(reference, this.#undisturbed, this.#learningMs);
    const all = this.#makePlans(reference);
    const chosen = this.#choosePlans(all);
    const { plans } = chosen;
    if (isList) {
      this.#coverage?.end();
      this.#reporter.list(chosen, all.plans);
      return 0;
    }
    const results = await this.#play(chosen, saved, plan === undefined ? progress : undefined);
    if (junit !== undefined)
      writeOutput(junit, outputKinds.junit, controllerJunit(workload, reference, results, again, plans));
    const coverage = await this.#coverage?.read();
    if (results.length === plans.length) {
      if (plan === undefined) progress.remove();
      this.#coverage?.end();
    }
    this.#reporter.end({ results, planned: plans.length, ...(coverage !== undefined && { coverage }) });
    return exitCodeOfTest(wordForTest(results, plans.length), this.#signal.aborted);
  }

  /** Makes the place for the counters of a Go program. They are kept where users of Go have them, or with the pages. */
  #makeCoverage(id: string, goesOn: boolean): GoCoverage {
    const { record, plan, isList } = this.#options;
    const { command } = this.#test;
    const ofUser = ('env' in command ? command.env.GOCOVERDIR : undefined) ?? process.env.GOCOVERDIR;
    const target = ofUser ?? (record === undefined ? undefined : join(record, 'coverage'));
    const coverage = new GoCoverage(plan === undefined && !isList ? id : `${id}-alone`, target);
    coverage.clear(goesOn);
    return coverage;
  }

  /** Plays the workload without a fault. @throws InputError where that tells nothing */
  async #learn(): Promise<Reference> {
    this.#status.update(`learning: running the workload ${firstRuns} times without faults`);
    const first = this.#playUndisturbed();
    // In virtual time each process has to play the first run before any other.
    if (this.#options.jobs === 1 || this.#options.isVirtual) await first;
    const runs = await Promise.all([first, this.#playUndisturbed()]);
    this.#status.end();
    for (const run of runs) this.#checkUndisturbed(run);
    return this.#compareUndisturbed();
  }

  async #playUndisturbed(): Promise<RecordedRun> {
    this.#lastSeed++;
    const log = this.#logOf(`learning-${this.#lastSeed}`);
    const counters = this.#coverage?.folderOf('workload');
    const request = { plans: [], seed: this.#lastSeed, ...log, ...(counters !== undefined && { counters }) };
    const run = await this.#pool.play(this.#test, request);
    if (run.problem === undefined && run.isSettled) this.#undisturbed.push(run);
    return run;
  }

  #compareUndisturbed(): Reference {
    const ignored = [
      ...this.#options.ignored.map((field) => maskOf('*', field)),
      ...unfinishedFields(this.#undisturbed, this.#test.workload),
    ];
    const reference = learnReference(this.#undisturbed, ignored);
    this.#test = { ...this.#test, reference };
    return reference;
  }

  /** Plays one more undisturbed run, unless there are enough. */
  async #learnMore(): Promise<void> {
    if (this.#lastSeed >= runsMax) return;
    const before = this.#test.reference?.masked;
    await this.#playUndisturbed();
    const masks = [...this.#compareUndisturbed().masked].filter((mask) => before?.has(mask) !== true);
    if (masks.length === 0) return;
    this.#status.end();
    this.#reporter.masked(masks);
  }

  #checkUndisturbed(run: RecordedRun): void {
    const { problem, isSettled, writes, lastChange, brokenClaims } = run;
    const { command, workload } = this.#test;
    const refuse = (what: string, fix: string) => {
      if (this.#signal.aborted) return;
      const lines = describeCauses(run)
        .map((line) => `\n    ${line}`)
        .join('');
      const file = 'restart' in command ? command.restart : command.program;
      throw new InputError([{ file, what: `${what}${lines}`, fix }]);
    };
    if (problem !== undefined)
      refuse(
        `without any fault, ${problem}`,
        this.#options.record === undefined
          ? "fix the controller or the workload; --record DIR saves the controller's output"
          : `fix the controller or the workload; the controller's output is in ${this.#options.record}`,
      );
    if (!isSettled && lastChange !== undefined)
      refuse(
        `the controller never settles: ${writes.at(-1)} changes ${lastChange}`,
        `give it more time with --settle, or exclude the field with --ignore ${lastChange}`,
      );
    if (!isSettled)
      refuse(
        `the controller never settles: ${writes.at(-1) ?? 'it reads nothing'}`,
        'give it more time with --settle, or fewer steps',
      );
    const [leftOut] = run.leftOut ?? [];
    if (writes.length === 0 && leftOut !== undefined)
      refuse(
        `the controller wrote nothing that is compared, only ${leftOut}`,
        'add workload steps that give it other work',
      );
    if (writes.length === 0) refuse('the controller wrote nothing', 'add workload steps that give it something to do');
    const broken = brokenClaims.find(({ claim }) => !livenessProperties.some(({ name }) => name === claim));
    if (broken !== undefined)
      refuse(`without any fault, this does not hold: ${broken.claim}: ${broken.seen}`, 'fix the condition');
    if (!this.#signal.aborted) requireSubjects(workload.file, workload, run.uncheckedClaims);
  }

  /** A controller that is started elsewhere has one replica, and nobody can pause it. */
  #makePlans(reference: Reference): TestPlans {
    const all = makePlans(reference, this.#test.workload);
    if (!('restart' in this.#test.command)) return all;
    return { ...all, plans: all.plans.filter(({ pattern }) => pattern !== 'lease' && pattern !== 'replicas') };
  }

  #choosePlans(all: TestPlans): TestPlans {
    const { patterns } = this.#options;
    const { plans } = all;
    const name = this.#options.plan;
    if (name === undefined) return selectPatterns(all, patterns);
    const plan = findPlan(plans, name);
    // One plan that was asked for leaves nothing out.
    if (plan !== undefined) return { plans: [plan], omitted: {}, irregularWrites: [] };
    const close = suggestPlan(plans, name);
    const fix = close === undefined ? `the plans are ${plans.map(planName).join(', ')}` : `did you mean "${close}"?`;
    throw new UsageError(`there is no plan "${name}"`, fix);
  }

  async #play(
    chosen: TestPlans,
    saved: ReadonlyMap<string, PlanResult>,
    progress: SavedProgress | undefined,
  ): Promise<PlanResult[]> {
    const { plans } = chosen;
    const results = plans.flatMap((plan) => {
      const result = saved.get(planName(plan));
      return result === undefined ? [] : [{ ...result, plan }];
    });
    const left = plans.filter((plan) => !saved.has(planName(plan)));
    this.#reporter.begin(chosen, results.length);
    for (const result of results) this.#tell(result);
    const { isVirtual } = this.#options;
    const jobs = this.#options.jobs ?? (isVirtual ? virtualJobs(left.length) : defaultJobs(this.#pool.busyShare));
    const runMs = this.#learningMs / (isVirtual ? plansForEachJob : 1);
    const work = { planned: plans.length, playedBefore: results.length, jobs, runMs };
    const shown = new PlanProgress(this.#status, stderrStatus.isTerminal, work);
    const playing = playPlans(left, {
      reference: () => this.#test.reference as Reference,
      learnMore: () => this.#learnMore(),
      jobs,
      sharesRuns: !isVirtual,
      isRepeatable: isVirtual,
      signal: this.#signal,
      playRun: (group, attempt, onPassed) => this.#playRun(group, attempt, onPassed),
      onResult: (result) => {
        results.push(result);
        progress?.add(result);
        this.#status.end();
        this.#tell(result);
        shown.add();
      },
    });
    await playing.catch((error: unknown) => {
      // Ctrl-C ends the processes of all runs.
      if (!this.#signal.aborted) throw error;
    });
    shown.end();
    return results.sort((a, b) => plans.indexOf(a.plan) - plans.indexOf(b.plan));
  }

  #playRun(plans: readonly TestPlan[], attempt: number, onPassed: PassedHandler): Promise<RecordedRun> {
    const { record, isVirtual } = this.#options;
    const [plan] = plans;
    // Only a plan that has found something is played again. In virtual time the run itself decides that.
    const isRecorded = record !== undefined && plan !== undefined && (attempt > 0 || isVirtual);
    const request = {
      plans,
      seed: attempt + 1,
      ...(isRecorded && { record: join(record, `${fileNameOf(plan)}.troupe`) }),
      ...(plan !== undefined && this.#logOf(fileNameOf(plan))),
      ...(this.#coverage !== undefined && { counters: this.#coverage.folderOf('plans') }),
    };
    return this.#pool.play(this.#test, request, onPassed);
  }

  /** Returns the file for the output of the controller in a run, if anything is recorded. */
  #logOf(name: string): { readonly log?: string } {
    const { record } = this.#options;
    return record === undefined ? {} : { log: join(record, `${name}.log`) };
  }

  /** Tells a result, and writes the page of one that is no success. */
  #tell(result: PlanResult): void {
    const { verdict, plan, sameAs } = result;
    const { again, record } = this.#options;
    const reference = this.#test.reference as Reference;
    const hasPage = record !== undefined && sameAs === undefined && (verdict === 'failed' || verdict === 'unsure');
    const page = hasPage ? join(record, `${fileNameOf(plan)}.html`) : undefined;
    if (page !== undefined)
      writeOutput(page, outputKinds.page, findingPage(reference, result, again, `${fileNameOf(plan)}.troupe`));
    this.#reporter.result(reference, result, page);
  }
}

function fileNameOf(plan: TestPlan): string {
  return planName(plan).replaceAll(/[^\w.-]+/g, '-');
}
