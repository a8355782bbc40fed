/** Types of the outcome of a run. */

import type { ImpactUnit } from '../faults/impact-counter.ts';
import type { FailureKind } from '../protocol/messages/traffic.ts';
import type { ActorCourse } from '../protocol/observed-actor.ts';
import type { ProgramAssertion } from '../protocol/program-assertions.ts';
import type { CauseChain } from '../protocol/reasons/cause.ts';
import type { Assumption } from './assumptions/assumption.ts';
import type { Violation } from './invariants/cluster/violation.ts';
import type { CauseCounts } from './play/causes/cause-counts.ts';
import type { PodHistory } from './play/pod-history.ts';
import type { PlayedSchedule } from './played-schedule.ts';
import type { EndpointGap } from './timeline/service-addresses.ts';

/** The result of one expectation. */
export interface ExpectationResult {
  /** The text of the expectation, the story's own if it has one. */
  readonly expected: string;
  /** Its weight; by default 1. */
  readonly weight: number;
  readonly holds: boolean;
  readonly seen: string;
  /** ms since the start when it became true, or was given up. */
  readonly atMs: number;
  /** Only if it does not hold, is about traffic, and has counted failed requests. */
  readonly lost?: LostPeriod;
  /** Only if it does not hold: what has to be explained. */
  readonly asks?: readonly RunQuestion[];
}

/** Why have these requests failed, or taken so long? What is wrong with these objects, with those that an expression reads, or with any? How have these actors come to their states? */
export type RunQuestion =
  | ({ readonly about: 'failures' | 'latency' } & Omit<LostPeriod, 'cause'>)
  | { readonly about: 'actors'; readonly actors: readonly ActorCourse[] }
  | { readonly about: 'expression'; readonly text: string; readonly kinds: readonly string[] }
  | {
      readonly about: 'objects';
      readonly kind?: string;
      readonly namespace?: string;
      readonly name?: string;
      readonly matching?: string;
    };

/** The requests that an expectation has counted, of which some have failed. */
export interface LostPeriod {
  readonly flows: readonly string[];
  /** When they were sent, in ms since the start. */
  readonly fromMs: number;
  readonly toMs: number;
  /** What the most failed ones have in common, in words that complete "requests". */
  readonly cause: string;
}

/** Whether a `sometimes` claim held in this run. */
export interface SometimesResult {
  /** As in `ExpectationResult`. */
  readonly expected: string;
  /** What was observed when it first held, or at the end. */
  readonly seen: string;
  /** ms since the start when it first held; absent where it never did. */
  readonly atMs?: number;
}

/** The value of a measure that the story defines. */
export interface CustomMeasure {
  readonly name: string;
  readonly value: number;
  /** Durations are in ms. */
  readonly unit: 'number' | 'duration';
  /** Whether high or low values are the worst. */
  readonly worst: 'most' | 'least';
}

/** Why a story stopped before its end. */
export interface EarlyStop {
  readonly atMs: number;
  readonly what: string;
  readonly timedOut?: TimedOutWait;
  /** What has to be explained, if a step has waited for a condition. */
  readonly asks?: readonly RunQuestion[];
}

/** A step's wait that has timed out. `what` is the same in all runs, and `seen` is not. */
export interface TimedOutWait {
  /** The number of the step. */
  readonly step?: string;
  readonly what: string;
  readonly within: string;
  readonly seen: string;
}

/** Results of the requests of one flow in one phase. */
export interface TrafficRow {
  readonly name: string;
  /** `all` where there was no fault. */
  readonly phase: 'before' | 'fault' | 'after' | 'all';
  /** Length of the phase in seconds. */
  readonly seconds: number;
  readonly measured: TrafficResult;
  /** The same requests, split at rollouts, drains and other changes; absent where none was made in the phase. */
  readonly parts?: readonly TrafficPart[];
}

/** Results of the requests of one flow before, during or after a change. */
export interface TrafficPart extends Pick<TrafficRow, 'seconds' | 'measured'> {
  readonly when: 'before' | 'during' | 'after';
  /** What was done (`rollout`, `drain`), and when it began, in ms since the start. */
  readonly change: string;
  readonly atMs: number;
}

/** An injected fault and its impact. */
export interface InjectedFault {
  /** As in the timeline: `cut off node node-2`. */
  readonly what: string;
  /** ms since the start. */
  readonly atMs: number;
  /** ms since the start when it ended; absent where it lasted to the end. */
  readonly untilMs?: number;
  /** Its impact in `unit`; 0 where it had no effect. */
  readonly touched: number;
  readonly unit: ImpactUnit;
}

/** The periods in which requests of one flow have failed. */
export interface FlowImpact {
  readonly name: string;
  /** The length of all these periods. */
  readonly seconds: number;
  /** The requests in them, and those of them that failed. */
  readonly requests: number;
  readonly failed: number;
}

/** What an outage has cost. */
export type OutageImpact = { readonly flows: readonly FlowImpact[] } | { readonly measure: CustomMeasure };

/** Chooses optional parts of an outcome. */
export interface OutcomeOptions {
  /** Whether it has assumptions and warnings; true by default. That of a `strict` story always has assumptions. */
  readonly hasAssumptions?: boolean | undefined;
  /** Whether these name the programs that really compute for too long, which depends on the machine. */
  readonly measuresComputing?: boolean | undefined;
  /** Whether the run ends soon after the first `always` claim or invariant is broken, without its other results. */
  readonly endsAtFailure?: boolean | undefined;
  /** Whether it has `endpointGaps`. */
  readonly hasEndpointGaps?: boolean | undefined;
  /** Whether it has `history`. */
  readonly hasHistory?: boolean | undefined;
  /** With a history: called with it whenever `rotate` has drained a node, since that can take long. */
  readonly onRotated?: ((history: PodHistory) => void) | undefined;
  /** Whether it has `pods`. */
  readonly hasPods?: boolean | undefined;
  /** Whether it has `lostRequests`. */
  readonly hasLostRequests?: boolean | undefined;
}

/** Which requests of a flow count. */
export interface RequestWindow {
  /** Those that have ended since this time, in ms since the epoch; 0 for all. */
  readonly fromMs: number;
  /** Whether requests that are overdue count as failed. Otherwise a request counts only once it has ended. */
  readonly countsOverdue: boolean;
}

/** How many of the requests of a second were lost, for each that lost any: `[second since the start, count]`. */
export type LostRequests = readonly (readonly [second: number, count: number])[];

/** The live cluster that a story was played on. */
export interface LiveRun {
  readonly hosts: readonly string[];
  readonly speed: number;
  /** The most that a host or the runner was behind the cluster's clock, in ms of that clock. */
  readonly lagMs: number;
  /** What was not checked there, or may have changed the verdict. */
  readonly caveats: readonly { readonly name: string; readonly text: string }[];
}

/** What a client has changed in a drill. */
export interface ClientChange {
  /** ms since the start. */
  readonly atMs: number;
  readonly what: string;
}

/** What the outcome of a drill has besides. */
export interface DrillResult {
  /** Whether it was ended before its story. It has not passed then. */
  readonly isEndedEarly: boolean;
  readonly changes: readonly ClientChange[];
  /** The impact of the same story in virtual time, where nobody acts. */
  readonly withoutAction?: OutageImpact;
  /** What the story says about its variant `fixed`. */
  readonly fix?: string;
  /** The file of the recording. */
  readonly trace?: string;
}

/** Something that happened in a run, and makes its verdict say less than it seems to. */
export interface RunWarning {
  readonly name:
    | 'no-subject'
    | 'unchecked'
    | 'unreadable'
    | 'dropped-client'
    | 'dropped-expectations'
    | 'silent-server'
    | 'missed-fault'
    | 'never-done'
    | 'never-served'
    | 'never-reached'
    | 'refused'
    | 'addon-errors'
    | 'not-drained'
    | 'unfinished'
    | 'late-end'
    | 'component-down'
    | 'excused-items'
    | 'outage'
    | 'clients-unchecked';
  readonly text: string;
  /** The text of the claim that it is about. */
  readonly claim?: string;
  /** Set if the claims were tested all the same, unlike with other warnings of its name. */
  readonly isMinor?: true;
}

/** Evidence that a run did not test its claims: one of its warnings or assumptions. */
export interface IncompleteCause extends Pick<RunWarning, 'text' | 'claim'>, Pick<Assumption, 'effect'> {
  /** The name by which a story accepts it. */
  readonly name: string;
  /** What resolves it. */
  readonly fix: string;
}

/** Why a run in which nothing has failed does not pass. */
export interface IncompleteRun {
  readonly causes: readonly IncompleteCause[];
  /** The `assume` with which the story would accept them all. */
  readonly assume: readonly string[];
}

/** What the verdict on the clients of an adapter rests on. */
export interface ClientEvidence {
  /** Numbers of calls. A write or a dequeue without an answer, or with an error, may have taken effect: it is unknown. */
  readonly succeeded: number;
  readonly failed: number;
  readonly unknown: number;
  /** The items of a queue that never came out, and are put down to dequeues with an unknown outcome. */
  readonly excused: number;
  /** How many servers the clients call, and how many of those have answered the final reads. */
  readonly servers: number;
  readonly finalServers: number;
  /** How many events watches have delivered; only if the adapter has those. They are not among the calls. */
  readonly events?: number;
  /**
   * Only for a rule: how many checks have run. If it is broken, also the IDs of the actions before the end of the story,
   * and those among them that have most likely broken it.
   */
  readonly actions?: {
    readonly checks: number;
    readonly ids?: readonly number[];
    readonly suspects?: readonly number[];
  };
  /** Only if the adapter has `replaceMember`, and the clients cannot call it for some member. */
  readonly whyIrreplaceable?: string;
  /** Absent if no write was acknowledged. */
  readonly longestGap?: WriteGap;
  /** Only for a run that has failed. */
  readonly rates?: CallRates;
}

/** A time without an acknowledged write, in ms since the start. */
export interface WriteGap {
  readonly fromMs: number;
  readonly untilMs: number;
  /** The faults in it or just before it, as in the timeline. */
  readonly faults: readonly string[];
  /** The pods that were healthy and connected throughout, and how many members the system has. */
  readonly healthy: readonly string[];
  readonly members: number;
}

/** How many reads and writes have succeeded in each step of a run, and how many of those were writes. */
export interface CallRates {
  readonly stepMs: number;
  readonly succeeded: readonly number[];
  readonly written: readonly number[];
}

/** The last lines that a container printed before it crashed. */
export interface CrashLog {
  readonly pod: string;
  readonly container: string;
  readonly exitCode: number;
  readonly lines: readonly string[];
}

/** The outcome of a run. */
export interface RunOutcome {
  /** Only where it was requested. */
  readonly history?: PodHistory;
  readonly passed: boolean;
  /** Only for a run that has neither passed nor failed. */
  readonly incomplete?: IncompleteRun;
  readonly seed: number | string;
  /** Empty on a live cluster, where the same seed gives another run. */
  readonly fingerprint: string;
  /** Absent for a run in virtual time. */
  readonly live?: LiveRun;
  /** Only for `troupe up --story`. */
  readonly drill?: DrillResult;
  /** Duration of the run in ms of virtual time. */
  readonly virtualMs: number;
  /** Number of messages sent. */
  readonly messages: number;
  readonly verdicts: readonly ExpectationResult[];
  /** Results of the `sometimes` claims. They do not decide whether a single run passes. */
  readonly sometimes: readonly SometimesResult[];
  readonly measures: readonly CustomMeasure[];
  readonly stop: EarlyStop | undefined;
  /** In the order of injection. */
  readonly faults: readonly InjectedFault[];
  readonly traffic: readonly TrafficRow[];
  /**
   * ms from the end of the last fault until the cluster had healed and clients were answered again, or the length of a
   * longer outage after an edit; null where that was not so by the end of the run, undefined where there was no fault.
   */
  readonly recoveryMs: number | null | undefined;
  /** The built-in invariants: how many the run has tested, and the violations; absent where they were not checked. */
  readonly invariants?: {
    readonly tried: number;
    readonly violations: readonly Violation[];
    /** Only for a pass in which those of the end were skipped, as when a fault lasts. */
    readonly isRecoveryUnchecked?: true;
  };
  /** Only for a story with the clients of an adapter, where the invariants were checked. */
  readonly clients?: ClientEvidence;
  /** Only where a Go program has assertions of the Antithesis SDK. */
  readonly assertions?: readonly ProgramAssertion[];
  /** What the outage has cost; only for a story about one, and in a drill. */
  readonly impact?: OutageImpact;
  /** The same with the variant `fixed`, where that was played too. */
  readonly withFix?: { readonly impact: OutageImpact } & Pick<RunOutcome, 'passed' | 'incomplete'>;
  /** Why the expectations have failed. Only from `troupe run`. */
  readonly causes?: readonly CauseChain[];
  /** The first of these as a headline and sentences; where the run was not repeated to find them, what it has counted. */
  readonly why?: readonly string[];
  /** How to look further, where no trigger was found. */
  readonly whyHint?: string;
  /** What was not simulated and could change the result, without what the story accepts. */
  readonly assumptions: readonly Assumption[];
  /** Absent where there are none. */
  readonly warnings?: readonly RunWarning[];
  /** Only for a run that has failed, and where containers have crashed. */
  readonly crashLogs?: readonly CrashLog[];
  /** When Services had no ready endpoints; only where that was requested. */
  readonly endpointGaps?: readonly EndpointGap[];
  /** The pods at the end, only where they were requested. */
  readonly pods?: readonly PodSummary[];
  /** By the name of the flow; only where they were requested. */
  readonly lostRequests?: ReadonlyMap<string, LostRequests>;
  /** Only in a run of a search, and in a finding. */
  readonly played?: PlayedSchedule;
  /** The command that repeats the run. */
  readonly replay: string;
}

/** Results of requests, with the causes of timeouts and server errors. */
export interface TrafficResult extends CauseCounts {
  ok: number;
  failed: number;
  failures: Partial<Record<FailureKind, number>>;
  /** The first and the last second with requests, in ms since the epoch. */
  span?: { from: number; to: number };
  latency: Record<number, number>;
  /** How often requests were sent again, if they were. */
  retries?: number;
}

/** A pod. */
export interface PodSummary {
  readonly name: string;
  /** Its workload as a story names it, `shop/deployment/web`, or the pod itself. */
  readonly owner: string;
  /** When it was created, in ms since the start. */
  readonly createdMs: number;
  readonly node: string | undefined;
  readonly isReady: boolean;
  /** What kubectl shows under STATUS. */
  readonly status: string;
  readonly restarts: number;
  /** Why it is not scheduled, or a container waits. */
  readonly message: string | undefined;
}
