/** Reruns of a recording without a story. Its inputs come again at their times, for the same targets. */

import type { RecordedInput } from '../../../engine/core/engine-input.ts';
import type { RecordedRun } from '../../rerun/recorded-run.ts';
import { canBranch, Rerun } from '../../rerun/rerun.ts';
import { findCauses, inputsOfRun, type RecordedCause } from '../../whatif/recorded-causes.ts';
import { missesTarget } from '../../whatif/what-if.ts';
import { withoutCauses } from '../../whatif/without-fault.ts';
import { nameOfClient } from '../facts/run-facts.ts';
import type { FailedRequests } from '../failed-requests.ts';
import { plannedEditFinder, withoutEdits } from './planned-changes.ts';
import { RerunReader, unlessActorFails } from './rerun-reader.ts';
import type { CauseCandidate, PlayedRerun, RerunPlan, Reruns } from './reruns.ts';

type RepeatedRun = Pick<RecordedRun, 'header' | 'entries'>;
type StartRerun = (entries: RepeatedRun['entries']) => { rerun: Rerun; reader: RerunReader };

export class InputReruns implements Reruns {
  readonly recorded: PlayedRerun;
  readonly candidates: readonly CauseCandidate[];
  readonly #run: RepeatedRun;
  readonly #causes = new Map<CauseCandidate, readonly RecordedCause[]>();
  readonly #plannedEditOf: ReturnType<typeof plannedEditFinder>;
  #snapshot: { readonly atMs: number; readonly resume: StartRerun } | undefined;

  /** A candidate is all that happens at one moment, or what happens to one target then. */
  constructor(run: RepeatedRun, { facts, moments }: FailedRequests, unit: 'moment' | 'target' = 'moment') {
    this.#run = run;
    this.recorded = { facts, failedSteps: [], missed: [], cost: 0 };
    const inputs = inputsOfRun(run);
    this.#plannedEditOf = plannedEditFinder(inputs, run.header.epochMs);
    const causeOf = new Map<RecordedInput | undefined, RecordedCause>(
      findCauses(inputs).flatMap((cause) => cause.inputs.map((input) => [input, cause] as const)),
    );
    const byTarget = () =>
      Map.groupBy(moments.flat(), (event) => causeOf.get(inputs[event.input ?? -1]) ?? event).values();
    for (const events of unit === 'moment' ? moments : byTarget()) {
      const causes = new Set(events.flatMap(({ input }) => causeOf.get(inputs[input ?? -1]) ?? []));
      if (causes.size > 0 || events.some(this.#plannedEditOf))
        this.#causes.set({ events: events as CauseCandidate['events'] }, [...causes]);
    }
    for (const [address, event] of facts.events.flows) {
      const input = inputs[event.input ?? -1];
      if (input === undefined) continue;
      const flow = { name: nameOfClient(address) ?? address, isRise: false };
      const cause: RecordedCause = { kind: 'change', names: [event.what], beginsMs: [event.atMs], inputs: [input] };
      this.#causes.set({ events: [event], flow }, [cause]);
    }
    this.candidates = [...this.#causes.keys()].sort((a, b) => a.events[0].atMs - b.events[0].atMs);
  }

  /** The inputs name pods, which have other names with another seed. */
  canMake(): boolean {
    return false;
  }

  /** @throws ReplayDivergedError */
  play({ without }: RerunPlan, untilMs: number): PlayedRerun | undefined {
    const { entries, atMs } = this.#omit(without);
    const isFirst = this.#snapshot === undefined;
    this.#snapshot ??= this.#takeSnapshot();
    const { rerun, reader } = atMs >= this.#snapshot.atMs ? this.#snapshot.resume(entries) : this.#start(entries);
    const played = unlessActorFails(() => {
      rerun.playTo(atMs).playModified(Math.min(untilMs, this.recorded.facts.endMs));
      const { facts, cost } = reader.finish();
      const names = new Set([...facts.objects.pods.values()].map(({ pod }) => pod.metadata.name));
      const isMissed = ({ deed, atUs }: RecordedInput) =>
        atUs >= atMs * 1000 && missesTarget(deed, names, (address) => facts.processes.machines.has(address));
      const missed = this.candidates.filter(
        (one) => !without.includes(one) && this.#causes.get(one)?.some(({ inputs }) => inputs.some(isMissed)),
      );
      return { facts, cost: isFirst ? this.recorded.facts.cost : cost, failedSteps: [], missed };
    });
    rerun.engine.release();
    return played;
  }

  /** Returns the entries of the run without some candidates, and when the first of them differs. */
  #omit(candidates: readonly CauseCandidate[]): { entries: RepeatedRun['entries']; atMs: number } {
    const causes = candidates.flatMap((one) => this.#causes.get(one) ?? []);
    const omission = causes.length > 0 ? withoutCauses('--without-fault', this.#run, causes) : undefined;
    const edits = candidates.flatMap(({ events }) => events.flatMap((event) => this.#plannedEditOf(event) ?? []));
    const entries = this.#run.entries.map((entry) => {
      const kept = omission?.change.adaptInput?.(entry) ?? entry;
      return 'deed' in kept ? withoutEdits(kept, edits) : kept;
    });
    const firstUs = edits.reduce((first, { input }) => Math.min(first, input.atUs), Infinity);
    return { entries, atMs: Math.min(omission?.atMs ?? Infinity, Math.floor(firstUs / 1000)) };
  }

  readonly #start = (entries: RepeatedRun['entries'], snapshotCount = 0): ReturnType<StartRerun> => {
    const { header } = this.#run;
    const reader = new RerunReader(header.epochMs, { snapshotCount });
    return { rerun: new Rerun({ header, entries }, { recorder: reader.recorder }), reader };
  };

  /** Plays the run up to its first fault or change. */
  #takeSnapshot(): { atMs: number; resume: StartRerun } {
    const others = this.candidates.filter(({ flow }) => flow === undefined);
    const { atMs } = this.#omit(others.length > 0 ? others : this.candidates);
    if (!canBranch(this.#run, atMs)) return { atMs, resume: this.#start };
    const { rerun, reader } = this.#start(this.#run.entries, 1);
    const goBack = rerun.playTo(atMs).save();
    const beginReading = reader.mark();
    const resume: StartRerun = (entries) => {
      beginReading();
      goBack(entries);
      return { rerun, reader };
    };
    return { atMs, resume };
  }
}
