/** Sums up what has happened in a run, as far as it tells which assumptions matter. */

import { isReady } from '../../protocol/kubernetes/conditions.ts';
import type { Pod } from '../../protocol/objects.ts';
import type { RunCourse } from '../assumptions/effects.ts';
import type { RunOutcome } from '../outcome.ts';
import type { RunContext } from './run-context.ts';

/** Returns the course of a run that has ended with these results. */
export function courseOf(
  { faults: injections, view, warnings: { workloads }, assumptions }: RunContext,
  { passed, verdicts, stop, faults, traffic }: Pick<RunOutcome, 'passed' | 'verdicts' | 'stop' | 'faults' | 'traffic'>,
): RunCourse {
  const titlesOf = (pods: readonly Pod[]) => pods.flatMap(({ metadata }) => workloads.ofPod(metadata.uid)?.title ?? []);
  const targets = new Set(faults.flatMap(({ what, touched }) => (touched === 0 ? [] : what.split(/,? /))));
  const hit = view.pods.filter(({ metadata, spec }) => targets.has(metadata.name) || targets.has(spec.nodeName ?? ''));
  const unready = view.pods.filter(
    (pod) => !isReady(pod) && pod.status?.phase !== 'Succeeded' && pod.metadata.deletionTimestamp === undefined,
  );
  const served = new Set(traffic.filter(({ measured }) => measured.ok > 0).map(({ name }) => name));
  const effects = injections.flatMap((one) => one.effects);
  const missing = /does not exist|no such|has no address/;
  return {
    hasPassed: passed,
    hasTraffic: traffic.length > 0,
    hasFailedRequests: traffic.some(({ measured }) => measured.failed > 0),
    hasDeadFlow: traffic.some(({ name }) => !served.has(name)),
    hasPowerCut: effects.some(({ target, endedBy }) => endedBy === 'restart' && target.startsWith('node ')),
    missesSomething: stop !== undefined || verdicts.some(({ holds, seen }) => !holds && missing.test(seen)),
    disturbed: new Set([...titlesOf(hit), ...workloads.all.filter((one) => one.hasLostPod).map(({ title }) => title)]),
    // What was ready until a fault hit it does not fail by an assumption.
    unready: new Set(titlesOf(unready.filter(({ metadata }) => !isLostToFault(metadata.uid)))),
    reportersOf: (omission) =>
      assumptions.recorder.podsOf(omission).flatMap((uid) => workloads.ofPod(uid)?.title ?? []),
  };

  function isLostToFault(uid: string | undefined): boolean {
    return faults.length > 0 && workloads.ofPod(uid)?.hasServed === true;
  }
}
