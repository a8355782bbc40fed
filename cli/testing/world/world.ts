/** A cluster in a test: changed, broken and checked step by step, in virtual time. */

import { componentsOf } from '../../../cluster/components.ts';
import { LivelockError, RunFailure } from '../../../engine/core/actor-failure.ts';
import { version } from '../../../engine/process/version.ts';
import type { ControllerFunction } from '../../../lab/controller/virtual/controller-function.ts';
import { controllerActors, startController } from '../../../lab/controller/virtual/controller-process.ts';
import type { ActorDefinition } from '../../../protocol/actor.ts';
import { parseDuration } from '../../../protocol/flags.ts';
import { crdResource } from '../../../protocol/kubernetes/custom-resources/definition.ts';
import { groupResource } from '../../../protocol/kubernetes/resources.ts';
import type { KubernetesObject } from '../../../protocol/objects.ts';
import { InputError } from '../../../protocol/text/input-error.ts';
import { formatElapsed } from '../../../protocol/text/text-output.ts';
import type { Assumption } from '../../../story/assumptions/assumption.ts';
import type { ObjectOf } from '../../../story/code/kinds.ts';
import {
  conditionParts,
  describeCondition,
  evaluateCondition,
  evaluateExpectation,
  patienceFor,
  whyOutdated,
} from '../../../story/conditions/conditions.ts';
import { matchesSelector } from '../../../story/conditions/counts.ts';
import type { ShownTable } from '../../../story/format/action-fields.ts';
import type { DurationText, ManifestSources } from '../../../story/format/basic-values.ts';
import type { Condition } from '../../../story/format/condition.ts';
import type { Step, WrittenStep } from '../../../story/format/step.ts';
import type { Story } from '../../../story/format/story.ts';
import { ClusterInvariants } from '../../../story/play/cluster-invariants.ts';
import { isFollowed } from '../../../story/play/cluster-view.ts';
import { StoryRun } from '../../../story/play/play-story.ts';
import { elapsed, type RunContext } from '../../../story/play/run-context.ts';
import { combineObservers, type RunObserver } from '../../../story/play/run-observer.ts';
import type { ServerFunctions } from '../../../story/play/server-functions.ts';
import { setUpRun } from '../../../story/play/set-up-run.ts';
import { StoryError } from '../../../story/play/story-error.ts';
import { printTables } from '../../../story/play/tables.ts';
import { StoryRecorder } from '../../../story/record.ts';
import { formatTable } from '../../../story/tables/table.ts';
import type { TimelineLine } from '../../../story/timeline/timeline-grouping.ts';
import { findObjectName, formatMs, maxStoryMs, parseMs } from '../../../story/value-formats.ts';
import { StoryBuilder } from './story-builder.ts';
import { Unmet } from './unmet.ts';
import { UntestedClaims } from './untested-claims.ts';

/** Files, folders and objects. Objects can have any type, since the API server validates them. */
export type Manifests = string | object | readonly (string | object)[];

/** An action: a step of a story without a time, since it is done now. */
export type Action = Omit<WrittenStep, 'at' | 'after' | 'when' | 'within' | 'show' | 'apply'> & { apply?: Manifests };

/** What a test waits for: a condition as in stories, or a function. */
export type WaitCondition = Condition | (() => boolean);

/** How long something may take, and its name in the error message. */
export interface WaitOptions {
  within?: DurationText;
  say?: string;
}

/** Options of a world besides its story. */
export interface WorldSetting {
  /** The file for its trace. */
  record?: string | undefined;
  /** Whether invariants are checked; true by default. */
  invariants?: boolean | undefined;
  /** Actors for the cluster in place of the real ones. */
  cast?: readonly ActorDefinition[] | undefined;
  /** Controllers of the test, which run outside the cluster. */
  controllers?: readonly ControllerFunction[] | undefined;
  /** Functions that play servers outside the cluster. */
  servers?: ServerFunctions | undefined;
}

type WaitLimit = WaitOptions & { within: DurationText };

/** The method that a test has called. */
type CalledFunction = Parameters<typeof Error.captureStackTrace>[1];

/** Selects objects. */
export interface ObjectSelector {
  /** Their labels: `tier=frontend`. */
  matching?: string;
  /** By default all namespaces. */
  namespace?: string;
}

/**
 * The cluster of one test. Virtual time passes only in `apply`, `do`, `until`, `expect` and `runFor`. Reading with
 * `get`, `find` and `show` does not change the run.
 *
 * Invalid arguments throw an `InputError` before anything happens, unmet expectations an `Unmet`.
 */
export class World {
  readonly #storyBuilder: StoryBuilder;
  readonly #context: RunContext;
  readonly #run: StoryRun;
  readonly #untested: UntestedClaims;
  readonly #flush: () => void;
  readonly #lines: TimelineLine[] = [];
  readonly #observer: RunObserver;
  /** Undefined after the end of the recording. */
  #record: StoryRecorder | undefined;
  readonly #invariants: ClusterInvariants | undefined;
  /** A story cannot repeat a run with functions of the test. */
  readonly #hasOwnCode: boolean;
  /** Violations that were already thrown. */
  readonly #reportedViolations = new Set<string>();

  /** Starts a cluster, and waits until its nodes are Ready. @throws InputError, Unmet */
  constructor(frame: Story, { record, invariants = true, cast, controllers = [], servers }: WorldSetting = {}) {
    this.#storyBuilder = new StoryBuilder(frame, 'cluster');
    const { script } = this.#storyBuilder;
    this.#record =
      record === undefined ? undefined : new StoryRecorder(script, { path: record, level: 'messages' }, version());
    this.#invariants = invariants ? new ClusterInvariants() : undefined;
    const observer = combineObservers([this.#record, this.#invariants].filter((one) => one !== undefined));
    this.#observer = observer;
    const reporter = { begin() {}, line: (line: TimelineLine) => this.#lines.push(line), table() {}, end() {} };
    const { addons = [] } = script.story.cluster ?? {};
    const definitions = [
      ...(cast ?? componentsOf(addons).definitions),
      ...controllers.flatMap((one) => controllerActors(one)),
    ];
    const { stage, flush } = setUpRun(script, reporter, { observer: observer, definitions, servers });
    this.#context = stage;
    this.#hasOwnCode = controllers.length > 0 || addons.some(({ sources }) => sources.length === 0);
    this.#flush = flush;
    this.#run = new StoryRun(script, stage, reporter, { flush, witness: observer });
    this.#untested = new UntestedClaims(this.#run);
    this.#runTask(World, () => {
      this.#run.begin();
      const { engine, cluster } = stage;
      const at = { name: cluster.spec.name, apiserver: cluster.apiserver };
      for (const controller of controllers) startController(engine, at, controller);
    });
  }

  get seed(): number | string {
    return this.#context.engine.seed;
  }

  /** ms of virtual time since the start. */
  get atMs(): number {
    return elapsed(this.#context);
  }

  /** The timeline until now, as `troupe run` prints it. */
  get timeline(): readonly TimelineLine[] {
    this.#flush();
    return this.#lines;
  }

  /** A hash of all messages until now: the same for the same seed and the same test. */
  get fingerprint(): string {
    return this.#context.engine.fingerprint();
  }

  /** What was not simulated until now, as `troupe run` prints it above its verdict. */
  get assumptions(): readonly Assumption[] {
    return this.#run.findAssumptions();
  }

  /** The values of the add-ons' measures until now, and the cost of node groups, by name. Durations are in ms. */
  get measures(): Readonly<Record<string, number>> {
    return Object.fromEntries(this.#run.findMeasures().map(({ name, value }) => [name, value]));
  }

  /** The test until now as a story: YAML with which `troupe run` repeats it. */
  get story(): string {
    return this.#storyBuilder.write(this.atMs);
  }

  /**
   * Applies objects, files or folders as `kubectl apply -f`. Paths are relative to the working directory.
   *
   * @throws InputError, Unmet
   */
  apply(manifests: Manifests): void {
    this.#runTask(this.apply, () => this.#runStep({ apply: manifests as ManifestSources }, 'apply'));
  }

  /**
   * Performs an action of a story: `{ scale: { 'rc/web': 5 } }`, `{ crash: { node: 'node-1' } }`.
   *
   * @throws InputError, Unmet
   */
  do(step: Action): void {
    this.#runTask(this.do, () => this.#runStep(step as Step, 'do'));
  }

  /** Runs until a condition holds, by default for at most 10 minutes. @throws InputError, Unmet */
  until(condition: WaitCondition, options: WaitOptions = {}): void {
    this.#runTask(this.until, () => this.#waitFor(condition, { within: '10m', ...options }, 'until'));
  }

  /** Checks that a condition holds now, or within the given time. @throws InputError, Unmet */
  expect(condition: WaitCondition, options: WaitOptions = {}): void {
    const within = typeof condition === 'function' ? '0s' : formatMs(patienceFor(condition));
    const check = () => {
      this.#waitFor(condition, { within, ...options }, 'expect');
      if (typeof condition !== 'function')
        this.#untested.addExpectation(options.say ?? describeCondition(condition), condition);
    };
    this.#runTask(this.expect, check, () => this.#untested.describeSoFar());
  }

  /** Runs for the given time. @throws InputError */
  runFor(span: DurationText): void {
    this.#runTask(this.runFor, () =>
      this.#runStep({ at: formatMs(this.atMs + parseTestDuration(span, 'runFor')) }, 'runFor'),
    );
  }

  /**
   * Ends the world. Unless a fault is still in force, the cluster must reach its desired state within 10 minutes, as at
   * the end of a story, and each claim must have checked something.
   *
   * Without this call the trace is complete but has no index, so it looks cut off to readers. @throws Unmet
   */
  end(): void {
    const finish = () => {
      this.#record = undefined;
      this.#observer.end?.(this.#context.engine, false, this.#context.faults);
    };
    try {
      this.#runTask(this.end, finish, () => this.#untested.describeAtEnd());
    } finally {
      this.#context.engine.release();
    }
  }

  /**
   * Returns the objects of a resource by namespace and name, as etcd has them.
   *
   * ConfigMaps, Secrets, ServiceAccounts, Leases and Events are requested from the API server, which takes a moment.
   *
   * @throws KubectlError
   */
  get<Resource extends string>(resource: Resource, { matching, namespace }: ObjectSelector = {}): ObjectOf<Resource>[] {
    const isSelected = ({ metadata }: KubernetesObject) =>
      matchesSelector(matching, metadata.labels) && (namespace === undefined || metadata.namespace === namespace);
    return this.#list(resource).filter(isSelected) as ObjectOf<Resource>[];
  }

  /**
   * Returns one object: `rc/frontend`, or `shop/rc/frontend` for another namespace than `default`; undefined where
   * there is none.
   */
  find<T extends KubernetesObject>(reference: string): T | undefined {
    const { kind, namespace, name } = findObjectName(this.#context.kinds, reference) ?? {};
    if (kind === undefined) return undefined;
    const isMatch = ({ metadata }: KubernetesObject) =>
      metadata.name === name && (metadata.namespace ?? '') === namespace;
    return this.#list(groupResource(kind)).find(isMatch) as T | undefined;
  }

  /** Returns tables as kubectl prints them. */
  show(...tables: ShownTable[]): string {
    const texts = printTables(this.#context, tables).map(({ rows }) => formatTable(rows).join('\n'));
    return texts.join('\n\n');
  }

  #list(resource: string): readonly KubernetesObject[] {
    const kind = this.#context.kinds.findByName(resource);
    if (kind !== undefined && isFollowed(groupResource(kind))) return this.#context.view.all(groupResource(kind));
    return this.#context.kubectl.list(resource, { allNamespaces: true });
  }

  /** Adds a step to the story and runs it. */
  #runStep(step: Step, call: string): void {
    const stage = this.#context;
    const draft = this.#storyBuilder;
    const run = this.#run;
    const number = draft.add(step, call, stage.view.all(crdResource));
    const sinceMs = stage.engine.now();
    try {
      run.runStep(number);
    } catch (error) {
      if (!(error instanceof StoryError)) throw error;
      const { when, within, say } = step;
      const what = when === undefined ? error.message : describeFailure(within, say ?? describeCondition(when));
      const unmet = this.#unmet(what, when === undefined ? '' : evaluateCondition(stage, when, sinceMs).seen);
      // If the test continues, the story does so without the failed step.
      draft.pass(this.atMs, number);
      throw unmet;
    }
  }

  #waitFor(condition: WaitCondition, limit: WaitLimit, call: string): void {
    if (typeof condition === 'function') {
      this.#waitForFunction(condition, limit, call);
      return;
    }
    const counted = conditionParts(condition).find(({ definition }) => definition.begin !== undefined);
    if (counted !== undefined) {
      const fix = `assert it for the whole run: cluster({ always: [{ ${counted.name}: ... }] })`;
      throw new InputError([{ file: call, field: counted.name, what: 'they were not counted from the start', fix }]);
    }
    const sinceMs = this.#context.engine.now();
    this.#runStep({ when: condition, ...limit }, call);
    if (call === 'expect' && whyOutdated(this.#context, condition)) this.#waitForFacts(condition, limit, sinceMs);
  }

  /** Spends the rest of the time on an expectation that holds only by a status that is out of date. */
  #waitForFacts(condition: Condition, { within, say }: WaitLimit, sinceMs: number): void {
    const evaluate = () => evaluateExpectation(this.#context, condition, sinceMs);
    this.#run.passUntil(() => evaluate().holds, sinceMs + parseMs(within) - this.#context.engine.now());
    this.#storyBuilder.pass(this.atMs);
    const { holds, seen } = evaluate();
    if (!holds) throw this.#unmet(describeFailure(within, say ?? describeCondition(condition)), seen, condition);
  }

  /** Waits for a function of the test. The story gets only the time that it took. */
  #waitForFunction(check: () => boolean, { within, say }: WaitLimit, call: string): void {
    const withinMs = parseTestDuration(within, call);
    let holds = false;
    const evaluate = () => {
      holds = check();
      return holds;
    };
    this.#run.passUntil(evaluate, withinMs);
    this.#storyBuilder.pass(this.atMs);
    if (!holds) throw this.#unmet(describeFailure(within, say ?? String(check)));
  }

  /** `expected` is a condition that has failed outside any step. The story then expects it at its end. */
  #unmet(what: string, seen = '', expected?: Condition): Unmet {
    const { seed, atMs, timeline } = this;
    const story = this.#hasOwnCode ? undefined : this.#storyBuilder.write(atMs, expected);
    return new Unmet({ what, seen, seed, atMs, timeline, ...(story !== undefined && { story }) });
  }

  /**
   * Runs the task of a method. Errors have the stack trace of the test's own line, and the trace is saved up to them.
   */
  #runTask(calledFunction: CalledFunction, task: () => void, findUntested?: () => string | undefined): void {
    const { engine } = this.#context;
    try {
      task();
      this.#throwViolations();
      const untested = findUntested?.();
      if (untested !== undefined) throw this.#unmet(untested);
    } catch (error) {
      if (error instanceof InputError || error instanceof Unmet) Error.captureStackTrace(error, calledFunction);
      if (error instanceof RunFailure || error instanceof LivelockError) {
        this.#record?.end(engine, true);
        this.#record = undefined;
      }
      throw error;
    } finally {
      this.#record?.save(engine);
    }
  }

  #throwViolations(): void {
    const all = [
      ...(this.#invariants?.violations ?? []),
      ...this.#run.findViolations().map(({ expected, seen, atMs }) => ({ invariant: expected, what: seen, atMs })),
    ];
    const messages = all
      .map(({ invariant, atMs, what }) => `at ${formatElapsed(atMs)}, not true: ${invariant}: ${what}`)
      .filter((word) => !this.#reportedViolations.has(word));
    for (const message of messages) this.#reportedViolations.add(message);
    if (messages.length > 0) throw this.#unmet(messages.join('\n'));
  }
}

function describeFailure(within: DurationText | undefined, expected: string): string {
  return within === undefined || parseMs(within) === 0 ? `not true: ${expected}` : `not within ${within}: ${expected}`;
}

/** Parses a duration from a test. @throws InputError */
function parseTestDuration(span: DurationText, call: string): number {
  const ms = parseDuration(span);
  if (ms !== undefined && ms > maxStoryMs)
    throw new InputError([{ file: call, what: `${span} is too long`, fix: `write at most ${formatMs(maxStoryMs)}` }]);
  if (ms !== undefined && ms >= 0) return ms;
  const what = `${JSON.stringify(span)} is not a duration`;
  throw new InputError([{ file: call, what, fix: 'write one such as 90s, 500ms or 1m30s' }]);
}
