/** The sentences that name the cause of failed requests, for the terminal and the page. */

import { formatElapsed } from '../../protocol/text/text-output.ts';
import type { NamedEvent, Reasons } from './failed-requests.ts';
import type { Counterfactual } from './proof.ts';

/** Returns the sentences of an explanation, and those on its cause: by the trace, or by the runs that have tested it. */
export function reasonLines(reasons: Reasons, tested: readonly Counterfactual[] = []): string[] {
  const { sentences, cause } = reasons;
  if (tested.length === 0) return [...sentences, describeCause(reasons)];
  const isUnproven = cause !== undefined && !tested.some(({ isCause }) => isCause);
  return [
    ...sentences,
    ...(isUnproven ? [`The trace leads to ${describeEvent(cause)}.`] : []),
    ...describeProof(tested),
  ];
}

function describeCause({ cause, suspect }: Reasons): string {
  if (cause !== undefined) return `Cause: ${describeEvent(cause)}.`;
  const last = suspect === undefined ? '' : ` The last one that had an effect there was ${describeEvent(suspect)}.`;
  return `The trace does not show which fault or change caused this, if any.${last}`;
}

function describeProof(tested: readonly Counterfactual[]): string[] {
  const causes = tested.filter(({ isCause }) => isCause);
  const lines = causes.map(({ event, fromMs, toMs, failedWith, failedWithout }, i) => {
    const period =
      toMs > fromMs ? `from ${formatElapsed(fromMs)} to ${formatElapsed(toMs)}` : `at ${formatElapsed(fromMs)}`;
    const counts = `Rerun without it, ${failedWithout} requests fail ${period} instead of ${failedWith}.`;
    return `${i === 0 ? 'Cause' : 'Also needed'}: ${describeEvent(event)}. ${counts}`;
  });
  const others = tested.filter(({ isCause }) => !isCause).map(({ event }) => describeEvent(event));
  if (causes.length > 0) return lines;
  return [
    `No single cause: they still fail in a rerun without ${others.length > 1 ? 'any one of: ' : ''}${others.join('; ')}.`,
  ];
}

function describeEvent({ what, atMs }: NamedEvent): string {
  return `${what} at ${formatElapsed(atMs)}`;
}
