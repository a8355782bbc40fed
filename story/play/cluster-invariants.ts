/** Observes a run and checks everything that must hold in any cluster. */

import type { Recorder } from '../../engine/core/recorder.ts';
import type { Engine } from '../../engine/engine.ts';
import { keep } from '../../engine/saved-state.ts';
import { clientEventOf } from '../../protocol/client-events.ts';
import { shiftCalls } from '../../protocol/client-history.ts';
import { etcdFull } from '../../protocol/exhaustion-logs.ts';
import { isReady } from '../../protocol/kubernetes/conditions.ts';
import type { Message } from '../../protocol/message.ts';
import type { CallsRequest } from '../../protocol/messages/container.ts';
import type { KubernetesObject, Pod } from '../../protocol/objects.ts';
import { joinNames } from '../../protocol/text/lists.ts';
import type { Story } from '../format/story.ts';
import { type CalmRun, ClientRuns, clientImagesOf } from '../invariants/clients/client-runs.ts';
import { clientInvariants, livenessProperties, safetyInvariants } from '../invariants/cluster/built-in.ts';
import { clientHistory, clientsServed, clientsTested, serviceKept } from '../invariants/cluster/clients.ts';
import { findCrash } from '../invariants/cluster/crashes.ts';
import { EtcdView } from '../invariants/cluster/etcd-view.ts';
import { FaultFreePeriods } from '../invariants/cluster/fault-free-periods.ts';
import { ForbiddenWrites } from '../invariants/cluster/forbidden-writes.ts';
import type {
  Invariant,
  InvariantContext,
  InvariantHooks,
  ViolationReporter,
} from '../invariants/cluster/invariant.ts';
import { LeaderLeases } from '../invariants/cluster/leader-leases.ts';
import type { Violation } from '../invariants/cluster/violation.ts';
import { findServiceResults } from '../invariants/service/service-results.ts';
import type { RunOutcome, RunWarning } from '../outcome.ts';
import type { FaultInjection } from './fault-record.ts';
import type { RunObserver } from './run-observer.ts';
import { withFinalVerdict } from './warning-verdicts.ts';
import { Panics } from './warnings/panics.ts';

export type { Violation } from '../invariants/cluster/violation.ts';

/**
 * How long a healed cluster may take to recover. The longest back-offs, of images and unschedulable pods, are 5 min.
 */
const convergenceTimeoutMs = 600_000;

/** How often the wait for that looks whether the clients have waited too long already. */
const outageCheckSeconds = 15;

/** Maximum number of violations reported for each invariant. */
const reportedMax = 10;

type MessageHandler = (message: Message, receiver: string) => void;

/** Adds to the outcome of a run without invariants what a pass then does not show. */
export function withoutInvariants(outcome: RunOutcome, story: Story): RunOutcome {
  return withFinalVerdict(warnOfNoInvariants(outcome, story), story);
}

function warnOfNoInvariants(outcome: RunOutcome, story: Story): RunOutcome {
  const { passed, verdicts, drill, warnings = [] } = outcome;
  const warn = (warning: RunWarning) => ({ ...outcome, warnings: [...warnings, warning] });
  if (clientImagesOf(story).size > 0)
    return warn({
      name: 'clients-unchecked',
      text: "The clients' history was not judged, since this run checks no invariants.",
    });
  // Such a story only measures.
  if (passed && verdicts.length === 0 && drill === undefined)
    return warn({ name: 'unchecked', text: 'The story claims nothing, and no invariant was checked.', isMinor: true });
  return outcome;
}

function warnOfUndecided(reason: string): RunWarning {
  const text = `The clients' history has no plain contradiction, but was not decided, since ${reason}.`;
  return { name: 'clients-unchecked', text };
}

export interface InvariantOptions {
  /** All safety invariants by default. Those of clients are always checked; the story says which clients have to start. */
  readonly invariants?: readonly Invariant[];
  /** Without it, a server owes only what this run has seen it serve. */
  readonly playCalm?: CalmRun;
}

/** Checks all invariants during one run. */
export class ClusterInvariants implements RunObserver {
  readonly violations: Violation[] = [];
  /** How often each invariant was tested, by its name. */
  readonly checked = new Map<string, number>();
  private readonly invariants: readonly Invariant[];
  private readonly hooks: InvariantHooks[] = [];
  private readonly etcd = new EtcdView();
  private readonly leaderLeases = new LeaderLeases();
  private readonly faultFreePeriods = new FaultFreePeriods();
  private readonly forbiddenWrites = new ForbiddenWrites();
  private readonly panics = new Panics();
  readonly clients: ClientRuns;
  readonly #story: Story | undefined;
  #engine: Engine | undefined;
  private hasCheckedRecovery = false;
  /** The faults of the run, when it has ended, and whether a failure has cut it short. */
  private ending: { faults: readonly FaultInjection[]; atMs: number; isCutShort: boolean } | undefined;

  constructor(story?: Story, { invariants = safetyInvariants, playCalm }: InvariantOptions = {}) {
    this.#story = story;
    this.clients = new ClientRuns(story, this.etcd.objects, () => this.#findMoment(), playCalm);
    this.invariants = [...invariants, ...clientInvariants];
  }

  /** Starts to observe a run that has not been set up yet. In a run from a checkpoint, it observes already. */
  begin(engine: Engine): Recorder {
    if (this.hooks.length > 0) return {};
    this.#engine = engine;
    const heartbeats = this.leaderLeases;
    const calm = this.faultFreePeriods;
    const { objects, log } = this.etcd;
    const memoryOf = (address: string) => engine.selfOf(address).state;
    const context: InvariantContext = {
      objects,
      log,
      leaderLeases: heartbeats,
      faultFreePeriods: calm,
      forbiddenWrites: this.forbiddenWrites,
      clients: this.clients,
      now: () => engine.now(),
      elapsed: () => engine.now() - engine.epochMs,
      stateOf: memoryOf,
      keep: (state) => keep(engine, state),
    };
    for (const invariant of this.invariants) {
      this.checked.set(invariant.name, 0);
      this.hooks.push(invariant.watch(context, this.#reporterOf(invariant.name, engine)));
    }
    return this.#recorder(engine);
  }

  /** Reads all writes since the last call, and lets the invariants check what depends on time. */
  afterEvent(engine: Engine): void {
    const atMs = engine.now();
    const hasNews = this.etcd.read(engine, (write) => {
      this.leaderLeases.handleWrite(write, atMs);
      for (const one of this.hooks) one.wrote?.(write);
    });
    if (hasNews) for (const one of this.hooks) one.passed?.();
  }

  hasViolation(): boolean {
    return this.violations.length > 0;
  }

  /** Checks a last time. If the story has healed all its faults, it runs on until the liveness properties hold. */
  end(engine: Engine, hasFailed: boolean, faults: readonly FaultInjection[]): void {
    if (!hasFailed) this.#awaitRecovery(engine, faults);
    this.ending = { faults, atMs: engine.now() - engine.epochMs, isCutShort: hasFailed };
  }

  #awaitRecovery(engine: Engine, faults: readonly FaultInjection[]): void {
    this.afterEvent(engine);
    // A real cluster does not recover either while one of its components lacks permissions.
    if (engine.actors('*.master.apiserver.*').some((server) => engine.read(server, 'restrictsComponents'))) return;
    this.clients.endStory(faults);
    const endMs = engine.now() + convergenceTimeoutMs + this.clients.settlingMs;
    for (let second = 1; this.faultFreePeriods.isHealed && engine.now() < endMs; second++) {
      // The objects cost more to look at, and the clients of a rule take a minute to settle.
      if (this.#missingOfHooks().length === 0 && this.#missingOfObjects(engine).length === 0) break;
      const unserved = second % outageCheckSeconds === 0 ? this.#findLastingOutage(faults) : undefined;
      if (unserved !== undefined) {
        this.#reporterOf(clientsServed.name, engine).violated(unserved);
        return;
      }
      for (const [address, targets] of this.clients.nextRequests())
        engine.inject<CallsRequest>(address, 'calls.request', { targets });
      for (let i = 0; i < 10; i++) {
        engine.runFor(100);
        this.afterEvent(engine);
      }
    }
    if (!this.faultFreePeriods.isHealed) return;
    this.hasCheckedRecovery = true;
    for (const { name } of livenessProperties) this.#reporterOf(name, engine).checked();
    const missing = [...this.#missingOfObjects(engine), ...this.#missingOfHooks()];
    for (const { name, what } of missing) this.#reporterOf(name, engine).violated(what);
  }

  /** Adds the results to the outcome of a story. It passes only where all invariants held. A calm run has no actions. */
  addResults(outcome: RunOutcome, isCalm = false): RunOutcome {
    const tried = [...this.checked.values()].filter((times) => times > 0).length;
    const violations = [...this.violations];
    // Each kind of call must have succeeded, even if a lasting fault has kept the recovery from being checked.
    const untested = outcome.passed && violations.length === 0 ? this.clients.findUntested() : undefined;
    if (untested !== undefined)
      violations.push({ invariant: clientsTested.name, atMs: outcome.virtualMs, what: untested });
    const { faults = [], atMs = outcome.virtualMs, isCutShort = true } = this.ending ?? {};
    // The story has reported a crash before its end, but not one during the wait for the recovery.
    const crash = outcome.passed ? findCrash(this.panics, faults, this.#story) : undefined;
    if (crash !== undefined) violations.unshift(crash);
    const histories = outcome.passed && violations.length === 0 ? this.clients.judgeWholeHistories() : [];
    for (const { anomaly, calls } of histories.flatMap(({ contradiction }) => contradiction ?? [])) {
      const shownMs = Math.max(...calls.map(({ startMs, endMs = startMs }) => endMs));
      violations.push({ invariant: clientHistory.name, atMs: shownMs, what: anomaly, calls });
    }
    const { longestGap, recoveryMs, judge, findRates } = findServiceResults(this.clients, faults, atMs);
    const outages = outcome.passed && violations.length === 0 && !isCutShort ? judge() : [];
    for (const { violation } of outages) if (violation) violations.push({ invariant: serviceKept.name, ...violation });
    const passed = outcome.passed && violations.length === 0;
    const { stopped } = this.faultFreePeriods;
    const text = `The run ended with ${joinNames(stopped)} down, so the cluster's recovery was not checked.`;
    const warnings: RunWarning[] = [
      ...(outcome.warnings ?? []),
      ...(outcome.passed && stopped.length > 0 ? [{ name: 'component-down', text } as const] : []),
      ...(passed ? this.clients.findWarnings(isCalm) : []),
      ...histories.flatMap(({ undecided }) => (undecided === undefined ? [] : warnOfUndecided(undecided))),
      ...outages.flatMap(({ warning }) => warning ?? []),
    ];
    const { evidence } = this.clients;
    const overTime = { ...(longestGap && { longestGap }), ...(!passed && { rates: findRates() }) };
    const { warnings: _, ...rest } = outcome;
    const judged: RunOutcome = {
      ...rest,
      passed,
      ...(typeof outcome.recoveryMs === 'number' && { recoveryMs: Math.max(outcome.recoveryMs, recoveryMs) }),
      invariants: { tried, violations, ...(passed && !this.hasCheckedRecovery && { isRecoveryUnchecked: true }) },
      ...(evidence !== undefined && { clients: { ...evidence, ...overTime } }),
      ...(warnings.length > 0 && { warnings }),
    };
    return withFinalVerdict(judged, this.#story);
  }

  /** Returns why the clients are not served, if healthy servers have failed them for far longer than they may. */
  #findLastingOutage(faults: readonly FaultInjection[]): string | undefined {
    const unserved = this.clients.findUnserved();
    if (unserved === undefined) return undefined;
    const { nowMs } = this.#findMoment();
    // A pod that is not ready may still be in its back-off.
    const isUp = (pod: KubernetesObject) => isReady(pod as Pod) || (pod as Pod).status?.phase === 'Succeeded';
    const isOverdue = this.clients.rules.values().some((rule) => rule.isOverdue(nowMs));
    if (isOverdue && this.etcd.objects.of('pods').values().every(isUp)) return unserved;
    return findServiceResults(this.clients, faults, nowMs).hasLastingOutage() ? unserved : undefined;
  }

  #findMoment() {
    const { epochMs = 0 } = this.#engine ?? {};
    const atMs = this.#engine?.now() ?? 0;
    const { faultFreePeriods } = this;
    const lastFaultMs = faultFreePeriods.lastFaultMs - epochMs;
    return { nowMs: atMs - epochMs, lastFaultMs, isFaultFree: faultFreePeriods.isFaultFree(atMs) };
  }

  /** Returns the names of the liveness properties that do not hold now, with the reasons. */
  #missingOfObjects(engine: Engine): { name: string; what: string }[] {
    const schedulers = engine.actors('*.master.scheduler.*');
    const refused = schedulers.flatMap((address) => (engine.read(address, 'refusedByAddons') ?? []) as string[]);
    return livenessProperties.flatMap(({ name, missing }) => {
      const what = missing(this.etcd.objects, (uid) => this.forbiddenWrites.isHindered(uid), refused);
      return what === undefined ? [] : { name, what };
    });
  }

  /** Returns the same for the invariants that wait for something. */
  #missingOfHooks(): { name: string; what: string }[] {
    return this.invariants.flatMap(({ name }, i) => {
      const what = this.hooks[i]?.missing?.();
      return what === undefined ? [] : { name, what };
    });
  }

  #reporterOf(invariant: string, engine: Engine): ViolationReporter {
    const reported = keep(engine, new Set<string>());
    return {
      checked: () => this.checked.set(invariant, (this.checked.get(invariant) ?? 0) + 1),
      violated: (what, calls) => {
        if (reported.size >= reportedMax || reported.has(what)) return;
        reported.add(what);
        const atMs = engine.now() - engine.epochMs;
        this.violations.push({ invariant, atMs, what, ...(calls && { calls: shiftCalls(calls, atMs) }) });
      },
    };
  }

  #recorder(engine: Engine): Recorder {
    const handlers = this.#hearers();
    return {
      spawned: (actor, atMs) => {
        this.etcd.handleSpawned(actor);
        this.faultFreePeriods.handleSpawned(actor, atMs);
        for (const one of this.hooks) one.spawned?.(actor);
      },
      ended: (actor) => {
        this.etcd.handleEnded(actor);
        this.faultFreePeriods.handleEnded(actor);
        this.clients.handleEnded(actor.address);
        for (const one of this.hooks) one.ended?.(actor);
      },
      delivered: (message, receiver) => {
        const matching = handlers.get(message.type);
        if (matching !== undefined) for (const hear of matching) hear(message, receiver);
      },
      reported: (address, evidence, atMs) => {
        if (evidence.type === 'program.panicked') this.panics.add(address, evidence, atMs - engine.epochMs);
        for (const one of this.hooks) one.reported?.(address, evidence);
      },
      logged: (address, _level, message, fields, atMs) => {
        this.leaderLeases.handleLog(message, atMs);
        // A full etcd stops all controllers, until somebody ends its alarm.
        if (message === etcdFull) this.faultFreePeriods.recordFault(atMs, { id: 'nospace', is: 'begin' });
        for (const one of this.hooks) one.logged?.(address, message, fields);
        const event = clientEventOf(message, fields);
        if (event === undefined) return;
        this.clients.handleEvent(address, event);
        for (const one of this.hooks) one.clientEvent?.(address, event);
      },
      input: (input) => this.faultFreePeriods.handleInput(input),
      faultReported: (_what, atMs, band) => this.faultFreePeriods.recordFault(atMs, band),
    };
  }

  /** Returns the handlers for each message type. No invariant needs most of them. */
  #hearers(): ReadonlyMap<string, readonly MessageHandler[]> {
    const handlers = new Map<string, MessageHandler[]>([
      // Messages, not engine faults, break and repair the image registry.
      ['registry.fail', [({ sentAt }) => this.faultFreePeriods.recordFault(sentAt, { id: 'registry', is: 'begin' })]],
      ['registry.recover', [({ sentAt }) => this.faultFreePeriods.recordFault(sentAt, { id: 'registry', is: 'end' })]],
      ['alarm.disarm', [({ sentAt }) => this.faultFreePeriods.recordFault(sentAt, { id: 'nospace', is: 'end' })]],
    ]);
    for (const { delivered = {} } of [this.forbiddenWrites, ...this.hooks]) {
      for (const [type, hear] of Object.entries(delivered)) handlers.set(type, [...(handlers.get(type) ?? []), hear]);
    }
    return handlers;
  }
}
