/** Tells a test to programs: one JSON object a line, the last with the outcome. */

import type { CommandForPlan } from '../../lab/controller/describe-error.ts';
import { describePlan, listPlans, planName } from '../../lab/controller/plan.ts';
import { describeWarnings, firstDifference, wordForTest } from '../../lab/controller/report.ts';
import { printJson } from '../shared/terminal.ts';
import type { TestReporter } from './test-reporter.ts';

/** Returns a reporter that prints `begin`, a `result` for each plan, and `end`; or a `plan` for each that is listed. */
export function jsonReporter(again: CommandForPlan): TestReporter {
  const say = (type: string, body: object) => printJson(JSON.stringify({ type, ...body }));
  let learnt = {};
  return {
    learnt: ({ writes, masked }, runs) => {
      learnt = { writes: writes.length, differing: [...masked], warnings: describeWarnings(runs) };
    },
    masked: (masks) => say('differing', { fields: masks }),
    begin: ({ plans }) => say('begin', { ...learnt, planned: plans.length }),
    list: ({ plans }, all) => {
      for (const plan of listPlans(plans, all)) say('plan', plan);
    },
    result: (reference, { plan, verdict, errors, reason, sameAs, run }, page) => {
      const name = planName(plan);
      const difference = firstDifference(reference, plan, run);
      const found = { errors, sameAs, difference, log: run.log, again: again(name), page };
      say('result', {
        plan: name,
        pattern: plan.pattern,
        description: describePlan(plan),
        verdict,
        reason,
        ...(errors.length > 0 && found),
      });
    },
    end: ({ results, planned, coverage }) => {
      const countOf = (verdict: string) => results.filter((one) => one.verdict === verdict).length;
      const counts = { passed: countOf('passed'), failed: countOf('failed'), unsure: countOf('unsure') };
      const played = counts.passed + counts.failed + counts.unsure;
      const outcome = wordForTest(results, planned).toLowerCase();
      say('end', { outcome, planned, ...counts, notPlayed: planned - played, coverage });
    },
  };
}
