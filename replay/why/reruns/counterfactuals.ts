/** The reruns for failed requests as data: the `proof` in JSON. */

import { type NamedEvent, nameEvents } from '../answers.ts';
import { jointTrialsOf, type SymptomTrials } from './symptom-trials.ts';

/** The run without one fault or change, beside the recorded one. */
export interface Counterfactual {
  readonly event: NamedEvent;
  /** The period that is compared: from the incident's first request to its last. */
  readonly fromMs: number;
  readonly toMs: number;
  /** How many requests of the incident's clients that were sent then fail, with the event and without it. */
  readonly failedWith: number;
  readonly failedWithout: number;
  /** Whether the incident's failures are gone. */
  readonly isCause: boolean;
  /**
   * `needed`: they are gone without it. `partial`: some are. `sufficient`: they stay, but it causes them without the other
   * causes too. `unproven`: the rerun has lost another event as well, or its result may be chance.
   */
  readonly role: 'needed' | 'sufficient' | 'partial' | 'unproven' | 'none';
  /** If it is one of several that must all be left out: those, and how many fail with only this one and with none. */
  readonly among?: { readonly all: NamedEvent; readonly failedAlone: number; readonly failedWithNone: number };
  /** For `unproven`: what was aimed at a pod that the rerun does not have. */
  readonly missed?: NamedEvent;
}

const roles = { fixed: 'needed', partial: 'partial', failing: 'none', unknown: 'unproven' } as const;

/** Returns an entry for each rerun that has left out one candidate, and has counted requests. */
export function counterfactualsOf(trials: SymptomTrials, nameOf = nameEvents): Counterfactual[] {
  return trials.all.flatMap(({ without: [candidate, other], counts, result, played }): Counterfactual[] => {
    if (counts === undefined || candidate === undefined || other !== undefined) return [];
    const event = nameOf(candidate.events);
    const { fix, alone } = jointTrialsOf(trials, candidate) ?? {};
    if (fix?.counts && alone?.counts && alone.result !== 'unknown') {
      const among = {
        all: nameOf(fix.without.flatMap(({ events }) => events).sort((a, b) => a.atMs - b.atMs)),
        failedAlone: alone.counts.failedWithout,
        failedWithNone: fix.counts.failedWithout,
      };
      return [{ event, ...counts, isCause: false, role: alone.result === 'failing' ? 'sufficient' : 'partial', among }];
    }
    const role = trials.uncertain.some((one) => one.played === played) ? 'unproven' : roles[result];
    const [missed] = role === 'unproven' ? played.missed : [];
    return [{ event, ...counts, isCause: role === 'needed', role, ...(missed && { missed: nameOf(missed.events) }) }];
  });
}
