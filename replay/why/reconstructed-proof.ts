/** Proves the causes in a trace of several hosts, whose run cannot be repeated, on a run of its imported story. */

import type { RecordedRun } from '../rerun/recorded-run.ts';
import { answerOf, type NamedEvent, nameEvents } from './answers.ts';
import { explainEvent } from './explain/edits.ts';
import type { OutsideEvent } from './facts/outside-events.ts';
import type { FailedRequests } from './failed-requests.ts';
import type { RequestIncident } from './incidents.ts';
import { counterfactualsOf } from './reruns/counterfactuals.ts';
import { InputReruns } from './reruns/input-reruns.ts';
import { RerunBudget } from './reruns/rerun-budget.ts';
import { runTrials } from './reruns/symptom-trials.ts';
import type { TestedAnswer } from './reruns/tested-answers.ts';
import { describeTrials } from './reruns/trial-words.ts';
import { incidentSymptom } from './symptoms/request-symptoms.ts';

/** A run of the story that was made from a trace. */
export interface Reconstruction {
  readonly run: Pick<RecordedRun, 'header' | 'entries'>;
  readonly failed: FailedRequests;
  /** By how many ms all its times are later than those of the trace. */
  readonly leadMs: number;
  /** Whether models stand in for real programs of the trace. */
  readonly hasModels?: boolean;
}

export const modelsNote = 'Your real programs do not run in the reconstruction: models answer in their place.';

/** An incident with what a reconstruction says about it. Its times and names are those of the trace. */
export interface ReconstructedAnswer extends TestedAnswer {
  readonly reconstruction: {
    /** How many requests to the same targets failed in the incident's period. */
    readonly recorded: number;
    readonly reconstructed: number;
    /** Whether the reconstruction has the failure too. If not, nothing is proven. */
    readonly hasFailure: boolean;
  };
}

type Agreement = ReconstructedAnswer['reconstruction'];

/** How far a fault or a failure of the story can be from the recorded one, in ms. */
const toleranceMs = 1_500;

/** Returns whether a reconstruction has a failure. Which requests go where is drawn anew, so the counts vary. */
function hasFailure(recorded: number, reconstructed: number): boolean {
  return reconstructed > 0 && 2 * reconstructed >= recorded;
}

/** Returns a function that tests an incident of a trace. That function can throw ReplayDivergedError. */
export function reconstructionTester(recorded: FailedRequests, { run, failed, leadMs, hasModels }: Reconstruction) {
  const untilMs = (failed.all.at(-1)?.endedMs ?? 0) + 1000;
  const budget = new RerunBudget(new InputReruns(run, failed), untilMs, { isUnlimited: true });
  const originalOf = (events: readonly OutsideEvent[]) => findOriginal(recorded, nameEvents(events), leadMs);
  const nameOf = (events: readonly OutsideEvent[]): NamedEvent => {
    const originals = [...new Set(events.flatMap((event) => originalOf([event])))];
    const own = nameEvents(events);
    return originals.length > 0 ? nameEvents(originals) : { ...own, atMs: Math.max(0, own.atMs - leadMs) };
  };
  return (incident: RequestIncident): ReconstructedAnswer => {
    const numbers = new Set(incident.requests);
    const groups = recorded.groups().filter(({ requests }) => requests.some((number) => numbers.has(number)));
    const targets = new Set(groups.map(({ target }) => target));
    const own = alikeIn(recorded, targets, incident, 0);
    const alike = alikeIn(failed, targets, incident, leadMs);
    const reconstruction = {
      recorded: own.size,
      reconstructed: alike.size,
      hasFailure: hasFailure(own.size, alike.size),
    };
    const linesOf = (texts: readonly string[]) =>
      [...texts, describeReconstruction(reconstruction), ...(hasModels ? [modelsNote] : [])].map((text) => ({
        code: 'rerun' as const,
        text,
      }));
    const sharedBy = ({ requests }: RequestIncident) => requests.filter((number) => alike.has(number)).length;
    const [counterpart] = failed.incidents().toSorted((a, b) => sharedBy(b) - sharedBy(a));
    if (counterpart === undefined || !reconstruction.hasFailure)
      return { ...incident, reconstruction, reruns: linesOf([]) };
    const symptom = incidentSymptom(failed, counterpart);
    const trials = runTrials(symptom, budget);
    const causes = trials.fixes.flatMap(({ without }) => without.flatMap(({ events }) => originalOf(events)));
    const explained = causes.map((event) => explainEvent(recorded.facts, event));
    const proof = counterfactualsOf(trials, nameOf);
    return {
      ...incident,
      trigger: incident.trigger.length > 0 ? incident.trigger : answerOf('', explained).trigger,
      reconstruction,
      reruns: linesOf(describeTrials(symptom, trials, nameOf)),
      proof: proof.map((one) => ({ ...one, fromMs: one.fromMs - leadMs, toMs: one.toMs - leadMs })),
    };
  };
}

/** Returns the numbers of the requests of a run that have failed in the period of an incident, and have one of its targets. */
function alikeIn(
  failed: FailedRequests,
  targets: ReadonlySet<string>,
  { fromMs, toMs }: RequestIncident,
  leadMs: number,
) {
  const isInPeriod = (number: number) => {
    const sentMs = (failed.all[number - 1]?.sentMs ?? Number.NaN) - leadMs;
    return sentMs >= fromMs - toleranceMs && sentMs <= toMs + toleranceMs;
  };
  const groups = failed.groups().filter(({ target }) => targets.has(target));
  return new Set(groups.flatMap(({ requests }) => requests.filter(isInPeriod)));
}

/** Returns the faults or changes of the trace that an event of the reconstruction stands for. */
function findOriginal({ moments }: FailedRequests, event: NamedEvent, leadMs: number): readonly OutsideEvent[] {
  const atMs = Math.max(0, event.atMs - leadMs);
  const distanceOf = (moment: readonly OutsideEvent[]) => {
    const { kind, momentMs } = moment[0] as OutsideEvent;
    const isAlike = kind === event.kind || (kind === 'host' && event.kind === 'fault');
    return isAlike ? Math.abs(Math.max(0, momentMs) - atMs) : Infinity;
  };
  return moments.filter((one) => distanceOf(one) <= toleranceMs).sort((a, b) => distanceOf(a) - distanceOf(b))[0] ?? [];
}

function describeReconstruction({ recorded, reconstructed, hasFailure }: Agreement): string {
  const counts = `${reconstructed} requests fail in this period, and in the recording ${recorded}`;
  return hasFailure
    ? `In the reconstruction, ${counts}.`
    : `Not proven: the reconstruction lacks this failure. In it, ${counts}.`;
}
