/** Sends traffic, and measures its results before, during and after faults. */

import type { TrafficState } from '../../../actors/outside/traffic/state.ts';
import type { Cluster } from '../../../deploy/cluster/cluster.ts';
import { externalMachine } from '../../../deploy/cluster/cluster-part.ts';
import type { ExternalActor } from '../../../engine/external-actor.ts';
import { quantileMs } from '../../../protocol/latency-buckets.ts';
import { getOrCreate } from '../../../protocol/memoize.ts';
import type {
  FailureKind,
  TrafficInput,
  TrafficNode,
  TrafficNodesChanged,
  TrafficReport,
  TrafficReported,
  TrafficSecond,
} from '../../../protocol/messages/traffic.ts';
import { controlPlaneGroup } from '../../../protocol/subjects.ts';
import type { FaultPhase, Phase } from '../format/condition.ts';
import type { TrafficPlan } from '../format/story.ts';
import type { TrafficResult } from '../outcome.ts';
import { inputRateOf } from '../traffic-rate.ts';
import { parseMs } from '../value-formats.ts';
import { addCauses, type CauseCounts } from './causes/cause-counts.ts';
import { FailureCauses } from './causes/failure-causes.ts';
import { type ChangePosition, positionFinder } from './change-periods.ts';
import type { FaultPhases } from './fault-phases.ts';
import type { RunContext } from './run-context.ts';

/** A second of a flow, with its place among the faults and the changes. */
export interface PlacedSecond extends ChangePosition {
  readonly second: TrafficSecond;
  readonly causes: CauseCounts | undefined;
  readonly phase: FaultPhase;
}

type RunPhases = Pick<RunContext, 'faultPhases' | 'changePeriods'>;

/** The default of `TrafficInput.timeoutMs`. */
const defaultTimeoutMs = 1000;

/** Runs the traffic generators of a story. */
export class TrafficMeter {
  readonly #cluster: Cluster;
  private readonly externalActor: ExternalActor;
  private readonly causes: Pick<FailureCauses, 'countsOf'>;
  private readonly started = new Map<string, TrafficPlan>();
  /** The sums of the first seconds of each flow, in which no request is pending any more. */
  private readonly settled = new Map<readonly TrafficSecond[], { count: number; sum: TrafficResult }>();
  private reports = new Map<string, TrafficReported['body']>();

  /** Without `causes`, it finds the causes of failed requests itself. */
  constructor(cluster: Cluster, causes?: Pick<FailureCauses, 'countsOf'>) {
    this.#cluster = cluster;
    this.causes = causes ?? new FailureCauses(cluster.engine);
    if (this.causes instanceof FailureCauses) cluster.engine.record(this.causes);
    this.externalActor = cluster.engine.addExternalActor(this.#address('meter'), undefined, {
      machine: externalMachine,
    });
  }

  /** The names of all flows that were started. */
  get names(): string[] {
    return [...this.started.keys()];
  }

  /** Starts a flow of requests; `startMs` is when the story began. */
  start(plan: TrafficPlan, startMs: number): void {
    const { engine, spec } = this.#cluster;
    const input: TrafficInput = {
      name: plan.name,
      target: plan.to,
      ...inputRateOf(plan.rate),
      nodes: this.#nodes,
      dns: controlPlaneGroup(spec.name, 'dns'),
      startAt: engine.now(),
      ...(plan.steady === true && { steady: true }),
      ...(plan.timeout !== undefined && { timeoutMs: parseMs(plan.timeout) }),
      ...(plan.client !== undefined && { client: plan.client }),
      ...(plan.clients !== undefined && { clients: plan.clients }),
      ...(plan.host !== undefined && { host: plan.host }),
      ...(plan.node !== undefined && { node: plan.node }),
      ...(plan.until !== undefined && { endAt: startMs + parseMs(plan.until) }),
    };
    this.started.set(plan.name, plan);
    engine.spawn(this.#address(plan.name), 'traffic', input, { machine: externalMachine });
  }

  /** Informs the generators about nodes that joined. */
  tellNodes(): void {
    for (const name of this.started.keys()) {
      this.externalActor.send<TrafficNodesChanged>(this.#address(name), 'traffic.nodes-changed', {
        nodes: this.#nodes,
      });
    }
  }

  /** Requests the current results from all generators. */
  read(): void {
    const { engine } = this.#cluster;
    for (const name of this.started.keys()) {
      const request = this.externalActor.request<TrafficReport>(this.#address(name), 'traffic.report', undefined);
      engine.runUntil(() => this.externalActor.received.length > 0, { withinMs: 10_000 });
      const answer = this.externalActor.takeReceived().find((message) => message.request === request);
      if (answer?.type === 'traffic.reported') this.reports.set(name, (answer as TrafficReported).body);
    }
  }

  /** Reads the current results directly from the generators' state. No message is sent, so the run does not change. */
  pollReports(): void {
    for (const name of this.started.keys()) {
      const { measurements } = this.#cluster.engine.selfOf(this.#address(name)).state as TrafficState;
      this.reports.set(name, { ...measurements, name, inFlight: 0 });
    }
  }

  /**
   * Returns the current results of a flow since a time, without their causes. Expressions ask for them every second, so
   * this must not take longer in a long run.
   */
  total(name: string, fromMs: number): TrafficResult {
    const { engine } = this.#cluster;
    if (!this.started.has(name)) return sumOf([]);
    const { measurements, pending, pauses } = engine.selfOf(this.#address(name)).state as TrafficState;
    const { seconds } = measurements;
    if (fromMs > 0) return secondsFrom(seconds, fromMs).reduce(add, sumOf([]));
    const openMs = [...pending.values(), ...pauses].reduce((ms, { sentAt }) => Math.min(ms, sentAt), engine.now());
    const settled = getOrCreate(this.settled, seconds, () => ({ count: 0, sum: sumOf([]) }));
    while ((seconds[settled.count]?.at ?? openMs) + 1000 < openMs)
      add(settled.sum, seconds[settled.count++] as TrafficSecond);
    const { sum, count } = settled;
    return seconds.slice(count).reduce(add, { ...sum, failures: { ...sum.failures }, latency: { ...sum.latency } });
  }

  /** Returns results as last read: of all flows or one, of one phase, and since a time. */
  measured(of: string | undefined, phase: Phase | undefined, phases: RunPhases, fromMs = 0): TrafficResult {
    const isMeant = (one: PlacedSecond) =>
      phase === undefined || (phase === 'change' ? one.during !== undefined : one.phase === phase);
    const names = of === undefined ? this.names : [of];
    return sumOf(names.flatMap((name) => this.placedSeconds(name, phases, fromMs).filter(isMeant)));
  }

  /** Returns the seconds of a flow as last read, from a time on. */
  placedSeconds(name: string, { faultPhases, changePeriods }: RunPhases, fromMs = 0): PlacedSecond[] {
    const timeoutMs = this.#timeoutOf(name);
    const positionOf = positionFinder(changePeriods.all, timeoutMs);
    return secondsFrom(this.secondsOfFlow(name), fromMs).map((second) => ({
      second,
      causes: this.causes.countsOf(name, second.at),
      phase: phaseOf(second.at, faultPhases, timeoutMs),
      ...positionOf(second.at),
    }));
  }

  /** Returns the results of a flow as last read, second by second. */
  secondsOfFlow(name: string): readonly TrafficSecond[] {
    return this.reports.get(name)?.seconds ?? [];
  }

  #timeoutOf(name: string): number {
    const timeout = this.started.get(name)?.timeout;
    return timeout === undefined ? defaultTimeoutMs : parseMs(timeout);
  }

  get #nodes(): TrafficNode[] {
    return this.#cluster.nodes.map(({ name, address }) => ({ name, address }));
  }

  #address(name: string): string {
    return this.#cluster.clientAddress(name);
  }
}

/**
 * Returns the phase of a second. The second in which the fault begins and the one in which it heals belong to the
 * fault, and so does one whose requests may still have been pending (for at most `timeoutMs`) when it began.
 */
export function phaseOf(second: number, { faultAt, routedAt }: FaultPhases, timeoutMs: number): FaultPhase {
  if (faultAt === undefined || second + 1000 + timeoutMs <= faultAt) return 'before';
  return routedAt !== undefined && second >= routedAt ? 'after' : 'fault';
}

/** Returns the number of seconds with requests, from the first to the last. */
export function secondsOf({ span }: TrafficResult): number {
  return span === undefined ? 0 : (span.to - span.from) / 1000 + 1;
}

/** Returns the share of successful requests, from 0 to 1; NaN where there were none. */
export function successOf({ ok, failed }: TrafficResult): number {
  return ok / (ok + failed);
}

/** Returns a quantile of the latency of successful requests, in ms. */
export function latencyOf({ latency }: TrafficResult, share: number): number {
  return quantileMs(latency, share);
}

/** Adds up the results of some seconds. */
export function sumOf(seconds: readonly Pick<PlacedSecond, 'second' | 'causes'>[]): TrafficResult {
  const sum: TrafficResult = { ok: 0, failed: 0, failures: {}, latency: {} };
  for (const { second, causes } of seconds) {
    add(sum, second);
    addCauses(sum, causes);
  }
  return sum;
}

/** Returns the seconds from a time on. It searches from the end. */
function secondsFrom(seconds: readonly TrafficSecond[], fromMs: number): readonly TrafficSecond[] {
  return seconds.slice(seconds.findLastIndex(({ at }) => at < fromMs) + 1);
}

function add(sum: TrafficResult, second: TrafficSecond): TrafficResult {
  const { from, to } = sum.span ?? { from: second.at, to: second.at };
  sum.span = { from: Math.min(from, second.at), to: Math.max(to, second.at) };
  sum.ok += second.ok;
  sum.failed += second.failed;
  if (second.retries !== undefined) sum.retries = (sum.retries ?? 0) + second.retries;
  for (const [kind, count] of Object.entries(second.failures)) {
    sum.failures[kind as FailureKind] = (sum.failures[kind as FailureKind] ?? 0) + count;
  }
  for (const [bucket, count] of Object.entries(second.latency)) {
    sum.latency[Number(bucket)] = (sum.latency[Number(bucket)] ?? 0) + count;
  }
  return sum;
}
