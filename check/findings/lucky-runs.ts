/** Finds the workloads whose runs have lost nothing, although their pods do not start or end cleanly. */

import { listWords } from '../../protocol/text/lists.ts';
import { lacksReadiness, startMsOf } from '../../story/application/play/guesses.ts';
import type { DeployedWorkload } from '../../story/application/play/workloads.ts';
import { waitOf } from '../../story/application/remedies/shutdown.ts';
import { isSignificant } from '../scenarios/losses.ts';
import { keyOf, type Losses } from '../scenarios/scenario-player.ts';
import type { TestBed } from '../setup/test-bed.ts';

/** Returns what can fail a request when a pod of a workload is replaced. */
function flawsOf(workload: DeployedWorkload): string[] {
  const { main, onSigterm = 'finish' } = workload;
  return [
    lacksReadiness(workload) && startMsOf(workload, 'harsh') > 0 && 'no readiness probe',
    waitOf(main) === 0 && 'no preStop hook',
    onSigterm !== 'finish' && 'no graceful shutdown',
  ].filter((flaw) => flaw !== false);
}

/**
 * Returns a sentence for the workloads with the same flaws. A caller that keeps its connections meets a pod that starts
 * or ends only by chance, and a run has too few requests to be sure of that.
 */
export function describeLuckyRuns(bed: TestBed, harsh: Losses): string[] {
  const hasPassed = (workload: DeployedWorkload) =>
    (['rollout', 'pod'] as const).some((scenario) => {
      const loss = harsh.get(keyOf(scenario, workload));
      return loss !== undefined && !isSignificant(loss);
    });
  const lucky = bed.workloads.filter((one) => bed.flowsTo(one).length > 0 && hasPassed(one) && flawsOf(one).length > 0);
  return [...Map.groupBy(lucky, (one) => listWords(flawsOf(one)))].map(([flaws, some]) => {
    const names = listWords(
      some.map(({ name }) => name),
      3,
    );
    return `With ${flaws}, ${names} can lose a few requests when a pod is replaced, although a run lost at most one.`;
  });
}
