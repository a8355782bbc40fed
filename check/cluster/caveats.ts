/** Turns the problems of a run into questions where an operator, which is not simulated, may prevent them. */

import { isUncountable, titleOf } from '../dump/simulated-copy.ts';
import { budgetsFor } from './budgets.ts';
import type { ClusterProblem, CopyRun, ProblemCaveat } from './copy-run.ts';
import type { ReadyNeed } from './needs.ts';
import { type BudgetOperator, operatorOf } from './ownership.ts';

/** Returns the problems of a run, with a caveat where they are not certain. */
export function judgeRun(run: CopyRun, needs: readonly ReadyNeed[]): ClusterProblem[] {
  return run.problems(needs).flatMap(withCaveat);
}

/** Adds its caveat to a problem. No operator makes room, so a pod that stays Pending is a finding beside the question. */
export function withCaveat(problem: ClusterProblem): ClusterProblem[] {
  const { run, pending } = problem;
  const caveat = caveatOfBudget(problem) ?? caveatOfGap(problem);
  if (caveat === undefined) return [problem];
  if (run.loss || pending === undefined || pending.node !== undefined) return [{ ...problem, caveat }];
  const lack: ClusterProblem = { ...problem, code: 'no-room', blocker: undefined, gap: undefined };
  return problem.blocker ? [lack, { ...problem, caveat }] : [lack];
}

function caveatOfBudget(problem: ClusterProblem): ProblemCaveat | undefined {
  const operator = yieldingOperatorOf(problem);
  if (operator === undefined) return undefined;
  const { known } = operator;
  if (known === undefined)
    return {
      asks: 'operator-budget',
      question: 'Does the operator that owns this budget give way during a drain?',
      advice: 'See its documentation. Leave the budget alone: the operator would restore it.',
    };
  return {
    asks: 'operator-budget',
    question: `${known.name} ${known.conduct}. Does it report that all is healthy?`,
    advice: `Check the status of ${known.name} before you begin, and leave its budget alone.`,
  };
}

/** Returns the operator that manages all budgets in the way, unless the dump shows that it cannot give way. */
function yieldingOperatorOf({ run, workload, blocker, code }: ClusterProblem): BudgetOperator | undefined {
  const { copy } = run.rehearsal;
  const isBare = workload.kind === 'Pod' && (code === 'blocked' || code === 'lost');
  if (!isBare && blocker?.cause !== 'budget') return undefined;
  const budgets = budgetsFor(copy, workload).filter(
    ({ metadata }) => isBare || blocker?.budgets.some(({ name }) => name === metadata.name),
  );
  const operators = budgets.map((budget) => (isUncountable(budget) ? undefined : operatorOf(copy, budget)));
  return operators.every((one) => one !== undefined && one.instances.length > 1) ? operators[0] : undefined;
}

function caveatOfGap({ gap, workload }: ClusterProblem): ProblemCaveat | undefined {
  if (gap?.need.caveat === undefined) return undefined;
  if (gap.need.caveat === 'role')
    return {
      asks: 'failover',
      question: `The Service ${gap.need.service} selects only some pods of ${titleOf(workload)}. Does another take over when they go?`,
      advice: 'If so, the Service is down only for the failover. If not, plan for the downtime.',
    };
  return {
    asks: 'one-member',
    question: `Can clients do without a pod of ${titleOf(workload)}, which is one of several under an operator's budget?`,
    advice: 'If they need that very pod, plan for the downtime.',
  };
}
