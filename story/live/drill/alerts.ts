/** Tells what an on-call engineer would be told: that requests fail, or that a measure has changed, but not why. */

import type { CustomMeasure } from '../../outcome.ts';
import { elapsed, type RunContext } from '../../play/run-context.ts';
import { formatMeasure } from '../../report/impact-sentence.ts';
import type { TimelineLine } from '../../timeline/timeline-grouping.ts';

/** How often the results are read. */
const intervalMs = 5_000;
/** How often an alert that lasts is repeated. */
const repeatMs = 30_000;

/** For how many ms no request must have failed before a flow counts as recovered. */
const quietMs = 10_000;

/** The requests of a flow until a time. */
type Counts = Readonly<Record<'ok' | 'failed' | 'atMs', number>>;
const noCounts: Counts = { ok: 0, failed: 0, atMs: 0 };

/** The alerts of one drill. */
export class Alerts {
  readonly #context: RunContext;
  readonly #tell: (weight: TimelineLine['weight'], text: string) => void;
  #readAtMs = 0;
  /** The counts of each flow at its last alert, and when a request of it has last failed. */
  readonly #flows = new Map<string, { told: Counts; lastFailure: Counts; isFailing: boolean }>();
  readonly #measures = new Map<string, { readonly value: number; readonly toldAtMs: number }>();

  constructor(context: RunContext, tell: (weight: TimelineLine['weight'], text: string) => void) {
    this.#context = context;
    this.#tell = tell;
  }

  update(measures: () => readonly CustomMeasure[]): void {
    const nowMs = elapsed(this.#context);
    if (nowMs < this.#readAtMs + intervalMs) return;
    this.#readAtMs = nowMs;
    const { meter, story } = this.#context;
    for (const name of meter.names) this.#updateFlow(name, nowMs);
    if (story.traffic === undefined) for (const one of measures()) this.#updateMeasure(one, nowMs);
  }

  #updateFlow(name: string, nowMs: number): void {
    const seconds = this.#context.meter.secondsOfFlow(name, this.#context, { fromMs: 0, countsOverdue: false });
    const sumOf = (field: 'ok' | 'failed') => seconds.reduce((sum, second) => sum + second[field], 0);
    const now = { ok: sumOf('ok'), failed: sumOf('failed'), atMs: nowMs };
    const flow = this.#flows.get(name) ?? { told: noCounts, lastFailure: noCounts, isFailing: false };
    this.#flows.set(name, flow);
    if (now.failed > flow.lastFailure.failed) flow.lastFailure = now;
    const { told, lastFailure, isFailing } = flow;
    const ok = now.ok - told.ok;
    const failed = now.failed - told.failed;
    if (isFailing && nowMs >= lastFailure.atMs + quietMs && now.ok > lastFailure.ok) {
      this.#tell('good', `${name}: requests succeed again`);
      flow.isFailing = false;
    } else if (failed > 0 && (!isFailing || nowMs >= told.atMs + repeatMs)) {
      this.#tell('bad', `${name}: ${failed} of the last ${ok + failed} requests failed`);
      flow.isFailing = true;
    } else if (isFailing) return;
    flow.told = now;
  }

  #updateMeasure(measure: CustomMeasure, nowMs: number): void {
    const { name, value } = measure;
    const before = this.#measures.get(name) ?? { value: 0, toldAtMs: Number.NEGATIVE_INFINITY };
    if (name === 'cost' || value === before.value || nowMs < before.toldAtMs + repeatMs) return;
    this.#measures.set(name, { value, toldAtMs: nowMs });
    this.#tell('bad', `${name}: ${formatMeasure(measure)}`);
  }
}
